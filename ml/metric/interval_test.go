package metric_test

import (
	"math"
	"math/rand/v2"
	"testing"

	"gonum.org/v1/gonum/floats"

	"caucus/ml/metric"
)

type sampler func(random *rand.Rand, rows int) (metric.Targets, metric.Predictions)

// classifier makes up a model whose score for the true class leads by skill. Each class is so much rarer than the one before.
func classifier(classes int, rarer, skill float64) sampler {
	shares := make([]float64, classes)
	for class := range shares {
		shares[class] = math.Pow(rarer, -float64(class))
	}
	floats.CumSum(shares, shares)
	return func(random *rand.Rand, rows int) (t metric.Targets, p metric.Predictions) {
		for range rows {
			class := 0
			for x := shares[classes-1] * random.Float64(); x > shares[class]; {
				class++
			}
			probabilities := make([]float64, classes)
			for other := range probabilities {
				probabilities[other] = math.Exp(random.NormFloat64())
			}
			probabilities[class] *= math.Exp(skill)
			floats.Scale(1/floats.Sum(probabilities), probabilities)
			t.Add(float64(class), 0)
			p.Add(float64(floats.MaxIdx(probabilities)), probabilities)
		}
		return t, p
	}
}

func regressor(residual func(*rand.Rand) float64) sampler {
	return func(random *rand.Rand, rows int) (t metric.Targets, p metric.Predictions) {
		t.IsNumber = true
		for range rows {
			t.Add(0, 0)
			p.Add(residual(random), nil)
		}
		return t, p
	}
}

func TestIntervalsCoverTheScoreOnManyRows(t *testing.T) {
	const tables = 400
	laplace := func(random *rand.Rand) float64 { return random.ExpFloat64() - random.ExpFloat64() }
	for _, c := range []struct {
		name   string
		metric metric.Metric
		sample sampler
		least  float64
	}{
		{"two classes", metric.AUC, classifier(2, 5, 1.5), 0.92},
		{"three easy classes", metric.AUC, classifier(3, 1, 3), 0.92},
		{"five uneven classes", metric.AUC, classifier(5, 1.5, 1), 0.92},
		{"ten classes", metric.AUC, classifier(10, 1, 2), 0.92},
		{"a rare class", metric.BalancedAccuracy, classifier(2, 9, 1.5), 0.92},
		{"five uneven classes", metric.BalancedAccuracy, classifier(5, 1.5, 2), 0.92},
		{"normal errors", metric.RMSE, regressor((*rand.Rand).NormFloat64), 0.92},
		{"Laplace errors", metric.RMSE, regressor(laplace), 0.9},
	} {
		random := rand.New(rand.NewPCG(1, 2))
		truth := c.metric.Score(c.sample(random, 100_000))
		covered, tight := 0.0, 0.0
		for range tables {
			targets, predictions := c.sample(random, 150)
			score := c.metric.Score(targets, predictions)
			ends := c.metric.Interval(targets, predictions, score, 1)
			if ends[0] <= truth && truth <= ends[1] {
				covered += 1.0 / tables
			}
			if (ends[0]+2*score)/3 <= truth && truth <= (ends[1]+2*score)/3 {
				tight += 1.0 / tables
			}
		}
		t.Logf("%s, %s: %.1f%% covered, %.0f%% by a third of the interval", c.metric.Name(), c.name, 100*covered, 100*tight)
		if covered < c.least || tight > 0.85 {
			t.Errorf("%s, %s: the intervals are too narrow or too wide", c.metric.Name(), c.name)
		}
	}
}

func TestRMSEIntervalIsFiniteOrAbsent(t *testing.T) {
	for _, off := range []float64{0, 1e-200, 1, 1e150, 1e200} {
		targets, predictions := regressor(func(r *rand.Rand) float64 { return off * r.NormFloat64() })(rand.New(rand.NewPCG(1, 2)), 30)
		ends := metric.RMSE.Interval(targets, predictions, metric.RMSE.Score(targets, predictions), 1)
		if sum := floats.Sum(ends); math.IsNaN(sum) || math.IsInf(sum, 0) || off == 1 && ends == nil {
			t.Errorf("errors of %g give the interval %v", off, ends)
		}
	}
}
