package metrics

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/addon/evaluate/finding"
	"caucus/node/api"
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
	for l, label := range e.Classes {
		rows, right, falseAlarms := countsOf(e.Confusion, l)
		switch {
		case rows == 0 || 2*rows*len(e.Classes) >= e.Joint.Counted || len(found) == ml.MostNamed:
		case rows < least:
			found = append(found, finding.TooRare.With("label", label, "least", least))
		default:
			values := []any{"label", label, "rows", rows, "found", right, "false_alarms", falseAlarms, "least", least}
			if known, anyone, alarms := countsOf(e.ConfusionAnyone, l); known > 0 && anyone != right {
				values = append(values, "anyone", true, "found_anyone", anyone, "false_alarms_anyone", alarms)
			}
			if names := unmeasuredVoters(e); names != nil {
				values = append(values, "without", strings.Join(names, " and "))
			}
			found = append(found, finding.RareLabel.With(values...))
		}
	}
	return found
}

// countsOf returns how many rows have a label, how many of these were found, and how many others got it by mistake.
func countsOf(confusion [][]int, label int) (rows, found, falseAlarms int) {
	for right, counts := range confusion {
		for said, n := range counts {
			if right == label {
				rows += n
			}
			if said == label && right == label {
				found += n
			} else if said == label {
				falseAlarms += n
			}
		}
	}
	return rows, found, falseAlarms
}

// unmeasuredVoters names the members who take part in real answers, and not in the joint answers of a scoreboard.
func unmeasuredVoters(e api.Evaluation) (names []string) {
	for _, s := range e.Members {
		if s.Counted == 0 && (s.Counts >= small || s.CountsAnyone != nil && *s.CountsAnyone >= small) {
			names = append(names, s.Name)
		}
	}
	return names
}
