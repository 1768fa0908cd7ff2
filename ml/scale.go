package ml

import (
	"fmt"
	"math"
	"slices"
)

// A Misfit is a model whose values are on another scale than those of the others: it learnt from
// grams where they have kilograms, or from columns that somebody had scaled.
type Misfit struct {
	Card int    // its place
	Out  bool   // its votes should not count; else it is only worth a note
	Why  string // such as "weight is from 46300 to 97300 there, and from 46.3 to 97.3 elsewhere"
}

// Misfits compares the ranges of all cards with the same task. Ranges that merely lie elsewhere are
// other rows. With two members, nobody can say which one is wrong.
func Misfits(cards []Card) (misfits []Misfit) {
	ranges := make([]map[string]*Column, len(cards)) // by ColumnKey
	cards = slices.Clone(cards)
	for i, card := range cards {
		if n := card.Number; n != nil { // it may be in another unit, too
			target := Column{Name: card.Target, Min: n.Min, Max: n.Max, Typical: n.Typical}
			card.Columns = append(slices.Clip(card.Columns), target)
			cards[i] = card
		}
		ranges[i] = map[string]*Column{}
		for j, c := range card.Columns {
			if !c.Text && c.Date == "" && c.Max > c.Min {
				ranges[i][ColumnKey(c.Name)] = &card.Columns[j]
			}
		}
	}
	for i, card := range cards {
		scaled, shared, why := 0, 0, ""
		for _, c := range card.Columns {
			key := ColumnKey(c.Name)
			own, known := ranges[i][key]
			other, shares := elsewhere(ranges, i, key)
			if !known || !shares {
				continue
			}
			if toAll(ranges, i, key, own.isThousandTimes) {
				why = compareRanges(own, other)
				scaled, shared = 1, 1
				break
			}
			if shared++; toAll(ranges, i, key, own.isScaled) {
				scaled++
				why = compareRanges(own, other)
			}
		}
		if why != "" && 2*scaled > shared {
			misfits = append(misfits, Misfit{Card: i, Out: len(cards) > 2, Why: why})
		}
	}
	return misfits
}

// elsewhere returns a column as the first other card has it.
func elsewhere(ranges []map[string]*Column, except int, key string) (*Column, bool) {
	for i, r := range ranges {
		if c, ok := r[key]; ok && i != except {
			return c, true
		}
	}
	return nil, false
}

// toAll reports whether a column is so to that of each other card. Mostly the first one says no.
func toAll(ranges []map[string]*Column, except int, key string, is func(*Column) bool) bool {
	for i, r := range ranges {
		if c, ok := r[key]; ok && i != except && !is(c) {
			return false
		}
	}
	return true
}

// isThousandTimes reports whether c has values about a thousand times as large as those of other, or
// as small, and none in common.
func (c *Column) isThousandTimes(other *Column) bool {
	if c.Min <= 0 || other.Min <= 0 || c.Min <= other.Max && other.Min <= c.Max {
		return false
	}
	power := math.Abs(math.Log10(c.Typical / other.Typical))
	return power > 2.5 && power < 3.5
}

// isScaled reports whether c is around 0, where other is positive: somebody took the mean away.
func (c *Column) isScaled(other *Column) bool {
	return c.Min < 0 && c.Max > 0 && c.Max-c.Min < 20 && other.Min >= 0
}

func compareRanges(own, other *Column) string {
	return fmt.Sprintf("%s is from %v to %v there, and from %v to %v elsewhere", own.Name, Number(own.Min), Number(own.Max), Number(other.Min), Number(other.Max))
}
