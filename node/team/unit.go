package team

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"caucus/ml"
)

// A workbook shows 12% and stores 0.12. Release 0.2.0 has learnt the second, and so have its model files. Later
// releases learn the first. All vote in the unit of the node that is asked.

// largest returns the largest answer of a card, and whether its answers are percentages.
func largest(c ml.Card) (most float64, percent bool) {
	if c.Number != nil {
		return max(-c.Number.Min, c.Number.Max), c.Number.Form.Percent
	}
	whole := true
	for _, label := range c.Labels {
		if x, ok := ml.ReadNumber(label); ok {
			most, whole = max(most, math.Abs(x)), whole && x == math.Trunc(x)
			percent = percent || strings.HasSuffix(label, "%")
		}
	}
	if whole && !percent { // 0 and 1 are codes
		return 0, false
	}
	return most, percent
}

// factor returns what turns the answers of one card into those of another: 100, 0.01, or 1.
func factor(from, to ml.Card) float64 {
	// The plain numbers are nearer to a hundredth than to the percentages themselves.
	areFractions := func(plain, percentages float64) bool {
		return plain > 0 && 10*plain < percentages && plain <= max(1, percentages/50)
	}
	a, fromPercent := largest(from)
	b, toPercent := largest(to)
	switch {
	case toPercent && !fromPercent && areFractions(a, b):
		return 100
	case fromPercent && !toPercent && areFractions(b, a):
		return 0.01
	}
	return 1
}

// convertAnswer writes 0.12 as 12%, or the other way round. Words stay as they are.
func convertAnswer(answer string, factor float64) string {
	x, ok := ml.ReadNumber(answer)
	if !ok {
		return answer
	}
	if factor > 1 {
		return ml.Round(x*factor, 0) + "%"
	}
	return ml.Round(x*factor, 0)
}

// inUnitOf returns a profile whose card has its answers as another card has them.
func (p *Profile) inUnitOf(other ml.Card) *Profile {
	card, f := p.Original(), factor(p.Card.Card, other)
	if f == 1 {
		return p
	}
	card.Labels, card.Later, card.Facts = slices.Clone(card.Labels), nil, nil
	for i, label := range card.Labels {
		card.Labels[i] = convertAnswer(label, f)
	}
	if n := card.Number; n != nil {
		card.Number = &ml.NumberCard{Error: f * n.Error, Most: f * n.Most}
		card.Number.Min, card.Number.Max, card.Number.Typical = f*n.Min, f*n.Max, f*n.Typical
	}
	converted := NewProfile(card, p.version, p.model)
	converted.original, converted.factor = p, f
	return converted
}

// IsConverted reports whether the member has another unit than this node.
func (p *Profile) IsConverted() bool { return p != nil && p.original != nil }

// Original returns the card as the member has sent it. Its model fits this one.
func (p *Profile) Original() Card { return cmp.Or(p.original, p).Card }

// Answer returns the answer of one of the member's labelled rows in the unit of this node.
func (p *Profile) Answer(answer string) string {
	if !p.IsConverted() {
		return answer
	}
	return convertAnswer(p.original.Label(answer), p.factor)
}
