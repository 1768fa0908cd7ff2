package board

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/node/api"
	"caucus/node/team"
)

// topicBoard asks the hidden test's owner for the leaderboard. It sends an Audience, and gets an api.Board in JSON, or
// null.
var topicBoard = cluster.Topic{Name: "board", Request: cluster.SingleItem(api.SentNothing), Reply: cluster.SingleItem(api.SentBoards)}

// An Audience says who views the hidden test's leaderboard, which decides how much it shows.
type Audience string

// Only the test's owner sees exact scores, because they could reveal the labels of single rows.
const (
	Owner   Audience = "owner"
	Members Audience = "members"
	Guests  Audience = "guests"
	archive Audience = "archive" // like Owner, but the leaderboard includes removed members
)

func (a Audience) isOwner() bool { return a == Owner || a == archive }

// maySee reports whether the audience may see r, the result of m, while this node is in the team current. m may be nil.
func (a Audience) maySee(r result, m *team.Member, current teamID) bool {
	switch {
	case a == archive:
		return true
	case r.IsRemoved:
		return false
	case a == Owner:
		return true
	case !r.isOfTeam(current):
		return false
	case a == Guests:
		isMembersOnly := m != nil && m.Profile != nil && m.MembersOnly
		return !isMembersOnly && !r.MembersOnly
	}
	return true
}

func (b *Board) handleBoard(_ context.Context, _ identity.ID, to []byte) ([]byte, error) {
	switch {
	case b.Scorekeeper == nil:
		return []byte("null"), nil
	case Audience(to) == Guests:
		return json.Marshal(b.Scorekeeper.board(Guests))
	}
	return json.Marshal(b.Scorekeeper.board(Members))
}

// forget removes a member from this node's leaderboard, and reports whether it was listed. The archive (Board.archive)
// keeps it.
func (k *Scorekeeper) forget(idOrName string) bool {
	entries := k.board(Owner).Entries
	i := slices.IndexFunc(entries, func(e api.Entry) bool {
		return e.Node == idOrName || (e.Away && e.Name == idOrName)
	})
	k.mu.Lock()
	defer k.mu.Unlock()
	k.followToken(true)
	if i < 0 {
		return false
	}
	id := identity.ID(entries[i].Node)
	r := k.results[id]
	r.IsRemoved = true
	k.results[id] = r
	k.store.removeVotes(id)
	k.save()
	return true
}

// board returns the leaderboard as an audience may see it, or nil if it may see none.
func (k *Scorekeeper) board(to Audience) *api.Board {
	v := k.team.CurrentView()
	if to == Guests && (v.Self.MembersOnly || k.localOnly) {
		return nil
	}
	isOwner := to.isOwner()
	board := &api.Board{
		Keeper:   nameOf(v.Self),
		Target:   v.Self.Target,
		Rows:     k.test.Len(),
		IsNumber: v.Self.Number != nil,
		IsMain:   isOwner || v.Self.HandsOut != "",
		Note:     k.test.Note(),
		Entries:  []api.Entry{},
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.followToken(false)
	for id, r := range k.results {
		m := v.Member(id)
		if !to.maySee(r, m, k.teams.current) {
			continue
		}
		if id == v.Self.ID { // use this node's current name: after a rename, r has the old one until the next measurement
			r.Name = board.Keeper
		}
		if to == Guests {
			r = r.withoutColumns()
		}
		entry := r.entry(id, board.IsNumber, isOwner)
		entry.Away = m == nil || !m.Online
		board.Entries = append(board.Entries, entry)
	}
	rank(board, string(v.Self.ID), isOwner)
	if to != archive { // a test keeps its record when it ends, and its groups are then unknown
		addIntervals(board, k.test.independentRows())
	}
	k.references.addTo(board, isOwner)
	return board
}

// entry returns r's line on a leaderboard. Only the test's owner (isOwner) is told a score that has lost its rank.
func (r result) entry(id identity.ID, isNumber, isOwner bool) api.Entry {
	e := api.Entry{Node: string(id), Name: r.Name, Model: r.Model, Tries: r.Tries, Reason: r.whyUnranked()}
	switch {
	case e.Reason == "":
		e.Figure = r.Figure
		e.Note = r.note()
	case isOwner && r.Reason == "":
		_, score := formatScore(r.Figure, &api.Board{IsNumber: isNumber}, true)
		e.Figure = r.Figure
		e.Reason = strings.TrimSuffix(e.Reason+"; its score was "+score+"; "+r.note(), "; ")
	}
	return e
}

// nameOf returns m's name without the " (id)" suffix that tells members with the same name apart.
func nameOf(m *team.Member) string {
	return strings.TrimSuffix(m.Name, " ("+m.ID.Short()+")")
}
