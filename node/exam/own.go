package exam

import (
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

// ownRows is the exam on the rows of this node as they are. No row is in both parts.
type ownRows struct{ table, labelled weigh.Exam }

// fairest returns the rows on which members can be compared: all, unless more of them have answered the labelled ones.
func (r ownRows) fairest() weigh.Exam {
	if len(r.labelled) >= weigh.LeastRows && countTested(r.labelled) > countTested(r.table) {
		return r.labelled
	}
	return slices.Concat(r.table, r.labelled)
}

// countTested counts the voters that have a vote which says something about them.
func countTested(exam weigh.Exam) int {
	tested := map[int]bool{}
	for _, row := range exam {
		for j, b := range row.Votes {
			if b.Abstain == "" && !b.Trained {
				tested[j] = true
			}
		}
	}
	return len(tested)
}

// A sheet is all that an exam has found on the rows of this node.
type sheet struct {
	ownRows
	blurred weigh.Exam // the table once more, if somebody can only be asked about means
}

// all returns all evidence: each row once, in the form that most voters have answered.
func (s sheet) all() weigh.Exam {
	if s.blurred != nil {
		return slices.Concat(s.blurred, s.labelled)
	}
	return slices.Concat(s.table, s.labelled)
}

// forFigures returns the rows that figures and intervals come from: blurred ones only if there are no better ones.
func (s sheet) forFigures() (exam weigh.Exam, isBlurred bool) {
	switch {
	case s.blurred == nil:
		return s.fairest(), false
	case len(s.labelled) >= weigh.LeastRows:
		return s.labelled, false
	}
	return s.all(), true
}

// measure says what the team is worth on the rows of this node. problem is why the table could not be used.
func (e *Examiner) measure(v *team.View, trust team.Trust, s sheet, problem error) team.Own {
	switch rows := len(s.all()); {
	case rows >= weigh.LeastRows:
	case e.Table == nil:
		return notMeasured(noRows)
	case problem != nil:
		return notMeasured(problem.Error() + ".")
	case s.table == nil && !v.Self.HasFolds(): // nobody needs the table, or its folds are on their way
		return e.keepLastResult(v, team.Own{Spread: v.Own.Spread})
	case rows < weigh.LeastRows/2:
		return notMeasured(fewRows)
	}
	own := s.results(v, trust)
	if own.State != api.Measured || e.votes.failed && own.Part < v.Own.Part {
		return e.keepLastResult(v, own)
	}
	return own
}

// keepLastResult returns the results of an exam in which teammates were missing. What was found with them goes on
// holding, until they have left the team.
func (e *Examiner) keepLastResult(v *team.View, own team.Own) team.Own {
	areAway := !slices.ContainsFunc(v.Voters[1:], (*team.Member).CanVote) && !v.IsAlone
	if v.Own.State == api.Measured && (areAway || e.votes.failed || v.Self.Folds == team.FoldsSoon) {
		own.Worth = v.Own.Worth
		return own
	}
	own.Worth, own.Unheard = notMeasured(e.whyNobody(v, own)).Worth, e.votes.failed
	return own
}

// results calculates all that follows from an exam on own rows. The state is Measured if a teammate took part.
func (s sheet) results(v *team.View, trust team.Trust) (own team.Own) {
	all := s.all()
	own.Doubts = findDoubts(v, all)
	weights := make([]float64, len(v.Voters))
	var sameRows, otherRows bool // a teammate with such rows took part
	for j, m := range v.Voters {
		byOthers := m.Doubt.Stops && v.Own.Doubts[m.ID].Text == ""
		stopped := byOthers || own.Doubts[m.ID].Stops || own.Doubts[m.ID].Coded
		weights[j] = trust.In(m.ID, compare.Doubt{Stops: stopped})
		if j > 0 && !stopped {
			otherRows = otherRows || !hasOwnRows(v, m) && hasVotesOf(all, j)
			sameRows = sameRows || hasOwnRows(v, m) && isTested(all, j) && isTested(all, 0)
		}
	}
	exam, isBlurred := s.forFigures()
	if len(s.labelled) >= weigh.LeastRows && s.labelled.LiesElsewhere(all[:len(all)-len(s.labelled)]) {
		all, exam = s.labelled, s.labelled // people ask about such rows, and not about those of the table
	}
	all, exam = all.Trusting(weights), exam.Trusting(weights)
	f := weigh.Formula{Labels: len(v.Labels), Power: trust.Power, Skew: v.Formula().Skew}
	if isBlurred { // votes on means are too sure already: sharpened, alike owners hear "worse" three times as often
		f.Power, own.Blurred = 0, otherRows
	}
	if otherRows && (len(all) >= weigh.LeastRows || v.Self.Number != nil) {
		f.Part = all.OwnPart(all.Answers(f))
	}
	anyone := exam.Answers(f)
	mine := exam.Mine(f, anyone)
	if otherRows || sameRows {
		own.Worth = worth(v, exam, f.Part, anyone, mine, isBlurred)
	}
	if !otherRows {
		own.Choice = ""
	}
	if v.Self.Number != nil && len(exam) >= weigh.LeastRows {
		own.Spread = spread(exam, mine)
	}
	return own
}

func hasVotesOf(exam weigh.Exam, voter int) bool {
	return slices.ContainsFunc(exam, func(row weigh.Row) bool { return row.Votes[voter].Abstain == "" })
}

// isTested reports whether most votes of a voter are its own, and not those of a stand-in.
func isTested(exam weigh.Exam, voter int) bool {
	own := 0
	for _, row := range exam {
		if b := row.Votes[voter]; b.Abstain == "" && !b.Trained {
			own++
		}
	}
	return 2*own > len(exam)
}

// findDoubts finds the teammates that mean something else than the rows of the exam. Who has not answered keeps its doubt.
func findDoubts(v *team.View, exam weigh.Exam) map[identity.ID]compare.Doubt {
	doubts, known := map[identity.ID]compare.Doubt{}, [][]int{v.Self.Places}
	for j, m := range v.Voters[1:] {
		known = append(known, m.Places)
		doubt := compare.Numbers(exam, j+1, v.Self.Target)
		if v.Self.Number == nil {
			doubt = compare.Labels(exam, j+1, v.Labels, m.Places)
		}
		if !hasVotesOf(exam, j+1) {
			doubt = v.Own.Doubts[m.ID]
		}
		if doubt.Text != "" {
			doubts[m.ID] = doubt
		}
	}
	voters, doubt := compare.Codes(exam, v.Labels, known)
	for _, j := range voters {
		doubts[v.Voters[j].ID] = doubt
	}
	return doubts
}

// spread says how far off the answers are. Those for blurred rows first move as the own vote does within its group.
func spread(exam weigh.Exam, answers []vote.Result) weigh.Spread {
	numbers, errors := make([]float64, len(answers)), make([]float64, len(answers))
	for k, row := range exam {
		numbers[k] = answers[k].Number - row.Blur
		errors[k] = math.Abs(numbers[k] - row.Number)
	}
	return weigh.NewSpread(numbers, errors)
}

// credit returns how right the lent models are in each group of the own rows. That can tell more of single rows than
// the groups do, so only who lends a model that runs in the node takes part.
func (e *Examiner) credit(v *team.View, table weigh.Exam, doubts map[identity.ID]compare.Doubt) map[identity.ID]team.Credit {
	hasCopy := func(m *team.Member) bool { return m.Lent != nil }
	if !e.Credits || table == nil || e.groups == nil || v.Self.Credit == nil && !slices.ContainsFunc(v.Voters, hasCopy) {
		return v.Self.Credit
	}
	var credit map[identity.ID]team.Credit
	_, fitted := v.Self.Model.(*fit.Model) // else another model has stood in
	for j, right := range table.Credit(len(v.Voters), len(e.groups.Rows)) {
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
