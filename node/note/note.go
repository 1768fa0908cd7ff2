// Package note has the messages that stand beside a result: one type, and the catalogue of those that several front ends
// show. A message that one place prints needs no entry in the catalogue, and stays beside its check.
//
//	note.MembersOffline.With("members", names) // from the catalogue
//	note.Warning("line %d is skipped", n) // a one-off, which a terminal prints once
//	note.Notice("%s is replaced", path) // a one-off, which it prints each time
//
// Code that makes notes returns a List, or passes them to a Sink.
//
// Before you add a note, try to claim less, or to do the right thing without a word.
package note

import (
	"fmt"
	"slices"
	"strings"

	"caucus/internal/advice"
)

// A Note is one message about a result.
type Note struct {
	Code     string         // stable; empty for a one-off
	Values   map[string]any // the names and numbers in Text
	Text     string         // from the catalogue, it names no flag
	Severity Severity
	Audience Audience
	Fix      *advice.Advice // what to change; only the owner is told, since it may repeat the node's settings

	IsLogged bool // see Logged

	Style  Style
	Advice []advice.Advice // the advice within Text, for a front end that words it differently
}

// Severity decides whether a front end must show a note.
type Severity uint8

// The severities. The zero value is a warning, so that a note is not hidden by mistake.
const (
	IsWarning Severity = iota // the result may be wrong, or data leave or are lost
	IsHint                    // anything else
)

// Audience says who may read a note.
type Audience uint8

// The audiences. The zero value is the owner, so that a note does not leak by mistake.
const (
	Owner  Audience = iota // clients with the node's password
	Anyone                 // guests, too
)

// Warning returns a one-off warning for the owner.
func Warning(format string, args ...any) Note {
	return Note{Text: fmt.Sprintf(format, args...), Advice: advice.In(args...)}
}

// Hint returns a one-off hint for the owner.
func Hint(format string, args ...any) Note { return Warning(format, args...).AsHint() }

// AsHint returns n as a hint.
func (n Note) AsHint() Note {
	n.Severity = IsHint
	return n
}

// Public returns n for guests, too.
func (n Note) Public() Note {
	n.Audience = Anyone
	return n
}

// Logged returns n for the log of a service, too. It is for each note that changes what a node does or shares, and that
// cannot quote a cell or a secret.
func (n Note) Logged() Note {
	n.IsLogged = true
	return n
}

// WithFix returns n with a fix.
func (n Note) WithFix(fix advice.Advice) Note {
	n.Fix = &fix
	return n
}

// String returns the note as a terminal shows it: the text, and then the fix.
func (n Note) String() string {
	if n.Fix == nil {
		return n.Text
	}
	return strings.TrimSuffix(n.Text, ".") + ". " + n.Fix.Text
}

// A List is the notes of one result, the most important first.
type List []Note

// Warnings returns a one-off warning for each text.
func Warnings(texts ...string) (l List) {
	for _, text := range texts {
		l = append(l, Note{Text: text})
	}
	return l
}

// Hints returns a one-off hint for each text.
func Hints(texts ...string) (l List) {
	for _, text := range texts {
		l = append(l, Note{Text: text, Severity: IsHint})
	}
	return l
}

// Public returns the notes for guests, too.
func (l List) Public() (public List) {
	for _, n := range l {
		public = append(public, n.Public())
	}
	return public
}

// ForGuest returns what a client without the password may read.
func (l List) ForGuest() (shown List) {
	for _, n := range l {
		if n.Audience == Anyone {
			n.Fix = nil
			shown = append(shown, n)
		}
	}
	return shown
}

// Has reports whether l has a note with the text of n.
func (l List) Has(n Note) bool {
	return slices.ContainsFunc(l, func(other Note) bool { return other.Text == n.Text })
}

// Merge returns l with those of some other notes that it lacks.
func (l List) Merge(others ...Note) List {
	for _, n := range others {
		if !l.Has(n) {
			l = append(slices.Clip(l), n)
		}
	}
	return l
}

// Texts returns each note as a terminal shows it.
func (l List) Texts() (texts []string) {
	for _, n := range l {
		texts = append(texts, n.String())
	}
	return texts
}

// Join returns notes that are whole sentences as one text.
func (l List) Join() string { return strings.Join(l.Texts(), " ") }

// Advice returns all advice of the notes, in their order: that within each text, and its fix.
func (l List) Advice() (all []advice.Advice) {
	for _, n := range l {
		all = append(all, n.Advice...)
		if n.Fix != nil {
			all = append(all, *n.Fix)
		}
	}
	return all
}

// Fixes returns the distinct fixes of the notes.
func (l List) Fixes() (fixes []advice.Advice) {
	for _, n := range l {
		isListed := func(a advice.Advice) bool { return a.Text == n.Fix.Text }
		if n.Fix != nil && !slices.ContainsFunc(fixes, isListed) {
			fixes = append(fixes, *n.Fix)
		}
	}
	return fixes
}
