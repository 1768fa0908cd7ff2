// Package metrics scores votes against true targets, for each member and for the ensemble, and gives the verdicts on
// them. Its memory has a limit, however many rows it gets.
package metrics

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/ml/metric"
	"caucus/node/api"
	"caucus/node/note"
	"caucus/node/vote"
)

// MeanName is the api.Score.Name of the unweighted mean of the votes. Scripts rely on it.
const MeanName = "plain mean"

// A CombineFunc combines the votes of all members, including abstentions, into one prediction.
type CombineFunc func(votes []vote.Ballot) vote.Result

// Ensembles are three ways to combine votes: as the user requested (Joint), with no extra weight for this node's own vote
// (Anyone), and with its full extra weight (Personal). The last two are nil if that vote has no extra weight.
type Ensembles struct{ Joint, Anyone, Personal CombineFunc }

// An Accumulator adds up scores row by row.
type Accumulator struct {
	Thresholds   vote.Thresholds // if set, they choose the class wherever there are probabilities
	Metric       metric.Metric   // if set, it decides in place of the one that suits the votes
	SkipsWithout bool            // leave out api.Score.Without, whose cost is quadratic in the members
	Scope

	classes   []string // empty for regression
	ensembles Ensembles

	members                       []*scorer
	joint, anyone, personal, mean *scorer

	targets  metric.Targets // of the rows in the sample; see maxKept
	halvings int            // of the sample

	rows, nobody int // number of rows, and of rows that no member got right
	cases        caseIDs
	confusion    [][]int
	forAnyone    [][]int      // confusion matrix of Ensembles.Anyone
	calibration  [10]api.Sure // sums for the calibration curve, binned by the ensemble prediction's confidence
	numbers      []float64    // the true values, for regression
	unknown      int          // number of rows whose true target no model can give
	example      string       // one true target that no model can give, for messages
}

// New returns an empty Accumulator for the named members. Pass no classes for regression.
func New(members, classes []string, ensembles Ensembles) *Accumulator {
	b := &Accumulator{classes: classes, ensembles: ensembles}
	b.targets.IsNumber = len(classes) == 0
	for _, name := range members {
		b.members = append(b.members, &scorer{name: name})
	}
	b.joint = &scorer{name: "together"}
	b.anyone = &scorer{name: "together"}
	b.personal = &scorer{name: "together"}
	b.mean = &scorer{name: MeanName}
	for range classes {
		b.confusion = append(b.confusion, make([]int, len(classes)))
		b.forAnyone = append(b.forAnyone, make([]int, len(classes)))
	}
	return b
}

// lines returns the scorers that are in use.
func (b *Accumulator) lines() []*scorer {
	if b.ensembles.Anyone == nil {
		return slices.Concat(b.members, []*scorer{b.joint, b.mean})
	}
	return slices.Concat(b.members, []*scorer{b.joint, b.mean, b.anyone, b.personal})
}

// HasScored reports whether a vote of the member with this index was scored.
func (b *Accumulator) HasScored(member int) bool { return b.members[member].rows > 0 }

// A truth is the true target of a row.
type truth struct {
	label  int // index in classes; len(classes) for an unknown label; -1 for regression
	number float64
	caseID int
}

func (t truth) value() float64 {
	if t.label < 0 {
		return t.number
	}
	return float64(t.label)
}

// loss returns the absolute error of a number, or the 0/1 loss of a label.
func (t truth) loss(label int, number float64) float64 {
	if t.label < 0 {
		return math.Abs(number - t.number)
	}
	return float64(indicator(label != t.label))
}

func indicator(yes bool) int {
	if yes {
		return 1
	}
	return 0
}

// Add counts one row, given its true target and each member's vote. Pass an abstention for a vote that must not be scored.
func (b *Accumulator) Add(answer string, votes []vote.Ballot) { b.AddToCase(0, answer, votes) }

// AddToCase is like Add for a row that depends on all others with its key, as duplicates or one person's rows do.
// The key 0 is for an independent row.
func (b *Accumulator) AddToCase(key int, answer string, votes []vote.Ballot) {
	actual, known := b.read(answer)
	actual.caseID = b.cases.of(key)
	if !known {
		b.unknown, b.example = b.unknown+1, answer
		if len(b.classes) == 0 {
			return
		}
	}
	b.rows++
	votes = slices.Clone(votes)
	var voters []*scorer
	for j, v := range votes {
		if v.Abstain == "" {
			m := b.members[j]
			m.add(actual, b.choose(v.Label, probabilities(v)), v.Predicted(), probabilities(v))
			voters = append(voters, m)
		}
	}
	if voters == nil {
		return
	}
	b.addEnsembles(actual, votes)
	if !b.SkipsWithout {
		b.addWithout(actual, votes, len(voters))
	}
	b.keep(actual)
	b.nobody += indicator(actual.label >= 0 && !slices.ContainsFunc(voters, func(m *scorer) bool { return m.last == 0 }))
}

// choose returns the class to score.
func (b *Accumulator) choose(label int, probabilities []float64) int {
	if b.Thresholds == nil || probabilities == nil || label < 0 {
		return label
	}
	return b.Thresholds.Choose(probabilities)
}

func probabilities(v vote.Ballot) []float64 {
	if v.LabelOnly {
		return nil
	}
	return v.Probabilities
}

func (b *Accumulator) read(answer string) (_ truth, known bool) {
	if len(b.classes) == 0 {
		x, ok := ml.ReadNumber(answer)
		return truth{label: -1, number: x}, ok
	}
	if l := slices.Index(b.classes, answer); l >= 0 {
		return truth{label: l}, true
	}
	return truth{label: len(b.classes)}, false
}

// addEnsembles scores each ensemble's prediction for one row.
func (b *Accumulator) addEnsembles(actual truth, votes []vote.Ballot) {
	add := func(p *scorer, r vote.Result) { p.add(actual, b.choose(r.Label, r.Shares), r.Number, r.Shares) }
	joint := b.ensembles.Joint(votes)
	joint.Label = b.choose(joint.Label, joint.Shares)
	add(b.joint, joint)
	add(b.mean, plainMean(votes, len(b.classes)))
	if b.ensembles.Anyone != nil {
		anyone := b.ensembles.Anyone(votes)
		add(b.anyone, anyone)
		if actual.label >= 0 && actual.label < len(b.classes) {
			b.forAnyone[actual.label][b.choose(anyone.Label, anyone.Shares)]++
		}
		add(b.personal, b.ensembles.Personal(votes))
	}
	if actual.label < 0 {
		b.numbers = append(b.numbers, actual.number)
		return
	}
	if actual.label < len(b.classes) {
		b.confusion[actual.label][joint.Label]++
	}
	share := joint.Shares[joint.Label]
	bucket := &b.calibration[min(int(share*float64(len(b.calibration))), len(b.calibration)-1)]
	bucket.Rows++
	bucket.Share += share
	bucket.Accuracy += 1 - b.joint.last
}

// addWithout scores, for each member, the ensemble prediction with that member left out.
func (b *Accumulator) addWithout(actual truth, votes []vote.Ballot, voters int) {
	for j, m := range b.members {
		loss, own := b.joint.last, votes[j]
		switch {
		case own.Abstain != "":
		case voters > 1:
			votes[j].Abstain = "it is left out"
			others := b.ensembles.Joint(votes)
			votes[j], loss = own, actual.loss(b.choose(others.Label, others.Shares), others.Number)
		case actual.label < 0:
			continue
		default:
			loss = 1 // without the only voter there is no prediction, which counts as wrong
		}
		m.withoutRows++
		m.withoutLoss += loss
	}
}

func plainMean(votes []vote.Ballot, labels int) vote.Result {
	ballots, sum := vote.WithoutAbstentions(votes), 0.0
	for i := range ballots {
		ballots[i].Weight = 1
		sum += ballots[i].Number
	}
	if labels == 0 {
		return vote.Result{Number: sum / float64(len(ballots))}
	}
	return vote.Soft(ballots, labels)
}

// Evaluation returns the scores on all rows so far, with the members in the order passed to New. It has no notes on rare
// labels: those need each member's weight (Score.Counts), so the caller sets the weights and then calls Rare.
func (b *Accumulator) Evaluation() api.Evaluation {
	j := b.newJudge()
	e := api.Evaluation{Rows: b.rows, Metric: j.metric, Nobody: b.nobody, Classes: b.classes, Confusion: b.confusion}
	e.Joint = b.score(b.joint, j.metric)
	e.Always = b.constantBaseline()
	if j.metric == metric.BalancedAccuracy {
		e.Always.Balanced = new(1 / float64(len(b.ClassRows())))
	}
	voters := 0
	for _, m := range b.members {
		voters += indicator(m.rows > 0)
	}
	for _, m := range b.members {
		s := b.score(m, j.metric)
		s.Rank = 1 + slices.Index(j.ranked, m)
		if without := m.withoutLoss / m.withoutRows; voters > 1 && s.Number != nil && m.withoutRows > 0 {
			s.Number.Without = &without
		} else if voters > 1 && len(b.classes) > 0 && m.withoutRows > 0 {
			s.Without = new(1 - without)
		}
		e.Members = append(e.Members, s)
	}
	if voters > 1 {
		e.Mean = new(b.score(b.mean, j.metric))
	}
	if j.showsAnyone() {
		e.Anyone = new(b.score(b.anyone, j.metric))
	}
	if b.anyone.rows > 0 && !slices.EqualFunc(b.forAnyone, b.confusion, slices.Equal) {
		e.ConfusionAnyone = b.forAnyone
	}
	for _, s := range b.calibration {
		if n := float64(s.Rows); n > 0 {
			e.Sure = append(e.Sure, api.Sure{Share: s.Share / n, Accuracy: s.Accuracy / n, Rows: s.Rows})
		}
	}
	verdict := j.verdict()
	if b.Thresholds != nil {
		verdict = append(verdict, note.Threshold.With())
	}
	notes := b.notes()
	e.Verdict = verdict.Join()
	e.Advice = verdict.Fixes()
	e.Noted = api.NewNoted(notes)
	e.Findings = api.NewFindings(append(verdict, notes...)...)
	return e
}

// ClassRows returns the number of rows of each class that has some, the largest first.
func (b *Accumulator) ClassRows() []int {
	counts := map[float64]int{}
	for i := 0; i < len(b.targets.Values) && !b.targets.IsNumber; i++ {
		counts[b.targets.Values[i]]++
	}
	return slices.SortedFunc(maps.Values(counts), func(a, b int) int { return b - a })
}

// constantBaseline scores the best constant prediction: the most common label, or the mean, since RMSE decides.
func (b *Accumulator) constantBaseline() api.Score {
	if b.numbers != nil {
		mean := stat.Mean(b.numbers, nil)
		p := &scorer{name: "always " + ml.Thousands(ml.Round(mean, cmp.Or(b.joint.mean(), mean)/10))}
		for i, x := range b.numbers {
			p.add(truth{-1, x, i}, 0, mean, nil)
		}
		return b.score(p, metric.RMSE)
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

func (b *Accumulator) notes() note.List {
	switch {
	case b.unknown == 0:
		return nil
	case len(b.classes) == 0:
		return note.List{note.NoNumber.With("rows", b.unknown)}
	}
	return note.List{note.UnknownAnswer.With("rows", b.unknown, "example", b.example)}
}
