package scoring

import (
	"slices"
	"testing"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/node/scoring/validation"
	"caucus/node/team"
)

// afterOutage returns the evidence once the app has gone down and come back.
func (e *Evaluator) afterOutage(t *testing.T, app *model) validation.Evidence {
	cards := map[identity.ID]*team.Profile{"0": team.NewProfile(team.Card{Card: app.Card()}, 0, app)}
	var v *team.View
	for _, isDown := range []bool{true, false, false} {
		v = team.Build(team.Facts{Self: cluster.Member{ID: "0", Online: true, ModelDown: isDown}, Cards: cards})
		e.rechecks.schedule(v, &e.votes)
	}
	defer e.votes.RetryAfter(0)
	return e.gatherEvidence(t.Context(), v)
}

func TestAnOutageRevealsAChangeInAnyRow(t *testing.T) {
	for changed := range allYes {
		var e Evaluator
		app := always("app", 1)
		e.take(t, allYes, app)
		app.says = func(x int) float64 {
			if x == changed {
				return 0
			}
			return 1
		}
		if ev := e.afterOutage(t, app); ev.Labelled[changed].Votes[0].Label != 0 || len(ev.HasChanged) == 0 {
			t.Errorf("row %d keeps its old vote", changed)
		}
	}
}

func TestRechecksAfterOutagesAreLimitedAndFindNoChange(t *testing.T) {
	var e Evaluator
	app := always("app", 1)
	e.take(t, allYes, app)
	var asked []int
	for range 8 {
		app.asked = 0
		if len(e.afterOutage(t, app).HasChanged) > 0 {
			t.Error("the same answers count as a change")
		}
		asked = append(asked, app.asked)
	}
	if want := []int{30, 30, 30, 30, 30, 30, 5, 5}; !slices.Equal(asked, want) {
		t.Errorf("the app got %v rows, want %v", asked, want)
	}
}
