package validation

import (
	"math"
	"slices"

	"caucus/cluster/identity"
	"caucus/internal/advice"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/note"
	"caucus/node/team"
	"caucus/node/team/compare"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// withStandIns substitutes for missing or unusable votes on this node's training rows. For this node, it uses the
// out-of-fold vote of an "auto" model (r.Baseline). For a member with the same table, it uses this node's vote, since the
// two probably agree on new rows. Rows that still have no vote of this node are dropped.
func (r *Result) withStandIns(rows []Row) (complete []Row) {
	for _, row := range rows {
		own, hasOwn := row.Votes[0], r.isUsable(vote.JoinEnsemble, row, 0)
		if !hasOwn {
			own, hasOwn = r.Baseline[row.TableRow]
		}
		if !hasOwn {
			continue
		}
		row.Votes, own.Origin = slices.Clone(row.Votes), vote.StandIn
		for j, m := range r.View.Voters {
			if row.TableRow >= 0 && m.CanVote() && m.Match >= team.SameCentroids && !r.isUsable(vote.JoinEnsemble, row, j) {
				row.Votes[j], row.Votes[j].PoolID = own, m.PoolID
			}
		}
		if complete == nil {
			complete = make([]Row, 0, len(rows))
		}
		complete = append(complete, row)
	}
	return complete
}

// ownRows returns this node's training rows, followed by its labelled rows. If teammates voted on cluster means instead of
// training rows, each training row is replaced by the mean of its cluster.
func (r *Result) ownRows() []Row { return r.withStandIns(slices.Concat(r.trainingRows(), r.Labelled)) }

// rankingRows returns the rows on which to compare members: the training rows plus the rows that users have labelled. It
// returns only the latter if more members can be ranked on them.
func (r *Result) rankingRows() (rows []Row, onlyLabelled bool) {
	if len(r.Labelled) >= weight.MinRows && r.countRanked(r.Labelled) > r.countRanked(r.table) {
		return r.Labelled, true
	}
	return slices.Concat(mostVoted(r.table), r.Labelled), len(r.table) == 0
}

func (r *Result) countRanked(rows []Row) (voters int) {
	for j := range r.View.Voters {
		if r.anyUsable(vote.Rank, rows, j) {
			voters++
		}
	}
	return voters
}

// measure compares the team with this node's model on this node's rows, or says why that is not possible.
func (r *Result) measure() team.OwnValidation {
	v, all := r.View, r.ownRows()
	switch {
	case len(all) >= weight.MinRows:
	case r.TableRows == 0:
		return notMeasured(note.NoTable.With("own", len(r.Labelled), "taught", len(r.PeerLabelled) > 0))
	case r.Problem != nil:
		return notMeasured(note.Problem.With("problem", r.Problem.Error()))
	case r.Table == nil: // this evaluation collected no votes on the training table
		return r.keepLastResult(team.OwnValidation{Spread: v.OwnValidation.Spread})
	case len(all) < weight.MinRows/2:
		return notMeasured(note.FewRows.With())
	}
	doubts := r.findDoubts(r.validationSet(vote.JoinEnsemble, all, 1, r.equalFactors()))
	from := r.withoutNeedlessMeans(doubts)
	own := from.measureOwnRows(from.ownRows(), doubts)
	if len(from.Centroids) > 0 {
		if bounded, ok := r.measureWithBounds(doubts); ok {
			own = bounded
		}
	}
	if own.State != api.Measured || r.Failed && own.SelfWeight < v.OwnValidation.SelfWeight {
		return r.keepLastResult(own)
	}
	return own
}

// keepLastResult fills in own.Worth, the comparison of this node with its team, when teammates' votes are missing. It
// reuses the previous comparison if the cause is temporary, such as offline teammates. Otherwise it records the cause.
func (r *Result) keepLastResult(own team.OwnValidation) team.OwnValidation {
	v := r.View
	if v.OwnValidation.State == api.Measured && (v.AllTeammatesAway() || r.Failed || v.Self.IsCrossValidating()) {
		own.Worth, own.Fading = v.OwnValidation.Worth, v.OwnValidation.Fading
		own.RestsOnFewRows = v.OwnValidation.RestsOnFewRows
		return own
	}
	own.Worth, own.NoTeamVotes = notMeasured(r.whyNobody(own)).Worth, r.Failed
	return own
}

// isStopped reports whether a voter has no part in the predictions for this node's rows.
func (r *Result) isStopped(m *team.Member, doubts map[identity.ID]compare.Mismatch) bool {
	isSwappedByOthers := m.Mismatch.Swapped && r.View.OwnValidation.Mismatches[m.ID].Text == ""
	return isSwappedByOthers || doubts[m.ID].Swapped || r.Learned.FailsAudit(m)
}

// withoutNeedlessMeans returns r without its centroids if only stopped voters needed them, since real rows show more.
func (r *Result) withoutNeedlessMeans(doubts map[identity.ID]compare.Mismatch) *Result {
	onTable := *r
	onTable.Centroids = nil
	sample := sampleOf(r.table)
	for j, m := range r.View.Voters {
		if r.needsCentroids(j, sample) && !r.isStopped(m, doubts) {
			return r
		}
	}
	if sample == nil && len(onTable.ownRows()) < len(r.ownRows()) {
		return r
	}
	return &onTable
}

// needsCentroids reports whether a teammate has fair votes on the centroids, but not on the real rows.
func (r *Result) needsCentroids(voter int, sample []Row) bool {
	if voter == 0 || !r.anyUsable(vote.JoinEnsemble, r.Centroids, voter) {
		return false
	}
	if sample != nil && NeedsSample(r.View, r.View.Voters[voter]) {
		return !coversSample(sample, voter, r.credibility[voter])
	}
	return !r.anyUsable(vote.JoinEnsemble, r.table, voter)
}

// measureOwnRows evaluates the team on this node's rows. It computes the extra weight of this node's own vote, and
// the prediction interval. The result's State is api.Measured if a teammate
// took part.
func (r *Result) measureOwnRows(all []Row, doubts map[identity.ID]compare.Mismatch) (own team.OwnValidation) {
	v, unweighed := r.View, r.validationSet(vote.JoinEnsemble, all, 1, r.equalFactors())
	own.Mismatches = doubts
	factors := r.equalFactors()
	// Find out which sorts of teammates voted. stacked is true if a teammate's weight is fitted on this node's training
	// table. apart is true if a teammate's weight cannot be fitted there; only then does this node's vote get a self
	// weight.
	var stacked, apart, otherTable, otherColumns bool
	for j, m := range v.Voters {
		stopped := r.isStopped(m, doubts)
		factors[j].Learned = r.Learned.Effective(m, compare.Mismatch{Swapped: stopped})
		factors[j].Fixed = m.Fixed
		hasVoted := func(row Row) bool {
			return r.isUsable(vote.JoinEnsemble, row, j) && row.Votes[j].Origin != vote.StandIn
		}
		switch {
		case j == 0 || stopped || !slices.ContainsFunc(all, hasVoted):
		case r.credibility[j].origin(OriginOnTrainingRows(m)).Allows(vote.LowerWeight):
			stacked = stacked || r.anyUsable(vote.Rank, all, 0)
		case m.HasOtherColumns: // it had to predict without its features, which shows nothing
			otherColumns = true
		default:
			apart, otherTable = true, otherTable || m.Match < team.SameCentroids
		}
	}
	f := weight.Formula{Labels: len(v.Labels), Power: r.Learned.Power, Skew: v.Formula().Skew, IsFixed: v.IsFixed()}
	f.HasStandIn = v.HasStandIn()
	labelled := r.withStandIns(r.Labelled)
	figures, onMeans := all, len(r.Centroids) > 0 // figures: the rows for intervals; cluster means are a last resort
	if len(labelled) >= weight.MinRows {
		if onMeans || r.countRanked(labelled) > r.countRanked(r.table) {
			figures = labelled
		}
		// Drop the training rows and use only the labelled rows in two cases: the two sets are distributed differently, or the
		// team beats this node on the labelled rows while the training rows have only votes on cluster means.
		whole, table := r.validationSet(vote.JoinEnsemble, labelled, 1, factors), unweighed[:len(all)-len(labelled)]
		if whole.IsShiftedFrom(table) || onMeans && whole.FavoursEnsemble(whole.EnsemblePredictions(f)) {
			all, figures = labelled, labelled
		}
		onMeans = false
	}
	// Votes on cluster means are already overconfident, so don't sharpen them with Power.
	if onMeans {
		f.Power = 0
	}
	// Without out-of-fold predictions, a built-in model stands in for this node's. That compares tables, and not models.
	hasEvidence := otherTable || !v.HasStandIn()
	mayFavourSelf := apart && hasEvidence && !v.IsFixed() && !weight.IsNegligible(r.Learned.Fitted(v.Self.ID))
	if mayFavourSelf && (len(all) >= weight.MinRows || v.Self.Number != nil) {
		f.SelfWeight, own.Fading = r.fitSelfWeight(r.validationSet(vote.JoinEnsemble, all, 1, factors), f, onMeans)
	}
	if apart || stacked || otherColumns {
		own.Worth = api.Worth{State: api.Measured, SelfWeight: f.SelfWeight}
	}
	choiceMatters := 0.5
	if own.Fading.ShiftShare > 0 { // half of the team's part was withheld for caution alone
		choiceMatters = 0.75
	}
	if otherTable && v.For == "" && f.SelfWeight >= choiceMatters {
		own.Choice = advice.ForAnyone.Text
	}
	if v.Self.Number != nil {
		set := r.validationSet(vote.JoinEnsemble, figures, 1, factors)
		own.Spread = r.measureSpread(set, set.PersonalPredictions(f, set.EnsemblePredictions(f)))
	}
	return own
}

// fitSelfWeight returns the extra weight of this node's vote, and how it fades on rows unlike this node's. Regression needs
// more caution than classification, because the error on a single row has no bound.
func (r *Result) fitSelfWeight(set weight.ValidationSet, f weight.Formula, onMeans bool) (selfWeight float64, fading weight.Fading) {
	selfWeight = set.FitSelfWeight(set.EnsemblePredictions(f))
	if r.View.Self.Number == nil {
		return selfWeight, fading
	}
	if onMeans {
		selfWeight, fading.ShiftShare = set.RaiseForCentroids(selfWeight, r.hasSmallTable())
		fading.MaxShift = r.View.Self.Number.Most // centroids hide the rare rows on which the team is far off
	}
	fading.OutlierDensity = r.validationSet(vote.JoinEnsemble, r.table, 0, r.equalFactors()).OutlierDensity()
	return selfWeight, fading
}

// hasSmallTable reports whether a teammate with weight has over twice the training rows of this node.
func (r *Result) hasSmallTable() bool {
	return slices.ContainsFunc(r.View.Voters[1:], func(m *team.Member) bool {
		return m.CanVote() && !r.Learned.IsMuted(m) && m.Rows > 2*r.TableRows
	})
}

// findDoubts finds teammates whose predictions seem to mean something different from this node's, as with swapped labels.
// For a teammate that did not answer, the previous finding is kept.
func (r *Result) findDoubts(set weight.ValidationSet) map[identity.ID]compare.Mismatch {
	v := r.View
	doubts := r.fileDoubts()
	scored, _ := r.rankingRows()
	for j, m := range v.Voters[1:] {
		doubt := r.doubtAbout(j+1, set, scored)
		hasVoted := slices.ContainsFunc(set, func(row weight.Row) bool { return row.Votes[j+1].Abstain == "" })
		if previous := v.OwnValidation.Mismatches[m.ID]; !hasVoted && !previous.FromFile {
			doubt = previous
		}
		if doubt.Swapped && r.tableDoubt == team.TableDisputed { // the swap may be in this node's table
			continue
		}
		if doubt.Text != "" {
			doubts[m.ID] = doubt
		}
	}
	for _, m := range v.Voters {
		if m.IsTrusted {
			delete(doubts, m.ID)
		}
	}
	return doubts
}

// doubtAbout tests a teammate for swapped classes or another unit. scored has the rows for the test by AUC.
func (r *Result) doubtAbout(voter int, set weight.ValidationSet, scored []Row) compare.Mismatch {
	v := r.View
	if v.Self.Number != nil {
		return compare.CheckScale(set, voter, v.Self.Target)
	}
	doubt := compare.CheckSwappedClasses(set, voter, v.Labels, v.Voters[voter].LabelIndexes)
	if !doubt.Swapped && (r.isInverted(scored, voter) || r.isInverted(r.Centroids, voter)) {
		return compare.Inverted(v.Labels)
	}
	return doubt
}

// measureSpread returns the error bound of the predictions for this node's rows, or the zero value if it is unknown.
//
// A stand-in's errors say nothing about this node's model, so they never create or narrow an interval. They may widen that
// of a model file, whose card has its errors on what may be its training rows.
func (r *Result) measureSpread(set weight.ValidationSet, answers []vote.Result) ml.Spread {
	var measured weight.ValidationSet
	var measuredAnswers []vote.Result
	for k, row := range set {
		if row.Votes[0].Origin != vote.StandIn {
			measured = append(measured, row)
			measuredAnswers = append(measuredAnswers, answers[k])
		}
	}
	if len(measured) >= weight.MinRows {
		return spread(measured, measuredAnswers)
	}
	onCard := r.View.Self.Number.Most
	if onCard == 0 || len(set) < weight.MinRows {
		return ml.Spread{}
	}
	widened := spread(set, answers)
	widened.Least = max(widened.Least, onCard)
	return widened
}

// spread estimates prediction intervals from the errors of the predictions. If the team predicted a cluster mean instead of the
// real row, the team's prediction is first corrected by how much that substitution changes this node's own.
func spread(set weight.ValidationSet, answers []vote.Result) ml.Spread {
	numbers, errors := make([]float64, len(answers)), make([]float64, len(answers))
	for k, row := range set {
		numbers[k] = answers[k].Number - row.GroupMeanShift
		errors[k] = math.Abs(numbers[k] - row.Number)
	}
	return ml.NewSpread(numbers, errors)
}

// Credit scores the local copies of teammates' models on each cluster of this node's training rows. The scores are
// published on this node's model card.
func (r *Result) Credit() (credit map[identity.ID]team.Credit) {
	v := r.View
	hasCopy := func(m *team.Member) bool { return m.HasLentModel() && !m.Lent.Mailed }
	if r.Table == nil || v.Self.Groups == nil || v.Self.Credit == nil && !slices.ContainsFunc(v.Voters, hasCopy) {
		return v.Self.Credit
	}
	// An external model of this node gets no score: withStandIns may have replaced its votes with those of r.Baseline.
	fitted := ml.IsBuiltIn(v.Self.Model)
	table := r.validationSet(vote.JoinEnsemble, r.withStandIns(r.Table), 1, r.equalFactors())
	for j, right := range table.Credit(len(v.Voters), len(v.Self.Groups.Rows)) {
		m := v.Voters[j]
		if NeedsSample(v, m) { // its scores on the sample stay here
			continue
		}
		if right == nil || m.Lent != nil && m.Lent.Mailed || m.Match >= team.SameCentroids && (j > 0 || !fitted) {
			continue
		}
		if credit == nil {
			credit = map[identity.ID]team.Credit{}
		}
		credit[m.ID] = team.Credit{Right: right, Says: r.Own.Mismatches[m.ID].Says, Where: r.Own.Mismatches[m.ID].Where}
	}
	return credit
}
