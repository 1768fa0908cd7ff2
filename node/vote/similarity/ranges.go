package similarity

import (
	"slices"

	"caucus/ml"
	"caucus/node/question"
	"caucus/node/vote/weight"
)

// For returns rows with the columns of a member, which has this place among those of k. Somebody who has only seen
// plums abstains if a fruit weighs 900 grams: that looks like a mistake. But if a teammate knows melons, it is none.
// So values that only others know are moved to the end of what the member knows. What nobody knows stays.
func (k *Knowledge) For(member int, asked question.Rows) []ml.Row {
	p := k.of[member]
	out, copied := k.Read(p.Card, p.Names, asked), false
	for j := range p.Columns {
		own := p.Columns[j].Bounds()
		for i, row := range out {
			x, ok := row[j].Number()
			if !ok || x >= own.Low && x <= own.High {
				continue
			}
			goesSoFar := func(c *ml.Column) bool {
				return x > own.High && x <= c.Bounds().High || x < own.Low && x >= c.Bounds().Low
			}
			if !slices.ContainsFunc(k.namesakes[p.Names.Key(p.Columns[j].Name)], goesSoFar) {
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

// A border is a column in which most rows of some teammate lie beyond all rows of the first member: one has sold
// small houses, and the other large ones.
type border struct {
	*ml.Column         // of the first member
	side       float64 // 1: they lie above; -1: below
}

func (k *Knowledge) findBorders() (borders []border) {
	for j := range k.of[0].Columns {
		c := &k.of[0].Columns[j]
		for _, b := range []border{{c, 1}, {c, -1}} {
			elsewhere := func(other *ml.Column) bool { return other.Max > other.Min && b.beyond(other.Typical) > 0 }
			if c.Max > c.Min && c.Date == "" && slices.ContainsFunc(k.namesakes[k.of[0].Names.Key(c.Name)], elsewhere) { // dates go on
				borders = append(borders, b)
			}
		}
	}
	return borders
}

// beyond says how far x is on the other side, as a part of the own range.
func (b border) beyond(x float64) float64 {
	return min(b.side*(x-b.Max), b.side*(x-b.Min)) / (b.Max - b.Min)
}

// Within says how far a row is on the first member's side of all borders, from 0 to 1. New rows of its own may lie
// a little beyond.
func (k *Knowledge) Within(asked question.Rows, row int) float64 {
	within := 1.0
	for _, b := range k.borders {
		for _, place := range asked.Sources(b.Name, k.of[0].Names) {
			if x, ok := b.Read(asked.Values[row][place]); ok {
				within = min(within, (weight.BorderFar-b.beyond(x))/(weight.BorderFar-weight.BorderNear))
			}
		}
	}
	return max(within, 0)
}
