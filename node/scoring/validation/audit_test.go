package validation_test

import (
	"math"
	"slices"
	"testing"

	"caucus/node/api"
	"caucus/node/scoring/validation"
	"caucus/node/team"
	"caucus/node/vote"
)

// app is a model server whose training data is unknown.
func app(name string, onTable float64) member {
	return member{name: name, onNew: onTable, card: card("flask", "", "")}
}

// withLabelledTable returns the result after the user has labelled this node's own table.
func withLabelledTable(change func(*validation.Row), members ...member) *validation.Result {
	e := newClass(1, members...).evidence(0)
	e.Labelled = slices.Clone(e.Table[:150])
	for k := range e.Labelled {
		change(&e.Labelled[k])
	}
	e.Table = e.Table[:150]
	return validation.Run(e)
}

func TestPossibleTrainingRowsOnlyLowerWeight(t *testing.T) {
	same := func(*validation.Row) {}
	confident := func(r *validation.Row) { r.Votes[1].Probabilities = vote.FromLabel(r.Votes[1].Label, 0.9, 2) }
	for _, c := range []struct {
		name        string
		accuracy    float64
		change      func(*validation.Row)
		least, most float64 // the app's weight, in a team that is too small for a quorum
	}{
		{"lower its weight", 0.3, confident, 0, 0.1},
		{"never raise it", 0.999, same, 0.49, 0.5},
		{"do not count outside its region", 0.3, func(r *validation.Row) { r.Density = []float64{1, 0.1} }, 0.5, 0.5},
		{"do not count outside its classes", 0.3, func(r *validation.Row) { r.Votes[1].Unseen = []int{r.Label} }, 0.5, 0.5},
		{"do not count without its columns", 0.3, func(r *validation.Row) { r.Votes[1].MissingShare = 0.2 }, 0.44, 0.45},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := withLabelledTable(c.change, builtIn("ana", 0.9), app("bo", c.accuracy))
			bo := r.Leaderboard("", api.ForAnyone).Members[1]
			if bo.Counts < c.least || bo.Counts > c.most || bo.Rank != 0 || bo.Counted != 0 {
				t.Errorf("bo has the weight %v and rank %d", bo.Counts, bo.Rank)
			}
			if bo.AtMost == nil || math.Abs(float64(bo.AtMost.Correct)/150-c.accuracy) > 0.1 {
				t.Errorf("its upper bound is %+v", bo.AtMost)
			}
		})
	}
}

func TestAMemoriserCostsNobodyAnyWeight(t *testing.T) {
	members := []member{builtIn("ana", 0.7), builtIn("bo", 0.6), app("cy", 0.999), app("di", 0.999), app("ed", 0.999)}
	with := withLabelledTable(func(*validation.Row) {}, members...)
	without := withLabelledTable(func(r *validation.Row) {
		for j := 2; j < len(r.Votes); j++ {
			r.Votes[j] = validation.NoVote
		}
	}, members...)
	for id, learned := range with.Learned.Of {
		if learned != without.Learned.Of[id] || with.Learned.Muted != nil {
			t.Errorf("%s has the learned weight %v, not %v; muted: %v", id, learned, without.Learned.Of[id], with.Learned.Muted)
		}
	}
}

func TestDuplicateModelNeedsSameTableKindAndVotes(t *testing.T) {
	trained := func(c *team.Card) { c.Rows = 600 }
	tree := func(name string) member { return builtIn(name, 0.8).with(trained) }
	forest := tree("cy").with(func(c *team.Card) { c.Kind = "randforest" })
	for _, c := range []struct {
		name      string
		bo, cy    member
		different int // number of rows on which their votes differ
		want      int // members in Weight.CopyOf
	}{
		{"the same table, type and votes", tree("bo"), tree("cy"), 0, 2},
		{"not with other parameters, which change a vote", tree("bo"), tree("cy"), 1, 0},
		{"not with another type", tree("bo"), forest, 0, 0},
		{"not two apps that agree", app("bo", 0.8), app("cy", 0.8), 0, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := newClass(1, builtIn("ana", 0.8), c.bo, c.cy).evidence(0)
			e.Table = e.Table[:200]
			for k, row := range e.Table {
				row.Votes[2] = row.Votes[1]
				if k < c.different {
					row.Votes[2].Probabilities = vote.FromLabel(row.Votes[1].Label, 0.81, 2)
				}
			}
			r := validation.Run(e)
			if len(r.Learned.CopyOf) != c.want {
				t.Fatalf("the copies are %v", r.Learned.CopyOf)
			}
			ana := r.Leaderboard("", api.ForAnyone).Members[0].Counts
			if c.want > 0 && math.Abs(ana-0.5) > 0.1 {
				t.Errorf("beside two copies of an equally good model, ana has the weight %v", ana)
			}
		})
	}
}
