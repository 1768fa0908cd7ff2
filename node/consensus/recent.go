package consensus

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/question"
	"caucus/node/team"
)

// topicRound announces the result of a round to the other members. It has no reply.
var topicRound = cluster.Topic{Name: "round", Question: cluster.One(api.SentAnswers), Answer: cluster.One(api.SentNothing)}

const (
	maxRounds            = 200
	maxRowBytes          = 16 << 10 // approximate limit for storing a round's row; without the row, users cannot label the round
	maxAnnouncementBytes = 16 << 10
	maxListedColumns     = 20 // List omits a row that has more columns
)

// Recent holds the latest rounds: those asked at this node, and those that other members announced.
type Recent struct {
	cluster *cluster.Cluster

	mu            sync.Mutex
	rounds        []*storedRound // the rounds of all members, the oldest first
	own           []*storedRound // this node's rounds with their rows, so that users can label them
	lastAnnounced time.Time
	took          map[identity.ID]time.Duration // how long each member's latest vote took
}

type storedRound struct {
	announcement
	time time.Time     // when this node ran the round, or received its announcement
	row  question.Rows // only set for this node's rounds
}

// An announcement tells the other members who voted for what in a round. It has no feature values.
type announcement struct {
	ID     string                 `json:"id"`
	Asked  string                 `json:"asked"`
	Label  string                 `json:"label"`
	Status string                 `json:"status"`
	Text   string                 `json:"text"`
	Votes  map[identity.ID]string `json:"votes"`
	Number bool                   `json:"number,omitempty"` // regression: Label and Votes hold formatted numbers
}

// NewRecent returns an empty history, and subscribes it to the other members' announcements.
func NewRecent(c *cluster.Cluster) *Recent {
	r := &Recent{cluster: c, took: map[identity.ID]time.Duration{}}
	c.Handle(topicRound, r.receive)
	return r
}

// Record stores a round of this node, and announces it unless it is private. At most one round a second is announced.
func (r *Recent) Record(round *Round) {
	if round.Away != nil && !round.options.Here {
		r.cluster.Wake() // look for the offline members, so that they can vote on the next question
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, v := range round.voters {
		if v.outcome == api.OK {
			r.took[v.ID] = v.took
		}
	}
	c := round.Consensus
	if c == nil {
		return
	}
	k := &storedRound{time: time.Now(), announcement: announcement{ID: c.Round, Asked: round.Self.Name, Label: c.Label, Status: c.Status, Text: c.Summary, Votes: map[identity.ID]string{}}}
	for _, v := range c.Votes {
		if v.Outcome == api.OK {
			k.Votes[identity.ID(v.Node)], k.Number = v.Label, v.Prediction != nil
		}
	}
	if c.Counted == 0 { // the reasons for abstaining may quote the row, which must stay private
		k.Text = "nobody voted"
	}
	if !round.options.Unlisted {
		r.rounds = appendRound(r.rounds, k)
	}
	if row := round.Rows.WithoutPixels(); row.Size(0) <= maxRowBytes {
		k.row, r.own = row, appendRound(r.own, k)
	}
	if round.options.Here || round.options.Unlisted || c.Invited == 1 || k.time.Sub(r.lastAnnounced) < time.Second {
		return
	}
	r.lastAnnounced = k.time
	if message, err := json.Marshal(k.announcement); err == nil && len(message) <= maxAnnouncementBytes {
		r.cluster.Broadcast(topicRound, message)
	}
}

// IsUnlisted reports whether the round is kept out of the list of recent rounds. That is for rounds that no person asked for,
// such as the example that the page shows when it opens.
func (r *Round) IsUnlisted() bool { return r.options.Unlisted }

// receive stores a round that another member announced.
func (r *Recent) receive(_ context.Context, _ identity.ID, message []byte) ([]byte, error) {
	var n announcement
	if len(message) > maxAnnouncementBytes {
		return nil, fmt.Errorf("news of %d bytes are too long", len(message))
	}
	if err := json.Unmarshal(message, &n); err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rounds = appendRound(r.rounds, &storedRound{announcement: n, time: time.Now()})
	return nil, nil
}

func appendRound(rounds []*storedRound, k *storedRound) []*storedRound {
	return append(rounds[max(0, len(rounds)+1-maxRounds):], k)
}

// Row returns the features of a recent round that was asked here.
func (r *Recent) Row(round string) (map[string]ml.Value, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, k := range r.own {
		if k.ID == round {
			return k.row.Known(0), true
		}
	}
	return nil, false
}

// List returns the latest rounds of the whole team, the newest first.
func (r *Recent) List(view *team.View) []api.Round {
	names := map[identity.ID]string{}
	for _, m := range view.Members {
		names[m.ID] = m.Name
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	list := make([]api.Round, len(r.rounds))
	for i, k := range r.rounds {
		votes := map[string]string{}
		for id, label := range k.Votes {
			votes[cmp.Or(names[id], id.Short())] = label
		}
		list[i] = api.Round{ID: k.ID, Time: k.time, Asked: k.Asked, Label: k.Label, Status: k.Status, Summary: k.Text, Votes: votes, Mine: k.row.Len() > 0}
		if list[i].Mine {
			row := k.row.Known(0)
			maps.DeleteFunc(row, func(_ string, v ml.Value) bool { return v.IsUnknown() })
			if len(row) <= maxListedColumns {
				list[i].Row = row
			}
		}
	}
	slices.Reverse(list)
	return list
}
