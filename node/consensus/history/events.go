package history

import (
	"cmp"
	"log/slog"
	"slices"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/reach"
	"caucus/cluster/replog"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/consensus/reply"
	"caucus/node/event"
)

// publish reports the votes of this node's round. While nobody watches, it only reports failures, for the log.
func (r *ownRound) publish(events *event.Stream) {
	isMadeUp := r.Options.Unlisted || r.Options.Show && r.Rows.Len() > 1 // by the web UI, as its example or its map
	isWatched := events.IsWatched() && !isMadeUp
	if !isWatched && !events.IsLogged(slog.LevelWarn) {
		return
	}
	for i, v := range r.Voters {
		if isWatched || hasFailed(&v) {
			events.Publish(r.voteEvent(i))
		}
	}
	if !isWatched {
		return
	}
	e := api.Event{Kind: api.EventPrediction, Round: r.ID, Outcome: r.status, Count: r.Rows.Len()}
	e.MS = reply.Milliseconds(r.Elapsed)
	if r.answer != nil {
		e.Label = r.answer.Label
	}
	events.Publish(e)
}

// hasFailed reports whether v was asked, and gave no vote.
func hasFailed(v *consensus.Voter) bool {
	return !v.NotNeeded && slices.Contains([]string{api.Error, api.Abstain, api.Busy, api.Timeout}, v.Outcome)
}

// voteEvent omits the reason for a missing vote, which can quote the row.
func (r *ownRound) voteEvent(i int) api.Event {
	v := &r.Voters[i]
	e := api.Event{
		Kind:     api.EventVote,
		Round:    r.ID,
		Member:   v.Name,
		MemberID: string(v.ID),
		Outcome:  v.Outcome,
		Lent:     v.LentInUse != nil,
		MS:       reply.Milliseconds(v.Took),
		Count:    r.Rows.Len(),
	}
	if v.NotNeeded {
		e.Outcome = "not needed"
	}
	if v.Down {
		e.Detail = "its model server is down"
	}
	if r.answer == nil || v.Outcome != api.OK {
		return e
	}
	if j := slices.IndexFunc(r.answer.Votes, func(vote api.Vote) bool { return vote.Node == e.MemberID }); j >= 0 {
		e.Label = r.answer.Votes[j].Label
		e.Weight = new(r.answer.Votes[j].Weight)
	}
	return e
}

// gossipEvents is the replog.Observer that reports teammates' rounds. It does so even if nobody watches, since a node
// catches up before anybody can. The log's rate limit bounds that work.
type gossipEvents struct {
	cluster *cluster.Cluster
	events  *event.Stream
}

// maxListedRounds is how many rounds of one delivery get an event of their own.
const maxListedRounds = 10

func (g gossipEvents) Received(from identity.ID, path replog.Path, records []*replog.Record) {
	if path == replog.ByRepair {
		g.publish(from, api.Event{Kind: api.EventRepair, Count: len(records)})
	}
	records = slices.SortedFunc(slices.Values(records), func(a, b *replog.Record) int {
		return cmp.Compare(a.Stamp, b.Stamp)
	})
	for _, record := range records[max(0, len(records)-maxListedRounds):] {
		if res, err := decodeResult(record.Payload); err == nil { // the log has checked that already
			res.asker = record.Author
			g.publishRound(from, path, res)
		}
	}
}

func (g gossipEvents) Repaired(peer identity.ID, records int) {
	g.publish(peer, api.Event{Kind: api.EventRepairSent, Count: records})
}

func (g gossipEvents) publishRound(from identity.ID, path replog.Path, res *result) {
	const maxText = 64 // bytes; the asker has chosen these texts
	g.publish(from, api.Event{
		Kind:     api.EventGossip,
		Member:   g.cluster.Membership().NameOrID(res.asker),
		MemberID: string(res.asker),
		Round:    reach.Printable(res.id, maxText),
		Label:    reach.Printable(res.label, maxText),
		Path:     string(path),
	})
}

func (g gossipEvents) publish(peer identity.ID, e api.Event) {
	e.Peer = g.cluster.Membership().NameOrID(peer)
	e.PeerID = string(peer)
	g.events.Publish(e)
}
