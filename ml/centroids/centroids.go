// Package centroids summarises a table as clusters of similar rows, without revealing any single row.
package centroids

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
)

// A Set summarises a model's training data as groups of similar rows. Members use it to find out whose training data
// resemble the row in a request.
//
// Only each group's size and feature means are shared. A numeric column is one feature, scaled from 0 to 1 over its Extent.
// Each common category is a one-hot feature, and free text is ignored. The columns are redacted: ranges are trimmed and
// rare categories removed. If too few rows of a group have a value in a column, their mean would reveal these values, so
// the column's Typical is shared instead.
type Set struct {
	Columns []ml.Column `json:"columns,omitempty"` // the columns that Means refers to; nil means the card's columns
	Same    []ml.Column `json:"same,omitempty"`    // constant columns, such as city=Oslo: useless to the model, but they tell tables apart
	Rows    []int       `json:"rows"`              // size of each group
	Means   [][]float64 `json:"means"`             // feature means of each group, in column order
	Cycles  []Cycle     `json:"cycles,omitempty"`

	ByPersons bool `json:"by_persons,omitempty"` // each group has enough persons, and not only rows

	// The fields below are set only on the node that owns the table.
	minRows int
	groupOf map[int]int // the group of each row

	// variants has Rows and Means as the cards in old packs and lent models have them for the same table. Such a card
	// cannot be computed anew, since its table is not stored. Variants reveal more than Means, and are never sent.
	variants []*Set
}

// SameTable reports whether two sets summarise the same table. Either may be nil.
func (s *Set) SameTable(other *Set) bool {
	if s == nil || other == nil {
		return false
	}
	return s.equals(other) || slices.ContainsFunc(s.variants, other.equals) || slices.ContainsFunc(other.variants, s.equals)
}

func (s *Set) equals(other *Set) bool {
	return slices.Equal(s.Rows, other.Rows) && slices.EqualFunc(s.Means, other.Means, slices.Equal)
}

// ClusterOf returns the group into which a row was put. It returns -1 for the groups of another node, and for
// rows that were skipped when a large table was subsampled.
func (s *Set) ClusterOf(row int) int {
	if s != nil {
		if group, ok := s.groupOf[row]; ok {
			return group
		}
	}
	return -1
}

// MeanRow returns a synthetic row built only from a group's public summary: its mean numbers and most common categories.
// columns must come from ColumnsOf.
func (s *Set) MeanRow(columns []ml.Column, group int) ml.Row {
	row, means := make(ml.Row, len(columns)), s.Means[group]
	for j, c := range columns {
		if !c.Text {
			row[j], means = c.Value(Unscale(&c, means[0])), means[1:]
			continue
		}
		words, most := c.CommonCategories(), 0.0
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
	return ml.WithDateTexts(ml.WithPercentSigns(row, columns), columns)
}

// scale converts a number of column c to a feature from 0 to 1. It is 0 if c has no range, and so tells nothing.
func scale(c *ml.Column, x float64) float64 {
	extent := c.Extent()
	if extent.Width() <= 0 {
		return 0
	}
	return (extent.Clip(x) - extent.Low) / extent.Width()
}

// Unscale converts an entry of Set.Means to a number of column c.
func Unscale(c *ml.Column, mean float64) float64 {
	extent := c.Extent()
	return extent.Low + mean*extent.Width()
}

// A Mean summarises one column in one group.
type Mean struct {
	Number     float64
	Categories []string  // nil for a number
	Shares     []float64 // of each category; they sum to less than 1 if some rows have another
}

// ColumnMeans returns each group's mean of the named column, or nil if s, which may be nil, has none. card is as for
// ColumnsOf.
func (s *Set) ColumnMeans(card ml.Card, name string) (means []Mean) {
	if s == nil {
		return nil
	}
	columns := s.ColumnsOf(card)
	j := slices.IndexFunc(columns, func(c ml.Column) bool { return c.Name == name })
	if j < 0 || columns[j].Text && len(columns[j].Values) == 0 {
		return nil
	}
	c, start := columns[j], len(features(columns[:j], nil))
	for group, all := range s.Means {
		if c.Text {
			common := c.CommonCategories()
			means = append(means, Mean{Categories: common, Shares: all[start : start+len(common)]})
			continue
		}
		x := Unscale(&c, all[start])
		for _, cycle := range s.Cycles {
			if cycle.Column == j {
				x = cycle.Cycle.MoveTo(cycle.Means[group], x)
			}
		}
		means = append(means, Mean{Number: x})
	}
	return means
}

// ColumnsOf returns the columns that s.Means refers to. card describes the model fitted on the rows.
func (s *Set) ColumnsOf(card ml.Card) []ml.Column {
	if s.Columns != nil {
		return s.Columns
	}
	if s.minRows > 0 && card.Least == 0 { // card is this node's own, and not yet redacted
		card = card.Redacted(s.minRows)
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
			return fmt.Errorf("the feature %.60q is marked constant, but has %d categories", c.Name, len(c.Values))
		}
	}
	columns := s.ColumnsOf(card)
	for _, c := range slices.Concat(columns, s.Same) {
		if !c.Text && len(c.Values) > 0 {
			return fmt.Errorf("the feature %.60q is marked both numeric and categorical", c.Name)
		}
	}
	if err := ml.CheckRanges(slices.Concat(columns, s.Same)); err != nil {
		return err
	}
	width := len(features(columns, nil))
	if len(s.Rows) != len(s.Means) || len(s.Means) > MaxClusters || len(s.Same) > ml.MaxColumns {
		return errors.New("the centroids are inconsistent")
	}
	for i, means := range s.Means {
		if len(means) != width || s.Rows[i] < MinRows || s.Rows[i] > 1<<30 {
			return errors.New("a centroid does not match the features")
		}
		for _, x := range means {
			if !(x >= 0 && x <= 1) {
				return fmt.Errorf("a centroid has the value %v, which is not between 0 and 1", x)
			}
		}
	}
	return s.checkCycles(columns)
}

func (s *Set) checkCycles(columns []ml.Column) error {
	outside := func(p [2]float64) bool { return !(min(p[0], p[1]) >= 0 && max(p[0], p[1]) <= 1) }
	for i, c := range s.Cycles {
		if i == maxCycles || c.Column < 0 || c.Column >= len(columns) || len(c.Means) != len(s.Rows) || slices.ContainsFunc(c.Means, outside) {
			return errors.New("the hours, weekdays or months do not match the centroids")
		}
	}
	return nil
}

// MinRows is the minimum group size, which keeps a mean from revealing a single row.
const MinRows = ml.MinRows

// Nearest returns the index of the group whose mean is nearest to row. row[j] must be a value of columns[j].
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
