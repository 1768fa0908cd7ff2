package scoring

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/scoring/validation"
	"caucus/node/team"
	"caucus/node/vote"
)

// A model is made up: it says how likely a row is "yes".
type model struct {
	name    string
	says    func(x int) float64
	byHeart bool   // the model was trained on every row
	copy    *model // the lent copy, if any
	away    bool
	asked   int // rows
}

func always(name string, p float64) *model {
	return &model{name: name, says: func(int) float64 { return p }}
}

func (m *model) Card() ml.Card {
	return ml.Card{Labels: []string{"no", "yes"}, Columns: []ml.Column{{Name: "x"}}}
}

func (m *model) Predict(_ context.Context, rows []ml.Row) (answers []ml.Prediction, err error) {
	for _, r := range rows {
		x, _ := r[0].Number()
		p := m.says(int(x))
		answers = append(answers, ml.Prediction{Label: int(p + 0.5), Probabilities: []float64{1 - p, p}, Trained: m.byHeart})
	}
	m.asked += len(rows)
	return answers, nil
}

// take examines some models on rows x = 0, 1, 2 and so on, which have these labels.
func (e *Evaluator) take(t *testing.T, right []string, models ...*model) (api.Weights, *team.View) {
	f := team.Facts{Cards: map[identity.ID]*team.Profile{}, LentModels: map[identity.ID]*team.LentModel{}}
	for i, m := range models {
		id := identity.ID(strconv.Itoa(i))
		f.Others = append(f.Others, cluster.Member{ID: id, Name: m.name, Online: !m.away})
		f.Cards[id] = team.NewProfile(team.Card{Card: m.Card(), Lends: true}, 0, m)
		if m.copy != nil {
			f.LentModels[id] = &team.LentModel{Model: m.copy}
		}
	}
	f.Self, f.Others = f.Others[0], f.Others[1:]
	e.Labelled = func() (own, _ []LabelledRow) {
		for x, label := range right {
			own = append(own, LabelledRow{Features: map[string]ml.Value{"x": ml.Number(float64(x))}, Label: label})
		}
		return own, nil
	}
	r := validation.Run(e.gatherEvidence(t.Context(), team.Build(f)))
	f.Learned = r.Learned
	return r.Weights, team.Build(f)
}

var allYes = slices.Repeat([]string{"yes"}, 30)

// TestLearnedWeightsFavourBestModelAndAreCalibrated has one good model and two weak ones that make the same mistakes.
func TestLearnedWeightsFavourBestModelAndAreCalibrated(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	const all = 3000
	truth, good, weak := make([]string, all), make([]float64, all), make([]float64, all)
	for x := range all {
		// A model that says 0.9 is right nine times in ten.
		y := float64(r.IntN(2))
		truth[x] = []string{"no", "yes"}[int(y)]
		good[x], weak[x] = 0.1+0.8*y, 0.3+0.4*y
		if r.Float64() < 0.1 {
			good[x] = 1 - good[x]
		}
		if r.Float64() < 0.3 {
			weak[x] = 1 - weak[x]
		}
	}
	models := []*model{
		{name: "knn", says: func(x int) float64 { return weak[x] }},
		{name: "randforest", says: func(x int) float64 { return good[x] }},
		{name: "svm", says: func(x int) float64 { return weak[x] }},
	}
	asked := func() []int { return []int{models[0].asked, models[1].asked, models[2].asked} }

	var e Evaluator
	for _, c := range []struct {
		labels int
		reason string
		least  float64 // accuracy on the other rows; the majority has 0.7
	}{
		{0, "models trained on similar rows have more weight", 0.68},
		{60, "randforest scored best on your 60 labelled rows", 0.88},
		{200, "randforest scored best on your 200 labelled rows", 0.88},
	} {
		weights, v := e.take(t, truth[:c.labels], models...)
		if weights.Reason != c.reason {
			t.Errorf("got %q, want %q", weights.Reason, c.reason)
		}
		right := 0
		var off [11]float64 // calibration error per 10 % bin of confidence: summed confidence minus right answers
		for x := 1000; x < all; x++ {
			var ballots []vote.Ballot
			for i, m := range v.Voters {
				p := models[i].says(x)
				ballots = append(ballots, vote.Ballot{Label: int(p + 0.5), Probabilities: []float64{1 - p, p}, Weight: m.Learned})
			}
			joint := v.Formula().Ensemble(ballots)
			share := joint.Shares[joint.Label]
			off[int(10*share)] += share
			if v.Labels[joint.Label] == truth[x] {
				right++
				off[int(10*share)]--
			}
		}
		if accuracy := float64(right) / (all - 1000); accuracy < c.least {
			t.Errorf("%d labels: accuracy %.3f, want at least %.2f", c.labels, accuracy, c.least)
		}
		wrong := 0.0
		for _, x := range off {
			wrong += math.Abs(x) / (all - 1000)
		}
		if weights.Method == api.Learnt && wrong > 0.05 {
			t.Errorf("%d labels: how sure the answers are differs by %.3f from how often they are right", c.labels, wrong)
		}
	}
	if !slices.Equal(asked(), []int{200, 200, 200}) {
		t.Errorf("the members were asked about %v rows: only new ones are needed", asked())
	}
}

func TestOfflineMemberIsWeightedByItsLentModel(t *testing.T) {
	bo := &model{name: "bo", away: true, copy: always("bo", 0.1)}
	if weights, _ := new(Evaluator).take(t, allYes, always("ana", 0.9), bo); weights.Members[1].Weight > 0.1 {
		t.Errorf("bo's copy is always wrong, but the weights are %+v", weights)
	}
}

func TestWeightsComeWithAReason(t *testing.T) {
	byHeart := always("by heart", 1)
	byHeart.byHeart = true
	bold := &model{name: "bold", says: func(x int) float64 { return min(0.4+float64(x), 1) }}
	for want, models := range map[string][]*model{
		"No model predicts any labelled row correctly: are the labels correct?": {always("knn", 0.2)},
		// Rows of the training prove nothing.
		"models trained on similar rows have more weight, and no model is much better than the others on your 30 labelled rows": {always("honest", 0.6), byHeart},
		// Who is sure and mostly right earns most trust. But people see that another one is right more often.
		"a member has more weight if its votes improved the ensemble on your 30 labelled rows": {always("shy", 0.55), bold},
	} {
		if got, _ := new(Evaluator).take(t, append(allYes[:29:29], "YES"), models...); got.Reason != want {
			t.Errorf("got %q, want %q", got.Reason, want)
		}
	}
}
