package agent

import (
	"strings"
	"testing"

	"caucus/node/api"
)

func TestConsolePrintsEachDataDifferenceOnce(t *testing.T) {
	s := screen{notes: map[string]bool{}}
	for _, c := range []struct {
		kind, members, text string
		isNew               bool
	}{
		{api.InLabels, "bo", "from the cards", true},
		{api.InLabels, "bo", "from the exam", false},
		{api.InUnit, "bo", "a unit", true},
		{api.InUnit, "bo cy", "one more has it", true},
		{api.InUnit, "bo cy di ed", "many have it", true},
		{api.InUnit, "bo cy di ed flo", "and more come", false},
	} {
		if s.wasPrinted(api.Difference{Kind: c.kind, Members: strings.Fields(c.members), Text: c.text}) == c.isNew {
			t.Errorf("%s: new should be %v", c.text, c.isNew)
		}
	}
}

func TestConsolePrintsEnsembleVerdictOnce(t *testing.T) {
	var s screen
	for _, c := range []struct {
		now  api.Worth
		want string
	}{
		{api.Worth{State: api.Measuring, Text: "wait"}, ""},
		{api.Worth{State: api.Measured, Verdict: api.Unknown, Text: "83 %"}, ""},
		{api.Worth{State: api.Measured, Verdict: api.Unknown, Text: "84 %"}, ""},
		{api.Worth{State: api.Measured, Verdict: api.Unknown, Text: "82 %", Choice: "choose"}, ""},
		{api.Worth{State: api.Measured, Verdict: api.Unknown, Text: "82 %, so lend", Advice: "lend"}, "lend"},
		{api.Worth{State: api.Measured, Verdict: api.Unknown, Text: "81 %, so lend", Advice: "lend"}, ""},
		{api.Worth{State: api.Measured, Verdict: api.Better, Text: "93 %"}, "93 %"},
		{api.Worth{State: api.Measured, Verdict: api.Worse, Text: "70 %", Choice: "choose"}, "70 %"},
	} {
		if got := strings.Join(s.newWorth(c.now), " "); got != c.want {
			t.Errorf("%q: got %q, want %q", c.now.Text, got, c.want)
		}
	}
}
