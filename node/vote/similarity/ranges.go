package similarity

import (
	"slices"

	"caucus/ml"
	"caucus/node/input"
	"caucus/node/vote/weight"
)

// RowsFor converts the rows to the columns of the member with the given index. If this member would reject a value as
// implausible but a teammate accepts it, the value is clipped to this member's bounds. For example, a model trained on plums
// would reject 900 grams as a typo, but a teammate has melons. A value outside all members' bounds is unchanged.
func (k *Index) RowsFor(member int, asked input.Rows) []ml.Row {
	p := k.members[member]
	out, copied := k.Read(p.Card, p.Names, asked), false
	for j := range p.Columns {
		own := p.Columns[j].Bounds()
		for i, row := range out {
			x, ok := row[j].Number()
			if !ok || x >= own.Low && x <= own.High {
				continue
			}
			reachesValue := func(c *ml.Column) bool {
				if !c.IsBounded() { // an unknown range vouches for no value
					return false
				}
				return x > own.High && x <= c.Bounds().High || x < own.Low && x >= c.Bounds().Low
			}
			if !slices.ContainsFunc(k.byKey[p.Names.Key(p.Columns[j].Name)], reachesValue) {
				continue
			}
			if !copied {
				out, copied = slices.Clone(out), true
			}
			out[i] = slices.Clone(row)
			out[i][j] = ml.Number(min(max(x, own.Low), own.High))
		}
	}
	return out
}

// A border is the minimum or maximum of one of this node's numeric columns, if a teammate's median lies beyond it. For
// example, this node's largest house has 120 m², and a teammate's median is 200 m². Date columns have no borders.
type border struct {
	*ml.Column         // this node's column
	side       float64 // 1 if the teammate's values are higher, -1 if they are lower
}

func (k *Index) findBorders() (borders []border) {
	for j := range k.members[0].Columns {
		c := &k.members[0].Columns[j]
		for _, b := range []border{{c, 1}, {c, -1}} {
			elsewhere := func(other *ml.Column) bool { return other.Max > other.Min && b.beyond(other.Typical) > 0 }
			if c.Max > c.Min && c.Date == "" && slices.ContainsFunc(k.byKey[k.members[0].Names.Key(c.Name)], elsewhere) {
				borders = append(borders, b)
			}
		}
	}
	return borders
}

// beyond returns how far x lies past the border, as a fraction of this node's range.
func (b border) beyond(x float64) float64 {
	extent := b.Extent()
	return min(b.side*(x-extent.High), b.side*(x-extent.Low)) / extent.Width()
}

// Within returns 1 if the row's values are inside this node's training ranges, or just outside. The result falls to 0 as a
// value moves further past a border, towards a teammate's data. It scales the extra weight of this node's own vote.
func (k *Index) Within(asked input.Rows, row int) float64 {
	within := 1.0
	for _, b := range k.borders {
		for _, index := range asked.Sources(b.Name, k.members[0].Names) {
			if x, ok := b.Read(asked.Values[row][index]); ok {
				within = min(within, (weight.BorderFar-b.beyond(x))/(weight.BorderFar-weight.BorderNear))
			}
		}
	}
	return max(within, 0)
}
