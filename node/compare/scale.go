// Package compare finds where the files of members differ in what they mean: from their cards, and from the exam.
// It knows no network and no clock.
//
// Different is not wrong: young and old patients are what a team is for. So only what cannot be other rows costs a vote.
package compare

import (
	"fmt"
	"math"
	"slices"

	"caucus/ml"
)

// ranges has the columns of a card that have a range of numbers, by ml.ColumnKey. The answer has the key "".
type ranges map[string]*ml.Column

func rangesOf(card ml.Card) ranges {
	r := ranges{}
	for j, c := range card.Columns {
		if !c.Text && c.Date == "" && c.Max > c.Min {
			r["column "+ml.ColumnKey(c.Name)] = &card.Columns[j]
		}
	}
	if n := card.Number; n != nil && n.Max > n.Min {
		r[""] = &ml.Column{Name: card.Target, Min: n.Min, Max: n.Max, Typical: n.Typical}
	}
	return r
}

// Scales says for each card why its votes cannot count beside those of the first one, or nothing. That is so for a
// factor near 1,000, the logarithm of the answer, and standardised columns. If a third card lies between the two,
// they merely have other rows.
func Scales(cards []ml.Card) []string {
	all, why := make([]ranges, len(cards)), make([]string, len(cards))
	for i, card := range cards {
		all[i] = rangesOf(card)
	}
	for i, its := range all {
		key, question := otherScale(all[0], its)
		between := func(third ranges) bool { return third[key] != nil && fit(all[0], third) && fit(third, its) }
		if question != "" && !slices.ContainsFunc(all, between) {
			own, c := all[0][key], its[key]
			why[i] = fmt.Sprintf("%s is from %v to %v there, and from %v to %v here. %s",
				own.Name, ml.Number(c.Min), ml.Number(c.Max), ml.Number(own.Min), ml.Number(own.Max), question)
		}
	}
	return why
}

func fit(a, b ranges) bool {
	_, question := otherScale(a, b)
	return question == ""
}

// otherScale returns a column that two members have on different scales, and what to ask them. Else it returns no question.
func otherScale(a, b ranges) (key, question string) {
	if x, y := a[""], b[""]; x != nil && y != nil && (isLogarithm(x, y) || isLogarithm(y, x)) {
		return "", "Is one the logarithm of the other? Both need the same scale"
	}
	var thousand, standardised []string
	shared := 0
	for key, x := range a {
		y := b[key]
		if y == nil {
			continue
		}
		shared++
		if isThousandTimes(x, y) {
			thousand = append(thousand, key)
		}
		if isStandardised(x) && isRaw(y) || isStandardised(y) && isRaw(x) {
			standardised = append(standardised, key)
		}
	}
	switch {
	case thousand != nil:
		return slices.Min(thousand), "Do both use the same unit?"
	case len(standardised) >= 2 && 2*len(standardised) > shared:
		return slices.Max(standardised), "Are the columns of one file standardised? Both need the same scale"
	}
	return "", ""
}

// isThousandTimes reports whether one column has values about a thousand times as large as the other, and none in common.
func isThousandTimes(a, b *ml.Column) bool {
	power := math.Abs(math.Log10(a.Typical / b.Typical))
	return min(a.Min, b.Min) > 0 && (a.Min > b.Max || b.Min > a.Max) && power > 2.5 && power < 3.5
}

// isLogarithm reports whether a has the logarithms of values like those of b, to the base e or 10.
func isLogarithm(a, b *ml.Column) bool {
	near := func(base float64) bool {
		middle := math.Log(b.Typical) / math.Log(base)
		return a.Min <= middle && middle <= a.Max && a.Max < 1.5*math.Log(b.Max)/math.Log(base)
	}
	return b.Typical > 5*a.Max && (near(math.E) || near(10))
}

// isStandardised reports whether a column can have the mean 0 and the standard deviation 1.
func isStandardised(c *ml.Column) bool {
	return c.Min < 0 && c.Max > 0 && math.Abs(c.Typical) < 1.2 && min(-c.Min, c.Max) < 4.5 && c.Max-c.Min >= 2
}

// isRaw reports whether a column is certainly not standardised.
func isRaw(c *ml.Column) bool { return c.Min >= 0 }
