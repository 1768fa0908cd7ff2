// Package privacy decides what may leave a node, counts what does, and shows both on one sheet.
//
//	ml.Card.Told ──> the card ──────────────────────────> sheet.go
//	features ──> the cluster ──> gate.go ──> counter.go ──> sheet.go
//	node/server, for strangers ────────────> counter.go
package privacy

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"slices"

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

// noCard makes a node before 0.4.0 delete the card and the copy that it has. It shows the target to its owner.
const noCard = `{"kind":"hidden","target":"only for members with Caucus 0.4.0 or newer","format":4}`

// Gate returns the gate of the cluster. It holds back what the switches forbid, and counts the rest.
func (c *Counter) Gate(s Switches, t *team.Team) cluster.Gate {
	return func(ctx context.Context, m cluster.Message) ([]byte, error) {
		what, n := contents(ctx, m)
		passedOn := what == api.SentAnswers || what == api.SentLabelled && !m.Answer // they may be a teammate's
		guarded := s.MembersOnly && what != api.SentQuestions || passedOn && t.Now().Guarded
		outdated := guarded && !team.Honours(c.cluster.Program(m.To))
		stays := s.Here && slices.Contains([]string{api.SentQuestions, api.SentLabelled, api.SentAnswers}, what)
		switch {
		case what == "" || !outdated && !stays:
			c.Add(m.To, what, n)
			return m.Body, nil
		case what == api.SentCards:
			return []byte(noCard), nil
		case what == api.SentLabelled && m.Answer:
			return []byte("[]"), nil
		case stays:
			return nil, errHere
		}
		return nil, errOutdated
	}
}

// contents says what a message has, and how many. A topic that is not known here is counted under its name.
func contents(ctx context.Context, m cluster.Message) (what string, n int) {
	switch m.Topic {
	case "vote", "predict":
		rows, _ := binary.Uvarint(m.Body)
		if m.Answer {
			return api.SentVotes, int(rows)
		}
		return team.About(ctx), int(rows)
	case "labels":
		var list []json.RawMessage
		_ = json.Unmarshal(m.Body, &list)
		isHash := func(row json.RawMessage) bool { return row[0] == '"' } // the member has this row already
		return api.SentLabelled, len(slices.DeleteFunc(list, isHash))
	case "copy":
		if len(m.Body) <= sha256.Size { // the member has it already
			return api.SentCopies, 0
		}
		return api.SentCopies, 1
	case "card":
		if m.Answer {
			return api.SentCards, 1
		}
		return "", 0
	case "round":
		if !m.Answer {
			return api.SentAnswers, 1
		}
		return "", 0
	case "met": // how many members are online
		return "", 0
	}
	return m.Topic, 1
}
