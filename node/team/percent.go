package team

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"caucus/ml"
)

// A spreadsheet shows 12% but stores 0.12. So one model may predict 12, and another 0.12, as with pandas. This file
// converts every member's answers to the unit of this node.

// largest returns the largest absolute target value on a card, and whether the targets are percentages.
func largest(c ml.Card) (maxAbs float64, percent bool) {
	if c.Number != nil {
		return max(-c.Number.Min, c.Number.Max, c.Number.Typical), c.Number.Form.Percent
	}
	whole := true
	for _, label := range c.Labels {
		if x, ok := ml.ReadNumber(label); ok {
			maxAbs, whole = max(maxAbs, math.Abs(x)), whole && x == math.Trunc(x)
			percent = percent || strings.HasSuffix(label, "%")
		}
	}
	if whole && !percent { // whole-number labels such as 0 and 1 are class codes, not fractions
		return 0, false
	}
	return maxAbs, percent
}

// factor returns the multiplier that converts one card's targets to the other's unit: 100, 0.01, or 1.
func factor(from, to ml.Card) float64 {
	// areFractions guesses whether targets without a % sign are fractions, from the largest target of each card. If the other
	// card goes up to 45%, then 0.4 is a fraction (40%), but 40 is already a percentage.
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

// inUnitOf returns p with its targets converted to the other card's unit: percentages or fractions.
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
		card.Number = &ml.NumberCard{Error: f * n.Error, Most: f * n.Most, Trimming: n.Trimming, NonNegative: n.NonNegative}
		card.LeakCheck.Loss *= f
		card.Number.Min, card.Number.Max, card.Number.Typical = f*n.Min, f*n.Max, f*n.Typical
	}
	converted := NewProfile(card, p.version, p.model)
	converted.original, converted.factor = p, f
	return converted
}

// IsConverted reports whether the member's targets are converted between fractions and percentages to match this node's.
func (p *Profile) IsConverted() bool { return p != nil && p.original != nil }

// Original returns the card as the member sent it, before unit conversion. The member's model matches this card.
func (p *Profile) Original() Card { return cmp.Or(p.original, p).Card }

// ConvertTarget takes a true target value in the member's unit, and converts it to this node's unit, such as 0.12 to 12%.
func (p *Profile) ConvertTarget(answer string) string {
	if !p.IsConverted() {
		return answer
	}
	return convertAnswer(p.original.Label(answer), p.factor)
}
