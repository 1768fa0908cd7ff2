// Package metrics makes a scoreboard of votes on rows whose right answers are known: how good each member is, how good
// all are together, and who is better beyond chance. It keeps sums, and no votes.
package metrics

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/node/addon/evaluate/finding"
	"caucus/node/api"
	"caucus/node/vote"
)

// A Count makes one answer of the votes of all members. Those that abstain are among them.
type Count func(votes []vote.Ballot) vote.Result

// Ways are the ways to answer together. Anyone and Mine are nil unless it matters whose rows these are.
type Ways struct{ Joint, Anyone, Mine Count }

// A Board adds up rows.
type Board struct {
	classes []string // none if the answers are numbers
	ways    Ways

	members                   []*player
	joint, anyone, mine, mean *player

	rows, nobody int
	cases        int
	confusion    [][]int
	forAnyone    [][]int      // the confusion of Ways.Anyone
	sure         [10]api.Sure // sums, by how sure the joint answer is
	numbers      []float64    // the right ones
	unknown      int          // rows whose right answer nobody can give
	example      string       // one such answer
}

// New returns a Board for members whose votes have labels from classes, or numbers if there are none.
func New(members, classes []string, ways Ways) *Board {
	b := &Board{classes: classes, ways: ways}
	for _, name := range members {
		b.members = append(b.members, newPlayer(name, len(classes), allBins/len(members)))
	}
	b.joint, b.mean = newPlayer("together", len(classes), allBins), newPlayer("plain mean", len(classes), allBins)
	b.anyone, b.mine = newPlayer("together", len(classes), allBins), newPlayer("together", 0, 0)
	for range classes {
		b.confusion = append(b.confusion, make([]int, len(classes)))
		b.forAnyone = append(b.forAnyone, make([]int, len(classes)))
	}
	return b
}

// A truth is the right answer of a row.
type truth struct {
	label  int // an index in the classes, or behind them; -1 for a number
	number float64
	caseID int
}

// loss is how far off a number is, or 1 for a wrong label.
func (t truth) loss(label int, number float64) float64 {
	if t.label < 0 {
		return math.Abs(number - t.number)
	}
	return float64(one(label != t.label))
}

func one(yes bool) int {
	if yes {
		return 1
	}
	return 0
}

// Add counts one row: its right answer, and the vote of each member. Who has none that may be scored abstains.
func (b *Board) Add(answer string, votes []vote.Ballot) {
	b.cases++
	b.AddToCase(answer, votes)
}

// AddToCase is Add for a row that is a copy of the last one, or is of the same person. It proves less than a new one.
func (b *Board) AddToCase(answer string, votes []vote.Ballot) {
	right, known := b.read(answer)
	right.caseID = b.cases
	if !known {
		b.unknown, b.example = b.unknown+1, answer
		if len(b.classes) == 0 {
			return
		}
	}
	b.rows++
	votes = slices.Clone(votes)
	var voters []*player
	for j, v := range votes {
		if v.Abstain == "" {
			m := b.members[j]
			m.add(right, v.Label, v.Number, probabilities(v))
			voters = append(voters, m)
		}
	}
	if voters == nil {
		return
	}
	b.addTogether(right, votes)
	b.addWithout(right, votes, len(voters))
	for _, m := range voters {
		m.meet(b.joint)
		for _, other := range voters {
			m.meet(other)
		}
	}
	b.nobody += one(right.label >= 0 && !slices.ContainsFunc(voters, func(m *player) bool { return m.last == 0 }))
}

func probabilities(v vote.Ballot) []float64 {
	if v.LabelOnly {
		return nil
	}
	return v.Probabilities
}

func (b *Board) read(answer string) (_ truth, known bool) {
	if len(b.classes) == 0 {
		x, ok := ml.ReadNumber(answer)
		return truth{label: -1, number: x}, ok
	}
	if l := slices.Index(b.classes, answer); l >= 0 {
		return truth{label: l}, true
	}
	return truth{label: len(b.classes)}, false
}

// addTogether counts the answers of all ways to answer together.
func (b *Board) addTogether(right truth, votes []vote.Ballot) {
	add := func(p *player, r vote.Result) { p.add(right, r.Label, r.Number, r.Shares) }
	joint := b.ways.Joint(votes)
	add(b.joint, joint)
	add(b.mean, plainMean(votes, len(b.classes)))
	if b.ways.Anyone != nil {
		anyone := b.ways.Anyone(votes)
		add(b.anyone, anyone)
		if right.label >= 0 && right.label < len(b.classes) {
			b.forAnyone[right.label][anyone.Label]++
		}
		add(b.mine, b.ways.Mine(votes))
		b.anyone.meet(b.joint)
		b.mine.meet(b.joint)
	}
	if right.label < 0 {
		b.numbers = append(b.numbers, right.number)
		return
	}
	if right.label < len(b.classes) {
		b.confusion[right.label][joint.Label]++
	}
	share := joint.Shares[joint.Label]
	sure := &b.sure[min(int(share*float64(len(b.sure))), len(b.sure)-1)]
	sure.Rows++
	sure.Share += share
	sure.Accuracy += 1 - b.joint.last
}

// addWithout counts for each member the joint answer of the others.
func (b *Board) addWithout(right truth, votes []vote.Ballot, voters int) {
	for j, m := range b.members {
		loss, own := b.joint.last, votes[j]
		switch {
		case own.Abstain != "":
		case voters > 1:
			votes[j].Abstain = "it is left out"
			others := b.ways.Joint(votes)
			votes[j], loss = own, right.loss(others.Label, others.Number)
		case right.label < 0:
			continue
		default:
			loss = 1 // no answer is a wrong one
		}
		m.withoutRows++
		m.withoutLoss += loss
	}
}

func plainMean(votes []vote.Ballot, labels int) vote.Result {
	ballots, sum := vote.Cast(votes), 0.0
	for i := range ballots {
		ballots[i].Weight = 1
		sum += ballots[i].Number
	}
	if labels == 0 {
		return vote.Result{Number: sum / float64(len(ballots))}
	}
	return vote.Pool(ballots, labels)
}

// Evaluation returns the result for all rows so far. Its members are in the order in which New got them. It lacks the
// notes of Rare, which need to know how much each member counts.
func (b *Board) Evaluation() api.Evaluation {
	e := api.Evaluation{Rows: b.rows, Joint: b.score(b.joint), Always: b.always(), Nobody: b.nobody, Classes: b.classes, Confusion: b.confusion}
	ranked, voters := b.ranked(), 0
	for _, m := range b.members {
		voters += one(m.rows > 0)
	}
	for _, m := range b.members {
		s := b.score(m)
		s.Rank = 1 + slices.Index(ranked, m)
		if without := m.withoutLoss / m.withoutRows; voters > 1 && s.Number != nil && m.withoutRows > 0 {
			s.Number.Without = &without
		} else if voters > 1 && len(b.classes) > 0 {
			s.Without = new(1 - without)
		}
		e.Members = append(e.Members, s)
	}
	if voters > 1 {
		e.Mean = new(b.score(b.mean))
	}
	if b.anyone.rows > 0 && b.matters(b.anyone.mean()-b.joint.mean()) {
		e.Anyone = new(b.score(b.anyone))
	}
	if b.anyone.rows > 0 && !slices.EqualFunc(b.forAnyone, b.confusion, slices.Equal) {
		e.ConfusionAnyone = b.forAnyone
	}
	for _, s := range b.sure {
		if n := float64(s.Rows); n > 0 {
			e.Sure = append(e.Sure, api.Sure{Share: s.Share / n, Accuracy: s.Accuracy / n, Rows: s.Rows})
		}
	}
	verdict, notes := b.verdict(ranked), b.notes()
	e.Verdict, e.Notes, e.Findings = finding.Join(verdict...), finding.Texts(notes), append(verdict, notes...)
	return e
}

// always scores the best answer that needs no column: the most common label, or the middle number.
func (b *Board) always() api.Score {
	if b.numbers != nil {
		middle := stat.Quantile(0.5, stat.Empirical, slices.Sorted(slices.Values(b.numbers)), nil)
		p := newPlayer("always "+ml.Thousands(ml.Round(middle, cmp.Or(b.joint.mean(), middle)/10)), 0, 0)
		for i, x := range b.numbers {
			p.add(truth{-1, x, i}, 0, middle, nil)
		}
		return b.score(p)
	}
	s := api.Score{Counted: int(b.joint.rows)}
	for l, label := range b.classes {
		n := 0
		for _, rows := range b.confusion[l] {
			n += rows
		}
		if n > s.Correct {
			s.Name, s.Correct = "always "+label, n
		}
	}
	return withAccuracy(s, 1)
}

func (b *Board) notes() []api.ExamFinding {
	switch {
	case b.unknown == 0:
		return nil
	case len(b.classes) == 0:
		return []api.ExamFinding{finding.NoNumber.With("rows", b.unknown)}
	}
	return []api.ExamFinding{finding.UnknownAnswer.With("rows", b.unknown, "example", b.example)}
}
