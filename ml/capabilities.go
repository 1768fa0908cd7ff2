package ml

import (
	"context"
	"io"
	"time"
)

// A BuiltIn model was trained by Caucus, which can therefore refit it. It sets Prediction.Trained for its training rows,
// unless it is a lent copy.
type BuiltIn interface {
	Model
	// Facts returns its diagnostics, or nil.
	Facts() *Facts
	// MadeOf names the parts of a blend of algorithms. It is empty for a single algorithm.
	MadeOf() string
	// DistinctRows returns how many training rows it recognises.
	DistinctRows() int
	// RestsOn reports whether each category, word and range in its file is that of at least minRows rows or persons.
	RestsOn(minRows int) bool
	// SaveCopy writes it as a file for teammates, without row fingerprints.
	SaveCopy(w io.Writer) error
}

// IsBuiltIn reports whether m is a BuiltIn model.
func IsBuiltIn(m Model) bool {
	_, ok := m.(BuiltIn)
	return ok
}

// A Nameless model may lack the names of its classes or features.
type Nameless interface {
	Model
	// Named returns a copy of the model, with its missing names filled in from a teammate's card.
	Named(team Card) Model
}

// A Trimmable model may have been trained elsewhere, so that its card lacks the values by which ranges are trimmed.
type Trimmable interface {
	Model
	// WithExtremesOf returns a copy of the model, whose card is completed by Card.WithExtremesOf.
	WithExtremesOf(table Card) Model
}

// A DateParser gets dates as text, and needs them spelled as in its training rows.
type DateParser interface {
	Model
	// WithDatesOf returns a copy of the model, whose card is completed by Card.WithDatesOf.
	WithDatesOf(rows []Row) Model
}

// An External model runs in another process, which may go down while the node runs.
type External interface {
	Model
	// Notes returns its status for the owner, such as the last error.
	Notes() []string
	// IsDown reports whether it was unreachable at the last request.
	IsDown() bool
	// Monitor calls onChange whenever it goes down or comes back, until ctx ends. It sends no rows.
	Monitor(ctx context.Context, onChange func(isDown bool))
	// ForgetOutage removes the error of an outage that has ended from Notes.
	ForgetOutage()
}

// A Detector is an external model whose protocol is found by trial.
type Detector interface {
	External
	// Probe repeats the detection if it has not succeeded yet. Card may change as a result.
	Probe(ctx context.Context, timeout time.Duration)
	// Reads says in a phrase how replies are read, or returns "".
	Reads() string
}

// A SendReporter is a model that may send rows to another machine. The privacy report counts them.
type SendReporter interface {
	Model
	// OnSend registers report to be called whenever rows are sent. Rows sent earlier are reported at once.
	OnSend(report func(rows int))
}

// A CategoryLister is a model whose file may have more categories than its card. The privacy report lists them.
type CategoryLister interface {
	Model
	// Categories returns all that the file has for the feature with this index.
	Categories(column int) []string
}
