package similarity

import (
	"math"
	"slices"

	"caucus/ml"
	"caucus/node/vote/weight"
)

// A cycle is the hour, weekday or month of a date column. Its sine and cosine are appended to a row as two extra features,
// so that 23:00 is close to 01:00. On synthetic data with three eight-hour work shifts, this raises R² from 0.32 to 0.92.
type cycle struct {
	column int
	ml.Cycle
}

func (k *Index) cyclesOf(p *Summary) (cycles []cycle) {
	if p == nil || p.Centroids == nil {
		return nil
	}
	for _, c := range p.Centroids.Cycles {
		cycles = append(cycles, cycle{k.names.FindFor(p.Names, p.Centroids.ColumnsOf(p.Card)[c.Column].Name), c.Cycle})
	}
	return cycles
}

func (k *Index) addCycles(p *Summary) {
	for _, c := range k.cyclesOf(p) {
		if c.column >= 0 && !slices.Contains(k.cycles, c) {
			k.cycles = append(k.cycles, c)
		}
	}
}

// setGroupCycles fills in the cyclic features of m's clusters: the mean sines and cosines that member p has published.
func (k *Index) setGroupCycles(p *Summary, m weight.MemberData) {
	for j, c := range k.cyclesOf(p) {
		if i := slices.Index(k.cycles, c); i >= 0 {
			column := len(k.columns) + 2*i
			m.Has[column], m.Has[column+1] = true, true
			for g, point := range p.Centroids.Cycles[j].Means {
				copy(m.Centroids[g].Means[k.first[column]:], point[:])
			}
		}
	}
}

// setRowCycles computes the cyclic features of a row from its date cells, which must already be set.
func (k *Index) setRowCycles(row []weight.Cell) {
	for i, c := range k.cycles {
		dates := &k.columns[c.column]
		for j, x := range c.SinCos(dates.Min + row[c.column].X*(dates.Max-dates.Min)) {
			column := len(k.columns) + 2*i + j
			row[column] = weight.Cell{Known: row[c.column].Known && !dates.Text && !math.IsNaN(x), Feature: k.first[column], X: x}
		}
	}
}
