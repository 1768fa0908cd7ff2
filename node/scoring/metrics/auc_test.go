package metrics_test

import (
	"cmp"
	"math"
	"math/rand/v2"
	"testing"

	"caucus/node/scoring/metrics"
	"caucus/node/vote"
)

// The AUC is compared with the slow and obvious way: look at each pair of rows.
func TestAUCAndLogLossMatchNaiveComputation(t *testing.T) {
	for name, shape := range map[string]func(float64) float64{
		"even": func(p float64) float64 { return p },
		"ties": func(p float64) float64 { return math.Round(5*p) / 5 },
		"tiny": func(p float64) float64 { return p / 1e6 },
	} {
		labels := []string{"no", "yes"}
		m := metrics.New([]string{"ana"}, labels, soft)
		random := rand.New(rand.NewPCG(1, 2))
		var predicted [2][]float64 // predicted probabilities, by true label
		var auc, loss float64
		for range 1000 {
			chance := random.Float64()
			right, p := int(chance+random.Float64()), []float64{1 - shape(chance), shape(chance)}
			m.Add(labels[right], []vote.Ballot{{Probabilities: p, Weight: 1}})
			predicted[right] = append(predicted[right], p[1])
			loss -= math.Log(max(p[right], 1e-15)) / 1000
		}
		for _, yes := range predicted[1] {
			for _, no := range predicted[0] {
				auc += float64(1+cmp.Compare(yes, no)) / float64(2*len(predicted[0])*len(predicted[1]))
			}
		}
		e := m.Evaluation()
		for _, s := range append(e.Members, e.Joint) {
			if math.Abs(*s.AUC-auc) > 2e-4 || math.Abs(*s.LogLoss-loss) > 1e-6 {
				t.Errorf("%s, %s: AUC %v and log loss %v, want %v and %v", name, s.Name, *s.AUC, *s.LogLoss, auc, loss)
			}
		}
	}
}

func TestAUCAndLogLossAreOmittedIfUndefined(t *testing.T) {
	m, votes := metrics.New(members, []string{"yes", "no"}, majority), row("rr-")
	votes[1].LabelOnly = true
	m.Add("yes", votes)
	if e := m.Evaluation(); e.Joint.AUC != nil || e.Members[0].LogLoss == nil || e.Members[1].LogLoss != nil || e.Members[2].LogLoss != nil {
		t.Errorf("with one right answer there is no AUC, and without probabilities no log loss: %+v", e)
	}
}
