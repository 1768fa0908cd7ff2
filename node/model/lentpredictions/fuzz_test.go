package lentpredictions_test

import (
	"encoding/json"
	"testing"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node/consensus"
	"caucus/node/consensus/reply"
	"caucus/node/input"
	"caucus/node/model/lentpredictions"
	"caucus/node/team"
)

// Anybody can sign an answers file, so any bytes are refused, or vote without a crash and only for a class of the card.
func FuzzAnswers(f *testing.F) {
	iris := dataset.Iris()
	model, err := train.New(f.Context(), iris, train.Options{Kind: "tree"})
	must.NoError(f, err)
	means := centroids.FromDataset(iris, centroids.MinRows, model.Card())
	asked := input.Rows{Names: input.NamesOf(iris.Columns), Values: []ml.Row{iris.Row(0), iris.Row(60), iris.Row(120)}}
	cards := map[bool]ml.Card{false: model.Card(), true: {Columns: iris.Columns, Number: &ml.NumberCard{Max: 10}}}
	for _, isRegression := range []bool{false, true} {
		w := lentpredictions.NewWriter(model, cards[isRegression], nil)
		must.NoError(f, w.Add(f.Context(), asked))
		w.AddCentroids(f.Context(), means)
		file, _ := w.File()
		m, err := lentpredictions.Read(file, cards[isRegression])
		if err != nil || vote(f, m, asked) != len(asked.Values) {
			f.Fatal("a seed does not vote: ", err)
		}
		f.Add(file, isRegression)
	}
	f.Fuzz(func(t *testing.T, file []byte, isRegression bool) {
		m, err := lentpredictions.Read(file, cards[isRegression])
		if err != nil {
			return
		}
		vote(t, m, asked)
		if nearest := m.ByNearestCentroid(means); nearest != nil {
			vote(t, nearest, asked)
		}
	})
}

// vote asks a team whose only member has the model m, checks the reply, and returns the number of predictions.
func vote(t testing.TB, m ml.Model, asked input.Rows) (predicted int) {
	view := team.Build(team.Facts{
		Self:  cluster.Member{ID: "bo", Name: "bo", Online: true},
		Cards: map[identity.ID]*team.Profile{"bo": team.NewProfile(team.Card{Card: m.Card()}, 0, m)},
	})
	batch := reply.Batch(consensus.Ask(t.Context(), view, asked, consensus.Options{WaitAll: true}))
	if _, err := json.Marshal(batch); err != nil { // fails for NaN and infinity
		t.Error(err)
	}
	for _, r := range batch.Results {
		if r.Prediction == nil {
			continue
		}
		predicted++
		if classes := len(m.Card().Labels); classes > 0 && int(*r.Prediction) >= classes {
			t.Errorf("predicted class %v of %d", *r.Prediction, classes)
		}
	}
	return predicted
}
