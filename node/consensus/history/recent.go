// Package history keeps the latest rounds of the whole team, spreads their results by gossip, and reports them as events.
package history

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"sync"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/replog"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/event"
	"caucus/node/input"
	"caucus/node/team"
)

// MaxRounds is how many gossiped rounds a node keeps, and how many others.
const MaxRounds = replog.Capacity

const (
	maxRowBytes      = 16 << 10 // approximate limit for storing a round's row; without the row, users cannot label the round
	maxListedColumns = 20       // List omits a row that has more columns
)

// Recent holds the latest rounds of the whole team. Most are in the cluster's replicated log; see gossip.go.
type Recent struct {
	cluster *cluster.Cluster
	events  *event.Stream

	mu    sync.Mutex
	local []*result                     // rounds outside the log, the oldest first: private, or over the rate limit
	rows  []askedRow                    // the rows of this node's rounds, so that users can label them
	took  map[identity.ID]time.Duration // how long each member's latest vote took
}

// A result is who voted for what in a round. It has no feature values.
type result struct {
	id        string
	stamp     int64 // position among the records of the replicated log
	time      time.Time
	asker     identity.ID
	askerName string
	label     string
	status    string
	summary   string
	votes     []castVote
}

type castVote struct {
	member identity.ID // in a gossiped round, only its first characters
	label  string
}

type askedRow struct {
	round string
	row   input.Rows
}

// NewRecent returns the history of a node.
func NewRecent(c *cluster.Cluster, events *event.Stream) *Recent {
	c.Records().Observe(gossipEvents{c, events})
	return &Recent{cluster: c, events: events, took: map[identity.ID]time.Duration{}}
}

// An ownRound is a round that this node has asked.
type ownRound struct {
	*consensus.Round
	answer *api.Consensus // nil unless it has one row
	status string
}

// Record stores a round of this node, with its reply if it has one row. Unless the round is private or over the rate
// limit, it also spreads the result.
func (r *Recent) Record(asked *consensus.Round, answer *api.Consensus, status string) {
	round := &ownRound{asked, answer, status}
	round.publish(r.events)
	if round.View.Away != nil || round.Options.NotJoined {
		r.cluster.Dialer.RedialOnRequest() // look for the offline members, so that they can vote on the next request
	}
	var unshared *result
	if round.answer != nil && !round.Options.Unlisted {
		if res := round.result(); round.isPrivate() || !r.spread(res) {
			unshared = res
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, v := range round.Voters {
		if v.Outcome == api.OK {
			r.took[v.ID] = v.Took
		}
	}
	if unshared != nil {
		unshared.stamp = r.cluster.Records().Stamp()
		r.local = appendBounded(r.local, unshared)
	}
	if round.answer == nil {
		return
	}
	if row := round.Rows.WithoutPixels(); row.Size(0) <= maxRowBytes {
		r.rows = appendBounded(r.rows, askedRow{round.ID, row})
	}
}

func appendBounded[T any](list []T, item T) []T {
	return append(list[max(0, len(list)+1-MaxRounds):], item)
}

// isPrivate reports whether the result must stay on this node: its row had to, it is a batch, or no teammate has the same task.
func (r *ownRound) isPrivate() bool {
	return r.Options.Here || r.Rows.IsBatch() || r.answer.Invited == 1 && len(r.View.Away) == 0
}

func (r *ownRound) result() *result {
	c := r.answer
	res := &result{
		id: r.ID, time: time.Now(), asker: r.View.Self.ID, askerName: r.View.Self.Name,
		label: c.Label, status: c.Status, summary: c.Summary, votes: make([]castVote, 0, c.Counted),
	}
	for _, v := range c.Votes {
		if v.Outcome == api.OK {
			res.votes = append(res.votes, castVote{identity.ID(v.Node), v.Label})
		}
	}
	if c.Counted == 0 { // the reasons for abstaining may quote the row, which must stay private
		res.summary = "nobody voted"
	}
	return res
}

// Row returns the features of a recent round that was asked here.
func (r *Recent) Row(round string) (map[string]ml.Value, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, asked := range r.rows {
		if asked.round == round {
			return asked.row.ValuesByName(0), true
		}
	}
	return nil, false
}

// Rows returns the features of all recent rounds that were asked here, by their ids.
func (r *Recent) Rows() iter.Seq2[string, map[string]ml.Value] {
	r.mu.Lock()
	rows := slices.Clone(r.rows)
	r.mu.Unlock()
	return func(yield func(string, map[string]ml.Value) bool) {
		for _, asked := range rows {
			if !yield(asked.round, asked.row.ValuesByName(0)) {
				return
			}
		}
	}
}

// List returns up to limit gossiped rounds, and as many others, the newest first. So a busy node still shows its teammates' rounds.
func (r *Recent) List(view *team.View, limit int) []api.Round {
	names := newNameIndex(view)
	list := []api.Round{}
	for _, res := range r.newest(limit) {
		round := api.Round{
			ID: res.id, Time: res.time, Asked: names.ofAsker(res), Label: res.label, Status: res.status, Summary: res.summary,
			Votes: map[string]string{},
		}
		for _, v := range res.votes {
			round.Votes[cmp.Or(names[shortID(v.member)], v.member.Short())] = v.label
		}
		if row, ok := r.Row(res.id); ok && res.asker == view.Self.ID {
			maps.DeleteFunc(row, func(_ string, v ml.Value) bool { return v.IsUnknown() })
			round.Mine = true
			if len(row) <= maxListedColumns {
				round.Row = row
			}
		}
		list = append(list, round)
	}
	return list
}

// newest merges the local rounds with the replicated ones, the newest first.
func (r *Recent) newest(limit int) (results []*result) {
	records := r.cluster.Records().Records()
	for _, record := range records[max(0, len(records)-limit):] {
		if res, err := decodeResult(record.Payload); err == nil { // the log has checked that already
			res.asker = record.Author
			res.stamp = record.Stamp
			results = append(results, res)
		}
	}
	r.mu.Lock()
	results = append(results, r.local[max(0, len(r.local)-limit):]...)
	r.mu.Unlock()
	slices.SortStableFunc(results, func(a, b *result) int { return cmp.Compare(a.stamp, b.stamp) })
	slices.Reverse(results)
	return results
}

// A nameIndex has the names of all known members, by shortID.
type nameIndex map[identity.ID]string

func newNameIndex(view *team.View) nameIndex {
	names := nameIndex{}
	for _, m := range slices.Concat(view.Away, view.Members) {
		names[shortID(m.ID)] = m.Name
	}
	return names
}

// ofAsker names the node that reported a round. The name in the round counts only for a node that has left the team, and cannot
// pass for that of a member.
func (names nameIndex) ofAsker(res *result) string {
	if name := names[shortID(res.asker)]; name != "" {
		return name
	}
	if slices.Contains(slices.Collect(maps.Values(names)), res.askerName) {
		return res.askerName + " (" + res.asker.Short() + ")"
	}
	return res.askerName
}
