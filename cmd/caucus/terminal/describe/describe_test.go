package describe

import (
	"strings"
	"testing"

	"caucus/ml"
	"caucus/node/api"
)

func TestNoColumnBecomesAFlag(t *testing.T) {
	card := ml.Card{Columns: []ml.Column{{Name: "--save"}, {Name: "—node"}, {Name: "-h"}, {Name: "a-b"}}}
	if command, _ := ExampleCommand(card); !strings.HasSuffix(command, " consensus a-b=0") {
		t.Error(command)
	}
}

func TestSingleNoteIfAllTeammatesHaveAnotherTask(t *testing.T) {
	other := func(name string) api.Member { return api.Member{Name: name, State: api.OtherTask, Reason: "why"} }
	self, fits := api.Member{State: api.Online}, api.Member{State: api.Online}
	if notes := MemberNotes(api.Members{Members: []api.Member{self, other("ana"), other("bo")}}); len(notes) != 1 || !strings.Contains(notes[0].Text, "your own table") {
		t.Error(notes)
	}
	if notes := MemberNotes(api.Members{Members: []api.Member{self, other("ana"), other("bo"), fits}}); len(notes) != 2 {
		t.Error(notes)
	}
}

func TestVersionMismatchNamesNodeToUpdate(t *testing.T) {
	for _, c := range []struct{ own, other, want string }{
		{"0.2.0", "0.1.0", "ben has version 0.1.0, and this node has 0.2.0: ben should update"},
		{"0.9.1", "0.10.0", "this node has version 0.9.1, and ben has 0.10.0: update this one"},
		{"0.2.0", "0.2.0+gab12cd3", ""},
		{"0.2.0", "", ""},
	} {
		if got := whoUpdates(api.Member{Program: c.own}, api.Member{Name: "ben", Program: c.other}); got != c.want {
			t.Errorf("%s and %s: %s", c.own, c.other, got)
		}
	}
}

func TestLowRecallNamesItsRowsAndTheRemedy(t *testing.T) {
	text := rareClassRecall(&ml.Rare{Label: "ill", Rows: 72, Found: 18, Ranks: true})
	if !strings.Contains(text, "18 of 72 validation rows") || !strings.Contains(text, "--threshold balanced") {
		t.Error(text)
	}
}
