package similarity

import (
	"slices"

	"caucus/ml"
	"caucus/node/question"
	"caucus/node/vote/weight"
)

// RowsFor returns the rows in the columns of the member with the given index. It clips a value to the member's range if a
// teammate's range reaches it: a model of plums would reject 900 grams as a typo, although a teammate knows melons. A value
// outside all members' ranges is unchanged.
func (k *Index) RowsFor(member int, asked question.Rows) []ml.Row {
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

// A border is a column in which a teammate's median lies outside this node's range, such as house size. Dates don't count.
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
	return min(b.side*(x-b.Max), b.side*(x-b.Min)) / (b.Max - b.Min)
}

// Within returns 1 for a row on this node's side of all borders or slightly past one, falling to 0 for a row far past one.
func (k *Index) Within(asked question.Rows, row int) float64 {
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
