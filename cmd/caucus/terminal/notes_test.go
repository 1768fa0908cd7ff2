package terminal_test

import (
	"strings"
	"testing"

	"caucus/cmd/caucus/terminal"
	"caucus/internal/advice"
	"caucus/node/api"
	"caucus/node/note"
)

func TestWhichNotesACommandPrints(t *testing.T) {
	fix := advice.Advice{Text: "Do it"}
	notes := note.List{note.Hint("plain"), note.Hint("first").WithFix(fix), note.Warning("wrong"), note.Hint("second").WithFix(fix)}
	for name, c := range map[string]struct {
		prepare func(*terminal.Terminal)
		reply   api.Noted
		want    string
	}{
		"warnings, and then the first hint with a fix": {
			reply: api.NewNoted(notes),
			want:  "Note: wrong\nHint: first. Do it\n",
		},
		"all with --verbose": {
			prepare: (*terminal.Terminal).ShowAllHints,
			reply:   api.NewNoted(notes),
			want:    "Hint: plain\nHint: first. Do it\nNote: wrong\nHint: second. Do it\n",
		},
		"not what the node has said": {
			prepare: func(t *terminal.Terminal) { t.Omit([]string{"wrong", "first. Do it"}) },
			reply:   api.NewNoted(notes),
			want:    "Hint: second. Do it\n",
		},
		"a note without details is a warning": {
			reply: api.Noted{Notes: []string{"a", "b"}, NoteDetails: []api.NoteDetail{{Severity: "hint"}}},
			want:  "Note: b\n",
		},
		"an unknown severity is a warning, on one line": {
			reply: api.Noted{Notes: []string{"a\nb"}, NoteDetails: []api.NoteDetail{{Severity: "later"}, {Severity: "hint"}}},
			want:  "Note: a b\n",
		},
	} {
		t.Run(name, func(t *testing.T) {
			var got strings.Builder
			out := terminal.New(&got, &got)
			if c.prepare != nil {
				c.prepare(out)
			}
			for range 2 { // nothing is said twice
				out.Show(c.reply.NoteList()...)
				out.ShowHint()
			}
			if got.String() != c.want {
				t.Errorf("got %q, want %q", got.String(), c.want)
			}
		})
	}
}

func TestNoticesAndStatusesArePrintedEachTime(t *testing.T) {
	var got strings.Builder
	out := terminal.New(&got, &got)
	out.Omit([]string{"saved"})
	for range 2 {
		out.Show(note.Notice("saved"), note.Status("%s:\n%s", "a\nb\x1b", note.Lines("c\nd\x1b")))
	}
	if want := strings.Repeat("Note: saved\na b:\nc\nd\n", 2); got.String() != want {
		t.Errorf("got %q, want %q", got.String(), want)
	}
}
