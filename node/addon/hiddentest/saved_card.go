package hiddentest

import (
	"bytes"
	"encoding/json"

	"caucus/ml"
	"caucus/node/scoring/collect"
	"caucus/node/team"
)

// hasSavedCard reports whether m has the model card that earned its result r, apart from redaction. If the rules
// for that have changed since, so has the card's hash, although the model is the same.
func (k *scorekeeper) hasSavedCard(m *team.Member, r result) bool {
	var p predictionSet
	if !collect.Load(k.team.Folder, k.test.predictionFile(m.ID), &p) || p.Answers != r.Answers {
		return false
	}
	var saved team.Card
	if json.Unmarshal(p.Submission.Card, &saved) != nil {
		return false
	}
	redacted := func(card ml.Card) []byte {
		text, _ := json.Marshal(card.Redacted(card.Least)) // cannot fail: cards are sent as JSON
		return text
	}
	return bytes.Equal(redacted(saved.Card), redacted(m.Card.Card))
}
