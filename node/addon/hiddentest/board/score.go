package board

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"

	"caucus/cluster/reach"
	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/team"
	"caucus/node/vote"
)

// A grader scores predictions on a test set, and decides whether stored scores still fit it. It does no I/O.
type grader struct{ *split.TestSet }

// A predictionSet holds one model's predictions on a test. It is saved so that the member can be rescored, even while
// offline, when the test's owner corrects the true labels.
type predictionSet struct {
	Answers uint64            // hash of the predictions; equals result.Answers of the matching result
	Said    map[uint64]string // predicted number or label, keyed by row id; empty for an abstention. gob stores the name
	Labels  []string          // this node's class labels at scoring time, to detect later renaming
	Right   map[uint64]string // the true labels when the model answered, keyed by row id
	Asked   map[uint64]uint64 // hash of the cells that the model was asked about, keyed by row id

	// A stored set may lack these two.
	Columns []string          // the columns of those cells
	Used    map[uint64]uint64 // like Asked, but only of result.Columns

	Submission submission
}

// A measurement is the outcome of asking one model about the test. If it gave no predictions, only result.Reason is set.
type measurement struct {
	predictions []ml.Prediction
	predicted   predictionSet
	result      result
}

func (m measurement) hasAnswered() bool { return m.predictions != nil }

// evaluate scores m's predictions, which it also takes in the form of ballots.
func (t grader) evaluate(v *team.View, m *team.Member, predictions []ml.Prediction, ballots []vote.Ballot) measurement {
	predicted := t.predictionSetOf(v, ballots)
	r := t.score(v, m, ballots, predicted)
	r.Columns = slices.DeleteFunc(ml.Names(m.Columns), func(name string) bool {
		return m.IsImageModel() || !t.Inputs.Has(name)
	})
	r.ByCopy = m.LentInUse != nil
	if !m.IsImageModel() {
		r.Lacks = reach.Printable(m.Lacks(t.Inputs.Names), 60)
	}
	for i, p := range predictions { // hash the probabilities too, because the voting weights depend on them
		r.Answers += table.Hash(t.IDs[i], fmt.Sprintf("%d %.6g %.4f", p.Label, p.Number, p.Probabilities))
	}
	predicted.Used = t.hashColumns(t.findColumns(r.Columns))
	predicted.Answers = r.Answers
	predicted.Submission = t.submissionOf(m, predictions, ballots)
	return measurement{predictions: predictions, predicted: predicted, result: r}
}

// predictionSetOf turns a model's votes into a predictionSet. Every row is scored, so that skipping hard rows gains nothing: an
// abstention counts as a wrong label or, in a regression, as predicting the median of this node's training targets.
func (t grader) predictionSetOf(v *team.View, ballots []vote.Ballot) predictionSet {
	p := predictionSet{
		Said:    map[uint64]string{},
		Labels:  t.Labels,
		Right:   map[uint64]string{},
		Asked:   map[uint64]uint64{},
		Columns: t.Inputs.List,
	}
	for i, id := range distinct(t.IDs) {
		p.Right[id] = t.Answers[i]
		p.Asked[id] = t.Hashes[i]
		switch b := ballots[i]; {
		case t.IsNumber && b.Abstain != "":
			p.Said[id] = strconv.FormatFloat(v.Self.Number.Typical, 'g', -1, 64)
		case t.IsNumber:
			p.Said[id] = strconv.FormatFloat(b.Predicted(), 'g', -1, 64)
		case b.Abstain != "":
			p.Said[id] = ""
		case b.Label == v.ClassIndex(t.Answers[i]):
			p.Said[id] = t.Answers[i]
		default:
			p.Said[id] = v.Labels[b.Label]
		}
	}
	return p
}

// score computes m's result. A model gets no score if it answered no row or was trained on rows of the test.
func (t grader) score(v *team.View, m *team.Member, ballots []vote.Ballot, predicted predictionSet) result {
	voted, trainedOn := 0, 0
	for _, b := range ballots {
		if b.Abstain == "" {
			voted++
		}
		if b.Origin.MayBeTrainingRow() && (b.Origin != vote.HeldOut || m.Folds == team.FoldsReported) {
			trainedOn++
		}
	}
	maxTrainedOn := len(ballots) / 20
	figure := t.grade(predicted)
	if voted == 0 || math.IsInf(figure, 0) {
		return result{Reason: "it abstained on every row"}
	}
	if trainedOn > maxTrainedOn {
		return result{Reason: "it was trained on test rows"}
	}
	// Check only models trained on the handed-out table, and local copies. Any other member's node reports which test rows
	// it was trained on, and its model may beat the score on its card just because its own data is harder than the test.
	isChecked := !t.IsGivenAway && (v.Self.HandsOut != "" || m.LentInUse != nil)
	return result{Figure: figure, IsTooGood: isChecked && isTooGood(m, figure, len(ballots))}
}

// isTooGood reports suspected leakage: the test error is less than half of the error on m's model card, and the gap is
// statistically significant. That catches training on edited test rows, which m's node would not recognise and report.
func isTooGood(m *team.Member, figure float64, rows int) bool {
	const minZScore = 3 // the gap must exceed this many standard errors
	loss := 1 - figure
	usual := 1 - m.Accuracy
	variance := m.Accuracy * (1 - m.Accuracy)
	if m.Number != nil {
		loss = figure
		usual = m.Number.Error
		variance = usual * usual
	}
	noise := math.Sqrt(variance/float64(rows) + variance/float64(m.Rows))
	return variance > 0 && loss < usual/2 && usual-loss > minZScore*noise
}

// grade returns the accuracy of the predictions in p or, for a regression, their mean absolute error.
func (t grader) grade(p predictionSet) (figure float64) {
	for i, id := range distinct(t.IDs) {
		predicted := p.Said[id]
		if t.IsNumber {
			number, _ := strconv.ParseFloat(predicted, 64)
			right, _ := ml.ReadNumber(t.Answers[i])
			figure += math.Abs(number - right)
		} else if t.isSameClass(predicted, t.Answers[i]) {
			figure++
		}
	}
	return figure / float64(t.Len())
}

// isSameClass reports whether two labels are spellings of one class, such as bad and Bad. Saved predictions have the spelling
// of an earlier version of the table, so never compare them with ==.
func (t grader) isSameClass(a, b string) bool {
	i, j := ml.MatchLabel(t.Labels, a), ml.MatchLabel(t.Labels, b)
	if i < 0 && j < 0 { // a test file can have classes that the table lacks
		return ml.MatchLabel([]string{a}, b) == 0
	}
	return i == j
}

// rescore updates r for the test as it is now. It calls load for r's predictions only if the test has changed. If they are
// missing or no longer fit, r keeps its score and is flagged as outdated.
func (t grader) rescore(r result, load func() predictionSet) result {
	r.Version = cmp.Or(r.Version, t.LastVersion, t.Version)
	r.IsOutdated = r.Version != t.Version && r.Reason == ""
	var p predictionSet
	if r.IsOutdated || r.Order != t.Order {
		p = load()
	}
	r.HadOtherNumbers = false
	r.EditedRows = t.editedRows(r, p)
	r.HadOtherCells = r.EditedRows > 0
	if r.IsOutdated && p.Said != nil {
		r = t.regrade(r, p)
	}
	r.Mismatch = t.mismatch(r, p)
	return r
}

// regrade scores the predictions p of an outdated result on the present labels, if they still fit.
func (t grader) regrade(r result, p predictionSet) result {
	hadOtherAnswers := t.isRecoded(p, r.Figure)
	// The old predictions don't fit a new unit, nor classes that have a new meaning in the handed-out table.
	if hadOtherAnswers && (t.IsNumber || r.Table != t.Table) {
		r.HadOtherNumbers = t.IsNumber
		return r
	}
	if figure := t.grade(p); t.canGrade(p) && !math.IsInf(figure, 0) {
		r.Figure = figure
		r.Version = t.Version
		r.IsOutdated = false
		r.HadOtherAnswers = hadOtherAnswers
	}
	return r
}

// minRecoded is the fewest changed labels that count as a recoding. Fewer are corrections, even in a rare class.
const minRecoded = 3

// isRecoded reports whether the target seems to have a new meaning since p was saved: most numbers have changed, or most
// labels of some class. A number counts only if it has moved by more than the model's MAE (figure), so rounding is no change.
func (t grader) isRecoded(p predictionSet, figure float64) bool {
	rows, changed := map[string]int{}, map[string]int{} // by former class; a regression has only ""
	for i, id := range distinct(t.IDs) {
		class, ok := p.Right[id]
		if !ok {
			continue
		}
		isSame := t.isSameClass(class, t.Answers[i])
		if t.IsNumber {
			before, _ := ml.ReadNumber(class)
			now, _ := ml.ReadNumber(t.Answers[i])
			class = ""
			isSame = math.Abs(now-before) <= figure
		}
		rows[class]++
		if !isSame {
			changed[class]++
		}
	}
	recoded := 0
	for class, n := range changed {
		if 2*n > rows[class] {
			recoded += n
		}
	}
	return recoded >= minRecoded
}

// canGrade reports whether the saved predictions p cover every row of the test, and use no label that has since been
// renamed.
func (t grader) canGrade(p predictionSet) bool {
	isRenamed := map[string]bool{}
	for _, label := range p.Labels {
		isRenamed[label] = ml.MatchLabel(t.Labels, label) < 0
	}
	return !slices.ContainsFunc(distinct(t.IDs), func(id uint64) bool {
		predicted, ok := p.Said[id]
		return !ok || isRenamed[predicted]
	})
}

// distinct returns a copy of the row hashes in which repeats are made unique: 7, 7, 7 becomes 7, 8, 9.
func distinct(ids []uint64) []uint64 { return rowmatch.MakeDistinct(slices.Clone(ids)) }
