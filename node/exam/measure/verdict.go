package measure

import (
	"cmp"
	"math"
	"slices"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/exam/finding"
)

const (
	small   = 0.02 // a difference in fewer than 2 of 100 rows matters to nobody
	clearly = 2    // standard errors

	// Who is the best of several on some rows had luck there. In a simulation with equals, it was
	// called better than all together in 6 % of the files (3 members) with 2, and in 1.4 % with 2.5.
	clearlyAlone = 2.5

	// Who has answered fewer of the rows is not ranked: they may be the easy ones.
	leastAnswered = 0.9
)

// ranked returns the members that can be compared, the best first.
func (b *Board) ranked() []*player {
	ranked := slices.DeleteFunc(slices.Clone(b.members), func(m *player) bool { return m.rows == 0 || m.rows < leastAnswered*b.joint.rows })
	slices.SortStableFunc(ranked, func(x, y *player) int { return cmp.Compare(y.gain(b.joint), x.gain(b.joint)) })
	return ranked
}

// matters reports whether a difference to the loss of the joint answer is worth a word.
func (b *Board) matters(difference float64) bool {
	if len(b.classes) == 0 {
		return math.Abs(difference) > small*b.joint.mean()
	}
	return math.Abs(difference) > small
}

// verdict says who is best, and what else is beyond chance. It is empty for somebody alone.
func (b *Board) verdict(ranked []*player) []api.ExamFinding {
	switch {
	case 2*b.unknown > b.rows:
		return []api.ExamFinding{finding.WrongColumn.With()}
	case b.joint.rows == 0:
		return []api.ExamFinding{finding.Nothing.With()}
	case len(b.classes) > 0 && b.always().Accuracy == 1 && len(ranked) < 2:
		return []api.ExamFinding{finding.OneAnswer.With()}
	case len(ranked) < 2:
		return b.adviseChoice()
	}
	best := ranked[0]
	found := []api.ExamFinding{finding.Best.With("member", best.name)}
	if slices.ContainsFunc(ranked[1:], func(m *player) bool { return best.lead(m) <= clearly }) {
		found[0] = finding.NoBest.With()
	}
	if !slices.ContainsFunc(ranked, func(m *player) bool { return m.lead(b.joint) >= -clearly }) {
		found = append(found, finding.TeamIsBest.With())
	} else if best.lead(b.joint) > clearlyAlone {
		found = append(found, finding.AloneIsBest.With("member", best.name))
	}
	return append(found, b.adviseChoice()...)
}

// adviseChoice names the flag that is clearly better on these rows, or nothing.
func (b *Board) adviseChoice() []api.ExamFinding {
	whose, way := api.ForMe, b.mine
	if b.anyone.loss < b.mine.loss {
		whose, way = api.ForAnyone, b.anyone
	}
	if way.lead(b.joint) <= clearly || way.gain(b.joint) <= small*way.mean() {
		return nil
	}
	score := way.mean()
	if len(b.classes) > 0 {
		score = 1 - score
	}
	return []api.ExamFinding{finding.ChooseFor.With("for", whose, "number", len(b.classes) == 0, "score", score)}
}

// Rare says for some rare labels how many of their rows the joint answer has found. The accuracy hides that. Its words
// have no number of rows that is smaller than least.
func Rare(e api.Evaluation, least int) (found []api.ExamFinding) {
	rows, said := make([]int, len(e.Classes)), make([]int, len(e.Classes))
	for right, counts := range e.Confusion[:min(len(e.Confusion), len(rows))] {
		for l, n := range counts[:min(len(counts), len(said))] {
			rows[right] += n
			said[l] += n
		}
	}
	for l, n := range rows {
		switch {
		case n == 0 || 2*n*len(rows) >= e.Joint.Counted || len(found) == ml.MostNamed || l >= len(e.Confusion[l]):
		case n < least:
			found = append(found, finding.TooRare.With("label", e.Classes[l], "least", least))
		default:
			right := e.Confusion[l][l]
			found = append(found, finding.RareLabel.With("label", e.Classes[l], "rows", n, "found", right, "false_alarms", said[l]-right, "least", least))
		}
	}
	return found
}
