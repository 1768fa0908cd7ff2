package team

import (
	"fmt"
	"hash/crc32"

	"caucus/ml"
)

// ModelHash identifies a member's model by its type, training rows, features and scores. A restart keeps it, unlike
// Member.Version. Models whose cards agree in all of these cannot be told apart.
func (p *Profile) ModelHash() uint32 {
	card := p.Original()
	h := crc32.NewIEEE()
	fmt.Fprintf(h, "%q %d %.6g %.6g", card.Kind, card.Rows, card.Accuracy, card.Balanced)
	if card.Number != nil && card.Number.Error > 0 {
		fmt.Fprintf(h, " %.6g", card.Number.Error)
	}
	if p.builtIn { // another model may adopt the names of a teammate after each start
		fmt.Fprintf(h, " %q %q", card.Target, ml.Names(card.Columns))
	}
	return h.Sum32()
}

// CardVersion returns the Member.Version at which the card was fetched.
func (p *Profile) CardVersion() uint32 { return p.version }
