package collect_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/input"
	"caucus/node/scoring/collect"
	"caucus/node/team"
)

// A slowModel predicts whether x is odd.
type slowModel struct {
	model
	perRow             time.Duration
	answered, timeouts int
}

func (m *slowModel) Predict(ctx context.Context, rows []ml.Row) (predictions []ml.Prediction, _ error) {
	select {
	case <-ctx.Done():
		m.timeouts++
		return nil, ctx.Err()
	case <-time.After(time.Duration(len(rows)) * m.perRow):
	}
	m.answered += len(rows)
	for _, row := range rows {
		x, _ := ml.ReadNumber(row[0].String())
		predictions = append(predictions, ml.Prediction{Label: int(x) % 2})
	}
	return predictions, nil
}

// questionsFor returns a team that has only this model, and 500 rows.
func questionsFor(app *slowModel) (*team.View, collect.Query) {
	card := team.Card{Card: app.Card()}
	v := team.Build(team.Facts{
		Self:  cluster.Member{ID: "ana", Online: true},
		Cards: map[identity.ID]*team.Profile{"ana": team.NewProfile(card, 0, app)},
	})
	q := collect.Query{Rows: input.Rows{Names: input.NamesOf(card.Columns)}}
	q.VoteSources = func(m *team.Member) []*team.Member { return []*team.Member{m} }
	for x := range 500 {
		q.Values = append(q.Values, ml.Row{ml.Number(float64(x))})
		q.Keys = append(q.Keys, uint64(x))
	}
	return v, q
}

func TestCacheResumesFromVotesOfPreviousRun(t *testing.T) {
	for name, c := range map[string]struct {
		perRow                time.Duration
		runs, votes, timeouts int
		wait                  time.Duration
	}{
		"a fast model needs one run":        {perRow: time.Millisecond, runs: 1, votes: 500},
		"a slow one votes in the first":     {50 * time.Millisecond, 1, 71, 1, time.Second},
		"it is asked again without backoff": {50 * time.Millisecond, 3, 213, 1, time.Second},
		"it finishes":                       {50 * time.Millisecond, 8, 500, 1, 0},
		"a frozen one is asked less often":  {time.Hour, 3, 0, 4, 4 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				app := &slowModel{perRow: c.perRow}
				v, q := questionsFor(app)
				cache := collect.Cache{Limits: collect.Limits{Timeout: 10 * time.Second, Budget: 3 * time.Second}}
				var votes int
				var wait time.Duration
				for range c.runs {
					votes = 0
					for x, row := range cache.Ask(t.Context(), v, q) {
						if row[0].Abstain == "" && row[0].Label == x%2 {
							votes++
						}
					}
					wait = cache.RetryAfter(time.Second)
				}
				if votes != c.votes || app.answered != c.votes || app.timeouts != c.timeouts || wait != c.wait {
					t.Errorf("%d votes from %d answers, %d timeouts, retry in %v", votes, app.answered, app.timeouts, wait)
				}
			})
		})
	}
}

func TestWithoutABudgetASlowModelPredictsAllRows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v, q := questionsFor(&slowModel{perRow: time.Second})
		all, err := collect.Ask(t.Context(), v, v.Self, q.Values, collect.Limits{Timeout: 30 * time.Second})
		if len(all) != q.Len() || err != nil {
			t.Errorf("%d predictions, %v", len(all), err)
		}
	})
}
