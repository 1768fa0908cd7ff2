package exam

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
	"caucus/ml/fit"
	"caucus/node/api"
	"caucus/node/exam/measure"
	"caucus/node/round"
	"caucus/node/team"
	"caucus/node/weigh"
	"caucus/node/weigh/vote"
)

// trustFolds is in how many parts the rows of a scoreboard are counted, each with the trust from the other parts.
const trustFolds = 5

// A counting makes one answer of weighed votes, as a question does.
type counting struct {
	method, whose string
	formula       weigh.Formula
}

// answer is a measure.Count.
func (c counting) answer(votes []vote.Ballot) vote.Result {
	ballots := vote.Cast(votes)
	anyone := round.Count(c.method, c.formula, ballots)
	if c.method != api.Auto || c.whose == api.ForAnyone {
		return anyone
	}
	if c.formula.ForMe = c.whose == api.ForMe; c.formula.ForMe && votes[0].Abstain == "" {
		ballots[0].Mine = 1
	}
	return c.formula.Answer(ballots, anyone)
}

// addShares adds which part of the answer each vote is.
func (c counting) addShares(sums []float64, votes []vote.Ballot) {
	if len(vote.Cast(votes)) == 0 {
		return
	}
	shares := c.answer(votes).Weights
	for j, b := range votes {
		if b.Abstain == "" {
			sums[j], shares = sums[j]+shares[0], shares[1:]
		}
	}
}

func (c counting) newBoard(v *team.View) *measure.Board {
	ways := measure.Ways{Joint: c.answer}
	if c.method == api.Auto && c.formula.Part > 0 {
		ways.Anyone, ways.Mine = counting{c.method, api.ForAnyone, c.formula}.answer, counting{c.method, api.ForMe, c.formula}.answer
	}
	var names []string
	for _, m := range v.Voters {
		names = append(names, m.Name)
	}
	return measure.New(names, v.Labels, ways)
}

func (r *results) counting(method, whose string) counting {
	f := r.view.Formula()
	f.Power, f.Part, f.Blurred = r.trust.Power, r.own.Part, r.own.Blurred
	return counting{cmp.Or(method, api.Auto), cmp.Or(whose, r.view.For), f}
}

// weighed returns the votes on an own row with the weights that a question gives them.
func (r *results) weighed(c counting, votes []vote.Ballot, trust team.Trust) []vote.Ballot {
	votes = slices.Clone(votes)
	for j, m := range r.view.Voters {
		doubt := cmp.Or(r.own.Doubts[m.ID], m.Doubt)
		switch votes[j].Coded = doubt.Coded; c.method {
		case api.Auto:
			votes[j].Weight *= trust.In(m.ID, doubt)
		case api.Learnt:
			votes[j].Weight = trust.In(m.ID, doubt)
		default:
			votes[j].Weight = 1
		}
	}
	votes[0].Mine = 1
	return votes
}

// IsReady reports whether the exam of a view is over, and no card or held-out vote is on its way.
func (e *Examiner) IsReady(v *team.View) bool {
	isAwaited := func(m *team.Member) bool { return m.Awaited }
	return e.last.Load().view.Models == v.Models && v.Measured && !v.AnyIsFitting() && !slices.ContainsFunc(v.Voters, isAwaited)
}

// Scoreboard says how good the members are on the table and the labelled rows of this node, by the last exam.
func (e *Examiner) Scoreboard(o round.Options) *api.Evaluation {
	r := e.last.Load()
	v, exam, c := r.view, r.ownRows.fairest(), r.counting(o.Method, o.For)
	if e.Table == nil && len(exam) == 0 {
		return &api.Evaluation{Verdict: "This node has no rows with their answers. Measure with a file that has some."}
	}
	votes := make([][]vote.Ballot, len(exam))
	for k, row := range exam {
		votes[k] = row.Votes
	}
	board, left := c.newBoard(v), leftOut(votes)
	for fold := range trustFolds {
		inFold := func(row weigh.Row) bool { return row.Index%trustFolds == fold }
		trust := trustFrom(v, slices.DeleteFunc(slices.Clone(r.teaching), inFold))
		for k, row := range exam {
			if inFold(row) && !left[k] {
				board.Add(answerOf(v, row), r.weighed(c, row.Votes, trust))
			}
		}
	}
	counts := r.counts
	if o.Method != "" || o.For != "" {
		counts = r.meanShares(exam, c)
	}
	evaluation := board.Evaluation()
	evaluation.About = e.about(evaluation.Rows, len(r.ownRows.labelled), len(exam) == len(r.ownRows.labelled))
	for j, m := range v.Voters {
		if s := &evaluation.Members[j]; s.Counted == 0 && m.CanVote() && m.HasFolds() && j > 0 && len(exam) > 0 && !sharesTable(v, m) {
			s.Note = "not measured, with other rows and no lent copy"
			evaluation.Unasked = append(evaluation.Unasked, m.Name)
		}
	}
	if evaluation.Unasked != nil && !e.Here {
		evaluation.File = e.File
	} else {
		evaluation.Unasked = nil
	}
	if e.Table != nil && e.Table.Units != nil && v.Self.HasFolds() {
		const text = "copies of a row, and the rows of one person, were held out together. A plain cross-validation would give too much"
		evaluation.Notes = append(evaluation.Notes, text)
	}
	byCopy := func(m *team.Member) bool { return m.Lent != nil && !sharesTable(v, m) && len(r.ownRows.table) > 0 }
	return finish(evaluation, v, c, counts, byCopy)
}

// about says on which own rows a scoreboard was measured.
func (e *Examiner) about(measured, labelled int, onlyLabelled bool) string {
	switch {
	case measured == 0:
		return ""
	case onlyLabelled:
		return "Measured on your " + countRows(measured, "labelled ") + "."
	case labelled > 0:
		return fmt.Sprintf("Measured on %s of your table and your labelled ones.", countRows(measured, ""))
	case measured < e.Table.Len():
		return fmt.Sprintf("Measured on %s of your %s.", ml.Thousands(strconv.Itoa(measured)), countRows(e.Table.Len(), ""))
	}
	return "Measured on your " + countRows(measured, "") + "."
}

func countRows(n int, kind string) string {
	if n == 1 {
		return "1 " + kind + "row"
	}
	return ml.Thousands(strconv.Itoa(n)) + " " + kind + "rows"
}

func answerOf(v *team.View, row weigh.Row) string {
	if row.Label < 0 {
		return ml.Number(row.Number).String()
	}
	return v.Labels[row.Label]
}

// leftOut says for each row whether it is left out for all, so that members are compared on the same rows. That is so
// if a voter has learnt from it, and has held-out votes only for others, as with a large table. It is also so if a voter
// without such votes knows only a few rows. One that knows many is left out itself.
func leftOut(votes [][]vote.Ballot) []bool {
	hasFolds, trained := map[int]bool{}, map[int]float64{}
	for _, row := range votes {
		for j, b := range row {
			if hasFolds[j] = hasFolds[j] || b.HeldOut; b.Trained {
				trained[j] += 1 / float64(len(votes))
			}
		}
	}
	left := make([]bool, len(votes))
	for k, row := range votes {
		for j, b := range row {
			left[k] = left[k] || b.Trained && (hasFolds[j] || trained[j] <= fewKnown)
		}
	}
	return left
}

// fewKnown is just above the share of new red wines that are equal to old ones: 370 of 1,599, in five folds.
const fewKnown = 0.3

const untestable = "cannot be tested on rows that it has learnt from"

// finish adds to a scoreboard what it does not know of the voters, and sorts them by name. counts may be nil.
func finish(e api.Evaluation, v *team.View, c counting, counts []float64, byCopy func(*team.Member) bool) *api.Evaluation {
	allUnseen, canVote, measured := e.Joint.Counted > 0, 0, 0
	for j, m := range v.Voters {
		s := &e.Members[j]
		if s.Model = m.Kind; counts != nil {
			s.Counts = counts[j]
		}
		// A model of our kinds knows its rows, also without folds.
		mayKnowRows := m.CanVote() && (byCopy(m) || !m.HasFolds() && (s.Trained > 0 || !slices.Contains(fit.Kinds(), m.Kind)))
		switch {
		case s.Note != "":
		case !m.CanVote():
			s.Note = "offline"
		case m.Folds == team.FoldsSoon && s.Rank == 0:
			s.Note = "still fitting the folds"
		case mayKnowRows && byCopy(m):
			s.Note = "voted by its copy, which " + untestable
		case mayKnowRows || s.Rank == 0 && s.Trained > 0:
			s.Note = untestable
		case s.Counted == 0:
			s.Note = "no answer to any row"
		case m.Folds == team.FoldsReported && s.Trained > 0:
			s.Note = "held-out votes as reported by its owner"
		}
		allUnseen = allUnseen && (s.Counted == 0 || s.Note == "")
		if m.CanVote() {
			canVote++
		}
		if s.Counted > 0 {
			measured++
		}
	}
	if allUnseen {
		e.About += " No model had seen the row that it answered."
	}
	if measured > 0 && measured < canVote {
		e.Verdict = strings.TrimSpace(fmt.Sprintf(`%s "Together" has only %d of the %d members.`, e.Verdict, measured, canVote))
	}
	slices.SortFunc(e.Members, func(a, b api.Score) int { return cmp.Compare(a.Name, b.Name) })
	e.Method, e.Target = c.method, v.Self.Target
	return &e
}
