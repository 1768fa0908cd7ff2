package similarity

import (
	"math"
	"slices"

	"caucus/ml"
	"caucus/node/vote/weight"
)

// A cycle is the hour, the weekday or the month in one of the team's columns. It is a place on a circle: two more
// columns of one feature each, behind all others. Three made-up shifts of eight hours reach an R² of 0.92 with
// it, and 0.32 without.
type cycle struct {
	column int
	ml.Cycle
}

// cyclesOf returns the cycles of a member's groups, in their order.
func (k *Knowledge) cyclesOf(p *Summary) (cycles []cycle) {
	if p == nil || p.Groups == nil {
		return nil
	}
	for _, c := range p.Groups.Cycles {
		cycles = append(cycles, cycle{k.names.Of(p.Names, p.Groups.ColumnsOf(p.Card)[c.Column].Name), c.Cycle})
	}
	return cycles
}

func (k *Knowledge) addCycles(p *Summary) {
	for _, c := range k.cyclesOf(p) {
		if c.column >= 0 && !slices.Contains(k.cycles, c) {
			k.cycles = append(k.cycles, c)
		}
	}
}

// placeGroups puts the groups of a member on the circles.
func (k *Knowledge) placeGroups(p *Summary, m weight.Part) {
	for j, c := range k.cyclesOf(p) {
		if i := slices.Index(k.cycles, c); i >= 0 {
			column := len(k.columns) + 2*i
			m.Has[column], m.Has[column+1] = true, true
			for g, place := range p.Groups.Cycles[j].Means {
				copy(m.Groups[g].Means[k.first[column]:], place[:])
			}
		}
	}
}

// placeRow does the same for a question, whose other cells are read already.
func (k *Knowledge) placeRow(row []weight.Cell) {
	for i, c := range k.cycles {
		dates := &k.columns[c.column]
		for j, x := range c.Place(dates.Min + row[c.column].X*(dates.Max-dates.Min)) {
			column := len(k.columns) + 2*i + j
			row[column] = weight.Cell{Known: row[c.column].Known && !dates.Text && !math.IsNaN(x), Feature: k.first[column], X: x}
		}
	}
}
