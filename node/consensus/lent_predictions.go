package consensus

import (
	"cmp"
	"fmt"
	"slices"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/team"
	"caucus/node/vote"
)

// A lookup is the result of searching a member's lent predictions (team.LentPredictions) for the asked rows.
type lookup struct {
	notLent   int    // number of rows that are not found
	byID      bool   // rows were also matched by id
	onlyByID  int    // number of rows that are found by their id, but not by their cells
	otherRows bool   // its predictions for the asked ids belong to another table
	differing string // the column that keeps rows from being found, if known
}

// fallBackToLiveModel handles a member that has lent stored predictions instead of a model. If they don't cover all
// rows and the member's node can be asked, it returns the member set up to ask that node.
func (r *Round) fallBackToLiveModel(m *team.Member, rows []ml.Row) (_ *team.Member, found lookup) {
	byCells, ok := m.Model.(team.LentPredictions)
	if !ok {
		return m, found
	}
	matched, canAskNode := m, !r.options.Here && m.VotingWith(nil).CanVote()
	// An edited row keeps its id. So ids are not used for made-up variants, nor for a single row that the member can predict.
	prefersLive := r.options.Live || !r.isBulk()
	if !r.options.Internal && (!prefersLive || !canAskNode) {
		matched, found.otherRows = m.MatchedByID(rows, r.ids(), r.Self.Profile)
	}
	answers := matched.Model.(team.LentPredictions)
	found.byID, found.notLent = matched != m, answers.CountUnknown(rows)
	if found.notLent > 0 && canAskNode {
		return m.VotingWith(nil), lookup{}
	}
	if found.byID {
		found.onlyByID = byCells.CountUnknown(rows) - found.notLent
	}
	if found.notLent > 0 && r.isBulk() {
		found.differing = answers.DifferingColumn(rows)
	}
	return matched, found
}

func (r *Round) isBulk() bool { return r.Rows.IsBulk() && !r.options.Internal }

// withoutLentPredictions returns the outcome for a member whose node cannot be asked, and whose stored predictions
// cover none of the rows.
func (r *Round) withoutLentPredictions(m *team.Member, found lookup) voter {
	v := voter{Member: m.VotingWith(nil), outcome: api.Offline, reason: "its lent predictions cover only other rows", lookup: found}
	lacking := m.Lacking(r.Rows.Filled())
	if i := slices.IndexFunc(lacking, m.Model.(team.LentPredictions).Needs); i >= 0 {
		v.reason += fmt.Sprintf(", or matching them needs the column %.60s", m.Columns[lacking[i]].Name)
	}
	if m.Online {
		v.outcome, v.reason = api.NotAsked, "because "+v.reason
	}
	return v
}

// notLentNotes names the members whose lent predictions miss some rows of a batch, with the likely cause and its remedy.
func (r *Round) notLentNotes() (notes []string) {
	if !r.isBulk() {
		return nil
	}
	var texts []string
	names := map[string][]string{}
	for _, v := range r.voters {
		if v.notLent == 0 {
			continue
		}
		rows := "these rows"
		if v.notLent < r.Rows.Len() {
			rows = "some of these rows"
		}
		text := " lent no prediction for " + rows + scoreboardCaveat(v.Member) + ". " + r.lookupAdvice(v)
		if names[text] == nil {
			texts = append(texts, text)
		}
		names[text] = append(names[text], v.Name)
	}
	for _, text := range texts {
		verb := " has"
		if len(names[text]) > 1 {
			verb = " have"
		}
		notes = append(notes, phrase.Few(names[text])+verb+text)
	}
	return notes
}

// onlyByIDNote names the members whose lent predictions were made for rows with the same ids, but with other cells. Nothing tells
// another way to read a file from an edit that should change the prediction.
func (r *Round) onlyByIDNote() []string {
	var names []string
	for _, v := range r.voters {
		if v.onlyByID > 0 {
			names = append(names, v.Name)
		}
	}
	if names == nil {
		return nil
	}
	const text = "lent predictions of %s were matched only by %s, since your feature values differ. They are for the original rows, and ignore your edits"
	note := fmt.Sprintf(text, phrase.Few(names), r.Self.IDColumn())
	if r.isBulk() && !r.options.Live && !r.options.Here {
		note += ". While a lender is online, you can query its live model instead (--live)"
	}
	return []string{note}
}

func scoreboardCaveat(m *team.Member) string {
	if m.HasOurFolds() {
		return ", so these predictions lack votes that the leaderboard's ensemble has"
	}
	return ", so votes are missing there"
}

// lookupAdvice says why rows were not found in v's lent predictions, and what to do.
func (r *Round) lookupAdvice(v voter) string {
	own, cause := r.Self.IDColumn(), ""
	if v.differing != "" {
		cause = fmt.Sprintf("The column %.60s differs from the lent rows. ", v.differing)
	}
	switch {
	case v.otherRows:
		return fmt.Sprintf("The lent rows have the same values in %s, but come from another table", own)
	case v.byID:
		return fmt.Sprintf("Their %s is not among the lent ids, or they are training rows", own)
	case own != "" && !r.options.MatchIDs:
		return cause + "To match rows by id, send the node's password"
	case own != "" && r.ids() == nil:
		return fmt.Sprintf("%sTo match rows by id, include the column %s", cause, own)
	}
	return fmt.Sprintf("%sTo match rows by id instead of by their cells, each member sets --id %s", cause, cmp.Or(own, "COLUMN"))
}

// abstentionNotes names the members that the leaderboard counts, but whose models have abstained on rows of a batch.
func (r *Round) abstentionNotes() (notes []string) {
	for _, v := range r.voters[1:] {
		i := slices.IndexFunc(v.ballots, func(b vote.Ballot) bool { return b.Abstain != "" })
		if i >= 0 && v.notLent == 0 && v.HasOurFolds() && len(notes) < maxNotes/2 {
			notes = append(notes, fmt.Sprintf("%s did not vote on every row%s: %.200s", v.Name, scoreboardCaveat(v.Member), v.ballots[i].Abstain))
		}
	}
	return notes
}
