package consensus

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/node/api"
	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// A Doubt is the first fact that keeps a prediction from being clear.
type Doubt struct {
	Cause    Cause
	Voters   []int    // whom it concerns, as indexes into Round.Voters
	Features []string // for KeyFeatureMissing, one for each voter that relies on it
}

// A Cause is a kind of Doubt.
type Cause int

// The causes, in the order in which they are checked.
const (
	NoDoubt             Cause = iota
	NoVotes                   // nobody voted
	TooFewVotes               // at most half of the team answered
	SkippedVotes              // slow members were skipped, and could change the prediction
	Implausible               // a feature is far outside every known training range
	KeyFeatureMissing         // voters with much of the weight lack a feature that they rely on
	NoKnownValue              // no voter got a value that it knows
	ExpertOffline             // see Round.Expert
	Extrapolation             // the row is outside the training range of the heaviest voter
	SelfWeightDecides         // the prediction differs for anyone's rows
	OnlyOneClass              // the voters were trained on no other class
	LowProbability            // Voters are those who dissent, if any
	FarApart                  // the predicted numbers differ much
	UnknownError              // a predicted number has no interval
	Dissent                   // members with a fair weight predict something else
	LeaderMuted               // the heaviest voter is muted, since the others did not vote
	LeaderIgnoresInput        // the heaviest voter always predicts the same
	LeaderTargetDoubted       // the heaviest voter may have swapped classes, or another unit
)

// An assessment finds the Doubt about a counted row.
type assessment struct {
	round *Round
	*Result
}

func (a assessment) doubt() Doubt {
	if d := a.aboutInput(); d.Cause != NoDoubt {
		return d
	}
	aboutVotes := a.aboutClass
	if len(a.round.View.Labels) == 0 {
		aboutVotes = a.aboutNumber
	}
	if d := aboutVotes(); d.Cause != NoDoubt {
		return d
	}
	return a.aboutLeader()
}

// aboutInput checks who voted, and what they were given.
func (a assessment) aboutInput() Doubt {
	r := a.round
	switch {
	case a.Counted == 0:
		return Doubt{Cause: NoVotes}
	case r.isMinorityOf(r.Expected() + r.Away.JustGone):
		return Doubt{Cause: TooFewVotes}
	case slices.ContainsFunc(r.Voters, func(v Voter) bool { return v.Skipped }) && !r.decided(a.Row):
		return Doubt{Cause: SkippedVotes}
	}
	if name := a.implausibleFeature(); name != "" {
		return Doubt{Cause: Implausible, Features: []string{name}}
	}
	if names := a.missingKeyFeatures(); names != nil {
		return Doubt{Cause: KeyFeatureMissing, Features: names}
	}
	if a.Gaps != nil {
		return Doubt{Cause: KeyFeatureMissing, Features: a.Gaps}
	}
	knowsValue := func(v Voter) bool { return v.Voted(a.Row) && v.Ballots[a.Row].MissingShare < 1-weight.Negligible }
	switch {
	case !slices.ContainsFunc(r.Voters, knowsValue):
		return Doubt{Cause: NoKnownValue}
	case r.Expert != "":
		return Doubt{Cause: ExpertOffline}
	}
	return Doubt{}
}

func (a assessment) aboutClass() Doubt {
	class := a.round.View.Labels[a.Label]
	knowsOtherClass := func(v Voter) bool {
		return v.Voted(a.Row) && (len(v.LabelIndexes) != 1 || v.Classes[v.LabelIndexes[0]] != class)
	}
	switch {
	case a.Label != a.Anyone.Label:
		return Doubt{Cause: SelfWeightDecides}
	case !slices.ContainsFunc(a.round.Voters, knowsOtherClass):
		return Doubt{Cause: OnlyOneClass}
	}
	d := a.dissent(func(b *vote.Ballot) bool { return b.Label != a.Label })
	if math.Round(100*a.Confidence())/100 < api.MinClearShare {
		d.Cause = LowProbability
	}
	return d
}

func (a assessment) aboutNumber() Doubt {
	if leader, ok := a.round.Extrapolates(*a.Result); ok {
		return Doubt{Cause: Extrapolation, Voters: []int{leader}}
	}
	switch {
	case a.round.Options.For != api.ForMe && a.DiffersForAnyone():
		return Doubt{Cause: SelfWeightDecides}
	case a.Agreement < api.MinClearAgreement:
		return Doubt{Cause: FarApart}
	case a.round.HasUnknownError(*a.Result):
		return Doubt{Cause: UnknownError}
	}
	return a.dissent(func(b *vote.Ballot) bool { return a.Margin > 0 && math.Abs(b.Number-a.Number) > a.Margin })
}

// dissent finds the members that disagree with the prediction and have at least half of the average weight.
func (a assessment) dissent(disagrees func(*vote.Ballot) bool) (d Doubt) {
	for i := range a.round.Voters {
		if a.VoterWeights[i] >= 0.5/float64(a.Counted) && disagrees(&a.round.Voters[i].Ballots[a.Row]) {
			d.Cause = Dissent
			d.Voters = append(d.Voters, i)
		}
	}
	return d
}

// aboutLeader checks whether the vote with the most weight may be meaningless. Equal weights have several such votes.
func (a assessment) aboutLeader() Doubt {
	most := floats.Max(a.VoterWeights)
	for i := range a.round.Voters {
		switch v := &a.round.Voters[i]; {
		case a.VoterWeights[i] < most || a.VoterWeights[i] == 0:
		case a.round.IsMuted(v.Member):
			return Doubt{Cause: LeaderMuted, Voters: []int{i}}
		case v.IgnoresInput:
			return Doubt{Cause: LeaderIgnoresInput, Voters: []int{i}}
		case a.isTargetDoubted(i):
			return Doubt{Cause: LeaderTargetDoubted, Voters: []int{i}}
		}
	}
	return Doubt{}
}

// isTargetDoubted reports whether a voter's classes or unit are in doubt. With --for me, this node's own never are.
func (a assessment) isTargetDoubted(voter int) bool {
	view := a.round.View
	if voter == 0 {
		return view.OwnValidation.TableDoubt != "" && a.round.Options.For != api.ForMe
	}
	m := view.Voters[voter]
	isAboutTarget := func(d api.Difference) bool { return d.Kind == api.InAnswer && slices.Contains(d.Members, m.Name) }
	return !m.IsTrusted && (m.Mismatch.Text != "" || slices.ContainsFunc(view.Findings(), isAboutTarget))
}

// missingKeyFeatures returns the important feature that each voter lacks, or nil if those voters have less than half of
// the weight.
func (a assessment) missingKeyFeatures() (names []string) {
	share := 0.0
	for i := range a.round.Voters {
		if name := a.missingKeyFeature(&a.round.Voters[i]); name != "" && a.VoterWeights[i] > 0 {
			share += a.VoterWeights[i]
			names = append(names, name)
		}
	}
	if share < 0.5 {
		return nil
	}
	return names
}

// unmeasuredGaps returns the feature without which each voter's interval does not hold, or nil if those voters have little
// weight.
func (a assessment) unmeasuredGaps() (names []string) {
	const minShare = 0.2
	share := 0.0
	for i := range a.round.Voters {
		if v := &a.round.Voters[i]; v.Gaps != nil && v.Gaps[a.Row] != "" && a.VoterWeights[i] > 0 {
			share += a.VoterWeights[i]
			names = append(names, v.Gaps[a.Row])
		}
	}
	if share < minShare {
		return nil
	}
	return names
}

// missingKeyFeature returns a feature that v's model relies on and the row lacks, or "". If that was never measured, as
// for a notebook, the model is taken to rely on those of its features that a teammate's does.
func (a assessment) missingKeyFeature(v *Voter) string {
	suffers := func(v *Voter) bool { return v.LacksKeyColumn && v.Ballots[a.Row].MissingLoss > 0 }
	switch {
	case suffers(v):
		return v.Lacks[0]
	case len(v.Lacks) == 0 || v.Facts.KnowsReliance():
		return ""
	}
	for i := range a.round.Voters {
		if other := &a.round.Voters[i]; suffers(other) && slices.Contains(v.Lacks, other.Lacks[0]) {
			return other.Lacks[0]
		}
	}
	return ""
}

// IsMuted reports whether the audit has taken m's weight in this round. Methods without learned weights ignore the
// audit.
func (r *Round) IsMuted(m *team.Member) bool {
	usesLearned := r.Options.Method == api.Auto || r.Options.Method == api.Learnt
	return usesLearned && r.View.Learned.IsMuted(m)
}

// HasUnknownError reports whether a predicted number has no interval, and not because its models are exact.
func (r *Round) HasUnknownError(result Result) bool {
	isExact := func(v Voter) bool {
		isMeasured := v.Voted(result.Row) && (v.Number.Error > 0 || v.Tested > 0)
		return isMeasured && v.Ballots[result.Row].Margin == 0
	}
	hasNoMargin := len(r.View.Labels) == 0 && result.Counted > 0 && result.Margin == 0
	return hasNoMargin && !slices.ContainsFunc(r.Voters, isExact)
}

// Extrapolates returns the voter with the highest weight, and whether the row lies so far outside its training range that
// the predicted number may be off by more than the usual margin of error.
func (r *Round) Extrapolates(result Result) (leader int, ok bool) {
	leader = floats.MaxIdx(result.VoterWeights)
	if !r.Voters[leader].Voted(result.Row) || result.Margin == 0 {
		return leader, false
	}
	b := &r.Voters[leader].Ballots[result.Row]
	return leader, b.ExtraMargin*result.VoterWeights[leader] > min(result.Margin/2, cmp.Or(b.Margin, result.Margin))
}
