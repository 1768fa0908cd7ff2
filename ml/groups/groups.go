// Package groups tells where the rows of a table lie, without telling a row.
package groups

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
	"caucus/ml/dataset"
)

// A Set of groups tells where the rows lie that a model has learnt from, without telling a row. So members
// find out who knows rows like the one that is asked.
//
// The rows are divided into groups of similar ones. Of each group, they have the size and a
// mean for each feature. A column of numbers is one feature, from 0 (its Min) to 1 (its Max). Each
// common word of a text column is one: its mean is the share of rows that have it. Free texts have none.
// The columns are those of a told card, with rounded ranges and without rare words.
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
}

// SameTable reports whether two sets were made of the same table. If one is of a release before 0.4.0, the other must
// be the own one.
func (s *Set) SameTable(other *Set) bool {
	if s == nil || other == nil || !slices.Equal(s.Rows, other.Rows) {
		return false
	}
	same := func(a, b [][]float64) bool { return slices.EqualFunc(a, b, slices.Equal) }
	return same(s.Means, other.Means) || same(s.exact, other.Means) || same(s.Means, other.exact)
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

const (
	mostGroups  = 100
	mostMeans   = 10_000 // of all groups together: about 60 KB
	groupSample = 10_000 // so many rows are enough to find the groups
)

// personal are names of columns that say who somebody is. In a table about one person, each row has the same.
var personal = regexp.MustCompile(`(?i)name|mail|phone|address|patient|birth|ticket|account|passport|number`)

// Of divides the rows into groups of at least so many. It returns nil if there are too few. card is that
// of the model that has learnt from them. The groups go with card.Told(least).
func Of(t *dataset.Table, least int, card ml.Card) *Set {
	s := OfRows(t.Columns, t.Len(), t.Row, least)
	if s == nil {
		return nil
	}
	for _, c := range t.Constant {
		if !personal.MatchString(c.Name) && !dataset.IDName.MatchString(c.Name) {
			s.Same = append(s.Same, c)
		}
	}
	s.Same = told(s.Same, least)
	columns := told(t.Columns, least)
	if !slices.EqualFunc(columns, card.Told(least).Columns, func(a, b ml.Column) bool {
		return a.Name == b.Name && a.Text == b.Text && a.Min == b.Min && a.Max == b.Max && slices.Equal(a.CommonWords(), b.CommonWords())
	}) {
		s.Columns = columns
		for i, c := range columns {
			columns[i].Values = c.CommonWords()
			columns[i].Hidden += len(c.Values) - len(c.CommonWords())
		}
	}
	return s
}

func told(columns []ml.Column, least int) []ml.Column {
	return ml.Card{Columns: columns}.Told(least).Columns
}

// OfRows does the same for n rows with these columns.
func OfRows(columns []ml.Column, n int, row func(int) ml.Row, least int) *Set {
	least = max(least, LeastRows)
	every := 1 + (n-1)/groupSample
	if n < least {
		return nil
	}
	s := &Set{Cycles: groupCycles(columns, n, row), least: least, of: map[int]int{}}
	var rows []point
	for i := 0; i < n; i += every {
		rows = append(rows, point{i, s.features(columns, row(i))})
	}
	shown := told(columns, least)
	if len(rows) < least || len(s.features(shown, row(0))) == 0 {
		return nil
	}
	for _, group := range halve(rows, least, min(mostGroups, mostMeans/len(rows[0].features))) {
		exact := roundedMeans(group)
		s.exact = append(s.exact, exact[:len(exact)-2*len(s.Cycles)])
		for i, p := range group {
			s.of[p.row] = len(s.Rows)
			group[i].features = s.features(shown, row(p.row))
		}
		means := roundedMeans(group)
		for k := range slices.Backward(s.Cycles) {
			last := len(means) - 2
			s.Cycles[k].Means, means = append(s.Cycles[k].Means, [2]float64(means[last:])), means[:last]
		}
		s.Rows, s.Means = append(s.Rows, every*len(group)), append(s.Means, means)
	}
	return s
}

func roundedMeans(group []point) []float64 {
	means, _ := spread(group)
	for j, x := range means {
		means[j] = math.Round(x*1000) / 1000
	}
	return means
}

// A point is a row as groups see it.
type point struct {
	row      int
	features []float64
}

// features returns the features of the columns of a row, and behind them two for each cycle.
func (s *Set) features(columns []ml.Column, row ml.Row) []float64 {
	x := features(columns, row)
	for _, c := range s.Cycles {
		days, ok := columns[c.Column].Read(row.At(c.Column))
		place := c.Cycle.Place(days)
		if !ok || math.IsNaN(place[0]) {
			place = [2]float64{0.5, 0.5}
		}
		x = append(x, place[:]...)
	}
	return x
}

// features returns the features of a row. An unknown number is the typical one.
func features(columns []ml.Column, row ml.Row) []float64 {
	var features []float64
	for j := range columns {
		c, v := &columns[j], row.At(j)
		if !c.Text {
			x, ok := c.Read(v)
			if !ok {
				x = c.Typical
			}
			features = append(features, min(max((x-c.Min)/max(c.Max-c.Min, math.SmallestNonzeroFloat64), 0), 1))
			continue
		}
		for _, word := range c.CommonWords() {
			if v.String() == word {
				features = append(features, 1)
			} else {
				features = append(features, 0)
			}
		}
	}
	return features
}

// halve divides rows into groups. It takes the group with the most spread and cuts it at the median of
// its widest feature, until the halves would be too small or there are enough groups.
func halve(rows []point, least, most int) (groups [][]point) {
	type group struct {
		rows          []point
		widest        int
		width, spread float64
	}
	measure := func(rows []point) group {
		g := group{rows: rows}
		_, variances := spread(rows)
		for j, v := range variances {
			g.spread += v * float64(len(rows))
			if v > g.width {
				g.widest, g.width = j, v
			}
		}
		return g
	}
	todo := []group{measure(rows)}
	for len(todo) > 0 {
		slices.SortStableFunc(todo, func(a, b group) int { return cmp.Compare(a.spread, b.spread) })
		g := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if len(g.rows) < 2*least || g.width == 0 || len(todo)+len(groups)+1 >= most {
			groups = append(groups, g.rows)
			continue
		}
		slices.SortStableFunc(g.rows, func(a, b point) int { return cmp.Compare(a.features[g.widest], b.features[g.widest]) })
		half := len(g.rows) / 2
		todo = append(todo, measure(g.rows[:half]), measure(g.rows[half:]))
	}
	return groups
}

// spread returns the mean and the variance of each feature.
func spread(rows []point) (means, variances []float64) {
	means, variances = make([]float64, len(rows[0].features)), make([]float64, len(rows[0].features))
	n := float64(len(rows))
	for _, row := range rows {
		for j, x := range row.features {
			means[j] += x / n
		}
	}
	for _, row := range rows {
		for j, x := range row.features {
			variances[j] += (x - means[j]) * (x - means[j]) / n
		}
	}
	return means, variances
}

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
