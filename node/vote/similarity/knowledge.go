// Package similarity brings the cards of all members into one scale, so that package weight can tell who knows rows like
// the one that is asked. It sees groups of similar rows, but no row.
package similarity

import (
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/groups"
	"caucus/node/question"
	"caucus/node/vote/weight"
)

// A Summary is what a member tells about its rows.
type Summary struct {
	ml.Card
	Names  question.Names // of its columns
	Groups *groups.Set
	Digest string      // as in team.Card
	Right  [][]float64 // for each group, as in Group; nil if it has measured nobody
}

// Knowledge says who knows rows like those that are asked. It brings the columns of the members
// together: their names, how they are scaled, and their words.
type Knowledge struct {
	of      []*Summary // whose groups it has; nil for those who cannot vote
	space   *weight.Space
	borders []border
	names   question.Names
	columns []ml.Column // how to read a value, with the least and the greatest one in the team
	first   []int       // feature of each column
	words   []map[string]int
	cycles  []cycle
	own     [][]int // the sources in a question that has the columns of the first member

	namesakes namesakes
}

// NewKnowledge brings together what members know. Who is nil does not count.
func NewKnowledge(members []*Summary) *Knowledge {
	k := &Knowledge{of: members, names: question.NewNames(nil), namesakes: namesakesOf(members)}
	for _, p := range members {
		for _, c := range k.grouped(p) {
			k.add(p, c)
		}
		k.addCycles(p)
	}
	features := 0
	for i := range k.columns {
		k.first = append(k.first, features)
		features += max(len(k.words[i]), 1)
	}
	for range 2 * len(k.cycles) {
		k.first = append(k.first, features)
		features++
	}
	team := make([]weight.Part, len(members))
	for j, p := range members {
		team[j] = k.member(p, features)
	}
	k.space = weight.NewSpace(k.first, team)
	if len(members) > 0 && members[0] != nil {
		k.borders, k.own = k.findBorders(), k.sources(members[0].Names)
	}
	return k
}

// grouped returns the columns of which a member's groups tell something.
func (k *Knowledge) grouped(p *Summary) []ml.Column {
	if p == nil || p.Groups == nil {
		return nil
	}
	columns := slices.Concat(p.Groups.ColumnsOf(p.Card), p.Groups.Same)
	for j, c := range columns {
		columns[j] = c.Among(k.namesakes[p.Names.Key(c.Name)]).AsSeen()
	}
	return columns
}

func (k *Knowledge) add(p *Summary, c ml.Column) {
	i := k.names.Of(p.Names, c.Name)
	if i < 0 {
		i = len(k.columns)
		k.names.Add(c.Name)
		k.columns, k.words = append(k.columns, c), append(k.words, map[string]int{})
	}
	known := &k.columns[i]
	if c.Text != known.Text {
		return
	}
	known.Min, known.Max = min(known.Min, c.Min), max(known.Max, c.Max)
	for _, word := range c.CommonWords() {
		if key := strings.ToLower(word); c.Text {
			if _, ok := k.words[i][key]; !ok {
				k.words[i][key] = len(k.words[i])
			}
		}
	}
}

// member brings the means of a member into the team's order and scale.
func (k *Knowledge) member(p *Summary, features int) weight.Part {
	m := weight.Part{Has: make([]bool, len(k.first))}
	if p == nil {
		return m
	}
	if m.Digest, m.Rows = p.Digest, float64(p.Rows); p.Groups == nil {
		return m
	}
	columns := k.grouped(p)
	places := make([]int, len(columns)) // of each column in the team; -1 if it has none, or is numbers here and words there
	for j, c := range columns {
		if places[j] = k.names.Of(p.Names, c.Name); places[j] < 0 || k.columns[places[j]].Text != c.Text {
			places[j] = -1
			continue
		}
		m.Has[places[j]] = !c.Text || len(c.Values) > 0
	}
	var same []float64 // the means of columns that are the same in every row
	for _, c := range p.Groups.Same {
		if c.Text {
			same = append(same, 1)
		} else {
			same = append(same, 0)
		}
	}
	for g, rows := range p.Groups.Rows {
		group := weight.Group{Rows: float64(rows), Means: make([]float64, features)}
		if p.Right != nil {
			group.Right = p.Right[g]
		}
		means := slices.Concat(p.Groups.Means[g], same)
		for j, c := range columns {
			i, size := places[j], max(len(c.CommonWords()), 1)
			if c.Text && len(c.Values) == 0 {
				continue // free texts have no mean
			}
			for w, mean := range means[:size] {
				switch {
				case i < 0:
				case c.Text:
					group.Means[k.first[i]+k.words[i][strings.ToLower(c.Values[w])]] = mean
				default:
					group.Means[k.first[i]] = k.scale(i, c.Min+mean*(c.Max-c.Min))
				}
			}
			means = means[size:]
		}
		m.Groups = append(m.Groups, group)
	}
	k.placeGroups(p, m)
	return m
}

// farOff is where values that no member knows end, so that the sums stay finite.
const farOff = 1e6

func (k *Knowledge) scale(column int, x float64) float64 {
	c := &k.columns[column]
	if c.Max <= c.Min {
		return 0
	}
	return min(max((x-c.Min)/(c.Max-c.Min), -farOff), farOff)
}

// cell reads one value of a question.
func (k *Knowledge) cell(column int, v ml.Value) weight.Cell {
	switch c := &k.columns[column]; {
	case v.IsUnknown():
		return weight.Cell{}
	case c.Text:
		if j, ok := k.words[column][strings.ToLower(v.String())]; ok {
			return weight.Cell{Known: true, Feature: k.first[column] + j, X: 1}
		}
		return weight.Cell{Known: len(k.words[column]) > 0, Feature: -1}
	default:
		x, ok := c.Read(v)
		return weight.Cell{Known: ok, Feature: k.first[column], X: k.scale(column, x)}
	}
}

// sources returns where a question has the values for each column of the team.
func (k *Knowledge) sources(asked question.Names) [][]int {
	sources := make([][]int, len(k.columns))
	for c, name := range k.names.List {
		sources[c] = asked.Sources(name, k.names)
	}
	return sources
}

// Places returns where each row lies among those of the members. groups is as in weigh.Space.
func (k *Knowledge) Places(asked question.Rows, groups []int) []weight.Place {
	sources := k.own
	if sources == nil || !slices.Equal(asked.List, k.of[0].Names.List) {
		sources = k.sources(asked.Names)
	}
	cells := make([][]weight.Cell, len(asked.Values))
	all := make([]weight.Cell, len(cells)*len(k.first))
	for i, row := range asked.Values {
		cells[i], all = all[:len(k.first)], all[len(k.first):]
		for c, places := range sources {
			for _, place := range places {
				if !cells[i][c].Known {
					cells[i][c] = k.cell(c, row[place])
				}
			}
		}
		if k.cycles != nil {
			k.placeRow(cells[i])
		}
	}
	return k.space.Places(cells, groups)
}

// Widen returns columns with the ranges of the whole team.
func (k *Knowledge) Widen(columns []ml.Column) []ml.Column {
	columns = slices.Clone(columns)
	for i := range columns {
		c := &columns[i]
		if j := k.names.Find(c.Name); j >= 0 && !c.Text && !k.columns[j].Text {
			c.Widen(k.columns[j])
		}
	}
	return columns
}
