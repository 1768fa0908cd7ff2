// Package terminal prints messages for a person, and commands that they can paste.
package terminal

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"

	"caucus/internal/plain"
	"caucus/node/api/shell"
	"caucus/node/note"
)

// A Terminal is where one program prints.
type Terminal struct {
	Out, Err    io.Writer // Out gets data, Err gets messages
	Interactive bool      // a user is at the keyboard; false in scripts

	// OnLogged, if set, also gets each printed note that is meant for a log; see note.Note.Logged.
	OnLogged func(note.Note)

	log *noteLog
}

// New returns a terminal that prints data to out, and messages to err.
func New(out, err io.Writer) *Terminal {
	return &Terminal{Out: out, Err: err, log: newNoteLog()}
}

// Standard returns the terminal of this process.
func Standard() *Terminal {
	t := New(os.Stdout, os.Stderr)
	t.Interactive = InForeground(os.Stdin)
	return t
}

// Muted returns a copy of t that prints nothing, and the writer that t's messages went to. That writer has no queue, because
// the queue adds a message of its own when it overflows.
func (t Terminal) Muted() (*Terminal, io.Writer) {
	w := t.Err
	if queued, ok := w.(queuedWriter); ok {
		w = queued.to
	}
	t.Out, t.Err = io.Discard, io.Discard
	t.log = newNoteLog() // or t would print its hint
	return &t, w
}

// Printf prints to t.Out, which is for results rather than messages.
func (t *Terminal) Printf(format string, args ...any) { fmt.Fprintf(t.Out, format, args...) }

// Println prints a line to t.Out.
func (t *Terminal) Println(args ...any) { fmt.Fprintln(t.Out, args...) }

// ShowLine prints a caption, and below it a highlighted command or link for the user to copy.
func (t *Terminal) ShowLine(what, text string) {
	t.Printf("\n%s\n  %s\n", what, Paint(t.Out, Cyan, plain.Line(text)))
}

// Say prints a message without a label; see note.Status. Messages go to standard error, so that they don't mix with data.
func (t *Terminal) Say(format string, args ...any) { t.Show(note.Status(format, args...)) }

// Progress returns a callback that draws a progress bar once the job has taken more than a second.
func (t *Terminal) Progress(what string) func(part float64) {
	start := time.Now()
	var bar *progressbar.ProgressBar
	return func(part float64) {
		if bar == nil && time.Since(start) > time.Second && isTTY(t.Err) {
			bar = progressbar.NewOptions(100, progressbar.OptionSetDescription(what), progressbar.OptionSetWriter(t.Err),
				progressbar.OptionSetWidth(20), progressbar.OptionOnCompletion(func() { fmt.Fprintln(t.Err) }))
		}
		if bar != nil {
			bar.Set(int(100 * part))
		}
	}
}

// Log returns the writer for the log of a node.
func (t *Terminal) Log() io.Writer { return t.Err }

// isTTY reports whether w leads to a terminal.
func isTTY(w io.Writer) bool {
	if queued, ok := w.(queuedWriter); ok {
		return queued.isTTY
	}
	f, ok := w.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

func showsColors(w io.Writer) bool {
	if queued, ok := w.(queuedWriter); ok {
		return queued.showsColors
	}
	f, ok := w.(*os.File)
	return ok && isTTY(f) && os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb" && enableColors(f)
}

// ANSI colour codes.
const (
	Red   = "31"
	Green = "32"
	Cyan  = "36"
)

// Paint colours a text, if w is a terminal that shows colours.
func Paint(w io.Writer, color, text string) string {
	if !showsColors(w) {
		return text
	}
	return "\x1b[" + color + "m" + text + "\x1b[0m"
}

// Clean removes control characters from a message that may have several lines. For a single line, use plain.Line.
func Clean(text string) string { return plain.Text(text) }

// GoRun is the command that runs the program from its source.
const GoRun = "go run ./cmd/caucus"

// Program returns the command by which the user can run this program again: "caucus", GoRun or a path.
func Program() string {
	switch _, err := exec.LookPath("caucus"); {
	case err == nil:
		return "caucus"
	case strings.Contains(os.Args[0], "go-build"):
		return GoRun
	}
	return shell.Call(os.Args[0])
}
