package centroids

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
	"caucus/ml/dataset"
)

// MaxClusters is the largest number of groups in a Set.
const MaxClusters = 100

const (
	maxMeans    = 10_000 // limit on groups × features, about 60 KB of JSON
	groupSample = 10_000 // larger tables are subsampled to this many rows
)

// personal matches the names of columns that identify a person. In a table about one person such a column is constant, so
// without this check its value would be shared in Set.Same.
var personal = regexp.MustCompile(`(?i)name|mail|phone|address|patient|birth|ticket|account|passport|number`)

// FromDataset clusters t's rows into groups of at least minRows, or returns nil if there are too few rows. card
// describes the model fitted on t. The result is meant to be sent with card.Redacted(minRows). The rows of one of
// t.Individuals count once.
func FromDataset(t *dataset.Dataset, minRows int, card ml.Card) *Set {
	s := FromRows(t.Columns, t.Len(), t.Row, minRows, RelationsIn(t))
	if s == nil {
		return nil
	}
	s.Same = redacted(SharedConstants(t), minRows)
	if columns := sharedColumns(t.Columns, minRows); !slices.EqualFunc(columns, card.Redacted(minRows).Columns, isAlike) {
		s.setColumns(columns)
	}
	return s
}

// SharedConstants returns the constant columns of t whose values go into Set.Same.
func SharedConstants(t *dataset.Dataset) (shared []ml.Column) {
	for _, c := range t.Constant {
		if !personal.MatchString(c.Name) && !dataset.IsIDName(c.Name) {
			shared = append(shared, c)
		}
	}
	return shared
}

func isAlike(a, b ml.Column) bool {
	return a.Name == b.Name && a.Text == b.Text && a.Extent() == b.Extent() && slices.Equal(a.CommonCategories(), b.CommonCategories())
}

// setColumns stores columns in s, keeping only their common categories. It is needed when s.Means was computed from other
// columns than those on the model's card.
func (s *Set) setColumns(columns []ml.Column) {
	s.Columns = columns
	for i, c := range columns {
		columns[i].Values = c.CommonCategories()
		columns[i].Hidden += len(c.Values) - len(c.CommonCategories())
	}
}

func redacted(columns []ml.Column, minRows int) []ml.Column {
	return ml.Card{Columns: columns}.Redacted(minRows).Columns
}

// sharedColumns returns the columns as teammates see them: redacted. A numeric column with too few values to publish its
// range is replaced by a free-text placeholder, which Set.Means skips. Left as a number with the range 0 to 0, it would tell
// teammates that all its values are 0.
func sharedColumns(columns []ml.Column, minRows int) []ml.Column {
	list := redacted(columns, minRows)
	for j, c := range columns {
		if (c.HasRange() || c.Support > 0) && !list[j].HasRange() && list[j].Support == 0 {
			list[j] = ml.Column{Name: fmt.Sprintf("(column %d is not told)", j+1), Text: true}
		}
	}
	return list
}

// Relations say which rows are not independent. With the zero value, all are.
type Relations struct {
	Individuals []int32 // see dataset.Dataset
	Originals   []int32
	ArePersons  bool // the individuals are known to be persons
}

// RelationsIn returns the relations between the rows of t.
func RelationsIn(t *dataset.Dataset) Relations {
	return Relations{Individuals: t.Individuals, Originals: t.Originals, ArePersons: t.Persons != nil}
}

func (r Relations) isCopy(row int) bool { return r.Originals != nil && int(r.Originals[row]) != row }

// FromRows clusters n rows into groups of at least minRows. A category that is too rare to publish is counted as its
// column's most common one. Otherwise a group with 97% "no", in a column whose only public category is "no", would
// reveal that somebody in it has the rare value.
//
// A group has minRows individuals, and a copy of a row adds nothing to its size or its means.
func FromRows(columns []ml.Column, n int, row func(int) ml.Row, minRows int, related Relations) *Set {
	least := minSize{count: max(minRows, MinRows), Relations: related}
	unmasked := divide(columns, n, row, minSize{count: least.count})
	visible := redacted(columns, least.count)
	needsMask := related.Individuals != nil || slices.ContainsFunc(visible, hidesCategories)
	if unmasked == nil || !needsMask {
		return unmasked
	}
	masked := func(i int) ml.Row { return maskRareCategories(visible, row(i)) }
	s := divide(columns, n, masked, least)
	if s == nil {
		return nil
	}
	s.variants = slices.Concat(s.variants, unmasked.variants, []*Set{unmasked})
	if related.Individuals != nil && !related.ArePersons { // stored cards have counted each copy
		s.variants = append(s.variants, divide(columns, n, masked, minSize{count: least.count}))
	}
	return s
}

// A minSize is how many individuals a group needs. The visits of one patient are alike, and would often form a group.
type minSize struct {
	count int
	Relations
}

func (m minSize) allows(group []point) bool {
	if m.Individuals == nil {
		return len(group) >= m.count
	}
	distinct := map[int32]bool{}
	for _, p := range group {
		distinct[m.Individuals[p.row]] = true
	}
	return len(distinct) >= m.count
}

func hidesCategories(c ml.Column) bool { return c.Hidden > 0 && len(c.Values) > 0 }

// maskRareCategories returns a copy of row in which each category too rare to publish becomes its column's most common one.
func maskRareCategories(columns []ml.Column, row ml.Row) ml.Row {
	row = slices.Clone(row)
	for j, c := range columns {
		if v := row.At(j); hidesCategories(c) && !v.IsUnknown() && !slices.Contains(c.Values, v.String()) {
			row[j] = ml.Text(c.Values[0])
		}
	}
	return row
}

// divide clusters the rows without masking rare categories.
func divide(columns []ml.Column, n int, row func(int) ml.Row, least minSize) *Set {
	minRows := least.count
	var distinct []int
	for i := range n {
		if !least.isCopy(i) {
			distinct = append(distinct, i)
		}
	}
	if len(distinct) < minRows {
		return nil
	}
	every := 1 + (len(distinct)-1)/groupSample
	s := &Set{ByPersons: least.ArePersons, minRows: minRows, groupOf: map[int]int{}}
	visible := sharedColumns(columns, minRows)
	if !slices.EqualFunc(visible, redacted(columns, minRows), isAlike) {
		s.setColumns(visible)
	}
	s.Cycles = slices.DeleteFunc(groupCycles(columns, n, row), func(c Cycle) bool { return visible[c.Column].Text })
	var rows []point
	for k := 0; k < len(distinct); k += every {
		i := distinct[k]
		rows = append(rows, point{i, s.features(columns, row(i))})
	}
	if !least.allows(rows) || len(s.features(visible, row(0))) == 0 {
		return nil
	}
	ranged := slices.Clone(columns)
	for j := range ranged {
		ranged[j].Filled = 0
	}
	ranged = redacted(ranged, minRows)
	untrimmed := withUntrimmedRanges(visible, ranged, columns, minRows)
	var blanked [][]float64    // means in the untrimmed ranges
	var unredacted [][]float64 // means in the exact ranges, and of all categories
	var unblanked [][]float64  // means in the rounded ranges, even of very few values
	withoutCycles := func(means []float64) []float64 { return means[:len(means)-2*len(s.Cycles)] }
	for _, group := range halve(rows, least, min(MaxClusters, maxMeans/len(rows[0].features))) {
		var cells []ml.Row
		for _, p := range group {
			s.groupOf[p.row], cells = len(s.Rows), append(cells, row(p.row))
		}
		unredacted = append(unredacted, withoutCycles(roundedMeans(group)))
		unblanked = append(unblanked, withoutCycles(s.means(ranged, cells)))
		blanked = append(blanked, withoutCycles(s.means(untrimmed, blankSparseColumns(untrimmed, cells, group, least))))
		means := s.means(visible, blankSparseColumns(visible, cells, group, least))
		for k := range slices.Backward(s.Cycles) {
			last := len(means) - 2
			s.Cycles[k].Means, means = append(s.Cycles[k].Means, [2]float64(means[last:])), means[:last]
		}
		s.Rows, s.Means = append(s.Rows, every*len(group)), append(s.Means, means)
	}
	for i, original := range least.Originals {
		if group, ok := s.groupOf[int(original)]; ok {
			s.groupOf[i] = group
		}
	}
	s.variants = []*Set{{Rows: s.Rows, Means: unredacted}, {Rows: s.Rows, Means: unblanked}, {Rows: s.Rows, Means: blanked}}
	return s
}

// withUntrimmedRanges returns the visible columns with the numeric ones of minRows values taken from untrimmed.
func withUntrimmedRanges(visible, untrimmed, exact []ml.Column, minRows int) []ml.Column {
	columns := slices.Clone(visible)
	for j, c := range exact {
		if !c.Text && c.Filled >= minRows {
			columns[j] = untrimmed[j]
		}
	}
	return columns
}

// blankSparseColumns returns a copy of a group's rows in which numeric columns with too few values are blanked.
func blankSparseColumns(columns []ml.Column, rows []ml.Row, group []point, least minSize) []ml.Row {
	kept := make([]ml.Row, len(rows))
	for j := range columns {
		var filled []point
		for i, row := range rows {
			if _, ok := columns[j].Read(row.At(j)); ok {
				filled = append(filled, group[i])
			}
		}
		isShared := columns[j].Text || least.allows(filled)
		for i, row := range rows {
			if isShared {
				kept[i] = append(kept[i], row.At(j))
			} else {
				kept[i] = append(kept[i], ml.Value{})
			}
		}
	}
	return kept
}

// means returns the mean of each feature of some rows.
func (s *Set) means(columns []ml.Column, rows []ml.Row) []float64 {
	group := make([]point, len(rows))
	for i, row := range rows {
		group[i].features = s.features(columns, row)
	}
	return roundedMeans(group)
}

func roundedMeans(group []point) []float64 {
	means, _ := meanVariance(group)
	for j, x := range means {
		means[j] = math.Round(x*1000) / 1000
	}
	return means
}

// A point is a row's index and its feature vector.
type point struct {
	row      int
	features []float64
}

// features returns a row's feature vector, followed by a sine and a cosine for each cyclic part of a date, such as the
// weekday.
func (s *Set) features(columns []ml.Column, row ml.Row) []float64 {
	x := features(columns, row)
	for _, c := range s.Cycles {
		days, ok := columns[c.Column].Read(row.At(c.Column))
		sinCos := c.Cycle.SinCos(days)
		if !ok || math.IsNaN(sinCos[0]) {
			sinCos = [2]float64{0.5, 0.5}
		}
		x = append(x, sinCos[:]...)
	}
	return x
}

// features min-max scales a row's numbers and one-hot encodes its common categories. A missing number becomes Typical.
func features(columns []ml.Column, row ml.Row) []float64 {
	var features []float64
	for j := range columns {
		c, v := &columns[j], row.At(j)
		if !c.Text {
			x, ok := c.Read(v)
			if !ok {
				x = c.Typical
			}
			features = append(features, scale(c, x))
			continue
		}
		for _, word := range c.CommonCategories() {
			if v.String() == word {
				features = append(features, 1)
			} else {
				features = append(features, 0)
			}
		}
	}
	return features
}

// halve divides rows into at most limit groups. It repeatedly takes the group with the largest sum of squared deviations, and
// splits it at the median of the feature with the highest variance. No group gets smaller than least.
func halve(rows []point, least minSize, limit int) (groups [][]point) {
	type group struct {
		rows      []point
		variances []float64
		spread    float64
	}
	measure := func(rows []point) group {
		g := group{rows: rows}
		_, g.variances = meanVariance(rows)
		for _, v := range g.variances {
			g.spread += v * float64(len(rows))
		}
		return g
	}
	todo := []group{measure(rows)}
	for len(todo) > 0 {
		slices.SortStableFunc(todo, func(a, b group) int { return cmp.Compare(a.spread, b.spread) })
		g := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if len(g.rows) < 2*least.count || len(todo)+len(groups)+1 >= limit || !sortForSplit(g.rows, g.variances, least) {
			groups = append(groups, g.rows)
			continue
		}
		half := len(g.rows) / 2
		todo = append(todo, measure(g.rows[:half]), measure(g.rows[half:]))
	}
	return groups
}

// sortForSplit sorts rows by the feature with the highest variance that leaves enough persons in both halves, and
// reports whether there is one. It overwrites variances.
func sortForSplit(rows []point, variances []float64, least minSize) bool {
	half := len(rows) / 2
	for j := floats.MaxIdx(variances); variances[j] > 0; j = floats.MaxIdx(variances) {
		slices.SortStableFunc(rows, func(a, b point) int { return cmp.Compare(a.features[j], b.features[j]) })
		if least.allows(rows[:half]) && least.allows(rows[half:]) {
			return true
		}
		variances[j] = 0
	}
	return false
}

// meanVariance returns the mean and the variance of each feature.
func meanVariance(rows []point) (means, variances []float64) {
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
