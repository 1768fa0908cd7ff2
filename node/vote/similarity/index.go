// Package similarity measures how much a row resembles each member's training data. It never sees training rows, only the
// means of their clusters ("groups"), which members publish. It maps these into one feature space, a weight.Space.
package similarity

import (
	"slices"

	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/node/input"
	"caucus/node/vote/weight"
)

// A Summary is what a member publishes about its training rows.
type Summary struct {
	ml.Card
	Names     input.Names // index of the column names
	Centroids *centroids.Set
	Digest    string      // hash of the training table
	Scores    [][]float64 // [cluster][member]: how well each member's model predicts these rows; nil if none was scored

	Discount float64 // see weight.MemberData
}

// An Index finds the members whose training rows resemble a row. It unifies their column names, scales and categories.
type Index struct {
	members    []*Summary // this node first; nil for a member that cannot vote
	space      *weight.Space
	borders    []border
	names      input.Names
	columns    []ml.Column // the union of the members' columns, with the team's minimum and maximum
	first      []int       // where each column starts in the one-hot encoded feature vector
	categories []map[string]int
	cycles     []cycle
	own        [][]int // cached result of Index.sources for a request with this node's own column names

	byKey columnsByKey
}

// NewIndex builds the index from the members' summaries. It ignores nil entries.
func NewIndex(members []*Summary) *Index {
	k := &Index{members: members, names: input.NewNames(nil), byKey: groupByKey(members)}
	for _, p := range members {
		for _, c := range k.grouped(p) {
			k.add(p, c)
		}
		k.addCycles(p)
	}
	features := 0
	for i := range k.columns {
		k.first = append(k.first, features)
		features += max(len(k.categories[i]), 1)
	}
	for range 2 * len(k.cycles) {
		k.first = append(k.first, features)
		features++
	}
	team := make([]weight.MemberData, len(members))
	for j, p := range members {
		team[j] = k.member(p, features)
	}
	k.space = weight.NewSpace(k.first, team)
	if len(members) > 0 && members[0] != nil {
		k.borders, k.own = k.findBorders(), k.sources(members[0].Names)
	}
	return k
}

// grouped returns the columns for which a member publishes cluster means, followed by its constant columns.
func (k *Index) grouped(p *Summary) []ml.Column {
	if p == nil || p.Centroids == nil {
		return nil
	}
	columns := slices.Concat(p.Centroids.ColumnsOf(p.Card), p.Centroids.Same)
	for j, c := range columns {
		columns[j] = c.WithPeerFormats(k.byKey[p.Names.Key(c.Name)]).AsSeen()
		if !c.HasRange() { // as if it were constant
			columns[j].Min, columns[j].Max = columns[j].Typical, columns[j].Typical
		}
	}
	return columns
}

func (k *Index) add(p *Summary, c ml.Column) {
	i := k.names.FindFor(p.Names, c.Name)
	if i < 0 {
		i = len(k.columns)
		k.names.Add(c.Name)
		k.columns, k.categories = append(k.columns, c), append(k.categories, map[string]int{})
	}
	known := &k.columns[i]
	if c.Text != known.Text {
		return
	}
	known.Min, known.Max = min(known.Min, c.Min), max(known.Max, c.Max)
	for _, word := range c.CommonCategories() {
		key := ml.FoldCategory(word)
		if _, ok := k.categories[i][key]; c.Text && !ok {
			k.categories[i][key] = len(k.categories[i])
		}
	}
}

// member converts a member's cluster means to the team's feature order and scale.
func (k *Index) member(p *Summary, features int) weight.MemberData {
	m := weight.MemberData{Has: make([]bool, len(k.first))}
	if p == nil {
		return m
	}
	m.Discount = p.Discount
	if m.Digest, m.Rows = p.Digest, float64(p.Rows); p.Centroids == nil {
		return m
	}
	columns := k.grouped(p)
	indexes := make([]int, len(columns)) // each column's index in k.columns; -1 if it is absent or has another type
	for j, c := range columns {
		if indexes[j] = k.names.FindFor(p.Names, c.Name); indexes[j] < 0 || k.columns[indexes[j]].Text != c.Text {
			indexes[j] = -1
			continue
		}
		m.Has[indexes[j]] = !c.Text || len(c.Values) > 0
	}
	var same []float64 // the means of columns that are the same in every row
	for _, c := range p.Centroids.Same {
		if c.Text {
			same = append(same, 1)
		} else {
			same = append(same, 0)
		}
	}
	for g, rows := range p.Centroids.Rows {
		group := weight.Centroid{Rows: float64(rows), Means: make([]float64, features)}
		if p.Scores != nil {
			group.Scores = p.Scores[g]
		}
		means := slices.Concat(p.Centroids.Means[g], same)
		for j, c := range columns {
			i, size := indexes[j], max(len(c.CommonCategories()), 1)
			if c.Text && len(c.Values) == 0 {
				continue // free texts have no mean
			}
			for w, mean := range means[:size] {
				switch {
				case i < 0:
				case c.Text:
					group.Means[k.first[i]+k.categories[i][ml.FoldCategory(c.Values[w])]] = mean
				default:
					group.Means[k.first[i]] = k.scale(i, centroids.Unscale(&c, mean))
				}
			}
			means = means[size:]
		}
		m.Centroids = append(m.Centroids, group)
	}
	k.setGroupCycles(p, m)
	return m
}

// maxScaled clips extreme scaled values, so that distances stay finite.
const maxScaled = 1e6

func (k *Index) scale(column int, x float64) float64 {
	c := &k.columns[column]
	if c.Max <= c.Min {
		return 0
	}
	return min(max((x-c.Min)/(c.Max-c.Min), -maxScaled), maxScaled)
}

// cell encodes one value of a request: a number is min-max scaled, and a category is one-hot encoded.
func (k *Index) cell(column int, v ml.Value) weight.Cell {
	switch c := &k.columns[column]; {
	case v.IsUnknown():
		return weight.Cell{}
	case c.Text:
		if j, ok := k.categories[column][ml.FoldCategory(v.String())]; ok {
			return weight.Cell{Known: true, Feature: k.first[column] + j, X: 1}
		}
		return weight.Cell{Known: len(k.categories[column]) > 0, Feature: -1}
	default:
		x, ok := c.Read(v)
		return weight.Cell{Known: ok, Feature: k.first[column], X: k.scale(column, x)}
	}
}

// sources returns, for each column in k.columns, the indexes of the matching columns in a request.
func (k *Index) sources(asked input.Names) [][]int {
	sources := make([][]int, len(k.columns))
	for c, name := range k.names.List {
		sources[c] = asked.Sources(name, k.names)
	}
	return sources
}

// Locate returns each row's similarity to the members' data. For new rows, groups is nil. For this node's training rows,
// groups[i] is the cluster of row i, so that the row can be left out of that cluster's mean.
func (k *Index) Locate(asked input.Rows, groups []int) []weight.Location {
	sources := k.own
	if sources == nil || !slices.Equal(asked.List, k.members[0].Names.List) {
		sources = k.sources(asked.Names)
	}
	encode := func(row int, cells []weight.Cell) {
		for c, indexes := range sources {
			for _, index := range indexes {
				if !cells[c].Known {
					cells[c] = k.cell(c, asked.Values[row][index])
				}
			}
		}
		k.setRowCycles(cells)
	}
	return k.space.Locate(asked.Len(), encode, groups)
}

// Widen returns a copy of columns in which each numeric range is extended to cover all members' training data.
func (k *Index) Widen(columns []ml.Column) []ml.Column {
	columns = slices.Clone(columns)
	for i := range columns {
		c := &columns[i]
		if j := k.names.Find(c.Name); j >= 0 && !c.Text && !k.columns[j].Text && (c.HasRange() || k.columns[j].Min < k.columns[j].Max) {
			c.Widen(k.columns[j])
		}
	}
	return columns
}
