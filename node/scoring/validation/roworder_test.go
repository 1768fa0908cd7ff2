package validation_test

import (
	"testing"

	"caucus/node/scoring/validation"
	"caucus/node/team"
)

func inTimeOrder(c *team.Card) { c.ConsecutiveFolds = true }

func TestRandomFoldsBesideConsecutiveOnesEarnNothing(t *testing.T) {
	honest := builtIn("honest", 0.65).with(inTimeOrder)
	flattered := builtIn("shuffled", 0.9)
	for name, members := range map[string][]member{
		"a teammate":             {honest, flattered},
		"this node":              {flattered, honest},
		"beside a better member": {honest, flattered, builtIn("top", 0.8).with(inTimeOrder)},
		"a notebook":             {honest, notebook("shuffled", 0.65, 0.72)},
	} {
		t.Run(name, func(t *testing.T) {
			r := validation.Run(newClass(1, members...).evidence(0))
			if s := scores(r); s[0].Rank == 0 || s[1].Rank != 0 || s[1].Origin != "random_folds" {
				t.Errorf("the scores are %+v", s)
			}
			if r.Learned.Fitted("shuffled") > r.Learned.Fitted("honest") || r.Learned.Muted != nil {
				t.Errorf("the weights are %v, and %v are muted", r.Learned.Of, r.Learned.Muted)
			}
		})
	}
}

func TestConsecutiveFoldsAreComparedWithEachOther(t *testing.T) {
	r := validation.Run(newClass(1, builtIn("ana", 0.65).with(inTimeOrder), builtIn("bo", 0.9).with(inTimeOrder)).evidence(0))
	if s := scores(r); s[0].Rank != 2 || s[1].Rank != 1 || r.Learned.Fitted("bo") <= r.Learned.Fitted("ana") {
		t.Errorf("the scores are %+v, and the weights %v", s, r.Learned.Of)
	}
}
