//go:build bench

package detect

import (
	"context"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/table"
	"caucus/ml/train"
	"caucus/node/model/upstream/formats"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/ordering"
	"caucus/node/model/upstream/wire"
)

// fittedApp stands for a Flask app with unnamed columns, without the cost of HTTP.
type fittedApp struct {
	wire.JSONBody
	model     ml.Model
	order     []int
	threshold float64
	scores    []int // the order of its probabilities; nil if it sends only a label
	defaults  ml.Row

	isReversed bool // it returns the other class
}

func (fittedApp) BatchSize() int { return 1000 }

func (app fittedApp) Ask(ctx context.Context, _ wire.Endpoint, b wire.Batch) ([]wire.Reply, error) {
	var rows []ml.Row
	for _, values := range b.Rows {
		row := app.defaults
		for _, value := range table.Pick(values, app.order) {
			x, ok := value.(float64)
			if !ok {
				return nil, wire.Refuse("not a number")
			}
			row = append(row, ml.Number(x))
		}
		rows = append(rows, row)
	}
	predictions, err := app.model.Predict(ctx, rows)
	replies := make([]wire.Reply, len(rows))
	for i, p := range predictions {
		if p.Abstain != "" {
			continue
		}
		replies[i].Value = []string{"no", "yes"}[above(p.Probabilities[1], app.threshold)]
		if app.isReversed {
			replies[i].Value = []string{"yes", "no"}[above(p.Probabilities[1], app.threshold)]
		}
		if app.scores != nil {
			replies[i].Value = map[string]any{"label": replies[i].Value, "probabilities": []any{p.Probabilities[app.scores[0]], p.Probabilities[app.scores[1]]}}
		}
	}
	return replies, err
}

// judge reports whether a node with this table warns about the app, and whether the app abstains.
func (app fittedApp) judge(t *testing.T, data *dataset.Dataset) (warns, abstains bool) {
	card := ml.Card{Labels: data.Labels, Columns: data.Columns}
	known := &Known{URL: &url.URL{}, Given: card, Training: NewTraining(data, nil)}
	server := App{Endpoint: wire.Endpoint{URL: known.URL}, OnSend: func(int) {}}
	p := newSearch(Job{App: server, Before: known.With(nil)}).newProbe(formats.Candidate{Format: app})
	if _, err := p.test(t.Context(), samples(card.Columns)); err != nil {
		t.Fatal(err)
	}
	p.verify(t.Context())
	return p.Warnings() != nil, p.betterOrder != nil
}

func above(a, b float64) int {
	if a > b {
		return 1
	}
	return 0
}

func readTable(t *testing.T, csv string) *dataset.Dataset {
	t.Helper()
	data, err := dataset.Read(strings.NewReader(csv), dataset.Options{Label: "target", ForApp: true})
	must.NoError(t, err)
	return data
}

// randomTable has 400 rows. signal is the correlation of the best score with the latent target, and positive a class share.
func randomTable(random *rand.Rand, weights []float64, signal, positive float64) string {
	var csv strings.Builder
	fmt.Fprintf(&csv, "%s,target\n", strings.Join(naming.Numbered("x", 0, len(weights)), ","))
	for range 400 {
		score, norm := 0.0, 0.0
		for j, w := range weights {
			x := random.NormFloat64()
			score += w * x
			norm += w * w
			fmt.Fprintf(&csv, "%.2f,", (x+1)*float64(1+j%3))
		}
		latent := signal*score/math.Sqrt(norm) + math.Sqrt(1-signal*signal)*random.NormFloat64()
		fmt.Fprintln(&csv, []string{"no", "yes"}[above(latent, math.Sqrt2*math.Erfinv(1-2*positive))])
	}
	return csv.String()
}

// TestAlarmRates measures the figures in docs/development/decisions/diagnostics.md. The models are trained on other rows than the node's table,
// so that overfitting cannot hide a weak one.
func TestAlarmRates(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 6))
	kinds := []train.Options{{Kind: "logreg"}, {Kind: "knn"}, {Kind: "randforest", Params: map[string]float64{"n_estimators": 3}}}
	warned, abstained, total := map[string]int{}, map[string]int{}, map[string]int{}
	for _, signal := range []float64{0, 0.4, 0.95} {
		for _, positive := range []float64{0.5, 0.05} {
			for i := range 60 {
				weights := make([]float64, 3+random.IntN(8))
				for j := range weights {
					weights[j] = random.NormFloat64()
				}
				data := readTable(t, randomTable(random, weights, signal, positive))
				training := readTable(t, randomTable(random, weights, signal, positive))
				model, err := train.New(t.Context(), training, kinds[i%len(kinds)])
				must.NoError(t, err)
				for name, app := range appsFor(random, model, data.Row(0)) {
					key := fmt.Sprintf("%-22s signal %.2f, positive %.2f", name, signal, positive)
					total[key]++
					warns, abstains := app.judge(t, data)
					if warns {
						warned[key]++
					}
					if abstains {
						abstained[key]++
					}
				}
			}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(total)) {
		t.Logf("%s: %d of %d, and %d abstain", key, warned[key], total[key], abstained[key])
		if strings.HasPrefix(key, "correct") && 20*warned[key] > total[key] {
			t.Error("more than 5% false alarms")
		}
	}
}

func appsFor(random *rand.Rand, model ml.Model, defaults ml.Row) map[string]fittedApp {
	order, shuffled := ordering.Indexes(len(defaults)), ordering.Indexes(len(defaults))
	for slices.Equal(order, shuffled) {
		shuffled = random.Perm(len(order))
	}
	return map[string]fittedApp{
		"correct, labels":        {model: model, order: order, threshold: 0.5},
		"correct, threshold 0.2": {model: model, order: order, threshold: 0.2, scores: []int{0, 1}},
		"ignores the row":        {model: model, threshold: 0.5, defaults: defaults},
		"reversed probabilities": {model: model, order: order, threshold: 0.5, scores: []int{1, 0}},
		"reversed classes":       {model: model, order: order, threshold: 0.5, isReversed: true},
		"shuffled columns":       {model: model, order: shuffled, threshold: 0.5},
	}
}
