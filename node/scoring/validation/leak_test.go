package validation_test

import (
	"math"
	"slices"
	"strings"
	"testing"

	"caucus/cluster/identity"
	"caucus/node/api"
	"caucus/node/scoring/validation"
	"caucus/node/team"
)

func checked(name string, right float64) member {
	return notebook(name, right, 0).with(func(c *team.Card) { c.LeakCheck.Passed = true })
}

func leaky(name string, onNew float64, leak string) member {
	return notebook(name, onNew, 0).with(func(c *team.Card) { c.Folds, c.LeakCheck.Leak = "", leak })
}

func hasFinding(e *api.Evaluation, code string) bool {
	return slices.ContainsFunc(e.Findings, func(f api.EvaluationFinding) bool { return f.Code == code })
}

func TestOnlyConfirmedLeakageRemovesRankAndWeight(t *testing.T) {
	otherRows := func(c *team.Card) { c.Digest = "other" }
	unfit := func(c *team.Card) { c.LeakCheck.IsUnfit = true }
	for _, c := range []struct {
		name        string
		bo          member
		hasCells    bool
		labelled    int
		code        string // expected code of a finding
		ranked      bool
		least, most float64 // bounds for the member's share of the answers for anyone
	}{
		{"checked clones", checked("bo", 0.98), true, 0, "far_ahead", true, 0.85, 1},
		{"clones on other cells", checked("bo", 0.98), false, 0, "too_good", false, 0.45, 0.55},
		{"unchecked clones", notebook("bo", 0.98, 0), true, 0, "too_good", false, 0.45, 0.55},
		{"a column", leaky("bo", 0.6, team.LeakColumn), true, 0, "leak", false, 0, 0.001},
		{"a frozen model", leaky("bo", 0.8, team.LeakFrozen), true, 0, "leak", false, 0, 0.001},
		{"too few new rows", leaky("bo", 0.98, team.LeakColumn), true, 19, "leak", false, 0, 0.001},
		{"good on new rows", leaky("bo", 0.98, team.LeakColumn), true, 100, "on_labelled", true, 0.6, 1},
		{"unfit on another table", leaky("bo", 0.5, "").with(unfit).with(otherRows), false, 0, "other_rows", true, 0, 0.001},
		{"unfit, but good on new rows", leaky("bo", 0.98, "").with(unfit), true, 100, "on_labelled", true, 0.6, 1},
		{"a leak in another table", leaky("bo", 0.8, team.LeakColumn).with(otherRows), false, 0, "other_rows", true, 0.45, 0.55},
	} {
		e := newClass(1, builtIn("ana", 0.8), c.bo).evidence(c.labelled)
		e.HasCells = map[identity.ID]bool{"bo": c.hasCells}
		board := validation.Run(e).Leaderboard("", api.ForAnyone)
		if bo := board.Members[1]; !hasFinding(board, c.code) || bo.Rank > 0 != c.ranked || bo.Counts < c.least || bo.Counts > c.most {
			t.Errorf("%s: bo has rank %d, and counts %v\n%v", c.name, bo.Rank, bo.Counts, board.Findings)
		}
	}
}

func TestLeakyMemberEarnsWeightFromTestFile(t *testing.T) {
	for right, want := range map[float64]float64{0.55: 0, 0.97: 1} {
		c := newClass(1, builtIn("ana", 0.8), leaky("bo", right, team.LeakColumn))
		e := c.evidence(0)
		e.FileResults = validation.Run(e).NewLeaderboardBuilder("", "").AddFile(c.rows(400, false))
		if bo := scores(validation.Run(e))[1]; bo.Rank > 0 || math.Abs(bo.Counts-want) > 0.2 || !strings.Contains(bo.Note, "weight comes from new rows") {
			t.Errorf("bo is right in %v of the file: %+v", right, bo)
		}
	}
}

func TestAllLeakyTeamGetsReliableScoreHint(t *testing.T) {
	e := newClass(1, leaky("ana", 0.6, team.LeakColumn), leaky("bo", 0.6, team.LeakFrozen)).evidence(0)
	for _, s := range scores(validation.Run(e)) {
		if !strings.Contains(s.Note, "For a reliable score") || strings.Contains(s.Note, "counts") {
			t.Errorf("%s: %s", s.Name, s.Note)
		}
	}
}

func TestKeptWeightsStillPenalizeLeakage(t *testing.T) {
	r := validation.Run(newClass(1, builtIn("ana", 0.8), leaky("bo", 0.6, team.LeakColumn), builtIn("cy", 0.8)).evidence(0))
	kept := r.KeepWeights(map[identity.ID]float64{"ana": 0.7, "cy": 1e-6, "away": 2})
	if kept["ana"] != 0.7 || kept["away"] != 2 || kept["bo"] == 0 || kept["bo"] > 1e-4 || kept["cy"] < 1 {
		t.Errorf("got %v", kept)
	}
}

func TestScoreboardShowsWeightsWithoutSelfWeight(t *testing.T) {
	e := newClass(1, builtIn("ana", 0.9), lender("bo", 0.5, 0.5)).evidence(0)
	ana := scores(validation.Run(e))[0]
	if ana.Counts < 0.8 || ana.CountsAnyone == nil || *ana.CountsAnyone != 0.5 {
		t.Errorf("%+v", ana)
	}
	if ana := validation.Run(e).Leaderboard("", api.ForAnyone).Members[0]; ana.Counts != 0.5 || ana.CountsAnyone != nil {
		t.Errorf("for anyone: %+v", ana)
	}
}
