package terminal

import (
	"fmt"
	"sync"

	"caucus/internal/advice"
	"caucus/internal/plain"
	"caucus/node/note"
)

// A noteLog is what a command has said. The copies of a Terminal share it.
type noteLog struct {
	sync.Mutex
	isVerbose bool
	said      map[string]bool
	hint      *note.Note // waits for ShowHint
	hasHinted bool
}

func newNoteLog() *noteLog { return &noteLog{said: map[string]bool{}} }

// Show is the terminal's note.Sink. It prints warnings at once, and drops the repeats of those with the style
// note.Once. Of the hints, it keeps the first that has a fix for ShowHint.
func (t *Terminal) Show(notes ...note.Note) {
	for _, n := range notes {
		if n.Style != note.Once || t.log.admit(n) {
			t.print(n)
		}
	}
}

// Hint is Show for a one-off hint. todo says what the user can do about it.
func (t *Terminal) Hint(text, todo string) {
	t.Show(note.Hint("%s", text).WithFix(advice.Advice{Text: todo}))
}

// PrintNote prints a warning that is a part of the result, and so goes to t.Out.
func (t *Terminal) PrintNote(text string) { t.Println(warningLabel, plain.Line(text)) }

// ShowHint prints the one hint of this command, if there is one. Call it after the result.
func (t *Terminal) ShowHint() {
	t.log.Lock()
	defer t.log.Unlock()
	if t.log.hint != nil && !t.log.hasHinted {
		t.log.hasHinted = true
		t.print(*t.log.hint)
	}
}

// ShowAllHints makes Show print each hint like a warning.
func (t *Terminal) ShowAllHints() {
	t.log.Lock()
	defer t.log.Unlock()
	t.log.isVerbose = true
}

// Omit makes Show skip notes that the user has read elsewhere, unless it shows all.
func (t *Terminal) Omit(texts []string) {
	t.log.Lock()
	defer t.log.Unlock()
	for _, text := range texts {
		t.log.said[text] = t.log.said[text] || !t.log.isVerbose
	}
}

// admit records a note, and reports whether to print it now.
func (l *noteLog) admit(n note.Note) bool {
	l.Lock()
	defer l.Unlock()
	if l.said[n.String()] {
		return false
	}
	l.said[n.String()] = true
	if n.Severity == note.IsWarning || l.isVerbose {
		return true
	}
	if l.hint == nil && n.Fix != nil {
		l.hint = &n
	}
	return false
}

// The labels of notes.
const (
	warningLabel = "Note:"
	hintLabel    = "Hint:"
)

func (t *Terminal) print(n note.Note) {
	if n.IsLogged && t.OnLogged != nil {
		t.OnLogged(n)
	}
	text := n.Style.Clean(n.String())
	switch {
	case n.Style == note.Unlabelled:
		fmt.Fprintln(t.Err, text)
	case n.Severity == note.IsHint:
		fmt.Fprintln(t.Err, hintLabel, text)
	default:
		fmt.Fprintln(t.Err, warningLabel, text)
	}
}
