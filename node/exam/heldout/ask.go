package heldout

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/team"
)

// The question is a request in JSON, and the answer one prediction for each of its places.
var topic = cluster.Topic{Name: "held-out", Question: cluster.One(api.SentNothing), Answer: countVotes}

func countVotes(_ context.Context, body []byte) (string, int) {
	votes, _ := binary.Uvarint(body)
	return api.SentHeldOut, int(votes)
}

type request struct {
	Proof  []byte `json:"proof"` // that who asks has the table. Any member can copy a digest
	Places []int  `json:"places"`
}

func (h *Votes) proof(asker identity.ID) []byte {
	mac := hmac.New(sha256.New, h.hash)
	mac.Write([]byte(asker))
	return mac.Sum(nil)
}

// mostAtOnce is how many votes one message may have, if the model has so many labels.
func mostAtOnce(labels int) int { return 1 + 100_000/(1+labels) }

func (h *Votes) answer(_ context.Context, from identity.ID, question []byte) ([]byte, error) {
	var r request
	most := mostAtOnce(len(h.team.Now().Self.Labels))
	if len(question) > 20*most+100 || json.Unmarshal(question, &r) != nil || len(r.Places) > most {
		return nil, fmt.Errorf("ask for the held-out votes at up to %d places", most)
	}
	if h.hash == nil || !hmac.Equal(r.Proof, h.proof(from)) {
		return nil, errors.New("you don't have the table of this node")
	}
	rows, votes := h.index().rows, make([]ml.Prediction, len(r.Places))
	for k, place := range r.Places {
		if place < 0 || place >= len(rows) {
			return nil, fmt.Errorf("the table has no place %d", place)
		}
		votes[k] = h.ownVote(rows[place])
	}
	return team.EncodePredictions(votes), nil
}

// fetched has the votes of other members, so that each is asked for once, and holds while its member is away.
type fetched struct {
	mu sync.Mutex
	of map[identity.ID]memberVotes
}

type memberVotes struct {
	version uint32
	byRow   map[int]ml.Prediction // never changed once it is stored
}

// Of returns the held-out votes of this node, or of a member with the same digest, for some rows of the table.
func (h *Votes) Of(ctx context.Context, m *team.Member, rows []int) ([]ml.Prediction, error) {
	votes := make([]ml.Prediction, len(rows))
	if m.ID == h.team.Now().Self.ID {
		for k, row := range rows {
			votes[k] = h.ownVote(row)
		}
		return votes, nil
	}
	isOutside := func(row int) bool { return h.own.Load() != nil && !h.ownVote(row).HeldOut } // so nobody is measured on it
	known, err := h.fetch(ctx, m, slices.DeleteFunc(slices.Clone(rows), isOutside))
	for k, row := range rows {
		if votes[k] = known[row]; isOutside(row) {
			votes[k] = notHeldOut
		}
	}
	return votes, err
}

// fetch returns the votes of a member, with those for some rows among them.
func (h *Votes) fetch(ctx context.Context, m *team.Member, rows []int) (map[int]ml.Prediction, error) {
	known := h.fetched.load(m)
	missing := slices.DeleteFunc(slices.Clone(rows), func(row int) bool { _, ok := known[row]; return ok })
	if len(missing) == 0 {
		return known, nil
	}
	if !m.Online || m.Awaited {
		return nil, errors.New("it is not here")
	}
	all := map[int]ml.Prediction{}
	maps.Copy(all, known)
	for part := range slices.Chunk(missing, mostAtOnce(len(m.Labels))) {
		r := request{Proof: h.proof(h.team.Now().Self.ID)}
		for _, row := range part {
			r.Places = append(r.Places, h.index().places[row])
		}
		question, _ := json.Marshal(r) // bytes and numbers
		reply, err := h.team.Cluster.Ask(ctx, m.ID, topic, question)
		if err != nil {
			return nil, err
		}
		votes, err := team.DecodePredictions(reply, len(part))
		if err != nil {
			return nil, err
		}
		for k, row := range part {
			if len(votes[k].Probabilities) > len(m.Labels) || len(votes[k].Abstain) > 100 {
				return nil, errors.New("its votes don't fit to its card")
			}
			all[row] = votes[k]
		}
	}
	h.fetched.store(m, all, h.team.Cluster.Knows)
	return all, nil
}

func (f *fetched) load(m *team.Member) map[int]ml.Prediction {
	f.mu.Lock()
	defer f.mu.Unlock()
	if votes := f.of[m.ID]; votes.version == m.Version || !m.Online {
		return votes.byRow
	}
	return nil
}

// store keeps the votes of a member, and forgets those of all who are no longer known.
func (f *fetched) store(m *team.Member, byRow map[int]ml.Prediction, isKnown func(identity.ID) bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.of == nil {
		f.of = map[identity.ID]memberVotes{}
	}
	f.of[m.ID] = memberVotes{m.Version, byRow}
	maps.DeleteFunc(f.of, func(id identity.ID, _ memberVotes) bool { return !isKnown(id) })
}
