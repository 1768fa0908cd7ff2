package metrics

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"caucus/internal/advice"
	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/note"
)

const (
	minDifference = 0.02 // a difference in fewer than 2 of 100 rows matters to nobody
	zSignificant  = 2    // standard errors for a significant difference

	// Calling the best member better than the ensemble takes more standard errors, since the best of several is often just
	// lucky. In a simulation with 3 equal members, the false positive rate was 6 % at z = 2, and 1.4 % at z = 2.5.
	zBestAlone = 2.5

	// A member is ranked only if it answered this share of the rows. Otherwise it may have skipped the hard ones.
	minAnswered = 0.9

	// With fewer rows, even a perfect model may fail to beat the baseline clearly.
	minBaselineRows = 20
)

// ranked returns the members that can be compared, the best first.
func (b *Accumulator) ranked() []*scorer {
	ranked := slices.DeleteFunc(slices.Clone(b.members), func(m *scorer) bool { return m.rows == 0 || m.rows < minAnswered*b.joint.rows })
	slices.SortStableFunc(ranked, func(x, y *scorer) int { return cmp.Compare(y.gain(b.joint), x.gain(b.joint)) })
	return ranked
}

// matters reports whether a difference from the ensemble prediction's mean loss is large enough to show.
func (b *Accumulator) matters(difference float64) bool {
	if len(b.classes) == 0 {
		return math.Abs(difference) > minDifference*b.joint.mean()
	}
	return math.Abs(difference) > minDifference
}

// verdict says which member is best, and whether the ensemble is significantly better or worse. A lone member gets none.
func (b *Accumulator) verdict(ranked []*scorer) note.List {
	switch {
	case 2*b.unknown > b.rows:
		return note.List{note.WrongColumn.With()}
	case b.joint.rows == 0:
		return note.List{note.Nothing.With()}
	case len(b.classes) > 0 && b.constantBaseline().Accuracy == 1 && len(ranked) < 2:
		return note.List{note.OneAnswer.With()}
	case len(ranked) < 2:
		return b.adviseChoice()
	}
	best := ranked[0]
	found := note.List{note.Best.With("member", best.name)}
	if slices.ContainsFunc(ranked[1:], func(m *scorer) bool { return best.lead(m) <= zSignificant }) {
		found[0] = note.NoBest.With()
	}
	if !slices.ContainsFunc(ranked, func(m *scorer) bool { return m.lead(b.joint) >= -zSignificant }) {
		found = append(found, note.TeamIsBest.With())
	} else if best.lead(b.joint) > zBestAlone {
		found = append(found, note.AloneIsBest.With("member", best.name))
	}
	return append(found, b.adviseChoice()...)
}

// baselineVerdict says if no member or ensemble is clearly better than the baseline. The AUC and R² count too, since a
// rare class or a weak signal hardly shows in the accuracy or the MAE. It uses only figures that the leaderboard shows:
// a paired test could reveal a small count of the confusion matrix.
func (b *Accumulator) baselineVerdict(e api.Evaluation) note.List {
	isNumber := e.Always.Number != nil
	isConstant := e.Always.Accuracy == 1 || isNumber && e.Always.Number.Error == 0
	if e.Joint.Counted < minBaselineRows || isConstant || 2*b.unknown > b.rows {
		return nil
	}
	if e.Joint.AUCRange != nil && e.Joint.AUCRange[0] > 0.5 {
		return nil
	}
	scores := append(slices.Clone(e.Members), e.Joint)
	for _, optional := range []*api.Score{e.Anyone, e.Mean} {
		if optional != nil {
			scores = append(scores, *optional)
		}
	}
	beatsBaseline := func(s api.Score) bool {
		if s.Number == nil || !isNumber {
			return s.Low > e.Always.Accuracy
		}
		// Rows × R² is at most the squared z-score of the correlation between predictions and targets.
		isCorrelated := float64(s.Counted)*s.Number.R2 > zSignificant*zSignificant
		return isCorrelated || s.Number.High < e.Always.Number.Error
	}
	if slices.ContainsFunc(scores, beatsBaseline) {
		return nil
	}
	return note.List{note.NoBetter.With()}
}

// adviseChoice recommends --for me or --for anyone if that scores significantly better on these rows.
func (b *Accumulator) adviseChoice() note.List {
	audience, ensemble := api.ForMe, b.personal
	if b.anyone.loss < b.personal.loss {
		audience, ensemble = api.ForAnyone, b.anyone
	}
	if ensemble.lead(b.joint) <= zSignificant || ensemble.gain(b.joint) <= minDifference*ensemble.mean() {
		return nil
	}
	score := ensemble.mean()
	if len(b.classes) > 0 {
		score = 1 - score
	}
	fix := advice.ForMe
	if audience == api.ForAnyone {
		fix = advice.ForAnyone
	}
	return note.List{note.ChooseFor.With("for", audience, "number", len(b.classes) == 0, "score", score).WithFix(fix)}
}

// Rare reports the ensemble prediction's true and false positives for rare labels, which accuracy hides. For privacy, the
// sentences give no row count below minRows.
func Rare(e api.Evaluation, minRows int) (found note.List) {
	for l, label := range e.Classes {
		rows, right, falseAlarms := countsOf(e.Confusion, l)
		switch {
		case rows == 0 || 2*rows*len(e.Classes) >= e.Joint.Counted || len(found) == ml.MaxNamedColumns:
		case rows < minRows:
			found = append(found, note.TooRare.With("label", label, "least", minRows))
		default:
			values := []any{"label", label, "rows", rows, "found", right, "false_alarms", falseAlarms, "least", minRows}
			if known, anyone, alarms := countsOf(e.ConfusionAnyone, l); known > 0 && anyone != right {
				values = append(values, "anyone", true, "found_anyone", anyone, "false_alarms_anyone", alarms)
			}
			if names := unmeasuredVoters(e); names != nil {
				values = append(values, "without", phrase.NamesAnd(names))
			}
			found = append(found, note.RareLabel.With(values...))
		}
	}
	return found
}

// MergeRare returns one note for the findings of Rare.
func MergeRare(found note.List) note.List {
	if len(found) < 2 {
		return found
	}
	var labels, recalls []string
	for _, n := range found {
		labels = append(labels, fmt.Sprint(n.Values["label"]))
		recalls = append(recalls, fmt.Sprint(n.Values["found"], " of ", n.Values["rows"]))
	}
	return note.List{note.RareLabels.With("labels", labels, "recalls", recalls, "without", found[0].Values["without"])}
}

// countsOf returns a label's number of rows, true positives and false positives.
func countsOf(confusion [][]int, label int) (rows, found, falseAlarms int) {
	for right, counts := range confusion {
		for predicted, n := range counts {
			if right == label {
				rows += n
			}
			if predicted == label && right == label {
				found += n
			} else if predicted == label {
				falseAlarms += n
			}
		}
	}
	return rows, found, falseAlarms
}

// unmeasuredVoters names the members that influence the ensemble's predictions in normal use, but had no vote scored in e.
func unmeasuredVoters(e api.Evaluation) (names []string) {
	for _, s := range e.Members {
		if s.Counted == 0 && (s.Counts >= minDifference || s.CountsAnyone != nil && *s.CountsAnyone >= minDifference) {
			names = append(names, s.Name)
		}
	}
	return names
}
