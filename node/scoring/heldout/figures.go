package heldout

import (
	"math"

	"caucus/ml"
	"caucus/ml/metric"
	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// This file has what a node's own out-of-fold predictions say about its model.

// loss returns team.LeakCheck.Loss. It is 0 for so few rows that it could reveal one.
func (h *Votes) loss(votes byRow) float64 {
	self := h.team.CurrentView().Self
	if len(votes) < max(weight.MinRows, self.Least) {
		return 0
	}
	sum := 0.0
	for row, p := range votes {
		if h.Table.Numbers != nil {
			sum += math.Abs(p.Number - h.Table.Numbers[row])
		} else if p.Label != h.classOf(self, row) {
			sum++
		}
	}
	if math.IsInf(sum, 0) { // JSON has no such number
		return 0
	}
	return ml.RoundSignificant(sum/float64(len(votes)), 2)
}

// classOf returns the index of a row's true class on the model card, or -1.
func (h *Votes) classOf(self *team.Member, row int) int {
	return ml.MatchLabel(self.Labels, self.Label(h.Table.TargetText(row)))
}

// scored returns a sample of the rows that have a valid out-of-fold prediction, and those predictions.
func (h *Votes) scored(self *team.Member) (rows []int, predictions []ml.Prediction) {
	const maxRows = 3000
	if h.own.Load() == nil {
		return nil, nil
	}
	indexes := make([]int, len(self.Labels))
	for _, row := range h.Rows() {
		p := h.own.Load().of(row)
		if self.Number == nil {
			if _, err := vote.New(p.Label, p.Probabilities, 0, indexes, 1); err != nil || h.classOf(self, row) < 0 {
				continue
			}
		}
		rows = append(rows, row)
		predictions = append(predictions, p)
		if len(rows) == maxRows {
			break
		}
	}
	return rows, predictions
}

// calibration fits that of an external classifier. With few rows, it would do harm, and is the zero value.
func (h *Votes) calibration() team.Calibration {
	self := h.team.CurrentView().Self
	rows, predictions := h.scored(self)
	if len(self.Labels) < 2 || len(rows) < max(weight.MinRows, self.Least) {
		return team.Calibration{}
	}
	y := make([]int, len(rows))
	for k, row := range rows {
		y[k] = h.classOf(self, row)
	}
	return team.FitCalibration(predictions, y, len(self.Labels))
}

// OverBaseline compares this node's model with a constant prediction. ok is false without enough out-of-fold
// predictions. h may be nil.
func (h *Votes) OverBaseline() (_ metric.Lead, ok bool) {
	if h == nil {
		return metric.Lead{}, false
	}
	self := h.team.CurrentView().Self
	rows, predictions := h.scored(self)
	targets := metric.Targets{IsNumber: h.Table.Numbers != nil}
	var predicted metric.Predictions
	for k, row := range rows {
		unit := 0
		if h.Table.Units != nil {
			unit = 1 + int(h.Table.Units[row])
		}
		if p := predictions[k]; targets.IsNumber {
			targets.Add(h.Table.Numbers[row], unit)
			predicted.Add(p.Number, nil)
		} else {
			targets.Add(float64(h.classOf(self, row)), unit)
			predicted.Add(float64(p.Label), p.Probabilities)
		}
	}
	return metric.OverBaseline(targets, predicted), len(rows) >= weight.MinRows
}
