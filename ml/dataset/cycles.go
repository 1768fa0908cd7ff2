package dataset

import (
	"math"
	"slices"

	"caucus/ml"
	"caucus/ml/table"
)

// findCycles selects for each date column the cycles (such as hour or month) on which the target depends, alone or together
// with another column. The other cycles would only add noise, which harms knn and svm.
func (s *sample) findCycles(t *Dataset) {
	for j := range t.Columns {
		c := &t.Columns[j]
		if c.Date == "" {
			continue
		}
		s := s.withValue(t.cells[j]) // skip rows without a date: if being missing predicts the target, every cycle would seem to
		if s == nil {
			continue
		}
		var others [][]int
		for k := range min(len(t.Columns), 20) {
			others = append(others, s.bins(t.cells[k], 4))
		}
		if j < len(others) {
			others[j] = s.steps(t.cells[j], ml.Hour, 8)
		}
		for _, cycle := range ml.Cycles {
			if !cycle.RepeatsIn(c) || cycle == ml.Month && s.isTrend(t.cells[j], c) {
				continue
			}
			bins := s.steps(t.cells[j], cycle, 8)
			if s.pValue(nil, bins) < 0.01 || s.pValue(nil, s.steps(t.cells[j], cycle, 24)) < 0.005 ||
				slices.ContainsFunc(others, func(other []int) bool { return s.pValue(other, bins) < 0.005/float64(len(others)) }) {
				c.Cycles = append(c.Cycles, cycle)
			}
		}
	}
}

// withValue returns the part of s that has a value in a numeric column, or nil if no row has one.
func (s *sample) withValue(c *table.Column) *sample {
	part := &sample{width: s.width}
	for i, row := range s.rows {
		if !math.IsNaN(c.Numbers[row]) {
			part.rows, part.labels, part.answers = append(part.rows, row), append(part.labels, s.labels[i]), append(part.answers, s.answers[i])
		}
	}
	if part.rows == nil {
		return nil
	}
	part.total, _ = part.withinSquares(make([]int, len(part.rows)))
	return part
}

// steps puts the rows into at most n bins by their position in a cycle, such as the hour of the day.
func (s *sample) steps(dates *table.Column, c ml.Cycle, n int) []int {
	bins := make([]int, len(s.rows))
	steps, _ := c.Size()
	for i, row := range s.rows {
		if step := c.Step(dates.Numbers[row]); !math.IsNaN(step) {
			bins[i] = 1 + int(step)*n/steps
		}
	}
	return bins
}

// isTrend reports whether the target differs between months because of a lasting change, such as a new tariff, rather than
// the season. With over 400 days of data, the sign is that the date explains the target very well, and better than the month
// does. With fewer, the sign is that the newest rows are unlike the oldest.
func (s *sample) isTrend(dates *table.Column, c *ml.Column) bool {
	bins := s.bins(dates, 8)
	if c.Max-c.Min > 400 {
		return s.explainedVariance(s.steps(dates, ml.Month, 12)) < s.explainedVariance(s.bins(dates, 2)) && s.explainedVariance(bins) > 0.8
	}
	apart := s.explainedVariance(bins)
	for i := range bins {
		if bins[i] == 8 {
			bins[i] = 1
		}
	}
	return s.explainedVariance(bins) < 0.85*apart
}
