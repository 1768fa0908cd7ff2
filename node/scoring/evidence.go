package scoring

import (
	"context"
	"maps"
	"math"
	"slices"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/api"
	"caucus/node/input"
	"caucus/node/note"
	"caucus/node/scoring/collect"
	"caucus/node/scoring/heldout"
	"caucus/node/scoring/validation"
	"caucus/node/team"
	"caucus/node/vote"
)

// A LabelledRow is a row whose target a user has supplied.
type LabelledRow struct {
	Features  map[string]ml.Value
	Originals map[string]string // the original text of each feature that has one, or nil
	Label     string
	IsLocal   bool     // the row must stay on this machine
	Blank     []string // the features that only this node's model gets, sorted
}

// A HiddenTest has rows on which the members' votes are collected elsewhere.
type HiddenTest interface {
	// Evidence returns the rows, their targets, and the votes by row and voter. units gives related rows the same number,
	// or is nil.
	Evidence(v *team.View) (asked input.Rows, targets []string, votes [][]vote.Ballot, units []int32)
	// SetFolds assigns those rows to cross-validation folds.
	SetFolds(rows []validation.Row)
}

// gatherEvidence collects the votes on all rows with known targets: this node's table, labelled rows and hidden test.
func (e *Evaluator) gatherEvidence(ctx context.Context, v *team.View) (ev validation.Evidence) {
	ev.View = v
	e.mu.Lock()
	ev.FileResults = maps.Clone(e.results.Tests)
	ev.FileSwaps = maps.Clone(e.results.Swaps)
	e.mu.Unlock()
	ev.SendsRows = e.Sending.IsOn
	ev.LastScores = e.lastScores
	ev.HasCells = map[identity.ID]bool{}
	for _, m := range v.Voters {
		ev.HasCells[m.ID] = m.Profile != nil && m.LeakCheck.Passed && e.HeldOut.HasCellsOf(m)
	}
	if e.Table != nil {
		ev.TableRows = e.Table.Len()
		ev.TableColumns = e.tableRows(v, nil).Names
		ev.Table, ev.Problem = e.onTable(ctx, v)
	}
	ev.Remedy = e.remedy(v)
	e.onLabelled(ctx, &ev)
	if e.Test != nil {
		asked, answers, votes, units := e.Test.Evidence(v)
		ev.Test = e.sentRows(&ev, e.HeldOut.NewFinder(), asked, answers, votes)
		e.Test.SetFolds(ev.Test)
		for k, unit := range units {
			// Related rows, such as one person's, share a Case. Table rows use the same numbers, which is harmless: the test and
			// the table are never on one leaderboard.
			ev.Test[k].Case = 1 + int(unit)
		}
	}
	if ev.NeedsBaseline(nil) {
		ev.Baseline, ev.Problem = e.baseline(ctx, v)
	}
	if ev.Table != nil && ev.Problem == nil {
		ev.Centroids, ev.Problem = e.onMeans(ctx, v, ev.NeedsCentroids())
	}
	ev.Failed = e.votes.Failed()
	ev.HasChanged = e.votes.Changed(v)
	return ev
}

// onLabelled adds to ev the members' votes on the rows that users have labelled, at this node or at a teammate's.
func (e *Evaluator) onLabelled(ctx context.Context, ev *validation.Evidence) {
	v := ev.View
	mine, others := e.Labelled()
	labelled := slices.Concat(others, mine)
	var q collect.Query
	features := make([]api.Features, len(labelled))
	answers := make([]string, len(labelled))
	for k, row := range labelled {
		features[k].ByName = row.Features
		answers[k] = row.Label
		if v.Self.Number != nil { // a row may have been labelled 0.12 for 12%
			answers[k] = v.Self.Label(row.Label)
		}
		key := collect.Hash(row.Features)
		if row.Originals != nil { // an external model may tell NA from an empty cell
			key += collect.Hash(row.Originals)
		}
		if row.Blank != nil {
			key += collect.Hash(row.Blank)
		}
		q.Keys = append(q.Keys, key)
	}
	var err error
	if q.Rows, err = v.Rows(features); err != nil { // this node's model has no labels yet
		return
	}
	sent := q
	if sent.Rows, err = v.Rows(withBlanks(labelled)); err != nil {
		return
	}
	votes := e.askLabelled(ctx, v, sent, labelled)
	e.askOwnModel(ctx, v, q, labelled, votes)
	ev.LabelledCount = len(labelled)
	ev.LabelledColumns = e.givenColumns(input.Rows{Names: q.Names, Values: q.Values[len(others):]})
	persons := personGroups{table: e.Table, numbers: map[string]int{}}
	for k, row := range e.sentRows(ev, e.HeldOut.NewFinder(), q.Rows, answers, votes) {
		switch {
		case math.IsNaN(row.Number):
		case k < len(others):
			ev.PeerLabelled = append(ev.PeerLabelled, row)
		default:
			if row.TableRow < 0 {
				persons.setCase(&row, q.Names, func(j int) string { return cellOf(q.Values[k][j]) })
			}
			ev.Labelled = append(ev.Labelled, row)
		}
	}
	ev.PersonNotes = persons.notes(note.UngroupedLabelled)
}

// withBlanks returns the features of some rows as other members' models get them.
func withBlanks(rows []LabelledRow) []api.Features {
	features := make([]api.Features, len(rows))
	for k, row := range rows {
		features[k].ByName = maps.Clone(row.Features)
		for _, name := range row.Blank {
			features[k].ByName[name] = ml.Value{}
		}
	}
	return features
}

// askOwnModel replaces this node's votes with those on the whole rows, which are in q, if its model takes a blank column.
func (e *Evaluator) askOwnModel(ctx context.Context, v *team.View, q collect.Query, rows []LabelledRow, votes [][]vote.Ballot) {
	lacksFeature := func(row LabelledRow) bool { return slices.ContainsFunc(row.Blank, v.Self.Names.Has) }
	if !slices.ContainsFunc(rows, lacksFeature) {
		return
	}
	q.Name = "labelled and whole"
	q.VoteSources = func(m *team.Member) []*team.Member {
		if m.ID != v.Self.ID {
			return nil
		}
		return []*team.Member{m.VotingWith(nil)}
	}
	for k, ballots := range e.votes.Ask(team.WithContentKind(ctx, api.SentLabelled), v, q) {
		votes[k][0] = ballots[0]
	}
}

// askLabelled returns the votes on labelled rows, whose features and keys are in all. Only models on this machine are
// asked about a local row.
func (e *Evaluator) askLabelled(
	ctx context.Context, v *team.View, all collect.Query, rows []LabelledRow,
) [][]vote.Ballot {
	ctx = team.WithContentKind(ctx, api.SentLabelled)
	votes := make([][]vote.Ballot, len(rows))
	ask := func(name string, isLocal bool) {
		var indexes []int
		for k, row := range rows {
			if row.IsLocal == isLocal {
				indexes = append(indexes, k)
			}
		}
		q := collect.Query{Name: name, Rows: all.Rows, Keys: table.Pick(all.Keys, indexes), HidesOrder: true}
		q.Values = table.Pick(all.Values, indexes)
		q.VoteSources = func(m *team.Member) []*team.Member {
			answerers, _ := collect.VoteSources(v, m, isLocal || e.Here)
			return answerers
		}
		for i, ballots := range e.votes.Ask(ctx, v, q) {
			votes[indexes[i]] = ballots
		}
	}
	ask("labelled", false)
	ask("labelled locally", true)
	return votes
}

// sentRows prepares for scoring the votes on rows that were sent to members: labelled rows, a hidden test or a test file.
// If such a row is also in this node's table, members with the same table were trained on it, so their out-of-fold votes
// from ev.Table replace their replies. Missing ones are not requested: that would reveal which sent rows are in the table.
func (e *Evaluator) sentRows(ev *validation.Evidence, finder *heldout.Finder, asked input.Rows, answers []string, votes [][]vote.Ballot) []validation.Row {
	if asked.Len() == 0 {
		return nil
	}
	v := ev.View
	found := finder.Find(v.Similarity().RowsFor(0, asked), answers)
	filled := asked.Filled()
	evaluated := map[int][]vote.Ballot{}
	for _, row := range ev.Table {
		evaluated[row.TableRow] = row.Votes
	}
	isOwnRow := make([]bool, len(found))
	anyFound := slices.Max(found) >= 0
	given := e.givenColumns(asked)
	own := e.ownColumns(v.Self.Card.Card)
	for j, m := range v.Voters {
		if !m.CanVote() {
			continue
		}
		hasHeldOut := m.HasOurFolds() && m.Lacks(filled) == ""
		lacks := lacksFeature(m, asked, given, own)
		for k, row := range found {
			b := &votes[k][j]
			// m says only that it was trained on some of the rows. If it has this node's table, isOwnRow tells which ones, so
			// drop that claim and let OriginOf decide below.
			if b.Origin == vote.PartlyTrained && m.Match >= team.SameCentroids && m.Match != team.SameIDs && anyFound {
				b.Origin = vote.NewRow
			}
			if j == 0 { // this node: the row is its own if its table has it, or its model recognises it as a training row
				isOwnRow[k] = row >= 0 || b.Origin != vote.NewRow
			}
			if hasHeldOut && evaluated[row] != nil && evaluated[row][j].Abstain == "" {
				*b = evaluated[row][j]
			} else {
				b.Origin = validation.OriginOf(m, b.Origin, isOwnRow[k])
				b.LacksFeature = lacks[k]
			}
		}
	}
	return e.newRows(v, asked, answers, found, votes)
}

// newRows calls validation.NewRow for each row. inTable has each row's index in this node's training table, or -1. The index is
// needed so that a training row does not count as its own neighbour when its similarity to the training data is measured.
func (e *Evaluator) newRows(v *team.View, asked input.Rows, answers []string, inTable []int, votes [][]vote.Ballot) []validation.Row {
	groups := make([]int, len(inTable))
	for k, row := range inTable {
		groups[k] = e.groups.ClusterOf(row)
	}
	all := make([]validation.Row, len(votes))
	for k, location := range v.Similarity().Locate(asked, groups) {
		all[k] = validation.NewRow(v, answers[k], votes[k], location)
		all[k].Index = k
		all[k].TableRow = inTable[k]
		if asked.FromFile {
			all[k].OwnRowScore = v.OwnValidation.Fading.OwnRowScore(location) * v.Similarity().Within(asked, k)
			all[k].Foreignness = location.Foreignness()
		}
		if inTable[k] >= 0 && e.Table.Units != nil {
			all[k].Case = 1 + int(e.Table.Units[inTable[k]])
		}
	}
	return all
}
