package report

import (
	"strings"

	"caucus/ml/metric"
	"caucus/node/api"
)

// dot returns a line's score in the metric m, or nil if it has none.
func dot(s api.Score, m metric.Metric, kind string) *api.Dot {
	score, ok := s.Of(m)
	if !ok && m == metric.AUC && kind == api.LineBaseline { // a constant prediction
		score, ok = 0.5, true
	}
	if !ok {
		return nil
	}
	d := &api.Dot{Score: score, Text: m.Format(score)}
	if kind == api.LineBaseline || m.IsError() && s.Counted < minIntervalRows {
		return d
	}
	switch d.Interval = s.Intervals[m]; m {
	case metric.Accuracy:
		d.Interval = []float64{s.Low, s.High}
	case metric.MAE:
		d.Interval = []float64{s.Number.Low, s.Number.High}
	}
	if d.Interval != nil {
		d.IntervalText = strings.TrimSuffix(m.Format(d.Interval[0]), "%") + " to " + m.Format(d.Interval[1])
	}
	return d
}
