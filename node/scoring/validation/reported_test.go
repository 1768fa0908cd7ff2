package validation_test

import (
	"testing"

	"caucus/node/scoring/validation"
	"caucus/node/team"
)

// lead returns the learned weight of bo over that of ana.
func lead(r *validation.Result) float64 { return r.Learned.Fitted("bo") / r.Learned.Fitted("ana") }

func TestReportedVotesEarnAtMostTheBaselinesWeight(t *testing.T) {
	for name, ana := range map[string]member{"verified": builtIn("ana", 0.6), "reported": reporter("ana", 0.6, 0)} {
		t.Run("the weak asker's votes are "+name, func(t *testing.T) {
			e := newClass(1, ana, reporter("bo", 0.6, 0.83)).evidence(0)
			flattered := lead(validation.Run(e))
			for k, row := range e.Table {
				b := e.Baseline[k]
				b.Origin = row.Votes[1].Origin
				row.Votes[1] = b
			}
			asBaseline := lead(validation.Run(e))
			if flattered < 3 || flattered > asBaseline*1.001 {
				t.Errorf("bo has %.2f times the learned weight of ana, and with the baseline's votes %.2f", flattered, asBaseline)
			}
		})
	}
}

func TestTrustedVotesCountAtFaceValue(t *testing.T) {
	for _, c := range []struct {
		name     string
		bo       member
		labelled int
	}{
		{"reported votes are not suspected", reporter("bo", 0.97, 0), 0},
		{"unchecked clones are not suspected", notebook("bo", 0.97, 0), 0},
		{"new rows do not refute them", reporter("bo", 0.7, 1), 100},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := newClass(1, builtIn("ana", 0.8), c.bo).evidence(c.labelled)
			if r := validation.Run(e); r.Learned.Disbelieved == nil || lead(r) > 1.001 {
				t.Fatalf("bo is believed, but has no more weight: %+v", r.Learned)
			}
			e.View.Voters[1].IsTrusted = true
			if r := validation.Run(e); r.Learned.Disbelieved != nil || lead(r) < 2 || scores(r)[1].Rank != 1 {
				t.Errorf("bo is not believed: %+v", r.Learned)
			}
		})
	}
}

func TestAMemberWithoutACardNeedsNoBaseline(t *testing.T) {
	e := newClass(1, builtIn("ana", 0.8), builtIn("bo", 0.8)).evidence(0)
	e.View.Voters[1] = &team.Member{CardPending: true}
	if e.NeedsBaseline(nil) {
		t.Error("a member that has just joined makes the node fit a baseline")
	}
}
