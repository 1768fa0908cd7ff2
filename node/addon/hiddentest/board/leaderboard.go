package board

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/api"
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
	i := slices.IndexFunc(entries, func(e api.Entry) bool { return e.Node == idOrName || e.Name == idOrName && e.Away })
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
	_ = k.team.Folder.Remove(votesFile(id)) // ignore the error: votes are saved only for members that share their model
	k.save()
	return true
}

func (k *Scorekeeper) board(to Audience) *api.Board {
	v := k.team.CurrentView()
	if to == Guests && (v.Self.MembersOnly || k.localOnly) {
		return nil
	}
	board := &api.Board{Keeper: nameOf(v.Self), Target: v.Self.Target, Rows: k.test.Len(), IsNumber: v.Self.Number != nil, Entries: []api.Entry{}}
	isOwner := to == Owner || to == archive
	board.IsMain, board.Note = isOwner || v.Self.HandsOut != "", k.test.Note()
	k.mu.Lock()
	defer k.mu.Unlock()
	k.followToken(false)
	for id, r := range k.results {
		m := v.Member(id)
		membersOnly := r.MembersOnly || m != nil && m.Profile != nil && m.MembersOnly
		isEarlier := r.IsEarlier || r.Team != k.teams[0]
		if to == Guests && membersOnly || !isOwner && isEarlier || to != archive && r.IsRemoved {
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

// addIntervals gives each accuracy its 95% confidence interval. That follows from the figure as it is shown, and so reveals
// no more about the labels. That of a mean absolute error would.
func addIntervals(board *api.Board, independentRows int) {
	for i, e := range board.Entries {
		if e.Rank > 0 && !board.IsNumber {
			low, high := ml.Wilson(e.Figure, float64(independentRows))
			board.Entries[i].Interval = [2]float64{math.Floor(100*low) / 100, math.Ceil(100*high) / 100}
		}
	}
}

// entry returns r's line on a leaderboard. Only the test's owner (isOwner) is told a score that has lost its rank.
func (r result) entry(id identity.ID, isNumber, isOwner bool) api.Entry {
	e := api.Entry{Node: string(id), Name: r.Name, Model: r.Model, Tries: r.Tries, Reason: r.whyUnranked()}
	switch {
	case e.Reason == "":
		e.Figure, e.Note = r.Figure, r.note()
	case isOwner && r.Reason == "":
		_, score := formatScore(r.Figure, &api.Board{IsNumber: isNumber}, true)
		e.Figure, e.Reason = r.Figure, strings.TrimSuffix(e.Reason+"; its score was "+score+"; "+r.note(), "; ")
	}
	return e
}

// referenceName matches the names that a reader could take for Leaderboard.Together or Leaderboard.Always. Scripts join
// on the names in the CSV file, so "ensemble" and "baseline" stay as they are: their rank tells them from those rows.
var referenceName = regexp.MustCompile(`(?i)\b(together|always)\b`)

// rank sorts the leaderboard, assigns ranks and formats the scores. Equal scores share a rank. A member's short id is
// appended to its name if that matches referenceName, or if another member has the same name. In the second case, the
// test's owner (whose id is organiser) keeps the plain name.
func rank(board *api.Board, organiser string, isExact bool) {
	loss := func(e api.Entry) float64 {
		if board.IsNumber {
			return e.Figure
		}
		return -e.Figure
	}
	entries, names := board.Entries, map[string]int{}
	slices.SortFunc(entries, func(a, b api.Entry) int {
		return cmp.Or(cmp.Compare(a.Reason, b.Reason), cmp.Compare(loss(a), loss(b)), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Node, b.Node))
	})
	for i, e := range entries {
		if names[e.Name]++; e.Reason != "" {
			continue
		}
		if entries[i].Rank = i + 1; i > 0 && e.Figure == entries[i-1].Figure {
			entries[i].Rank = entries[i-1].Rank
		}
	}
	for i := range entries {
		e := &entries[i]
		if names[e.Name] > 1 && e.Node != organiser || referenceName.MatchString(e.Name) {
			e.Name += " (" + identity.ID(e.Node).Short() + ")"
		}
		if e.Rank > 0 {
			e.Figure, e.Text = formatScore(e.Figure, board, isExact)
		}
	}
}

// formatScore returns an accuracy or a mean absolute error with its text. Unless isExact, both have only two digits.
func formatScore(figure float64, board *api.Board, isExact bool) (float64, string) {
	switch {
	case board.IsNumber && isExact:
		return figure, ml.Thousands(ml.Number(ml.RoundSignificant(figure, 4)).String())
	case board.IsNumber:
		figure = ml.RoundSignificant(figure, 2)
		return figure, ml.Thousands(ml.Number(figure).String())
	case isExact && board.Rows > 1000: // each row shows
		return figure, fmt.Sprintf("%.2f%%", 100*figure)
	case isExact:
		return figure, fmt.Sprintf("%.1f%%", 100*figure)
	}
	figure, _ = strconv.ParseFloat(fmt.Sprintf("%.2f", figure), 64)
	return figure, fmt.Sprintf("%.0f%%", 100*figure)
}
