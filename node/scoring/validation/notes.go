package validation

import (
	"cmp"
	"maps"
	"slices"

	"caucus/internal/phrase"
	"caucus/node/api"
	"caucus/node/consensus/wording"
	"caucus/node/input"
	"caucus/node/note"
	"caucus/node/team"
	"caucus/node/team/compare"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// missingFeatures lists the features of m's model that were missing when it predicted this node's table or labelled rows.
// For a test file, package wording reports them.
func (b *LeaderboardBuilder) missingFeatures(m *team.Member, about *note.Kind) string {
	if !m.CanVote() || m.LentInUse.IsPredictions() { // stored predictions need no features
		return ""
	}
	missingFrom := func(given input.Names) string {
		if !given.Overlaps(m.Names) {
			return ""
		}
		return phrase.NamesAnd(input.Rows{Names: given}.MissingFor(m.Card.Card, m.Names))
	}
	var inTable string
	if !m.HasOurFolds() {
		inTable = missingFrom(b.TableColumns)
	}
	switch {
	case about == note.OnLabelled:
		return missingFrom(b.LabelledColumns)
	case about == note.OnBoth && len(b.Labelled) >= weight.MinRows: // fewer hardly change the score
		return cmp.Or(inTable, missingFrom(b.LabelledColumns))
	case about == note.OnBoth || about == note.OnTable:
		return inTable
	}
	return ""
}

// mutedNotes names the muted members, with the same advice as the notes on predictions and weights.
func (b *LeaderboardBuilder) mutedNotes() note.List {
	v := *b.View
	v.Learned = b.Learned // the view is older than this validation
	return wording.Muted(&v, v.Voters...)
}

// tableNotes says why the figures of held-out rows may not hold for new ones.
func (b *LeaderboardBuilder) tableNotes() (notes note.List) {
	for j, m := range b.View.Voters {
		if b.credibility[j] == farAhead {
			notes = append(notes, note.FarAhead.With("member", m.Name))
		}
	}
	return notes
}

// noteOn returns the remark to show beside a voter's score, if any, such as why it has no rank. It also sets s.Origin and
// s.Trained.
func (b *LeaderboardBuilder) noteOn(voter int, s *api.Score, onTable, byCopy bool) (_ *note.Kind, values []any) {
	m, counts := b.View.Voters[voter], b.origins[voter]
	// Find the voter's most common vote.Origin: among its scored votes if it has a rank, otherwise among its unscored ones.
	origin, maxCount := vote.NewRow, 0
	for _, o := range slices.Sorted(maps.Keys(counts)) {
		if o.MayBeTrainingRow() {
			s.Trained += counts[o]
		}
		if o.Allows(vote.Rank) == (s.Rank > 0) && counts[o] > maxCount {
			origin, maxCount, s.Origin = o, counts[o], o.String()
		}
	}
	switch {
	case !m.CanVote():
		return note.Offline, nil
	case m.IsCrossValidating() && s.Rank == 0:
		return note.Fitting, nil
	case hasLeak(m) && s.Rank == 0:
		// A silenced vote has almost no weight. Weights are relative, so nobody is silenced if all voters have leakage.
		silenced := weight.IsNegligible(b.Learned.Fitted(m.ID))
		measured := !silenced && (b.weightOnFile(m) > 0 || hasEnoughNewRows(b.labelled(), voter))
		return note.Leak, []any{"frozen", m.LeakCheck.Leak == team.LeakFrozen, "silenced", silenced, "measured", measured}
	case compare.IsInverted(s.AUCRange) && !origin.MayBeTrainingRow():
		return note.Swapped, nil
	case m.SplitsPersons && onTable && s.Rank == 0:
		return note.SplitsPersons, nil
	case m.BlankPersons != "" && m.Match >= team.SameOrder && onTable && s.Rank == 0:
		return note.BlankPersons, []any{"column", m.BlankPersons, "ranked", false}
	case m.BlankPersons != "" && !onTable && s.Rank > 0:
		return note.BlankPersons, []any{"column", m.BlankPersons, "ranked", true}
	case origin == vote.OtherColumns:
		column, lacks := b.View.Self.MismatchedColumn(m.Profile)
		return map[bool]*note.Kind{true: note.LacksColumn, false: note.OtherValues}[lacks], []any{"column", column}
	case byCopy && (origin == vote.OtherRows || origin == vote.NewRow && s.Counted > 0):
		return note.ByCopy, []any{"answers", m.Lent.IsPredictions()}
	case origin == vote.OtherRows && onTable && sampleOf(b.Table) != nil: // its node has looked for these rows in its table
		return nil, nil
	case counts[vote.Reported] > 0 && s.Rank > 0:
		return note.Reported, nil
	case origin == vote.InSample && s.Counted > 0 && m.HasOurFolds():
		return note.FewInCommon, nil
	case len(counts) > 0:
		return notesOn[origin], nil
	case !m.Online && !onTable && len(b.Test) > 0 && b.Test[0].Votes[voter].Abstain == NoVote.Abstain:
		return note.MissedTest, nil
	case OriginOnTrainingRows(m) == vote.OtherRows && onTable && !m.HasLentModel():
		return note.NotAsked, []any{"answers", m.Lent.IsPredictions(), "swapped", b.Own.Mismatches[m.ID].Swapped}
	case OriginOnTrainingRows(m) == vote.InSample && !b.hasRows:
		return note.Untestable, nil
	}
	return note.NoAnswer, nil
}

var notesOn = map[vote.Origin]*note.Kind{
	vote.SharedRow: note.OtherRows, vote.OtherRows: note.OtherRows,
	vote.InSample: note.Untestable, vote.Unchecked: note.UnknownRows,
	vote.PartlyTrained: note.KnowsPart, vote.SuspectedLeak: note.SuspectedLeak, vote.Refuted: note.Refuted,
	vote.RandomFolds: note.RandomFolds,
}
