package wording

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"caucus/internal/advice"
	"caucus/node/api"
	"caucus/node/api/shell"
	"caucus/node/consensus"
	"caucus/node/note"
	"caucus/node/team"
	"caucus/node/vote"
)

// This file has the checks for votes that a prediction lacks.

func notJoined(s subject) note.List {
	if !s.Options.NotJoined {
		return nil
	}
	othersVote := slices.ContainsFunc(s.View.Voters[1:], (*team.Member).CanVote) // its previous teammates, or their copies
	return note.List{note.NotJoined.With("alone", !othersVote)}
}

func weightsPending(s subject) note.List {
	if !s.Options.WeightsPending {
		return nil
	}
	return note.List{note.WeightsPending.With()}
}

// membersOffline names the offline teammates that the reply's list of votes does not include.
func membersOffline(s subject) note.List { return when(note.MembersOffline, s.Away.Names) }

// overloaded names the members that have shed a batch, or were skipped.
func overloaded(s subject) note.List {
	if !s.IsBulk() {
		return nil
	}
	hasShed := func(v *consensus.Voter) bool { return v.Outcome == api.Busy && v.Ballots == nil }
	return slices.Concat(
		when(note.Busy, s.NamesOf(hasShed)),
		when(note.ServerBusy, s.NamesOf((*consensus.Voter).WasBusyForSome)),
		when(note.Slow, s.NamesOf(func(v *consensus.Voter) bool { return v.Skipped })),
	)
}

// abstained names the members that the leaderboard counts, but whose models have abstained on rows of a list. For a
// file, the client counts the empty votes.
func abstained(s subject) (notes note.List) {
	if !s.Rows.IsBatch() || s.Rows.FromFile {
		return nil
	}
	for _, v := range s.Voters[1:] {
		i := slices.IndexFunc(v.Ballots, func(b vote.Ballot) bool { return b.Abstain != "" })
		if i >= 0 && v.NotLent == 0 && v.HasOurFolds() && len(notes) < MaxNotes/2 {
			notes = append(notes, note.Abstained.With("member", v.Name, "scored", true, "reason", v.Ballots[i].Abstain))
		}
	}
	return notes
}

// A gap is why lent predictions miss rows. Members with the same gap share a note.
type gap struct {
	isPartial bool
	isScored  bool // the leaderboard's ensemble has this member
	cause     string
	needsID   bool // the team should set --id
}

// notLent names the members whose lent predictions miss some rows of a batch, with the likely cause.
func notLent(s subject) (notes note.List) {
	if !s.IsBulk() {
		return nil
	}
	var gaps []gap
	names := map[gap][]string{}
	for i := range s.Voters {
		if v := &s.Voters[i]; v.NotLent > 0 {
			g := s.gapOf(v)
			if names[g] == nil {
				gaps = append(gaps, g)
			}
			names[g] = append(names[g], v.Name)
		}
	}
	for _, g := range gaps {
		n := note.NotLent.With("members", names[g], "some", g.isPartial, "scored", g.isScored, "cause", g.cause)
		if g.needsID {
			n = n.WithFix(matchByID(s.View))
		}
		notes = append(notes, n)
	}
	return notes
}

func (s subject) gapOf(v *consensus.Voter) gap {
	g := gap{isPartial: v.NotLent < s.Rows.Len(), isScored: v.HasOurFolds()}
	id, differs := s.View.Self.IDColumn(), ""
	if v.Differing != "" {
		differs = fmt.Sprintf("The column %.60s differs from the lent rows. ", v.Differing)
	}
	switch {
	case v.OtherRows:
		g.cause = fmt.Sprintf("The lent rows have the same values in %s, but come from another table", id)
	case v.ByID:
		g.cause = fmt.Sprintf("Their %s is not among the lent ids, or they are training rows", id)
	case id != "" && !s.Options.MatchIDs:
		g.cause = differs + "To match rows by id, send the node's password"
	case id != "" && !s.HasIDs():
		g.cause = differs + "To match rows by id, include the column " + id
	default:
		g.cause = strings.TrimSuffix(differs, ". ")
		g.needsID = true
	}
	return g
}

func matchByID(v *team.View) advice.Advice {
	column := cmp.Or(v.Self.IDColumn(), "COLUMN")
	return advice.MatchByID(shell.Quote(column), column)
}

// matchedByID names the members whose lent predictions were made for rows with the same ids, but with other cells. Nothing
// tells another way to read a file from an edit that should change the prediction.
func matchedByID(s subject) note.List {
	names := s.NamesOf(func(v *consensus.Voter) bool { return v.OnlyByID > 0 })
	if names == nil {
		return nil
	}
	n := note.MatchedByID.With("members", names, "column", s.View.Self.IDColumn())
	if s.IsBulk() && !s.Options.Live && !s.Options.Here {
		n = n.WithFix(advice.AskLive)
	}
	return note.List{n}
}
