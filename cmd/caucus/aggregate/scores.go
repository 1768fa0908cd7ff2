package aggregate

import (
	"fmt"

	"caucus/ml/metric"
	"caucus/node/api"
	"caucus/node/scoring/metrics"
)

func newScores(p *Poll) *metrics.Accumulator {
	var names []string
	for _, app := range p.Apps {
		names = append(names, app.Name)
	}
	scores := metrics.New(names, p.Classes(), metrics.Ensembles{Joint: p.combine})
	if len(p.Classes()) > 0 { // the vote gives no probabilities
		scores.Metric = metric.BalancedAccuracy
	}
	return scores
}

// Evaluation returns the scores of each app and of the vote, or nil if the table has no target.
func (f *File) Evaluation() *api.Evaluation {
	if f.scores == nil {
		return nil
	}
	e := f.scores.Evaluation()
	e.Target = f.Outline.Target
	e.Method = api.Majority
	if e.Joint.Counted < f.done {
		e.About = fmt.Sprintf("Scored on %d of %d rows. The others have no target or no prediction.", e.Joint.Counted, f.done)
	}

	// Shares of a few votes are no probabilities.
	e.Joint.AUC = nil
	e.Joint.AUCRange = nil
	e.Joint.LogLoss = nil
	e.Sure = nil
	e.Mean = nil

	total := 0.0
	for _, app := range f.Apps {
		total += app.Weight * float64(app.Voted)
	}
	for i, app := range f.Apps {
		e.Members[i].Counts = app.Weight * float64(app.Voted) / total
	}
	return &e
}
