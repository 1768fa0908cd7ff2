package note

import (
	"fmt"

	"caucus/internal/advice"
	"caucus/internal/plain"
)

// A Sink receives notes as they arise. Terminal.Show is the one that prints them, each with its label.
type Sink func(...Note)

// Logged returns a sink that marks each note with [Note.Logged].
func (s Sink) Logged() Sink {
	return func(notes ...Note) {
		for _, n := range notes {
			s(n.Logged())
		}
	}
}

// Style decides how a terminal prints a note.
type Style uint8

// The styles.
const (
	Once       Style = iota // with a label, on one line, and only the first time in a command
	EachTime                // with a label and its line breaks, however often it comes
	Unlabelled              // like EachTime, without the label
)

// Clean makes untrusted text safe to show in this style.
func (s Style) Clean(text string) string {
	if s == Once {
		return plain.Line(text)
	}
	return plain.Text(text)
}

// Lines is an argument of Notice and Status that keeps its line breaks.
type Lines string

// Notice returns a one-off warning about the current step, which a terminal prints each time that the step runs.
// A string argument may be untrusted, so it cannot add a line. The note records the advice among the arguments.
func Notice(format string, args ...any) Note {
	for i, arg := range args {
		if text, ok := arg.(string); ok {
			args[i] = plain.Line(text)
		}
	}
	return Note{Text: plain.Text(fmt.Sprintf(format, args...)), Style: EachTime, Advice: advice.In(args...)}
}

// Status is like Notice, for a message that a terminal prints without a label.
func Status(format string, args ...any) Note {
	n := Notice(format, args...)
	n.Style = Unlabelled
	return n
}
