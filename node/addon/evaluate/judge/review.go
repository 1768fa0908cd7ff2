package judge

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"

	"caucus/cluster/identity"
	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// The limits of the review. docs/figures.md says how often they are wrong.
const (
	farBetter = 0.75 // of the error of the own model, and of the member's own figure: less is too good
	clearly   = 2    // standard errors
	surely    = 3    // the same to refute, which is tried on each member of a class
)

// A Standing says what has become of the votes of a member on rows that it may know.
type Standing string

// Most members have none.
const (
	tooGood   Standing = "too good"
	farAhead  Standing = "far ahead" // as good as tooGood, but believed. It only earns a question
	refuted   Standing = "refuted"   // by new rows
	confirmed Standing = "confirmed" // likewise
)

// origin returns the origin of a vote after the review.
func (s Standing) origin(o vote.Origin) vote.Origin {
	switch {
	case s == tooGood && o.May(vote.Doubt):
		return vote.TooGood
	case s == refuted && isClaim(o):
		return vote.Refuted
	case s == confirmed && o == vote.Reported:
		return vote.Confirmed
	}
	return o
}

// A claim is a vote that would rank its member, on a row that it may know. A new one is on a row that it cannot know.
func isClaim(o vote.Origin) bool { return o != vote.NewRow && o.May(vote.Rank) }
func isNew(o vote.Origin) bool   { return o == vote.NewRow }

// A Test is what the new rows of a file have settled about a member.
type Test struct {
	Standing Standing `json:"standing"`
	Loss     float64  `json:"loss"`            // on the own table: with another one, these are other votes
	Version  uint32   `json:"version"`         // of the member
	Trust    float64  `json:"trust,omitempty"` // only of a member with a leak: 1 is the mean of the others. It has no Standing
}

// holds reports whether a test is about the votes of now. A member that has started again may have the old votes and
// a new model, so it is no longer confirmed.
func (t Test) holds(m *team.Member, loss float64) bool {
	return math.Abs(t.Loss-loss) <= 1e-9*loss && (t.Standing == refuted || !m.Online || !m.HasRestartedSince(t.Version))
}

// losses has for some rows whether a label is wrong (1 or 0), or how far off a number is. It is NaN without a vote.
type losses []float64

// lossesOf returns those of a voter, for its votes with some origins.
func lossesOf(rows []Row, voter int, takes func(vote.Origin) bool) (e losses) {
	for _, row := range rows {
		if b := row.Votes[voter]; takes(b.Origin) {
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

// minus returns the paired differences: how much better other is in each row.
func (e losses) minus(other losses) losses {
	e = slices.Clone(e)
	for k := range e {
		e[k] -= other[k]
	}
	return e
}

// A sample sums up losses. Its figures are NaN if there are too few, so that no comparison holds.
type sample struct{ rows, mean, variance float64 }

func (e losses) sample() (s sample) {
	known := slices.DeleteFunc(slices.Clone(e), math.IsNaN)
	if len(known) < weight.LeastRows/2 {
		return sample{0, math.NaN(), math.NaN()}
	}
	s.rows = float64(len(known))
	s.mean, s.variance = stat.MeanVariance(known, nil)
	return s
}

// noise returns the standard error of the mean of so many losses like these.
func (s sample) noise(rows float64) float64 { return math.Sqrt(s.variance / rows) }

func (s sample) isAboveZero() bool { return s.mean > clearly*s.noise(s.rows) }

// A claim is how good a voter seems on rows that it may know, beside what to expect there.
type claim struct {
	rows      []Row
	losses    losses
	reference losses  // of the own model out of fold, or else of the baseline
	expected  float64 // the loss of the reference. If it is too good, its own figure may be less
	isTooGood bool
}

// claimOf looks at the votes of a voter on the own rows, or else on those of a file. trustsOwn is false for the own model.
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
		if trustsOwn && row.Votes[0].Origin.May(vote.Rank) {
			b = row.Votes[0]
		}
		c.reference = append(c.reference, row.lossOf(b))
	}
	gain, reference := c.reference.minus(c.losses).sample(), c.reference.sample().mean
	expected := reference
	if own, ok := ownFigure(e.View.Voters[voter]); ok {
		expected = min(expected, own)
	} else if auto := baseline.sample(); auto.rows > 0 {
		expected = min(expected, auto.mean)
	}
	here := reference - gain.mean
	matters := expected-here > gain.mean/20 // else nearly all of its lead is explained
	c.isTooGood = c.has(voter, vote.Doubt) && here < farBetter*expected && gain.isAboveZero() && matters
	c.expected = reference
	if c.isTooGood {
		c.expected = expected
	}
	return c
}

// ownFigure returns the loss on the card of a member, if that shows what to expect. That of a notebook comes from the
// votes that are in doubt. So does that of who has the own answers in other cells, which may give them away.
func ownFigure(m *team.Member) (loss float64, ok bool) {
	switch {
	case m.Profile == nil || !m.IsBuiltIn() || m.Match == team.SameOrder:
		return 0, false
	case m.Match == team.SameCells: // the folds of Caucus on the very same cells: any loss can be true
		return 0, true
	case m.Number != nil:
		return m.Number.Error, m.Number.Error > 0
	}
	return 1 - m.Accuracy, m.Accuracy > 0
}

// NeedsBaseline reports whether auto must be fitted on the own table: to stand in for the own model, or to show what to
// expect of a model that Caucus has not measured. file may be nil.
func (e *Evidence) NeedsBaseline(file []Row) bool {
	isInTable := func(row Row) bool { return row.TableRow >= 0 }
	if e.Baseline != nil || e.Table == nil && !slices.ContainsFunc(file, isInTable) {
		return false
	}
	for j, c := range e.claims(file) {
		if _, ok := ownFigure(e.View.Voters[j]); c.isTooGood && !ok {
			return true
		}
	}
	self := e.View.Self
	return !self.HasFolds() || !self.IsBuiltIn() && len(e.View.Voters) > 1 // alone, a notebook fools nobody else
}

// review returns the standing of each voter. file has the rows of a file that is being measured, or is nil.
func (e *Evidence) review(file []Row) []Standing {
	claims, standings := e.claims(file), make([]Standing, len(e.View.Voters))
	for j, c := range claims {
		m := e.View.Voters[j]
		if c.isTooGood && e.isBelieved(m) {
			standings[j] = farAhead
		} else if c.isTooGood {
			standings[j] = tooGood
		}
		if test, ok := e.Tests[m.ID]; ok && test.holds(m, e.lossOnTable(j)) {
			standings[j] = test.Standing
		}
	}
	for _, rows := range [][]Row{e.labelled(), file} {
		for j, settled := range settle(claims, rows) {
			standings[j] = cmp.Or(settled, standings[j])
		}
	}
	return standings
}

func (e *Evidence) claims(file []Row) []claim {
	own := slices.Concat(e.notLabelled(e.Table), e.Labelled)
	claims := []claim{e.claimOf(0, own, file, false)}
	for j := 1; j < len(e.View.Voters); j++ {
		claims = append(claims, e.claimOf(j, own, file, !claims[0].isTooGood || e.isBelieved(e.View.Self)))
	}
	return claims
}

func (e *Evidence) lossOnTable(voter int) float64 {
	return lossesOf(e.Table, voter, isClaim).sample().mean
}

// settledBy returns what the rows of a file settle about votes on the own table.
func (e *Evidence) settledBy(file []Row) map[identity.ID]Test {
	tests := map[identity.ID]Test{}
	for j, standing := range settle(e.claims(file), file) {
		if onTable := e.lossOnTable(j); standing != "" && !math.IsNaN(onTable) {
			tests[e.View.Voters[j].ID] = Test{Standing: standing, Loss: onTable, Version: e.View.Voters[j].Version}
		}
	}
	return tests
}

// settle says for each voter whether its votes on new rows refute its claim, confirm it, or neither.
func settle(claims []claim, rows []Row) []Standing {
	settled, onNew := make([]Standing, len(claims)), make([]losses, len(claims))
	var witnesses []int // voters with held-out votes that nobody doubts, the best on the new rows first
	for j, c := range claims {
		onNew[j] = lossesOf(rows, j, isNew)
		if onNew[j].sample().rows >= weight.LeastRows && !c.isTooGood && c.has(j, vote.RaiseTrust) {
			witnesses = append(witnesses, j)
		}
	}
	slices.SortStableFunc(witnesses, func(a, b int) int { return cmp.Compare(onNew[a].sample().mean, onNew[b].sample().mean) })
	for j, c := range claims {
		w := slices.IndexFunc(witnesses, func(w int) bool { return w != j })
		switch {
		case onNew[j].sample().rows < weight.LeastRows || !c.isTooGood && !c.has(j, vote.LowerTrust):
		case w >= 0 && isRefuted(lossesOf(c.rows, witnesses[w], isClaim).minus(c.losses), onNew[witnesses[w]].minus(onNew[j])):
			settled[j] = refuted
		case (c.isTooGood || !c.has(j, vote.RaiseTrust)) && c.holdsFor(onNew[j], onNew[0]):
			settled[j] = confirmed
		}
	}
	return settled
}

// has reports whether the voter's claim has votes with some use.
func (c claim) has(voter int, use vote.Use) bool {
	return slices.ContainsFunc(c.rows, func(row Row) bool { o := row.Votes[voter].Origin; return isClaim(o) && o.May(use) })
}

// isRefuted reports whether a clear lead over a witness is mostly gone on new rows. It compares leads and not losses,
// because new rows may be harder for everybody.
func isRefuted(claimed, onNew losses) bool {
	a, b := claimed.sample(), onNew.sample()
	return a.isAboveZero() && b.mean < a.mean/2 && a.mean-b.mean > surely*math.Hypot(a.noise(a.rows), b.noise(b.rows))
}

// holdsFor reports whether the losses on new rows fit the claim, and are nearer to it than to what was expected. Those of
// the own model, if it has some, show how much harder the new rows are.
func (c claim) holdsFor(its, own losses) bool {
	claimed, onNew, reference, harder := c.losses.sample(), its.sample(), c.reference.sample(), 1.0
	if ratio := own.sample().mean / reference.mean; ratio > 1 {
		harder = ratio
	}
	fits := onNew.mean <= harder*(claimed.mean+surely*claimed.noise(onNew.rows))
	if claimed.mean >= c.expected || math.IsNaN(c.expected) { // it claims no lead
		return fits
	}
	isWorseThanOwn := own.minus(its).sample().mean < 0
	return fits && !isWorseThanOwn && onNew.mean < min((claimed.mean+c.expected)/2, c.expected-reference.noise(onNew.rows))
}
