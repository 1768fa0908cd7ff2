package hiddentest

import (
	"cmp"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/addon/evaluate/collect"
	"caucus/node/team"
	"caucus/node/vote"
)

// A paper has what one model has said about each row of a test. With it, a mark follows corrected answers while its
// member is away.
type paper struct {
	Answers uint64            // as in the result that it belongs to
	Said    map[uint64]string // by the id of a row: a number or a label. Empty for no answer
	Labels  []string          // of the keeper at that time
	Right   map[uint64]string // the answers of the test at that time
}

// paperOf writes down the votes of a model. All members are measured on all rows, so that nobody gains by leaving out the
// hard ones: a missing label is wrong, and a missing number is the median of the keeper.
func (t *Test) paperOf(v *team.View, ballots []vote.Ballot) paper {
	p := paper{Said: map[uint64]string{}, Labels: t.labels, Right: map[uint64]string{}}
	for i, id := range distinct(t.ids) {
		p.Right[id] = t.answers[i]
		switch b := ballots[i]; {
		case t.isNumber && b.Abstain != "":
			p.Said[id] = strconv.FormatFloat(v.Self.Number.Typical, 'g', -1, 64)
		case t.isNumber:
			p.Said[id] = strconv.FormatFloat(b.Number, 'g', -1, 64)
		case b.Abstain != "":
			p.Said[id] = ""
		case b.Label == v.LabelOf(t.answers[i]):
			p.Said[id] = t.answers[i]
		default:
			p.Said[id] = v.Labels[b.Label]
		}
	}
	return p
}

// score returns the result of some votes.
func (t *Test) score(v *team.View, m *team.Member, ballots []vote.Ballot, said paper) (r result) {
	voted, learnt := 0, 0
	for _, b := range ballots {
		if b.Abstain == "" {
			voted++
		}
		if b.Origin.IsLearnt() && (b.Origin != vote.HeldOut || m.Folds == team.FoldsReported) {
			learnt++
		}
	}
	mostLearnt := len(ballots) / 20
	if m.Format < 6 { // it also takes a row for learnt that is equal to one of its own by chance
		mostLearnt = len(ballots) / 2
	}
	r.Figure = t.mark(said)
	switch {
	case voted == 0 || math.IsInf(r.Figure, 0):
		r.Figure, r.Reason = 0, "it has no answer to any row"
	case learnt > mostLearnt:
		r.Figure, r.Reason = 0, "it has learnt from rows of the test"
	case t.isGivenAway:
	case v.Self.HandsOut != "" || m.Copy != nil: // else it looks rows up, and its own ones may just be harder
		r.IsTooGood = isTooGood(m, r.Figure, len(ballots))
	}
	return r
}

// isTooGood reports whether a model has less than half of the error that is on its card, and by more than chance. It may
// have learnt the rows of the test in a form that it does not recognise.
func isTooGood(m *team.Member, figure float64, rows int) bool {
	const surely = 3 // standard errors
	loss, usual, variance := 1-figure, 1-m.Accuracy, m.Accuracy*(1-m.Accuracy)
	if m.Number != nil {
		loss, usual, variance = figure, m.Number.Error, m.Number.Error*m.Number.Error
	}
	noise := math.Sqrt(variance/float64(rows) + variance/float64(m.Rows))
	return variance > 0 && loss < usual/2 && usual-loss > surely*noise
}

// mark returns the accuracy of a paper, or its mean absolute error.
func (t *Test) mark(p paper) (figure float64) {
	for i, id := range distinct(t.ids) {
		said := p.Said[id]
		if t.isNumber {
			number, _ := strconv.ParseFloat(said, 64)
			right, _ := ml.ReadNumber(t.answers[i])
			figure += math.Abs(number - right)
		} else if said == t.answers[i] {
			figure++
		}
	}
	return figure / float64(t.Len())
}

func (t *Test) paperFile(id identity.ID) string {
	return filepath.Join(Dir, fmt.Sprintf("votes-%s-%s.gob", strings.TrimSuffix(t.board, ".json"), id))
}

// markAgain returns a result with the figure for the answers of now. If its votes are not there, it keeps the old one,
// and says so.
func (k *keeper) markAgain(id identity.ID, r result) result {
	r.Version = cmp.Or(r.Version, k.test.lastVersion, k.test.version)
	if r.IsOutdated = r.Version != k.test.version && r.Reason == ""; !r.IsOutdated {
		return r
	}
	var p paper
	if !collect.Load(k.team.Folder, k.test.paperFile(id), &p) || p.Answers != r.Answers { // 0.6.0 saved no papers
		return r
	}
	if figure := k.test.mark(p); k.test.canMark(p) && !math.IsInf(figure, 0) {
		r.Figure, r.Version, r.IsOutdated = figure, k.test.version, false
		r.HadOtherAnswers = 2*k.test.countCorrected(p) > k.test.Len()
	}
	return r
}

// countCorrected returns how many answers of the test have changed since a paper was written.
func (t *Test) countCorrected(p paper) (rows int) {
	for i, id := range distinct(t.ids) {
		if p.Right[id] != t.answers[i] {
			rows++
		}
	}
	return rows
}

// canMark reports whether a paper has each row of the test, and no label that the keeper has renamed since.
func (t *Test) canMark(p paper) bool {
	isRenamed := map[string]bool{}
	for _, label := range p.Labels {
		isRenamed[label] = ml.MatchLabel(t.labels, label) < 0
	}
	return !slices.ContainsFunc(distinct(t.ids), func(id uint64) bool {
		said, ok := p.Said[id]
		return !ok || isRenamed[said]
	})
}
