package team

import (
	"fmt"
	"hash/fnv"
	"math"

	"caucus/node/api"
)

// Own is what was measured on the rows of this node.
type Own struct {
	api.Worth
	Spread  Spread  `json:"spread,omitzero"`
	Least   float64 `json:"least,omitempty"`   // even a row unlike the own ones counts so far as one of them
	Swapped bool    `json:"swapped,omitempty"` // the labels of this node seem to be the other way round
	Unheard bool    `json:"-"`                 // no teammate has answered yet
	Models  uint64  `json:"-"`                 // of the view that was measured; 0 if there are no rows to measure any team on
}

// A Spread says how far off a joint number is at most, in 9 of 10 own rows. That may grow with the number.
type Spread struct {
	Base  float64 `json:"base"`
	Slope float64 `json:"slope"`
	Least float64 `json:"least"` // half of the mean spread, which is about the usual error
}

// At returns the spread for a number, or 0 if none was measured.
func (s Spread) At(number float64) float64 { return max(s.Base+s.Slope*number, s.Least) }

// PartFor returns the own part for one row. A team that is worse on the own rows moves a number by no more than
// its usual error: else a few rare rows cost more than all others gain.
func (o *Own) PartFor(own, team float64) float64 {
	if usual, apart := o.Spread.Least, math.Abs(own-team); o.Part > 0 && usual > 0 && apart > usual {
		return max(o.Part, 1-usual/apart)
	}
	return o.Part
}

// Worth says what the team is worth on the rows of this node.
func (v *View) Worth() api.Worth {
	if v.Measured {
		return v.Own.Worth
	}
	return api.Worth{State: api.Measuring, Part: v.Own.Part, Text: "This node is measuring the team on your own rows."}
}

// fingerprint differs whenever the team may answer in another way.
func (v *View) fingerprint() uint64 {
	h := fnv.New64()
	fmt.Fprint(h, v.Self.News, v.Trust)
	for _, m := range v.Voters {
		if m.CanVote() {
			fmt.Fprint(h, m.ID, m.Version, m.version, m.Copy != nil, m.Lent != nil)
		}
	}
	return h.Sum64()
}
