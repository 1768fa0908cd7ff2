package collect_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/ml"
	"caucus/node/input"
	"caucus/node/scoring/collect"
	"caucus/node/team"
)

// A model records the number of rows in each request that it gets.
type model struct {
	down, away bool
	maxRows    int
	requests   []int
}

func (m *model) Card() ml.Card {
	return ml.Card{Labels: []string{"no", "yes"}, Columns: []ml.Column{{Name: "x"}}, MaxRows: m.maxRows}
}

func (m *model) Predict(_ context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	m.requests = append(m.requests, len(rows))
	if m.down {
		return nil, errors.New("the server is down")
	}
	return make([]ml.Prediction, len(rows)), nil
}

// TestCollect asks a teammate about 20 rows and, after a restart of this node, about 10 more.
func TestCollect(t *testing.T) {
	for name, c := range map[string]struct {
		owner             model
		localOnly, noCopy bool
		batchCells        int
		newVersion        uint32
		want              string
	}{
		"new rows only": {want: "owner [20 10], copy [], voted true, retry 0s"},
		"new model":     {newVersion: 1, want: "owner [20 30], copy [], voted true, retry 0s"},
		"batches":       {batchCells: 7, want: "owner [8 8 4 8 2], copy [], voted true, retry 0s"},
		"owner away":    {owner: model{away: true}, want: "owner [], copy [20 30], voted true, retry 0s"},
		"owner down":    {owner: model{down: true}, want: "owner [20 30], copy [20 30], voted true, retry 2s"},
		"rate limit":    {owner: model{maxRows: 16}, noCopy: true, want: "owner [4 4], copy [], voted false, retry 1m0s"},
		"local":         {localOnly: true, want: "owner [], copy [20 30], voted true, retry 0s"},
		"local no copy": {localOnly: true, noCopy: true, want: "owner [], copy [], voted false, retry 0s"},
	} {
		folder, err := state.OpenFolder(t.TempDir(), "ana")
		if err != nil {
			t.Fatal(err)
		}
		defer folder.Close()
		lent, card, got := &model{}, team.Card{Card: c.owner.Card(), Lends: true}, ""
		for run, version := range []uint32{0, c.newVersion} {
			f := team.Facts{
				Self:   cluster.Member{ID: "ana", Online: true},
				Others: []cluster.Member{{ID: "bo", Version: version, Online: !c.owner.away}},
				Cards:  map[identity.ID]*team.Profile{"ana": team.NewProfile(card, 0, &model{}), "bo": team.NewProfile(card, version, &c.owner)},
			}
			if !c.noCopy {
				f.LentModels = map[identity.ID]*team.LentModel{"bo": {Model: lent}}
			}
			v, q := team.Build(f), collect.Query{Rows: input.Rows{Names: input.NamesOf(card.Columns)}}
			for x := range 20 + 10*run {
				q.Values, q.Keys = append(q.Values, ml.Row{ml.Number(float64(x))}), append(q.Keys, collect.Hash(x))
			}
			q.VoteSources = func(m *team.Member) []*team.Member {
				all, _ := collect.VoteSources(v, m, c.localOnly)
				return all
			}
			cache := collect.Cache{Limits: collect.Limits{BatchCells: c.batchCells}}
			cache.Load(folder)
			voted := cache.Ask(t.Context(), v, q)[0][1].Abstain == "" // bo's vote on the oldest row
			if err := cache.Save(folder, func(identity.ID) bool { return true }); err != nil {
				t.Fatal(err)
			}
			got = fmt.Sprintf("owner %v, copy %v, voted %v, retry %v", c.owner.requests, lent.requests, voted, cache.RetryAfter(2*time.Second))
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
