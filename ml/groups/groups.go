// Package groups tells where the rows of a table lie, without telling a row.
package groups

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
)

// A Set of groups tells where the rows lie that a model has learnt from, without telling a row. So members
// find out who knows rows like the one that is asked.
//
// The rows are divided into groups of similar ones. Of each group, they have the size and a
// mean for each feature. A column of numbers is one feature, from 0 (its Min) to 1 (its Max). Each
// common word of a text column is one: its mean is the share of rows that have it. Free texts have none.
// The columns are those of a told card, with rounded ranges and without rare words. A group with too few filled
// cells in a column has the column's middle value as its mean: empty cells would let others work out the rest.
type Set struct {
	Columns []ml.Column `json:"columns,omitempty"` // of the rows; nil: those of the card
	Same    []ml.Column `json:"same,omitempty"`    // columns that are the same in every row: no model uses them, but they say whose rows these are
	Rows    []int       `json:"rows"`              // of each group
	Means   [][]float64 `json:"means"`             // of each group, in the order of the columns
	Cycles  []Cycle     `json:"cycles,omitempty"`

	// Only their owner has these.
	least int
	of    map[int]int // the group of each row
	exact [][]float64 // the means in the columns as they are, which is what releases before 0.4.0 tell
	plain [][]float64 // the means as 0.4.0 tells them: also those of a few cells

	unmasked *Set // with the hidden words, as releases before 0.6.0 make it; nil if there are none
}

// SameTable reports whether two sets were made of the same table. If one is of a release before 0.6.0, the other must
// be the own one.
func (s *Set) SameTable(other *Set) bool {
	return s != nil && other != nil && (s.sameGroups(other) || s.sameGroups(other.unmasked) || other.sameGroups(s.unmasked))
}

func (s *Set) sameGroups(other *Set) bool {
	if other == nil || !slices.Equal(s.Rows, other.Rows) {
		return false
	}
	same := func(a, b [][]float64) bool { return slices.EqualFunc(a, b, slices.Equal) }
	toldBy := func(own, its *Set) bool { return same(own.exact, its.Means) || same(own.plain, its.Means) }
	return same(s.Means, other.Means) || toldBy(s, other) || toldBy(other, s)
}

// Of returns the group into which a row was put. It returns -1 for the groups of another node, and for
// those rows of a large table that were not looked at.
func (s *Set) Of(row int) int {
	if s != nil {
		if group, ok := s.of[row]; ok {
			return group
		}
	}
	return -1
}

// MeanRow returns a row that has only what everybody knows of a group: its mean numbers, and its most
// common words. columns are those of ColumnsOf.
func (s *Set) MeanRow(columns []ml.Column, group int) ml.Row {
	row, means := make(ml.Row, len(columns)), s.Means[group]
	for j, c := range columns {
		if !c.Text {
			row[j], means = c.Value(c.Min+means[0]*(c.Max-c.Min)), means[1:]
			continue
		}
		words, most := c.CommonWords(), 0.0
		for k, word := range words {
			if means[k] > most {
				row[j], most = ml.Text(word), means[k]
			}
		}
		means = means[len(words):]
	}
	for _, c := range s.Cycles {
		days, _ := row[c.Column].Number()
		row[c.Column] = ml.Number(c.Cycle.MoveTo(c.Means[group], days))
	}
	return ml.Signed(row, columns)
}

// ColumnsOf returns the columns of the means. card is that of the model which has learnt from the rows.
func (s *Set) ColumnsOf(card ml.Card) []ml.Column {
	if s.Columns != nil {
		return s.Columns
	}
	if s.least > 0 && card.Least == 0 { // the whole card of the own model
		card = card.Told(s.least)
	}
	return card.Columns
}

// Check reports what is wrong with groups that came from another node.
func (s *Set) Check(card ml.Card) error {
	if s == nil {
		return nil
	}
	for _, c := range s.Same {
		if c.Text && len(c.Values) != 1 {
			return fmt.Errorf("the column %.60q is said to be the same in every row, and has %d words", c.Name, len(c.Values))
		}
	}
	columns := s.ColumnsOf(card)
	for _, c := range slices.Concat(columns, s.Same) {
		if !c.Text && len(c.Values) > 0 {
			return fmt.Errorf("the column %.60q is said to have numbers and words", c.Name)
		}
	}
	if err := ml.CheckRanges(slices.Concat(columns, s.Same)); err != nil {
		return err
	}
	width := len(features(columns, nil))
	if len(s.Rows) != len(s.Means) || len(s.Means) > mostGroups || len(s.Same) > ml.MaxColumns {
		return errors.New("the groups of rows don't fit together")
	}
	for i, means := range s.Means {
		if len(means) != width || s.Rows[i] < LeastRows || s.Rows[i] > 1<<30 {
			return errors.New("a group of rows does not fit to the columns")
		}
		for _, x := range means {
			if !(x >= 0 && x <= 1) {
				return fmt.Errorf("a group of rows has the mean %v: it must be from 0 to 1", x)
			}
		}
	}
	return s.checkCycles(columns)
}

func (s *Set) checkCycles(columns []ml.Column) error {
	outside := func(p [2]float64) bool { return !(min(p[0], p[1]) >= 0 && max(p[0], p[1]) <= 1) }
	for i, c := range s.Cycles {
		if i == mostCycles || c.Column < 0 || c.Column >= len(columns) || len(c.Means) != len(s.Rows) || slices.ContainsFunc(c.Means, outside) {
			return errors.New("the hours, weekdays or months of the groups don't fit to them")
		}
	}
	return nil
}

// LeastRows is how many rows a group has at least, so that nobody learns about one of them.
const LeastRows = ml.LeastRows

// Nearest returns the group whose mean is nearest to a row. columns are those of the row.
func (s *Set) Nearest(columns []ml.Column, row ml.Row) (group int) {
	least, x := math.Inf(1), s.features(columns, row)
	for g, means := range s.Means {
		for _, c := range s.Cycles {
			means = slices.Concat(means, c.Means[g][:])
		}
		if d := floats.Distance(x, means, 2); d < least {
			group, least = g, d
		}
	}
	return group
}
