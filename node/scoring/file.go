package scoring

import (
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"slices"
	"strings"

	"caucus/cluster/identity"
	"caucus/internal/phrase"
	"caucus/ml/table"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/consensus/reply"
	"caucus/node/consensus/wording"
	"caucus/node/input"
	"caucus/node/note"
	"caucus/node/scoring/collect"
	"caucus/node/scoring/heldout"
	"caucus/node/scoring/validation"
	"caucus/node/team"
	"caucus/node/vote"
)

// fileBatchRows is about how many rows of a test file are scored at once. It limits the memory, and a batch is still large
// enough to show whether a model was trained on its rows.
const fileBatchRows = 5000

// Evaluate asks all members about a file, and compares their votes with its true targets.
func (e *Evaluator) Evaluate(ctx context.Context, v *team.View, q api.TestTable, o consensus.Options) (*api.Evaluation, error) {
	file, err := input.OpenTest(v.Schema.Card.Card, q)
	if err != nil {
		return nil, err
	}
	o.WaitAll = true
	o.OutOfFold = true
	result := e.resultFor(v)
	result.Thresholds, _ = o.Threshold.For(v.Labels) // a round has the error as a note
	isOwn := v.Schema == v.Self.Profile              // false for a saved ensemble (team.Packed), which has no training table to search
	board := result.NewLeaderboardBuilder(o.Method, o.For)
	board.IsPack = !isOwn
	finder := &heldout.Finder{}
	if isOwn {
		finder = e.HeldOut.NewFinder()
	}
	persons := personGroups{table: e.Table, numbers: map[string]int{}}
	var waiting []validation.Row
	var total, answered, unreadable int // all rows, those with a target, and images that could not be read
	var notes note.List                 // of the first round
	var found note.List
	var lacking note.List // notes says the same in free text, which a saved report withholds
	var missing string    // names the members that did not vote on some batch
	for part, err := file.Next(); err != io.EOF; part, err = file.Next() {
		if err != nil {
			return nil, err
		}
		r := consensus.Ask(ctx, v, part.Rows, o)
		votes := make([][]vote.Ballot, part.Len())
		for k := range votes {
			votes[k] = r.Votes(k)
		}
		missing = cmp.Or(missing, reply.NonVoters(r))
		if answered == 0 {
			notes = wording.Notes(r, r.Count(0))
			lacking = scoredWithout(v, part.Rows, votes)
		}
		if total == 0 && o.IsOwner && len(v.Voters) > 1 && !v.IsFixed() && e.isMostlyLabelled(part) {
			found = append(found, note.FittedOnFile.With())
		}
		if len(waiting) >= fileBatchRows {
			e.addFile(ctx, board, waiting)
			waiting = nil
		}
		more := e.sentRows(&board.Evidence, finder, part.Rows, part.Truth, votes)
		for k := range more {
			persons.setCase(&more[k], part.Names, func(j int) string { return table.FormatRaw(part.Cells[k][j]) })
		}
		total += len(more)
		unreadable += part.Unreadable
		more = slices.DeleteFunc(more, func(row validation.Row) bool { return row.Target == "" })
		waiting = append(waiting, more...)
		answered += len(more)
	}
	if answered == 0 {
		return nil, errors.New("the table has no labelled row: its target column is empty")
	}
	e.addFile(ctx, board, waiting)
	e.saveSwaps(board)
	if unlabelled := total - answered - unreadable; unlabelled > 0 {
		found = append(found, note.WithoutTarget.With("rows", unlabelled))
	}
	found = append(found, persons.notes(note.Ungrouped)...)
	if missing != "" {
		found = append(found, note.MissingVotes.With("who", missing))
	}
	evaluation := board.OfFile(answered, o.Here, found...)
	evaluation.AddNotes(append(note.Warnings(file.Notes...), notes...)...)
	evaluation.Findings = append(evaluation.Findings, api.NewFindings(lacking...)...)
	wasAsked := func(m *team.Member) bool { return m.CanVote() && m.Online }
	if isOwn && !o.Here && slices.ContainsFunc(v.Voters[1:], wasAsked) {
		sent := note.RowsSent.With()
		evaluation.About = strings.TrimSpace(evaluation.About + " " + sent.Text)
		evaluation.Findings = append(evaluation.Findings, api.NewFindings(sent)...)
	}
	return evaluation, nil
}

// isMostlyLabelled reports whether over half of a chunk's rows are labelled rows too. Each of these matches only once.
func (e *Evaluator) isMostlyLabelled(part *input.Chunk) bool {
	unmatched := map[uint64]int{}
	matches := 0
	for _, row := range slices.Concat(e.Labelled()) {
		unmatched[collect.Hash(row.Features)]++
	}
	for k := 0; k < part.Len() && len(unmatched) > 0; k++ {
		if key := collect.Hash(part.ValuesByName(k)); unmatched[key] > 0 {
			unmatched[key]--
			matches++
		}
	}
	return 2*matches > part.Len()
}

// scoredWithout names the features that each member lacked when it voted on rows.
func scoredWithout(v *team.View, rows input.Rows, votes [][]vote.Ballot) (found note.List) {
	for j, m := range v.Voters {
		hasVoted := slices.ContainsFunc(votes, func(row []vote.Ballot) bool { return row[j].Abstain == "" })
		if !m.CanVote() || !hasVoted || m.LentInUse.IsPredictions() {
			continue
		}
		if columns := rows.MissingFor(m.Card.Card, m.Names); len(columns) > 0 {
			found = append(found, note.ScoredWithout.With("member", m.Name, "columns", phrase.NamesAnd(columns)))
		}
	}
	return found
}

// resultFor returns a copy of the last evaluation's result, or an empty result if the voters, their models or the labelled
// rows have changed since. Either way, it gets the current weights of v.
func (e *Evaluator) resultFor(v *team.View) *validation.Result {
	r := *e.last.Load()
	isSame := func(a, b *team.Member) bool { return a.ID == b.ID }
	hasSameVoters := slices.EqualFunc(r.View.Voters, v.Voters, isSame)
	if r.View.Fingerprint != v.Fingerprint || !hasSameVoters || !slices.Equal(r.View.Labels, v.Labels) {
		r = *validation.Run(validation.Evidence{View: v})
	}
	if e.Table != nil && v.Schema == v.Self.Profile {
		r.TableRows = e.Table.Len()
	}
	r.View = v
	r.Learned = v.Learned
	r.Own = v.OwnValidation
	return &r
}

// addFile adds a batch of a test file's rows to the leaderboard, and saves what they show about each member's leakage (see
// validation.FileResult). If that differs from what was saved before, the validation runs again.
func (e *Evaluator) addFile(ctx context.Context, board *validation.LeaderboardBuilder, rows []validation.Row) {
	if board.NeedsBaseline(rows) {
		board.Baseline, _ = e.baseline(ctx, board.View) // on error, this node's model serves as the baseline
	}
	settled := board.AddFile(rows)
	e.updateResults(func(kept *results) {
		tests := map[identity.ID]validation.FileResult{}
		maps.Copy(tests, kept.Tests)
		maps.Copy(tests, settled)
		if !maps.Equal(tests, kept.Tests) {
			kept.Tests = tests
			e.team.AddEvidence()
		}
	})
}

// saveSwaps saves whose classes the whole test file shows to be swapped. If that is news, the validation runs again.
func (e *Evaluator) saveSwaps(board *validation.LeaderboardBuilder) {
	e.updateResults(func(kept *results) {
		if swaps := board.UpdateSwaps(kept.Swaps); !maps.Equal(swaps, kept.Swaps) {
			kept.Swaps = swaps
			e.team.AddEvidence()
		}
	})
}
