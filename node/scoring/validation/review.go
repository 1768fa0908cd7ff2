package validation

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/cluster/identity"
	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// Thresholds of the leakage review. docs/development/decisions has their error rates.
const (
	suspiciousLossRatio = 0.75 // a loss below this share of the expected loss is suspicious
	zSignificant        = 2    // standard errors for a significant difference
	zRefute             = 3    // standard errors to call a member's score inflated; stricter, since many members are tested
)

// A Credibility says whether to believe a member's score on rows that it may have trained on.
type Credibility string

// The levels of credibility. Most members have the empty one: nothing is suspicious.
const (
	suspectedLeak Credibility = "too good"
	farAhead      Credibility = "far ahead"    // suspiciously good, but passed the leak check; it only gets a note
	refuted       Credibility = "refuted"      // the member's lead was mostly gone on new rows
	confirmed     Credibility = "confirmed"    // the member's score held up on new rows
	trusted       Credibility = "trusted"      // the user vouches for the member (--trust), so it is not reviewed
	randomFolds   Credibility = "random folds" // the rows are in time order, which the member's folds ignore
)

// origin relabels a vote according to its member's credibility: a Reported vote of a confirmed or trusted member
// becomes Confirmed.
func (c Credibility) origin(o vote.Origin) vote.Origin {
	switch {
	case c == suspectedLeak && o.Allows(vote.CheckLeakage):
		return vote.SuspectedLeak
	case c == refuted && isClaim(o):
		return vote.Refuted
	case c == randomFolds && (o == vote.HeldOut || o == vote.SharedRow):
		return vote.RandomFolds
	case (c == confirmed || c == trusted) && o == vote.Reported:
		return vote.Confirmed
	}
	return o
}

// isClaim reports whether a vote counts for the ranking although its member may have trained on the row.
func isClaim(o vote.Origin) bool { return o != vote.NewRow && o.Allows(vote.Rank) }
func isNew(o vote.Origin) bool   { return o == vote.NewRow }

// A FileResult records what the new rows of a test file showed about a member.
type FileResult struct {
	Credibility Credibility `json:"standing"`
	Loss        float64     `json:"loss"`            // the member's loss on this node's table; if it changes, the votes have changed
	Version     uint32      `json:"version"`         // the member's version, to detect a restart
	Weight      float64     `json:"trust,omitempty"` // replaces Credibility for a model with leakage: its vote weight over the others' mean
}

// holds reports whether t still applies: the member's loss on this node's table must be unchanged. Unless t is a refutation,
// it also expires when the member restarts, which may bring a different model with the same out-of-fold votes.
func (t FileResult) holds(m *team.Member, loss float64) bool {
	return math.Abs(t.Loss-loss) <= 1e-9*loss && (t.Credibility == refuted || !m.Online || !m.HasRestartedSince(t.Version))
}

// losses has one loss per row: 0/1 loss for labels, absolute error for numbers, and NaN for a missing vote.
type losses []float64

// lossesOf returns a voter's loss on each row, or NaN where accepts returns false for the vote's Origin.
func lossesOf(rows []Row, voter int, accepts func(vote.Origin) bool) (e losses) {
	for _, row := range rows {
		if b := row.Votes[voter]; accepts(b.Origin) {
			e = append(e, row.lossOf(b))
		} else {
			e = append(e, math.NaN())
		}
	}
	return e
}

func (row Row) lossOf(b vote.Ballot) float64 {
	switch {
	case b.Abstain != "":
		return math.NaN()
	case b.Probabilities == nil:
		return math.Abs(b.Number - row.Number)
	case b.Label == row.Label:
		return 0
	}
	return 1
}

// minus returns e[i] - other[i] for each row. A positive value means that the second model did better.
func (e losses) minus(other losses) losses { return floats.SubTo(make(losses, len(e)), e, other) }

// onCompleteRows returns a copy of a voter's losses, with NaN for each row that lacks one of its features.
func (e losses) onCompleteRows(rows []Row, voter int) losses {
	e = slices.Clone(e)
	for k, row := range rows {
		if row.Votes[voter].LacksFeature {
			e[k] = math.NaN()
		}
	}
	return e
}

// A sample summarises losses. With too few losses, mean and variance are NaN, so that every comparison is false.
type sample struct{ rows, mean, variance float64 }

func (e losses) sample() (s sample) {
	known := slices.DeleteFunc(slices.Clone(e), math.IsNaN)
	if len(known) < weight.MinRows/2 {
		return sample{0, math.NaN(), math.NaN()}
	}
	s.rows = float64(len(known))
	s.mean, s.variance = stat.MeanVariance(known, nil)
	return s
}

// standardError returns the standard error of a mean over the given number of rows.
func (s sample) standardError(rows float64) float64 { return math.Sqrt(s.variance / rows) }

func (s sample) isAboveZero() bool { return s.mean > zSignificant*s.standardError(s.rows) }

// A claim is a voter's unverified performance: its losses on rows that it may have trained on, next to a reference model's.
type claim struct {
	rows        []Row
	losses      losses
	reference   losses  // out-of-fold losses of this node's model, or else of the built-in "auto" model
	expected    float64 // plausible mean loss, as defined at claimOf if isSuspected; otherwise the mean of reference
	isSuspected bool
}

// claimOf collects a voter's losses, and decides whether they are suspiciously low. It uses this node's rows (own), or the
// test file's rows if the voter has too few votes on own. The reference is this node's model if trustsOwn is set, and
// otherwise the "auto" model. The plausible loss is the reference's, or if lower, that of cardLoss or else the "auto" model.
func (e *Evidence) claimOf(voter int, own, file []Row, trustsOwn bool) claim {
	c := claim{rows: own, losses: lossesOf(own, voter, isClaim)}
	if c.losses.sample().rows == 0 {
		c = claim{rows: file, losses: lossesOf(file, voter, isClaim)}
	}
	var baseline losses
	for _, row := range c.rows {
		b, ok := e.Baseline[row.TableRow]
		if !ok {
			b = NoVote
		}
		baseline = append(baseline, row.lossOf(b))
		if trustsOwn && row.Votes[0].Origin.Allows(vote.Rank) {
			b = row.Votes[0]
		}
		c.reference = append(c.reference, row.lossOf(b))
	}
	gain, reference := c.reference.minus(c.losses).sample(), c.reference.sample().mean
	expected := reference
	mayBeLuck := false
	if own, ok := e.cardLoss(e.View.Voters[voter]); ok {
		expected = min(expected, own)
		mayBeLuck = !c.isBelowCard(e.View.Voters[voter], own)
	} else if auto := baseline.sample(); auto.rows > 0 {
		expected = min(expected, auto.mean)
	}
	voterLoss := reference - gain.mean
	matters := expected-voterLoss > gain.mean/20 // over 5% of the voter's lead over the reference is unexpected
	isReviewed := !e.View.Voters[voter].IsTrusted && c.has(voter, vote.CheckLeakage)
	isSignificant := gain.isAboveZero() && !mayBeLuck
	c.isSuspected = isReviewed && voterLoss < suspiciousLossRatio*expected && isSignificant && matters
	c.expected = reference
	if c.isSuspected {
		c.expected = expected
	}
	return c
}

// isBelowCard reports whether the mean loss is significantly below the one on m's card. It uses the variance that the
// losses would have if the card were right, since a lucky sample lacks the large errors and understates its own.
// Absolute errors get the reference's coefficient of variation, and at least that of an exponential distribution.
func (c claim) isBelowCard(m *team.Member, loss float64) bool {
	variance := loss * (1 - loss)
	if m.Number != nil {
		reference := c.reference.sample()
		variance = loss * loss * max(1, reference.variance/(reference.mean*reference.mean))
	}
	claimed := c.losses.sample()
	ofDifference := variance / claimed.rows
	tested := m.Tested
	if isCheckedElsewhere(m) {
		tested = m.Rows
	}
	if tested > 0 {
		ofDifference += variance / float64(tested)
	}
	return loss-claimed.mean > zSignificant*math.Sqrt(ofDifference)
}

// cardLoss returns the loss stated on a member's model card, as an independent check of the member's votes. ok is false if
// the card is no such check: a notebook with this node's table computes its loss from those very votes, and a table with
// this node's target column but other features may leak the target.
func (e *Evidence) cardLoss(m *team.Member) (loss float64, ok bool) {
	switch {
	case e.SendsRows && isCheckedElsewhere(m): // else a notebook would be suspected for having more rows than this node
		return m.LeakCheck.Loss, true
	case m.Profile == nil || !m.IsBuiltIn() || m.Match == team.SameOrder || m.Match == team.SameIDs:
		return 0, false
	case m.Match == team.SameCells: // Caucus cross-validated it on our table, so trust it: no loss can fall below an expected 0
		return 0, true
	case m.Number != nil:
		return m.Number.Error, m.Number.Error > 0
	}
	return 1 - m.Accuracy, m.Accuracy > 0
}

// isCheckedElsewhere reports whether m is a notebook that Caucus has cross-validated on another table.
func isCheckedElsewhere(m *team.Member) bool {
	return m.Profile != nil && m.Match == team.OtherTable && m.LeakCheck.Passed
}

// NeedsBaseline reports whether the "auto" model must be cross-validated on this node's table. Its votes stand in if this
// node's model has no out-of-fold votes, and are the reference for a model that cardLoss cannot check, and for
// reported votes. file may be nil.
func (e *Evidence) NeedsBaseline(file []Row) bool {
	isInTable := func(row Row) bool { return row.TableRow >= 0 }
	if e.Baseline != nil || e.Table == nil && !slices.ContainsFunc(file, isInTable) {
		return false
	}
	for j, c := range e.claims(file) {
		if _, ok := e.cardLoss(e.View.Voters[j]); c.isSuspected && !ok {
			return true
		}
		if m := e.View.Voters[j]; j > 0 && m.CanVote() && !m.IsTrusted && OriginOnTrainingRows(m) == vote.Reported {
			return true
		}
	}
	self := e.View.Self
	return !self.HasFolds() || !self.IsBuiltIn() && len(e.View.Voters) > 1 // a notebook's model needs checking only if there are teammates
}

// review decides for each voter whether to believe its score. file holds the rows of a test file, or is nil.
func (e *Evidence) review(file []Row) []Credibility {
	claims, levels := e.claims(file), make([]Credibility, len(e.View.Voters))
	for j, c := range claims {
		m := e.View.Voters[j]
		if c.isSuspected && e.passedLeakCheck(m) {
			levels[j] = farAhead
		} else if c.isSuspected {
			levels[j] = suspectedLeak
		}
		if test, ok := e.FileResults[m.ID]; ok && test.holds(m, e.lossOnTable(j)) {
			levels[j] = test.Credibility
		}
	}
	for _, rows := range [][]Row{e.labelled(), file} {
		for j, settled := range settle(claims, rows) {
			levels[j] = cmp.Or(settled, levels[j])
		}
	}
	for j, m := range e.View.Voters {
		isOtherwiseDoubted := levels[j] == refuted || levels[j] != "" && !m.HasOurFolds()
		switch {
		case m.IsTrusted:
			levels[j] = trusted
		case e.ignoresTimeOrder(m) && !isOtherwiseDoubted:
			levels[j] = randomFolds
		}
	}
	return levels
}

func (e *Evidence) claims(file []Row) []claim {
	own := slices.Concat(e.notLabelled(e.Table), e.Labelled)
	claims := []claim{e.claimOf(0, own, file, false)}
	for j := 1; j < len(e.View.Voters); j++ {
		claims = append(claims, e.claimOf(j, own, file, !claims[0].isSuspected || e.passedLeakCheck(e.View.Self)))
	}
	return claims
}

func (e *Evidence) lossOnTable(voter int) float64 {
	return lossesOf(e.Table, voter, isClaim).sample().mean
}

// settledBy returns the members whose scores on this node's table are confirmed or refuted by a test file's rows.
func (e *Evidence) settledBy(file []Row) map[identity.ID]FileResult {
	tests := map[identity.ID]FileResult{}
	for j, level := range settle(e.claims(file), file) {
		if onTable := e.lossOnTable(j); level != "" && !math.IsNaN(onTable) {
			tests[e.View.Voters[j].ID] = FileResult{Credibility: level, Loss: onTable, Version: e.View.Voters[j].Version}
		}
	}
	return tests
}

// settle checks each voter's claimed score against its votes on new rows. Each result is confirmed, refuted or empty.
// Only rows with the voter's features can refute it, but its errors on the others still prevent a confirmation.
func settle(claims []claim, rows []Row) []Credibility {
	settled, onNew := make([]Credibility, len(claims)), make([]losses, len(claims))
	var witnesses []int // voters with verified out-of-fold votes, to compare the others with; lowest loss on new rows first
	for j, c := range claims {
		onNew[j] = lossesOf(rows, j, isNew)
		if onNew[j].sample().rows >= weight.MinRows && !c.isSuspected && c.has(j, vote.RaiseWeight) {
			witnesses = append(witnesses, j)
		}
	}
	slices.SortStableFunc(witnesses, func(a, b int) int { return cmp.Compare(onNew[a].sample().mean, onNew[b].sample().mean) })
	for j, c := range claims {
		w := slices.IndexFunc(witnesses, func(w int) bool { return w != j })
		isRefutedBy := func(errors losses) bool {
			if w < 0 || errors.sample().rows < weight.MinRows {
				return false
			}
			claimed := lossesOf(c.rows, witnesses[w], isClaim).minus(c.losses)
			return isRefuted(claimed, onNew[witnesses[w]].minus(errors))
		}
		switch {
		case onNew[j].sample().rows < weight.MinRows || !c.isSuspected && !c.has(j, vote.LowerWeight):
		case isRefutedBy(onNew[j].onCompleteRows(rows, j)):
			settled[j] = refuted
		case isRefutedBy(onNew[j]):
		case (c.isSuspected || !c.has(j, vote.RaiseWeight)) && c.holdsFor(onNew[j], onNew[0]):
			settled[j] = confirmed
		}
	}
	return settled
}

// has reports whether any of the voter's votes on rows that it may have trained on is allowed for the given purpose.
func (c claim) has(voter int, use vote.Use) bool {
	return slices.ContainsFunc(c.rows, func(row Row) bool { o := row.Votes[voter].Origin; return isClaim(o) && o.Allows(use) })
}

// isRefuted reports whether a voter's clear lead over a trusted voter is mostly gone on new rows. Both arguments are
// per-row leads rather than losses, because new rows may be harder for everybody.
func isRefuted(claimed, onNew losses) bool {
	a, b := claimed.sample(), onNew.sample()
	return a.isAboveZero() && b.mean < a.mean/2 && a.mean-b.mean > zRefute*math.Hypot(a.standardError(a.rows), b.standardError(b.rows))
}

// holdsFor reports whether a voter's losses on new rows confirm its claimed loss. They must be about as low as claimed, and
// closer to the claim than to c.expected. own has the losses of this node's model on the new rows: if they are 1.5 times the
// reference's earlier losses, the new rows count as 1.5 times harder, and the voter may lose that much more.
func (c claim) holdsFor(voterLosses, own losses) bool {
	claimed, onNew, reference, harder := c.losses.sample(), voterLosses.sample(), c.reference.sample(), 1.0
	if ratio := own.sample().mean / reference.mean; ratio > 1 {
		harder = ratio
	}
	fits := onNew.mean <= harder*(claimed.mean+zRefute*claimed.standardError(onNew.rows))
	if claimed.mean >= c.expected || math.IsNaN(c.expected) { // the voter does not claim to beat the reference
		return fits
	}
	isWorseThanOwn := own.minus(voterLosses).sample().mean < 0
	return fits && !isWorseThanOwn && onNew.mean < min((claimed.mean+c.expected)/2, c.expected-reference.standardError(onNew.rows))
}
