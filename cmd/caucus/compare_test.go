package main

import (
	"strings"
	"testing"

	"caucus/node/api"
)

func TestTheScreenSaysAFindingOnce(t *testing.T) {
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
		if s.wasSaid(api.Difference{Kind: c.kind, Members: strings.Fields(c.members), Text: c.text}) == c.isNew {
			t.Errorf("%s: new should be %v", c.text, c.isNew)
		}
	}
}
