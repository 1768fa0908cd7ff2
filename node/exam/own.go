package exam

import (
	"context"
	"math"
	"slices"

	"caucus/cluster/identity"
	"caucus/ml/fit"
	"caucus/node/api"
	"caucus/node/compare"
	"caucus/node/team"
	"caucus/node/weigh"
	"caucus/node/weigh/vote"
)

// measure examines the team on rows of this node: on its labelled rows if there are enough, since they are most like
// what people ask, and else on its table.
func (e *examiner) measure(ctx context.Context, v *team.View, trust team.Trust, labelled weigh.Exam) team.Own {
	s := sheet{Exam: labelled, isLabelled: true}
	if len(labelled) < weigh.LeastRows {
		hasOtherRows := func(m *team.Member) bool { return m.CanVote() && !hasOwnRows(v, m) }
		needsMeans := func(m *team.Member) bool { return answersMeans(v, m) }
		switch {
		case e.Table == nil:
			return notMeasured(noRows)
		case v.Self.Number == nil && !slices.ContainsFunc(v.Voters, hasOtherRows): // a number still needs its interval
			return e.unheard(v, team.Own{})
		}
		var err error
		if s, err = e.onTable(ctx, v, e.groups != nil && slices.ContainsFunc(v.Voters, needsMeans)); err != nil {
			return notMeasured(err.Error() + ".")
		}
	}
	if len(s.Exam) < weigh.LeastRows/2 {
		return notMeasured(fewRows)
	}
	own := s.results(v, trust)
	if own.State != api.Measured || e.votes.failed && own.Part < v.Own.Part {
		return e.unheard(v, own)
	}
	return own
}

// unheard returns the results of an exam in which teammates were missing. What was found with them goes on holding.
func (e *examiner) unheard(v *team.View, own team.Own) team.Own {
	alone := !slices.ContainsFunc(v.Voters[1:], (*team.Member).CanVote)
	if v.Own.State == api.Measured && (alone || e.votes.failed) {
		own.Worth = v.Own.Worth
		return own
	}
	own.Worth, own.Unheard = notMeasured(e.whyNobody(v, own)).Worth, e.votes.failed
	return own
}

// results calculates all that follows from an exam on own rows. The state is Measured if a teammate took part.
func (s sheet) results(v *team.View, trust team.Trust) (own team.Own) {
	own.Doubts = s.doubts(v)
	weights, heard := make([]float64, len(v.Voters)), false
	for j, m := range v.Voters {
		byOthers := m.Doubt.Stops && v.Own.Doubts[m.ID].Text == ""
		stopped := byOthers || own.Doubts[m.ID].Stops || own.Doubts[m.ID].Coded
		weights[j] = trust.In(m.ID, compare.Doubt{Stops: stopped})
		heard = heard || j > 0 && !stopped && s.hasVotesOf(j) && (s.isLabelled || !hasOwnRows(v, m))
	}
	s.Exam = s.Trusting(weights)
	f := weigh.Formula{Labels: len(v.Labels), Power: trust.Power}
	if s.sharp != nil { // votes on means are too sure already: sharpened, alike owners hear "worse" three times as often
		f.Power, own.Blurred = 0, heard
	}
	anyone := s.Answers(f)
	if heard && (len(s.Exam) >= weigh.LeastRows || v.Self.Number != nil) {
		f.Part = s.OwnPart(anyone)
	}
	mine := s.Mine(f, anyone)
	if heard {
		own.Worth = s.worth(v, f.Part, anyone, mine)
	}
	if v.Self.Number != nil && len(s.Exam) >= weigh.LeastRows {
		own.Spread = s.spread(mine)
	}
	return own
}

func (s sheet) hasVotesOf(voter int) bool {
	return slices.ContainsFunc(s.Exam, func(row weigh.Row) bool { return row.Votes[voter].Abstain == "" })
}

// doubts finds the teammates that mean something else than the rows of the exam. Who has not answered keeps its doubt.
func (s sheet) doubts(v *team.View) map[identity.ID]compare.Doubt {
	doubts, known := map[identity.ID]compare.Doubt{}, [][]int{v.Self.Places}
	for j, m := range v.Voters[1:] {
		known = append(known, m.Places)
		doubt := compare.Numbers(s.Exam, j+1, v.Self.Target)
		if v.Self.Number == nil {
			doubt = compare.Labels(s.Exam, j+1, v.Labels, m.Places)
		}
		if !s.hasVotesOf(j + 1) {
			doubt = v.Own.Doubts[m.ID]
		}
		if doubt.Text != "" {
			doubts[m.ID] = doubt
		}
	}
	voters, doubt := compare.Codes(s.Exam, v.Labels, known)
	for _, j := range voters {
		doubts[v.Voters[j].ID] = doubt
	}
	return doubts
}

// spread says how far off the answers are. Those for blurred rows first move as the own vote does within its group.
func (s sheet) spread(answers []vote.Result) weigh.Spread {
	numbers, errors := make([]float64, len(answers)), make([]float64, len(answers))
	for k, row := range s.Exam {
		numbers[k] = answers[k].Number
		if s.sharp != nil {
			numbers[k] += s.sharp[k].Number - row.Votes[0].Number
		}
		errors[k] = math.Abs(numbers[k] - row.Number)
	}
	return weigh.NewSpread(numbers, errors)
}

// credit returns how right the lent models are in each group of the own rows. That can tell more of single rows than
// the groups do, so only who lends a model that runs in the node takes part.
func (e *examiner) credit(ctx context.Context, v *team.View, doubts map[identity.ID]compare.Doubt) map[identity.ID]team.Credit {
	hasCopy := func(m *team.Member) bool { return m.Lent != nil }
	if !e.Credits || e.Table == nil || e.groups == nil || v.Self.Credit == nil && !slices.ContainsFunc(v.Voters, hasCopy) {
		return v.Self.Credit
	}
	s, err := e.onTable(ctx, v, false)
	if err != nil {
		return v.Self.Credit
	}
	var credit map[identity.ID]team.Credit
	_, fitted := v.Self.Model.(*fit.Model) // else another model has stood in
	for j, right := range s.Credit(len(v.Voters), len(e.groups.Rows)) {
		m := v.Voters[j]
		if right == nil || hasOwnRows(v, m) && (j > 0 || !fitted) {
			continue
		}
		if credit == nil {
			credit = map[identity.ID]team.Credit{}
		}
		credit[m.ID] = team.Credit{Right: right, Says: doubts[m.ID].Says, Where: doubts[m.ID].Where}
	}
	return credit
}
