package validation

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/gonum/floats"

	"caucus/cluster/identity"
	"caucus/ml/metric"
	"caucus/node/api"
	"caucus/node/note"
	"caucus/node/scoring/metrics"
	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// A LeaderboardBuilder accumulates rows into a leaderboard.
type LeaderboardBuilder struct {
	Result
	IsPack bool // the members are those of a saved ensemble, so that none is the user's model

	combiner weight.Combiner
	sums     *metrics.Accumulator
	shares   []float64             // each voter's share of the total vote weight, over all rows
	anyone   []float64             // like shares, but without the extra weight of this node's own vote
	origins  []map[vote.Origin]int // for each voter, how many votes were on new rows, out of fold, on training rows, etc.
	bounds   []*api.UpperBound     // for each voter, its score on rows that it may have trained on
	twins    []int                 // for each voter, how many rows have the same features as several of its training rows
	hasRows  bool                  // some row was added, even if nobody voted on it
}

// NewLeaderboardBuilder returns an empty leaderboard. An empty method or audience (--for) selects the default.
func (r *Result) NewLeaderboardBuilder(method, audience string) *LeaderboardBuilder {
	c := r.newCombiner(method, audience)
	b, ensembles := &LeaderboardBuilder{Result: *r, combiner: c}, metrics.Ensembles{Joint: c.Combine}
	if c.Method == api.Auto && c.SelfWeight > 0 {
		ensembles.Anyone, ensembles.Personal = r.newCombiner(method, api.ForAnyone).Combine, r.newCombiner(method, api.ForMe).Combine
	}
	var names []string
	for _, m := range r.View.Voters {
		names, b.origins = append(names, m.Name), append(b.origins, map[vote.Origin]int{})
	}
	b.sums, b.twins, b.shares = metrics.New(names, r.View.Labels, ensembles), make([]int, len(names)), make([]float64, len(names))
	b.sums.Thresholds = r.Thresholds
	if c.Method == api.Majority && c.Labels > 0 { // the ensemble then gives no probabilities
		b.sums.Metric = metric.BalancedAccuracy
	}
	b.anyone = make([]float64, len(names))
	b.bounds = make([]*api.UpperBound, len(names))
	return b
}

func (b *LeaderboardBuilder) add(row Row, factors []weight.Factors) {
	for j, v := range row.Votes {
		if origin := b.credibility[j].origin(v.Origin); v.Abstain == "" || origin.MayBeTrainingRow() {
			b.origins[j][origin]++
		}
		if b.isUsable(vote.UpperBound, row, j) && !math.IsNaN(row.Number) {
			b.bounds[j] = addToBound(b.bounds[j], row, j)
		}
		if v.Twins {
			b.twins[j]++
		}
	}
	b.sums.AddToCase(row.Case, row.Target, b.votes(vote.Rank, row, b.combiner.Method, factors))
	b.hasRows = true
}

// comparable returns the rows on which members can be compared fairly. For each member, it drops the rows that the member
// was trained on and has no out-of-fold vote for. If too few would be left, those rows stay, and only that member is not
// scored on them.
func (b *LeaderboardBuilder) comparable(rows []Row) []Row {
	const enoughRows = 300  // enough to detect a difference of 5 percentage points
	const enoughShare = 0.7 // allows for natural duplicates: 23 % of new rows in the red wine data equal old ones
	for j := range b.View.Voters {
		rest := slices.DeleteFunc(slices.Clone(rows), func(row Row) bool {
			o := b.credibility[j].origin(row.Votes[j].Origin)
			return o.MayBeTrainingRow() && !o.Allows(vote.Rank)
		})
		isLargeTable := j == 0 && b.credibility[0].origin(OriginOnTrainingRows(b.View.Self)).Allows(vote.Rank) && len(rest) > 0
		if isLargeTable || len(rest) >= enoughRows || float64(len(rest)) >= enoughShare*float64(len(rows)) {
			rows = rest
		}
	}
	return rows
}

// Leaderboard scores the members on the hidden test if this node has one, and otherwise on its table and labelled rows. The
// ensemble prediction is cross-validated: each of five folds uses the vote weights fitted on the other four.
func (r *Result) Leaderboard(method, audience string, notes ...note.Note) *api.Evaluation {
	rows, about := r.scoredRows()
	onTable := about == note.OnTable || about == note.OnBoth
	if r.TableRows == 0 && len(rows) == 0 {
		none := note.NoRows.With()
		return &api.Evaluation{Verdict: none.Text, Findings: api.NewFindings(none)}
	}
	if about == note.OnLabelled || about == note.OnBoth {
		notes = append(notes, r.PersonNotes...)
	}
	if replaced := len(r.Table) - len(r.table); replaced > 0 && about == note.OnBoth {
		notes = append(notes, note.ReplacedRows.With("rows", replaced))
	}
	b := r.NewLeaderboardBuilder(method, audience)
	if about == note.OnTest {
		rows = b.followHiddenTest()
	}
	b.addCrossValidated(rows)
	b.shares, b.anyone = r.meanShares(method, audience), nil
	if b.combiner.IsPersonal() {
		b.anyone = r.meanShares(method, api.ForAnyone)
	}
	hasSample := onTable && sampleOf(r.Table) != nil
	byCopy := func(m *team.Member) bool {
		if hasSample {
			return m.HasLentModel()
		}
		return m.Lent != nil && (onTable || !m.Online)
	}
	return b.finish(about, r.TableRows, onTable, byCopy, notes)
}

// addCrossValidated scores rows that the weights were fitted on.
func (b *LeaderboardBuilder) addCrossValidated(rows []Row) {
	factors := b.foldFactors()
	for _, row := range b.comparable(rows) {
		b.add(row, factors[row.Index%folds])
	}
}

// followHiddenTest makes the scores agree with the hidden test's own leaderboard, and returns the test's rows. That ranks by
// accuracy or MAE, and a class's has the votes as they were submitted.
func (b *LeaderboardBuilder) followHiddenTest() []Row {
	b.sums.Metric = metric.Accuracy
	if b.View.Self.Number != nil {
		b.sums.Metric = metric.MAE
	}
	b.Test = slices.Clone(b.Test)
	for k := 0; k < len(b.Test) && b.View.Role == api.Teacher; k++ {
		votes := slices.Clone(b.Test[k].Votes)
		for j := range votes {
			votes[j].Calibrated = nil
		}
		b.Test[k].Votes = votes
	}
	return b.Test
}

// hasWeight reports whether m has a part in the ensemble's predictions.
func (b *LeaderboardBuilder) hasWeight(m *team.Member) bool {
	return !weight.IsNegligible(b.Learned.Fitted(m.ID)) && !b.Learned.IsMuted(m)
}

// setScope tells b.sums which verdicts its scores can support. It returns how many members were scored, and how many
// should be for the whole ensemble.
func (b *LeaderboardBuilder) setScope() (scored, whole int) {
	hasAbsent := len(b.away()) > 0
	for j, m := range b.View.Voters {
		hasAbsent = hasAbsent || !m.CanVote()
		if b.sums.HasScored(j) {
			scored++
		}
		if b.sums.HasScored(j) || m.CanVote() && b.hasWeight(m) && !m.IsExcluded() && !m.IsDown() {
			whole++
		}
	}
	b.sums.Scope = metrics.Scope{HasOwnModel: !b.IsPack, IsPartial: scored < whole, HasAbsent: hasAbsent}
	return scored, whole
}

// scoredRows returns the rows for Leaderboard, and the finding that names them. Labelled rows join the table only if
// they add no member: the ensemble's score would seem to include it, although most rows lack its vote.
func (r *Result) scoredRows() ([]Row, *note.Kind) {
	rows, onlyLabelled := r.rankingRows()
	rankedOnTable := r.countRanked(r.table)
	switch {
	case r.Test != nil:
		return r.Test, note.OnTest
	case onlyLabelled:
		return rows, note.OnLabelled
	case rankedOnTable == 0 && len(r.Labelled) > 0:
		return rows, note.OnBoth
	case len(r.Labelled) == 0 || r.countRanked(rows) > rankedOnTable:
		return mostVoted(r.Table), note.OnTable
	}
	return rows, note.OnBoth
}

// AddFile scores rows of a test file, using the vote weights learnt so far. It returns a FileResult for each member whose
// score on this node's table the file confirms or refutes, and for each member with leakage whose learned weight it
// could measure.
func (b *LeaderboardBuilder) AddFile(rows []Row) map[identity.ID]FileResult {
	old, factors, anyone := b.credibility, b.factors(b.Learned), b.combiner
	anyone.For = api.ForAnyone
	b.credibility = b.review(rows)
	for j, s := range b.credibility {
		b.credibility[j] = cmp.Or(s, old[j])
	}
	for _, row := range b.comparable(rows) {
		b.add(row, factors)
	}
	for _, row := range rows {
		votes := b.liveVotes(row, b.combiner.Method, factors)
		addShares(b.shares, b.combiner, votes)
		addShares(b.anyone, anyone, votes)
	}
	tests := b.settledBy(rows)
	maps.Copy(tests, b.leaksOnFile(rows))
	return tests
}

// OfFile returns the leaderboard after the calls of AddFile. Its arguments are the test file's number of rows, and whether
// the rows stayed on this machine (--here).
func (b *LeaderboardBuilder) OfFile(rows int, here bool, notes ...note.Note) *api.Evaluation {
	b.shares, b.anyone = normalized(b.shares), normalized(b.anyone)
	return b.finish(note.OnFile, rows, false, func(m *team.Member) bool { return m.Lent != nil && (here || !m.Online) }, notes)
}

// finish builds the evaluation: scores, notes, and members sorted by name. The argument about is the message that says
// which rows were scored, out of totalRows. onTable is true for rows of this node's table, which were not sent to members.
// byCopy reports whether a local copy of a member's model voted in its place.
func (b *LeaderboardBuilder) finish(about *note.Kind, totalRows int, onTable bool, byCopy func(*team.Member) bool, notes note.List) *api.Evaluation {
	measured, canVote := b.setScope()
	if about == note.OnTest { // its owner does not compete
		b.sums.HasOwnModel = false
	}
	e, v := b.sums.Evaluation(), b.View
	b.addCounts(e.Members)
	rare := metrics.Rare(e, 0)
	if b.Thresholds != nil && e.Joint.Counted > 0 {
		notes = append(notes, note.Balanced.With("balanced", metrics.BalancedAccuracy(e.Confusion)))
	}
	outOfFold := b.origins[0][vote.HeldOut] + b.origins[0][vote.Reported]
	if outOfFold > 0 && !onTable && about != note.OnTest {
		notes = append(notes, note.EqualRows.With("rows", outOfFold))
	}
	if onTable {
		notes = append(notes, b.tableNotes()...)
	}
	notes = append(notes, b.mutedNotes()...)
	allUnseen := true
	for j, m := range v.Voters {
		s := &e.Members[j]
		s.Model = m.Kind
		s.Offline = !m.CanVote() && about != note.OnTest
		if s.Counted == 0 {
			s.AtMost = b.bounds[j]
		}
		kind, values := b.noteOn(j, s, onTable, byCopy(m))
		if s.Origin == vote.HeldOut.String() {
			extendToChance(s, len(v.Labels))
		}
		if kind != nil {
			remark := kind.With(append(values, "member", m.Name, "bound", s.AtMost != nil)...)
			s.Note = remark.Text
			e.Findings = append(e.Findings, api.NewFindings(remark)...)
		}
		if kind == note.NotAsked && m.Online {
			e.Unasked = append(e.Unasked, m.Name)
		}
		if 2*b.twins[j] > e.Rows && s.Trained == e.Rows {
			notes = append(notes, note.Twins.With("member", m.Name))
		}
		if columns := b.missingFeatures(m, about); columns != "" && s.Counted > 0 {
			notes = append(notes, note.ScoredWithout.With("member", m.Name, "columns", columns))
		}
		if b.hasWeight(m) && s.Counted > 0 && s.Rank == 0 {
			notes = append(notes, note.PartOfRows.With("member", m.Name, "rows", s.Counted, "of", e.Joint.Counted))
		}
		allUnseen = allUnseen && s.AtMost == nil
		if s.Counted > 0 {
			// Neither of these origins proves that the row was unseen: it may be an edited copy of a training row.
			allUnseen = allUnseen && s.Note == "" && b.origins[j][vote.NewRow]+b.origins[j][vote.OtherRows] == 0
		}
	}
	b.addAway(&e, about != note.OnFile && about != note.OnTest && b.Thresholds == nil)
	var abouts note.List
	if measured > 0 {
		abouts = append(abouts, about.With("rows", e.Joint.Counted, "of", totalRows))
	}
	if measured > 0 && allUnseen {
		abouts = append(abouts, note.AllUnseen.With())
	}
	if measured > 1 && measured < canVote {
		part := note.PartOfTeam.With("members", measured, "of", canVote)
		e.Verdict = strings.TrimSpace(e.Verdict + " " + part.Text)
		e.Findings = append(e.Findings, api.NewFindings(part)...)
	}
	e.About = abouts.Join()
	e.AddNotes(slices.Concat(metrics.MergeRare(rare), notes)...)
	e.Findings = slices.Concat(api.NewFindings(abouts...), e.Findings, api.NewFindings(append(rare, notes...)...))
	slices.SortFunc(e.Members, func(a, b api.Score) int { return cmp.Compare(a.Name, b.Name) })
	e.Method, e.Target = b.combiner.Method, v.Self.Target
	return &e
}

// addCounts sets Score.Counts, each voter's share of the vote weight. It also sets CountsAnyone, the share when this node's
// own vote gets no extra weight, if that makes a difference.
func (b *LeaderboardBuilder) addCounts(scores []api.Score) {
	const shown = 0.02 // a smaller difference is not worth a column
	differs := b.shares != nil && b.anyone != nil && floats.Distance(b.shares, b.anyone, math.Inf(1)) >= shown
	for j, share := range b.shares {
		scores[j].Counts = share
		if differs {
			scores[j].CountsAnyone = &b.anyone[j]
		}
	}
}

// extendToChance raises the upper ends of the confidence intervals to at least chance level. With uninformative features,
// cross-validation scores below chance: a random pattern in four folds is reversed in the fifth.
func extendToChance(s *api.Score, labels int) {
	if s.AUCRange != nil {
		s.AUCRange[1] = max(s.AUCRange[1], 0.5)
	}
	if ends := s.Intervals[metric.AUC]; ends != nil {
		ends[1] = max(ends[1], 0.5)
	}
	if labels > 0 {
		s.High = max(s.High, 1/float64(labels))
	}
	if ends := s.Intervals[metric.BalancedAccuracy]; ends != nil {
		ends[1] = max(ends[1], 1/float64(labels))
	}
}
