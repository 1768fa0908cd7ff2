package history

import (
	"encoding/json"
	"fmt"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/node/api"
)

// A gossipedRound is the payload of a record in the cluster's replicated log. Its signature proves who reported the round, not
// that the votes were cast. So it is only shown, and changes no weight.
type gossipedRound struct {
	ID      string                   `json:"id"`
	Time    int64                    `json:"time"` // Unix milliseconds, by the asker's clock
	Asked   string                   `json:"asked"`
	Label   string                   `json:"label"`
	Status  string                   `json:"status"`
	Summary string                   `json:"text"`
	Votes   map[string][]identity.ID `json:"votes"` // for each predicted label or number, the shortID of its voters
}

// maxTime is in the year 9000. GET /rounds could not encode a year with five digits.
const maxTime = 222_000_000_000_000

// shortID returns the first 40 bits of an ID, which are enough to look up a member's name.
func shortID(id identity.ID) identity.ID { return id[:min(8, len(id))] }

// Records describes rounds to the cluster's replicated log. With here (--here), the node passes none on.
func Records(here bool) cluster.RecordsConfig {
	validate := func(payload []byte) error {
		_, err := decodeResult(payload)
		return err
	}
	return cluster.RecordsConfig{What: api.SentAnswers, NoRelay: here, Validate: validate}
}

// spread appends a result to the replicated log. It returns false if the log's limit on rate or size keeps it out.
func (r *Recent) spread(res *result) bool {
	log := r.cluster.Records()
	return log.Allow() && log.Append(r.cluster.Membership().Audience(), encodeResult(res)) == nil
}

func encodeResult(res *result) []byte {
	g := gossipedRound{res.id, res.time.UnixMilli(), res.askerName, res.label, res.status, res.summary, map[string][]identity.ID{}}
	for _, v := range res.votes {
		g.Votes[v.label] = append(g.Votes[v.label], shortID(v.member))
	}
	payload, _ := json.Marshal(g) // cannot fail for strings and integers
	return payload
}

func decodeResult(payload []byte) (*result, error) {
	var g gossipedRound
	if err := json.Unmarshal(payload, &g); err != nil {
		return nil, fmt.Errorf("decoding a round: %w", err)
	}
	if g.ID == "" || g.Time < 0 || g.Time > maxTime {
		return nil, fmt.Errorf("invalid round: ID %.40q, time %d", g.ID, g.Time)
	}
	res := &result{id: g.ID, time: time.UnixMilli(g.Time), askerName: g.Asked, label: g.Label, status: g.Status, summary: g.Summary}
	for label, members := range g.Votes {
		for _, member := range members {
			res.votes = append(res.votes, castVote{member, label})
		}
	}
	return res, nil
}
