package measure

import (
	"fmt"
	"math"
	"slices"

	"caucus/node/api"
	"caucus/node/weigh/vote"
)

// A tally holds the counts for an Evaluation: its shares are sums that are not divided yet.
type tally struct {
	api.Evaluation
	count   func([]vote.Ballot) vote.Result
	members []member
	contest contest // of the joint answer
}

type member struct {
	api.Score
	contest   contest
	without   int // how many more rows the joint answer gets right without this member
	won, lost int // rows that only one of the two gets right: this member, or the joint answer
}

const steps = 10 // of how sure the joint answer is

func newTally(members, classes []string, count func([]vote.Ballot) vote.Result) tally {
	t := tally{count: count, members: make([]member, len(members)), contest: newContest(len(classes), allBins)}
	for i, name := range members {
		t.members[i].Name, t.members[i].contest = name, newContest(len(classes), allBins/len(members))
	}
	t.Classes, t.Joint.Name, t.Sure = classes, "together", make([]api.Sure, steps)
	for range classes {
		t.Confusion = append(t.Confusion, make([]int, len(classes)))
	}
	return t
}

// add counts one row. right is an index in the classes, or behind them.
func (t *tally) add(right int, votes []vote.Ballot) {
	t.Rows++
	var ballots []vote.Ballot
	var voters []*member
	for i, v := range votes {
		if v.Abstain == "" {
			ballots, voters = append(ballots, v), append(voters, &t.members[i])
		}
	}
	if len(voters) == 0 {
		return
	}
	joint := t.count(ballots)
	t.addJoint(joint, right)
	all, anybody := one(joint.Label == right), 0
	for k, v := range voters {
		own := one(ballots[k].Label == right)
		others := t.count(slices.Concat(ballots[:k], ballots[k+1:]))
		v.Counted++
		v.Correct += own
		v.won += own * (1 - all)
		v.lost += all * (1 - own)
		v.without += one(others.Label == right) - all
		anybody |= own
		if !ballots[k].LabelOnly {
			v.contest.add(right, ballots[k].Probabilities)
		}
	}
	t.Nobody += 1 - anybody
}

func (t *tally) addJoint(joint vote.Result, right int) {
	isRight := one(joint.Label == right)
	t.Joint.Counted++
	t.Joint.Correct += isRight
	if right < len(t.Classes) {
		t.Confusion[right][joint.Label]++
	}
	t.contest.add(right, joint.Shares)
	share := joint.Shares[joint.Label]
	sure := &t.Sure[min(int(share*steps), steps-1)]
	sure.Rows++
	sure.Share += share
	sure.Accuracy += float64(isRight)
}

func one(yes bool) int {
	if yes {
		return 1
	}
	return 0
}

// evaluation divides the sums.
func (t *tally) evaluation() api.Evaluation {
	e := t.Evaluation
	e.Joint, e.Sure = withAccuracy(t.Joint), nil
	e.Joint.AUC, e.Joint.LogLoss = t.contest.scores()
	voters := 0
	for _, m := range t.members {
		voters += one(m.Score.Counted > 0)
	}
	for _, m := range t.members {
		score := withAccuracy(m.Score)
		score.AUC, score.LogLoss = m.contest.scores()
		if voters > 1 && e.Joint.Counted > 0 {
			without := float64(e.Joint.Correct+m.without) / float64(e.Joint.Counted)
			score.Without = &without
		}
		e.Members = append(e.Members, score)
	}
	for _, s := range t.Sure {
		if n := float64(s.Rows); n > 0 {
			e.Sure = append(e.Sure, api.Sure{Share: s.Share / n, Accuracy: s.Accuracy / n, Rows: s.Rows})
		}
	}
	e.Verdict = verdict("right", e.Members, t.members)
	e.Always = t.always()
	return e
}

// always says how good it would be to give always the same answer, the most common one.
func (t *tally) always() api.Score {
	s := api.Score{Counted: t.Joint.Counted}
	for i, label := range t.Classes {
		if n := total(t.Confusion[i]); n > s.Correct {
			s.Name, s.Correct = "always "+label, n
		}
	}
	return withAccuracy(s)
}

// rare says how many rows of each rare label were found. With a few of them, the accuracy hides that.
func (t *tally) rare() (notes []string) {
	for i, label := range t.Classes {
		n := total(t.Confusion[i])
		if n > 0 && 2*n*len(t.Classes) < t.Joint.Counted && len(notes) < 5 {
			notes = append(notes, fmt.Sprintf("%s is rare: %d of %d such rows were found", label, t.Confusion[i][i], n))
		}
	}
	return notes
}

func total(counts []int) (sum int) {
	for _, n := range counts {
		sum += n
	}
	return sum
}

// withAccuracy adds the accuracy, and where it most likely is: Wilson's interval for 95 %.
func withAccuracy(s api.Score) api.Score {
	n := float64(s.Counted)
	if n == 0 {
		s.High = 1
		return s
	}
	const z = 1.96
	s.Accuracy = float64(s.Correct) / n
	middle := (s.Accuracy + z*z/(2*n)) / (1 + z*z/n)
	margin := z / (1 + z*z/n) * math.Sqrt(s.Accuracy*(1-s.Accuracy)/n+z*z/(4*n*n))
	s.Low, s.High = max(0, middle-margin), min(1, middle+margin)
	return s
}
