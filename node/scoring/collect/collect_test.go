package collect_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/input"
	"caucus/node/scoring/collect"
	"caucus/node/team"
	"caucus/node/vote"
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
		must.NoError(t, err)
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
			must.NoError(t, cache.Save(folder, func(identity.ID) bool { return true }))
			got = fmt.Sprintf("owner %v, copy %v, voted %v, retry %v", c.owner.requests, lent.requests, voted, cache.RetryAfter(2*time.Second))
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

// Digests are keyed with the team's token, so right after a join or a removal the same table can look like another one.
func TestOutOfFoldVotesReplaceThoseOfALentModel(t *testing.T) {
	var cache collect.Cache
	lent := &team.LentModel{Model: &model{}}
	for _, digest := range []string{"keyed with an old token", "the same"} {
		ana := team.Card{Card: lent.Model.Card(), Digest: "the same", Folds: team.FoldsReady}
		bo := ana
		bo.Digest, bo.Lends = digest, true
		v := team.Build(team.Facts{
			Self:       cluster.Member{ID: "ana", Online: true},
			Others:     []cluster.Member{{ID: "bo", Online: true}},
			Cards:      map[identity.ID]*team.Profile{"ana": team.NewProfile(ana, 0, &model{}), "bo": team.NewProfile(bo, 0, &model{})},
			LentModels: map[identity.ID]*team.LentModel{"bo": lent},
		})
		q := collect.Query{
			Rows:        input.Rows{Names: input.NamesOf(ana.Columns), Values: []ml.Row{{ml.Number(1)}}},
			Keys:        []uint64{1},
			VoteSources: func(m *team.Member) []*team.Member { return []*team.Member{m.VotingWith(m.Lent)} },
			HeldOut: func(context.Context, *team.Member) ([]ml.Prediction, error) {
				return []ml.Prediction{{HeldOut: true}}, nil
			},
		}
		got := cache.Ask(t.Context(), v, q)[0][1]
		if isSameTable := digest == ana.Digest; got.Abstain != "" || (got.Origin == vote.HeldOut) != isSameTable {
			t.Errorf("with a digest that is %s: %+v", digest, got)
		}
	}
}

// Gob matches fields by name, so a cache with a renamed field would lose its value between Load and Save.
func TestStoredVotesSurviveLoadAndSave(t *testing.T) {
	// These types have the names in the files of release 0.10.0. Never rename their fields.
	type source struct {
		ID, Set string
	}
	type record struct {
		Model   uint64
		Version uint32
		Votes   map[uint64]struct {
			Label         int
			Probabilities []float64
		}
	}
	const fay = "fuedmhitwfwowkfoujlrheb775fpsd62"
	root := t.TempDir()
	must.NoError(t, os.CopyFS(filepath.Join(root, "ida"), os.DirFS("../../../tests/testdata/0.10.0/state/nodes/ida")))
	folder, err := state.OpenFolder(root, "ida")
	must.NoError(t, err)
	defer folder.Close()
	var want, got map[source]record
	if !collect.Load(folder, "votes.gob", &want) {
		t.Fatal("the stored votes cannot be read")
	}
	maps.DeleteFunc(want, func(from source, _ record) bool { return from.ID == fay })

	var cache collect.Cache
	cache.Load(folder)
	must.NoError(t, os.Remove(folder.Path("votes.gob")))
	must.NoError(t, cache.Save(folder, func(id identity.ID) bool { return id != fay })) // it writes only after a change
	if !collect.Load(folder, "votes.gob", &got) || len(got) == 0 || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v\nwant %v", got, want)
	}
}

func TestVotesStoredWithoutOriginalsServeOnlyWhileMemberIsAway(t *testing.T) {
	type source struct{ ID string }
	type record struct {
		Model uint64
		Votes map[uint64]ml.Prediction
	}
	for isOnline, want := range map[bool]int{false: 1, true: 0} {
		folder, err := state.OpenFolder(t.TempDir(), "ana")
		must.NoError(t, err)
		defer folder.Close()
		bo := &model{} // predicts the label 0
		card := team.Card{Card: bo.Card(), Lends: true}
		v := team.Build(team.Facts{
			Self:       cluster.Member{ID: "ana", Online: true},
			Others:     []cluster.Member{{ID: "bo", Online: isOnline}},
			Cards:      map[identity.ID]*team.Profile{"ana": team.NewProfile(card, 0, &model{}), "bo": team.NewProfile(card, 0, bo)},
			LentModels: map[identity.ID]*team.LentModel{"bo": {Model: bo}},
		})
		stored := record{collect.Hash(v.Member("bo").Card.Card, v.Self.Names.List), map[uint64]ml.Prediction{7: {Label: 1}}}
		must.NoError(t, collect.Save(folder, "votes.gob", map[source]record{{"bo"}: stored}))
		q := collect.Query{Rows: input.Rows{Names: v.Self.Names, Values: []ml.Row{{ml.Number(1)}}}, Keys: []uint64{7}}
		q.VoteSources = func(m *team.Member) []*team.Member {
			all, _ := collect.VoteSources(v, m, false)
			return all
		}
		var cache collect.Cache
		cache.Load(folder)
		if got := cache.Ask(t.Context(), v, q)[0][1]; got.Abstain != "" || got.Label != want {
			t.Errorf("online %t: got %+v, want the label %d", isOnline, got, want)
		}
	}
}
