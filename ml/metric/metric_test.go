package metric_test

import (
	"math"
	"math/rand/v2"
	"testing"

	"caucus/ml/metric"
)

// slowAUC counts the pairs of each class against the rest.
func slowAUC(t metric.Targets, p metric.Predictions) float64 {
	sum, classes := 0.0, 0.0
	for class, probabilities := range p.Probabilities {
		inOrder, pairs := 0.0, 0.0
		for i, high := range probabilities {
			for j, low := range probabilities {
				if t.Values[i] != float64(class) || t.Values[j] == float64(class) {
					continue
				}
				pairs++
				if high > low {
					inOrder++
				} else if high == low {
					inOrder += 0.5
				}
			}
		}
		if pairs > 0 {
			sum += inOrder / pairs
			classes++
		}
	}
	return sum / classes
}

func TestAUCEqualsTheCountOfPairs(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		var targets metric.Targets
		var p metric.Predictions
		classes := 2 + random.IntN(4)
		for i := range 5*classes + random.IntN(40) {
			class := random.IntN(1 + random.IntN(classes+1)) // unequal classes, and one that the model lacks
			if i < 5*classes {
				class = i / 5
			}
			targets.Add(float64(class), 0)
			probabilities := make([]float64, classes)
			for class := range probabilities {
				probabilities[class] = float64(random.IntN(6)) / 5 // with ties
			}
			p.Add(0, probabilities)
		}
		if got, want := metric.AUC.Score(targets, p), slowAUC(targets, p); math.Abs(got-want) > 1e-9 {
			t.Fatalf("got %v, want %v for %v and %v", got, want, targets, p)
		}
	}
}

func TestAStrayLabelDoesNotDecide(t *testing.T) {
	var targets metric.Targets
	var p metric.Predictions
	for i := range 40 {
		targets.Add(float64(i%2), 0)
		p.Add(float64(i%2), []float64{0.7 - 0.5*float64(i%2), 0.2 + 0.5*float64(i%2), 0.1})
	}
	targets.Add(2, 0)
	p.Add(0, []float64{0.5, 0.5, 0})
	if lead := metric.OverBaseline(targets, p); lead.Score != 1 || !lead.IsSignificant() {
		t.Errorf("got %+v", lead)
	}
}

func TestScores(t *testing.T) {
	targets := metric.Targets{Values: []float64{0, 0, 0, 1, 1}}
	p := metric.Predictions{Values: []float64{0, 0, 0, 3, math.NaN()}}
	for m, want := range map[metric.Metric]string{
		metric.Accuracy: "75.0%", metric.BalancedAccuracy: "50.0%", metric.RMSE: "1.00", metric.MAE: "0.500",
	} {
		if got := m.Format(m.Score(targets, p)); got != want {
			t.Errorf("%s: got %s, want %s", m, got, want)
		}
	}
}

func TestTheMetricSuitsTheRowsAndTheModels(t *testing.T) {
	two := metric.Targets{Values: []float64{0, 1}}
	soft := metric.Predictions{Probabilities: [][]float64{{1, 0}, {0, 1}}}
	for _, c := range []struct {
		rule      string
		got, want metric.Metric
	}{
		{"classes", metric.For(two, soft, soft), metric.AUC},
		{"a model without probabilities", metric.For(two, soft, metric.Predictions{}), metric.BalancedAccuracy},
		{"rows of one class", metric.For(metric.Targets{Values: []float64{1, 1}}, soft), metric.Accuracy},
		{"numbers", metric.For(metric.Targets{IsNumber: true}), metric.RMSE},
	} {
		if c.got != c.want {
			t.Errorf("%s: got %s, want %s", c.rule, c.got, c.want)
		}
	}
}

// rareOutcome returns the predictions for persons of whom a tenth are positive. The model never says that one is.
func rareOutcome(random *rand.Rand, persons, rowsEach int, signal float64) (t metric.Targets, p metric.Predictions) {
	for person := range persons {
		class := 0.0
		if random.IntN(10) == 0 {
			class = 1
		}
		risk := 1 / (1 + math.Exp(5-signal*class-random.NormFloat64()))
		for range rowsEach {
			t.Add(class, 1+person)
			p.Add(0, []float64{1 - risk, risk})
		}
	}
	return t, p
}

func TestHowOftenAModelBeatsTheBaseline(t *testing.T) {
	for _, c := range []struct {
		rule              string
		persons, rowsEach int
		signal            float64
		least, most       int // of 200 tables
	}{
		{"an AUC of 0.76 is found at the baseline's accuracy", 300, 1, 1, 195, 200},
		{"chance is not", 300, 1, 0, 0, 10},
		{"nor with two or three positives", 25, 1, 0, 0, 10},
		{"nor with ten rows of each person", 100, 10, 0, 0, 10},
	} {
		t.Run(c.rule, func(t *testing.T) {
			random, found := rand.New(rand.NewPCG(1, 2)), 0
			for range 200 {
				if metric.OverBaseline(rareOutcome(random, c.persons, c.rowsEach, c.signal)).IsSignificant() {
					found++
				}
			}
			if found < c.least || found > c.most {
				t.Errorf("found in %d tables, want %d to %d", found, c.least, c.most)
			}
		})
	}
}

func TestADifferenceThatMattersShows(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, m := range []metric.Metric{metric.AUC, metric.BalancedAccuracy, metric.RMSE} {
		for range 10_000 {
			lead := metric.Lead{Metric: m, Score: random.Float64()}
			lead.Other = lead.Score * (1 - random.Float64()/50)
			if lead.Matters() && m.Format(lead.Score) == m.Format(lead.Other) {
				t.Fatalf("%+v shows as %s twice", lead, m.Format(lead.Score))
			}
		}
	}
}
