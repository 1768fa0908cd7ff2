package consensus_test

import (
	"context"
	"fmt"
	"math"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/consensus"
)

// line is a regression model that predicts slope*x, and records the size of each request.
type line struct {
	slope         float64
	rows, maxRows int // of its card; an app has no rows
	perRow        time.Duration
	requests      []int
}

func (m *line) Card() ml.Card {
	columns := []ml.Column{{Name: "x", Max: 100, Typical: 50}}
	return ml.Card{Rows: m.rows, MaxRows: m.maxRows, Number: &ml.NumberCard{}, Columns: columns}
}

func (m *line) Predict(ctx context.Context, rows []ml.Row) (predictions []ml.Prediction, _ error) {
	m.requests = append(m.requests, len(rows))
	select {
	case <-time.After(time.Duration(len(rows)) * m.perRow):
	case <-ctx.Done():
	}
	for _, row := range rows {
		x, _ := row[0].Number()
		predictions = append(predictions, ml.Prediction{Number: m.slope * x})
	}
	return predictions, ctx.Err()
}

func TestExplanations(t *testing.T) {
	for name, c := range map[string]struct {
		other      line
		isStranger bool
		want       string // base + effect = output, the background, who is left out, and the other's requests
		note       string
	}{
		"the owner's use the centroids": {line{slope: 3, rows: 99}, false, "10+150=160 centroids [] [1 1001]", ""},
		"a stranger's use the card":     {line{slope: 3, rows: 99}, true, "100+60=160 card [] [1 1001]", "need the password"},
		"a slow app gets fewer rows":    {line{slope: 3, perRow: time.Second / 10}, false, "10+150=160 centroids [] [1 201]", ""},
		"a row limit excludes a member": {line{slope: 3, maxRows: 5}, false, "5+75=80 centroids [b] [1]", "the vote of b"},
		"a frozen member is asked once": {line{perRow: time.Hour}, false, "5+75=80 centroids [] [1]", ""},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				o := consensus.Options{Explain: true, IsOwner: !c.isStranger, Weights: api.FixedWeights{"a": 1}}
				reply := answer(t, viewOf(0, &line{slope: 1, rows: 99}, &c.other), 80.1, o)
				e := reply.Explanation
				got := fmt.Sprintf("%.0f%+.0f=%.0f %s %v %v", e.Base, e.Contributions[0].Effect, e.Output, e.Background, e.Without, c.other.requests)
				if got != c.want || !strings.Contains(fmt.Sprint(reply.Notes), c.note) {
					t.Errorf("got %s with the notes %q, want %s", got, reply.Notes, c.want)
				}
			})
		})
	}
}

func TestContributionsSumToEachProbability(t *testing.T) {
	v := viewOf(0.4, tuned{slope: 0.01, threshold: 0.5}, tuned{p: 0.2, slope: 0.005, threshold: 0.5})
	reply := answer(t, v, 80, consensus.Options{Explain: true, IsOwner: true})
	for class, want := range reply.Shares {
		if got := reply.Explanation.BaseByClass[class] + reply.Explanation.Contributions[0].ByClass[class]; math.Abs(got-want) > 1e-6 {
			t.Errorf("%s: the sum is %v, want %v", class, got, want)
		}
	}
	if reply.Because != "Mostly because x is 80." {
		t.Error(reply.Because)
	}
}

func TestExplanationNamesFeatureOpposingPrediction(t *testing.T) {
	reply := answer(t, viewOf(0, tuned{slope: 0.005, threshold: 0.5}), 80, consensus.Options{Explain: true, IsOwner: true})
	if reply.Because != "The prediction is no, although x is 80." {
		t.Error(reply.Because)
	}
}

// withIncome has a second feature, which the requests lack.
type withIncome struct{ ml.Model }

func (m withIncome) Card() ml.Card {
	card := m.Model.Card()
	card.Columns = append(card.Columns, ml.Column{Name: "income", Max: 100})
	return card
}

func TestExplanationNamesMissingValuesOnlyToOwner(t *testing.T) {
	const want = "The effect of missing values (income) is part of the base value. " +
		"Apart from that, mostly because x is 80."
	v := viewOf[ml.Model](0, &line{slope: 1, rows: 99}, withIncome{&line{slope: 1, rows: 99}})
	if got := answer(t, v, 80, consensus.Options{Explain: true, IsOwner: true}).Because; got != want {
		t.Error(got)
	}
	if got := answer(t, v, 80, consensus.Options{Explain: true}).Because; strings.Contains(got, "income") {
		t.Errorf("a stranger learns of a teammate's feature: %s", got)
	}
}
