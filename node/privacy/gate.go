// Package privacy decides which data may leave a node, counts what is sent, and reports both to the user (the privacy report).
//
//	the redacted card ──────────────────────────────────> report.go
//	messages to members ──> gate.go ──────> counter.go ──> report.go
//	replies to clients without password ──> counter.go
package privacy

import (
	"errors"
	"fmt"

	"caucus/cluster"
	"caucus/node/api"
	"caucus/node/team"
)

// Switches are the privacy settings that the node's owner has turned on.
type Switches struct {
	Here        bool // --here: no input and no labelled row leaves this machine
	MembersOnly bool // --members-only: clients without the password get nothing
	SendsRows   bool // --send-rows: teammates may get features of the training rows, and this node's scores
}

// ReportsGain reports whether teammates get this node's scores alone and together. groups is the value of --groups.
func (s Switches) ReportsGain(groups int) bool { return s.SendsRows && !s.Here && groups > 0 }

var (
	errHere    = errors.New("this node keeps its rows on its machine")
	errNotSent = errors.New("this node does not send its training rows there")
)

// A rule says which settings block one kind of content.
type rule struct {
	staysHere    bool   // the content reveals this node's rows, so --here blocks it
	isOptIn      bool   // the content needs --send-rows
	blockedReply string // the reply to send if the content is blocked; empty means an error
}

// rules lists every kind of content that may be sent. A new kind needs a name in api, a rule, and a sentence in report.txt.
var rules = map[string]rule{
	api.SentCards:     {},
	api.SentCopies:    {},
	api.SentPassedOn:  {},
	api.SentSealed:    {},
	api.SentHeldOut:   {},
	api.SentVotes:     {},
	api.SentMadeUp:    {},
	api.SentQuestions: {staysHere: true},
	api.SentPictures:  {staysHere: true},
	api.SentTables:    {staysHere: true},
	api.SentTestRows:  {staysHere: true},
	api.SentBoards:    {staysHere: true, blockedReply: "null"},
	api.SentAnswers:   {staysHere: true},
	api.SentLabelled:  {staysHere: true, blockedReply: "[]"},
	api.SentSample:    {staysHere: true, isOptIn: true},
	api.SentGains:     {staysHere: true, isOptIn: true},
}

// Gate returns the filter for outgoing messages. It blocks what the settings forbid or no rule allows, and counts the rest.
func (c *Counter) Gate(s Switches, t *team.Team) cluster.Gate {
	return func(m cluster.Message) ([]byte, error) {
		if m.What == api.SentNothing {
			return m.Body, nil
		}
		r, known := rules[m.What]
		if !known {
			return nil, fmt.Errorf("the topic %q carries %q, which no privacy rule allows", m.Topic, m.What)
		}
		if r.isOptIn && !s.SendsRows {
			return nil, errNotSent
		}
		if m.What == api.SentSample && mayForward(t.CurrentView().Member(m.To)) {
			return nil, errNotSent
		}
		if s.Here && r.staysHere {
			if m.IsReply && r.blockedReply != "" {
				return []byte(r.blockedReply), nil
			}
			return nil, errHere
		}
		c.Add(m.To, m.What, m.Count)
		return m.Body, nil
	}
}

// mayForward reports whether a member may pass rows on to another host. Until its current card is here, it may.
func mayForward(m *team.Member) bool {
	return m == nil || m.Profile == nil || m.CardPending || m.Asks != ""
}
