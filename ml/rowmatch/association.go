package rowmatch

import (
	"cmp"
	"math"
	"slices"

	"caucus/ml"
)

// An Association says how a model's predictions for some rows go with the features of these rows. It tells whether
// predictions that were looked up by id belong to the asked rows: for another table with the same ids, the features say
// nothing about them. Unlike a Sketch, it works for any sample of the rows.
type Association struct {
	Class  int     `json:"class,omitempty"` // in classification, a prediction's score is its probability of this class
	Pivot  float64 `json:"pivot"`           // a score above this is high
	High   float64 `json:"high"`            // the share of high scores
	Splits []Split `json:"splits,omitempty"`
}

// A Split divides rows by one feature: by whether it has Category or, if it is numeric, is above the card's typical value.
type Split struct {
	Column   int     `json:"column"` // index on the card
	Category string  `json:"category,omitempty"`
	Inside   float64 `json:"inside"` // the share of high scores among the rows that have the category, or are above
	Outside  float64 `json:"outside"`
}

const (
	maxSplits = 3
	minShare  = 0.05 // shares are kept this far from 0 and 1, so that they reveal no cell for certain
)

// NewAssociation finds the splits that say most about the predictions. card must be redacted. columns lists the indexes of
// those that may be used.
func NewAssociation(card ml.Card, columns []int, rows []ml.Row, predictions []ml.Prediction) Association {
	var a Association
	if len(rows) < 2*max(card.Least, ml.MinRows) {
		return a
	}
	counts := make([]int, max(1, len(card.Labels)))
	for _, p := range predictions {
		counts[min(max(p.Label, 0), len(counts)-1)]++
	}
	a.Class = slices.Index(counts, slices.Max(counts))
	a.splitScores(card, predictions)

	gains := map[Split]float64{}
	for _, j := range columns {
		categories := []string{""}
		if card.Columns[j].Text {
			categories = card.Columns[j].CommonCategories()
		}
		for _, category := range categories {
			if s, ok := a.fit(card, Split{Column: j, Category: category}, rows, predictions); ok {
				a.Splits = append(a.Splits, s)
				gains[s] = a.logLikelihoodRatio(card, s, rows, predictions)
			}
		}
	}
	slices.SortStableFunc(a.Splits, func(x, y Split) int { return cmp.Compare(gains[y], gains[x]) })
	isWeak := func(s Split) bool { return gains[s] <= gains[a.Splits[0]]/3 }
	a.Splits = slices.DeleteFunc(slices.Clone(a.Splits[:min(len(a.Splits), maxSplits)]), isWeak)
	return a
}

// splitScores sets Pivot and High. The pivot is the median or, if most scores are the highest one, the mean.
func (a *Association) splitScores(card ml.Card, predictions []ml.Prediction) {
	var scores []float64
	mean := 0.0
	for _, p := range predictions {
		scores = append(scores, a.score(card, p))
		mean += a.score(card, p) / float64(len(predictions))
	}
	slices.Sort(scores)
	a.Pivot = scores[len(scores)/2]
	if a.Pivot == scores[len(scores)-1] {
		a.Pivot = mean
	}
	high := slices.DeleteFunc(scores, func(score float64) bool { return score <= a.Pivot })
	a.High = roundShare(float64(len(high)) / float64(len(predictions)))
}

func (a Association) score(card ml.Card, p ml.Prediction) float64 {
	switch {
	case card.Number != nil:
		return p.Number
	case a.Class >= 0 && a.Class < len(p.Probabilities):
		return p.Probabilities[a.Class]
	case p.Label == a.Class:
		return 1
	}
	return 0
}

func roundShare(x float64) float64 { return min(max(math.Round(100*x)/100, minShare), 1-minShare) }

// side returns 1 for a row inside the split and 0 for one outside. ok is false if the cell is missing.
func (s Split) side(card ml.Card, row ml.Row) (side int, ok bool) {
	if s.Column < 0 || s.Column >= len(card.Columns) {
		return 0, false
	}
	c, cell := &card.Columns[s.Column], row.At(s.Column)
	var isInside bool
	if c.Text {
		isInside, ok = ml.FoldCategory(cell.String()) == ml.FoldCategory(s.Category), !cell.IsUnknown()
	} else {
		var x float64
		x, ok = c.Read(cell)
		isInside = x > c.Typical || x == c.Typical && c.Typical == c.Max
	}
	if isInside {
		return 1, ok
	}
	return 0, ok
}

// fit sets the shares of s. ok is false if one side has too few rows to be disclosed.
func (a Association) fit(card ml.Card, s Split, rows []ml.Row, predictions []ml.Prediction) (_ Split, ok bool) {
	var all, high [2]float64
	for i, row := range rows {
		side, ok := s.side(card, row)
		if !ok {
			continue
		}
		all[side]++
		if a.score(card, predictions[i]) > a.Pivot {
			high[side]++
		}
	}
	s.Outside, s.Inside = roundShare(high[0]/all[0]), roundShare(high[1]/all[1])
	return s, min(all[0], all[1]) >= float64(max(card.Least, ml.MinRows))
}

// logLikelihoodRatio is positive if the predictions are likelier for these rows than for unrelated ones.
func (a Association) logLikelihoodRatio(card ml.Card, s Split, rows []ml.Row, predictions []ml.Prediction) (sum float64) {
	unrelated := roundShare(a.High)
	related := [2]float64{roundShare(s.Outside), roundShare(s.Inside)}
	for i, row := range rows {
		switch side, ok := s.side(card, row); {
		case !ok:
		case a.score(card, predictions[i]) > a.Pivot:
			sum += math.Log(related[side] / unrelated)
		default:
			sum += math.Log((1 - related[side]) / (1 - unrelated))
		}
	}
	return sum
}

// Rejects reports whether the predictions were evidently made for other rows. A few rows are too little evidence. a may be
// untrusted.
func (a Association) Rejects(card ml.Card, rows []ml.Row, predictions []ml.Prediction) bool {
	const minEvidence = 5 // a likelihood ratio of 150, which bounds false alarms by 1 in 150 at any number of rows
	splits, sum := a.Splits[:min(len(a.Splits), maxSplits)], 0.0
	for _, s := range splits {
		sum += a.logLikelihoodRatio(card, s, rows, predictions)
	}
	return sum < -minEvidence*float64(len(splits)) // the mean, since the features may be correlated
}
