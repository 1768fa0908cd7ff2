package terminal

import "fmt"

// Exit codes. 1 is any other failure.
const (
	ExitUsage       = 2
	ExitNoQuorum    = 3 // no votes, or fewer than --quorum asked for
	ExitNotJoined   = 4
	ExitInterrupted = 130
)

// An ExitError is an error with its own exit code.
type ExitError struct {
	error
	Code int
}

func (e *ExitError) Unwrap() error { return e.error }

// WithCode gives an error an exit code.
func WithCode(code int, err error) error { return &ExitError{err, code} }

// UsageError says what is wrong with a command line.
func UsageError(format string, args ...any) error {
	return WithCode(ExitUsage, fmt.Errorf(format, args...))
}

// A LoggedError has been reported in the log, and must not be printed again.
type LoggedError struct{ Err error }

func (e LoggedError) Error() string { return e.Err.Error() }
func (e LoggedError) Unwrap() error { return e.Err }
