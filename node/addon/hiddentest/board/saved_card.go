package board

import (
	"bytes"
	"encoding/json"
	"slices"

	"caucus/ml"
	"caucus/node/team"
)

// hasCardOf reports whether s has m's model card, apart from redaction. If the rules for that have changed since s was
// saved, so has the card's hash, although the model is the same.
func (s submission) hasCardOf(m *team.Member) bool {
	var saved team.Card
	if json.Unmarshal(s.Card, &saved) != nil {
		return false
	}
	redacted := func(card ml.Card) []byte {
		card = card.Redacted(card.Least)
		if !isTrimmed(saved.Card) {
			card = withoutRanges(card)
		}
		text, _ := json.Marshal(card) // cannot fail: cards are sent as JSON
		return text
	}
	return bytes.Equal(redacted(saved.Card), redacted(m.Card.Card))
}

func isTrimmed(card ml.Card) bool {
	hasSupport := func(c ml.Column) bool { return c.Support > 0 }
	return slices.ContainsFunc(card.Columns, hasSupport) || (card.Number != nil && card.Number.Support > 0)
}

// withoutRanges returns card without what differs between a stored card and today's for the same model.
func withoutRanges(card ml.Card) ml.Card {
	card.Facts = nil
	card.NoThreshold = false
	card.Columns = slices.Clone(card.Columns)
	for j := range card.Columns {
		c := &card.Columns[j]
		c.Min, c.Max, c.Typical = 0, 0, 0
		c.Trimming = ml.Trimming{}
		c.GapCost = 0
		c.HasGaps = false
		c.Ignored = false
		c.OneHot = ""
	}
	if card.Number != nil {
		card.Number = &ml.NumberCard{Error: card.Number.Error, Most: card.Number.Most}
	}
	card.Later = nil
	return card
}
