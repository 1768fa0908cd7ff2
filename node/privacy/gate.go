// Package privacy decides what may leave a node, counts what does, and shows both on one sheet.
//
//	ml.Card.Told ──> the card ──────────────────────────> sheet.go
//	features ──> the cluster ──> gate.go ──> counter.go ──> sheet.go
//	node/server, for strangers ────────────> counter.go
package privacy

import (
	"errors"
	"fmt"

	"caucus/cluster"
	"caucus/node/api"
	"caucus/node/team"
)

// Switches are what the owner of a node has turned on.
type Switches struct {
	Here        bool // no question and no labelled row leaves
	MembersOnly bool // nobody gets anything without a password
}

var (
	errHere     = errors.New("this node keeps its rows on its machine")
	errOutdated = errors.New("it is for members only, and that needs Caucus 0.4.0 on both sides")
)

// A rule says which switches hold back one kind of content.
type rule struct {
	staysHere bool   // it has rows of this node, or tells of them: --here holds it back
	anyMember bool   // in spite of --members-only, it goes to members that are too old to honour that
	passedOn  bool   // unless it is an answer, it may come from a teammate with --members-only
	instead   string // is the answer if it is held back; else the member gets an error
}

// rules has all that may leave. To add a kind: name it in api, give it a rule here, and a sentence in sheet.txt.
var rules = map[string]rule{
	api.SentCards:     {instead: noCard},
	api.SentCopies:    {},
	api.SentHeldOut:   {},
	api.SentVotes:     {},
	api.SentMadeUp:    {},
	api.SentQuestions: {staysHere: true, anyMember: true},
	api.SentPictures:  {staysHere: true},
	api.SentTables:    {staysHere: true},
	api.SentTestRows:  {staysHere: true, anyMember: true},
	api.SentBoards:    {staysHere: true, instead: "null"},
	api.SentAnswers:   {staysHere: true, passedOn: true},
	api.SentLabelled:  {staysHere: true, passedOn: true, instead: "[]"},
}

// noCard makes a node before 0.4.0 delete the card and the copy that it has. It shows the target to its owner.
const noCard = `{"kind":"hidden","target":"only for members with Caucus 0.4.0 or newer","format":4}`

// Gate returns the gate of the cluster. It holds back what the switches forbid and what has no rule, and counts the rest.
func (c *Counter) Gate(s Switches, t *team.Team) cluster.Gate {
	return func(m cluster.Message) ([]byte, error) {
		if m.What == api.SentNothing {
			return m.Body, nil
		}
		r, known := rules[m.What]
		if !known {
			return nil, fmt.Errorf("the topic %q carries %q, and no rule lets that leave", m.Topic, m.What)
		}
		guarded := s.MembersOnly && !r.anyMember || r.passedOn && !m.Answer && t.Now().Guarded
		outdated := guarded && !team.Honours(c.cluster.Program(m.To))
		stays := s.Here && r.staysHere
		switch {
		case !outdated && !stays:
			c.Add(m.To, m.What, m.Count)
			return m.Body, nil
		case m.Answer && r.instead != "":
			return []byte(r.instead), nil
		case stays:
			return nil, errHere
		}
		return nil, errOutdated
	}
}
