package wording

import (
	"fmt"
	"slices"

	"caucus/internal/advice"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/api/shell"
	"caucus/node/consensus"
	"caucus/node/note"
	"caucus/node/team"
)

// This file has the notes on the team, which predictions, weights, members and leaderboards share.

func teamNotes(s subject) note.List { return s.View.Notes }

func audit(s subject) note.List { return Audit(s.View, s.mutedVoters()...) }

func (s subject) mutedVoters() (muted []*team.Member) {
	for _, m := range s.View.Voters {
		if s.IsMuted(m) {
			muted = append(muted, m)
		}
	}
	return muted
}

// Audit returns the findings that the owner can overrule: that the team disputes this node's table, who among some members
// is muted, and whom --trust misses because of a namesake.
func Audit(v *team.View, members ...*team.Member) note.List {
	notes := append(Dispute(v), Muted(v, members...)...)
	for _, m := range v.Untrusted {
		notes = append(notes, note.NotTrusted.With("member", m.Name).WithFix(advice.Trust(trustAlso(v, m.Ref))))
	}
	return notes
}

// Dispute warns if this node's own table may be the faulty one.
func Dispute(v *team.View) note.List {
	switch {
	case v.Self.IsTrusted:
	case v.OwnValidation.TableDoubt == team.TableDisputed:
		return note.List{note.Disputed.With("member", v.Self.Name).WithFix(advice.TrustOwnTable(trustAlso(v, team.Me)))}
	case v.OwnValidation.TableDoubt == team.TableRefuted:
		return note.List{note.Contradicted.With("member", v.Self.Name)}
	}
	return nil
}

// Muted names the muted ones among some members. For a single one with swapped classes, it gives that as the cause.
func Muted(v *team.View, members ...*team.Member) note.List {
	members = mutedAmong(v, members)
	var names, refs []string
	for _, m := range members {
		names = append(names, m.Name)
		refs = append(refs, m.Ref)
	}
	switch {
	case len(members) == 0:
		return nil
	case isSoleSwap(members):
		return note.List{muted(v, refs, "members", names, "swap", members[0].Mismatch.Text)}
	}
	return note.List{muted(v, refs, "members", names)}
}

// mutedAmong returns those of some members that could vote, but are muted.
func mutedAmong(v *team.View, members []*team.Member) (muted []*team.Member) {
	for _, m := range members {
		if v.Learned.IsMuted(m) && m.CanVote() {
			muted = append(muted, m)
		}
	}
	return muted
}

// isSoleSwap reports whether only one member is muted, and it has swapped classes.
func isSoleSwap(muted []*team.Member) bool { return len(muted) == 1 && muted[0].Mismatch.Swapped }

// OnMember returns the findings about one member, for a place that already names it.
func OnMember(v *team.View, m *team.Member) (notes note.List) {
	if v.Learned.IsMuted(m) && m.CanVote() {
		notes = append(notes, muted(v, []string{m.Ref}))
	}
	if m == v.Self {
		notes = append(notes, Dispute(v)...)
	}
	return notes
}

func muted(v *team.View, refs []string, values ...any) note.Note {
	n := note.Muted.With(append(values, "packed", v.Learned.IsPacked)...)
	if v.Learned.IsPacked {
		return n.WithFix(advice.FixWeights)
	}
	return n.WithFix(advice.Trust(trustAlso(v, refs...)))
}

// trustAlso returns the flags of "caucus set" that add entries to --trust, and the new list.
func trustAlso(v *team.View, added ...string) (flags, value string) {
	return setList(v, "--trust", slices.Concat(v.TrustList, added))
}

// WeightAdvice says how to give m the weight 1, and leave all others as they are.
func WeightAdvice(v *team.View, m *team.Member) advice.Advice {
	var pairs []string
	for _, name := range v.Fixed.Names() {
		if name != m.Ref {
			pairs = append(pairs, fmt.Sprint(name, "=", v.Fixed[name]))
		}
	}
	return advice.SetWeight(setList(v, "--weights", append(pairs, m.Ref+"=1")))
}

func setList(v *team.View, flag string, list []string) (flags, value string) {
	value = shell.CSV(list)
	flags = flag + " " + shell.Quote(value)
	if v.Address != "" {
		flags += " --node " + v.Address
	}
	return flags, value
}

// noSelfWeight says that this node's vote got no extra weight, because the team has not been evaluated on its rows yet.
func noSelfWeight(s subject) note.List {
	own := s.View.OwnValidation
	couldHave := s.Options.Method == api.Auto && s.Options.For != api.ForAnyone && len(s.Voters) > 1
	isMeasured := !own.NoTeamVotes && (own.State == api.Measured || s.View.Measured)
	hasOtherTable := func(v consensus.Voter) bool { return v.Match < team.SameCentroids }
	if !couldHave || isMeasured || !slices.ContainsFunc(s.Voters, hasOtherTable) {
		return nil
	}
	return note.List{note.NoSelfWeight.With()}
}

// otherTable warns in a submission of members who lend predictions and have other training rows. Nothing compares them
// with this node's model, so in a competition one deleted row can cost the best model all its weight.
func otherTable(s subject) note.List {
	isSubmission := s.Rows.IsBatch() && s.Options.For == api.ForAnyone && !s.isEvaluation()
	if !isSubmission || s.View.Labelled > 0 {
		return nil
	}
	var names []string
	allHaveIDs := s.View.Self.RowIDs != nil
	for _, v := range s.Voters {
		if v.Outcome == api.OK && v.LentAnswers > 0 && v.Match == team.OtherTable {
			names = append(names, v.Name)
			allHaveIDs = allHaveIDs && v.RowIDs != nil
		}
	}
	if names == nil {
		return nil
	}
	n := note.OtherTable.With("members", names, "ids", allHaveIDs)
	if !allHaveIDs {
		n = n.WithFix(matchByID(s.View))
	}
	return note.List{n}
}

// tableDifferences returns the first few differences between the members' tables that affect this prediction.
func tableDifferences(s subject) (notes note.List) {
	isHidden := func(column string) bool { return !s.MayName(column) && column != s.View.Self.Target }
	stated := s.causeOfMuting()
	for i, d := range s.View.Findings() {
		if slices.ContainsFunc(d.Columns, isHidden) {
			continue
		}
		if len(notes) < MaxNotes/2 && s.isAffectedBy(d) && i != stated {
			notes = append(notes, note.Warning("%s", d.Text).Public())
		}
	}
	return notes
}

// causeOfMuting returns the index of the finding that the note on muted members states already, or -1.
func (s subject) causeOfMuting() int {
	muted := mutedAmong(s.View, s.mutedVoters())
	if !isSoleSwap(muted) {
		return -1
	}
	// A swap blocks a vote, so it is the first of a member's differences in labels.
	findings := s.View.Findings()
	i := slices.IndexFunc(findings, func(d api.Difference) bool {
		return d.Kind == api.InLabels && slices.Contains(d.Members, muted[0].Name)
	})
	if i < 0 || len(findings[i].Members) > 1 { // the note does not name the others
		return -1
	}
	return i
}

func (s subject) isAffectedBy(d api.Difference) bool {
	for _, m := range s.View.Members {
		if !m.CanVote() || !slices.Contains(d.Members, m.Name) {
			continue
		}
		switch d.Kind {
		case api.InTask: // m cannot vote on this node's task; mention that only if it predicts the same target
			return ml.ColumnKey(m.Target) == ml.ColumnKey(s.View.Self.Target)
		case api.InAnswer:
			return s.Rows.Len() != 1 || s.first.VoterWeights[slices.Index(s.View.Voters, m)] >= 0.1 || s.first.DiffersForAnyone()
		case api.InName:
			return s.isGiven(d.Columns[0]) != s.isGiven(d.Columns[1])
		}
		return d.Columns == nil || s.isGiven(d.Columns[0])
	}
	return false
}

// isGiven reports whether the request has a value in a column.
func (s subject) isGiven(column string) bool {
	j := s.Rows.Find(column)
	return j >= 0 && s.Rows.HasValue(j)
}
