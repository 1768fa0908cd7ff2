package lend

import (
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/team"
)

// Borrow stores what the owner of key lends in the given run, as a node does that is offered it. ask sends file.
func (c *Store) Borrow(key *identity.Key, run int64, card ml.Card, file []byte, ask source) error {
	lent := team.Card{Card: card, Lends: true, Edition: team.Edition{Run: run}}
	m := manifest{Name: "bo", Card: lent, ModelSum: sumOf(file)}.signedBy(key)
	if err := c.setManifest(m); err != nil || !c.lacks(m.offer()) {
		return err
	}
	return c.fetchParts(m, ask, nil)
}

// ErrUnusable makes a node ignore the offer from then on.
var ErrUnusable = errUnusable
