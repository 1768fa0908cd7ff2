package compare

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/node/vote/weight"
)

// A Mismatch records that a member's labels or numbers seem to mean something different from this node's.
type Mismatch struct {
	Text     string `json:"text"`                // message, shown after the member's name
	Swapped  bool   `json:"stops,omitempty"`     // the member's labels are swapped, so its vote does not count
	FromFile bool   `json:"from_file,omitempty"` // a test file showed it, and not this node's rows

	Says, Where string `json:",omitempty"` // an example of a swap: it predicts Says where the true label is Where
}

// minFactor is how many times too high or too low a member's predictions must be before a different unit is suspected.
const minFactor = 1.5

// familiarRows returns the evaluation rows that a voter answered and that resemble its training data.
func familiarRows(set weight.ValidationSet, voter int) weight.ValidationSet {
	return slices.DeleteFunc(slices.Clone(set), func(row weight.Row) bool {
		return row.Votes[voter].Abstain != "" || !row.IsNear(voter)
	})
}

// fitsBetter reports whether rescaling or relabelling a member's predictions clearly repairs them. The per-row errors must
// drop significantly, and by more than half. zScore, which measures how well the repaired predictions follow the truth,
// must be significant too.
func fitsBetter(before, after []float64, zScore float64) bool {
	gains := floats.SubTo(make([]float64, len(after)), before, after)
	return len(gains) >= weight.MinRows/2 && floats.Sum(after) < maxErrorRatio*floats.Sum(before) &&
		weight.ZScore(gains) > minZScore && zScore > minZScore
}

// CheckScale checks whether a voter's numbers correlate with the true ones, but on another scale. That only causes a
// warning, since valid tables can also differ in this way.
func CheckScale(set weight.ValidationSet, voter int, target string) Mismatch {
	set = familiarRows(set, voter)
	var predicted, truth, before, after []float64
	for _, row := range set {
		predicted, truth = append(predicted, row.Votes[voter].Number), append(truth, row.Number)
	}
	times := floats.Sum(predicted) / floats.Sum(truth)
	for k, x := range predicted {
		before = append(before, math.Abs(x-truth[k]))
		after = append(after, math.Abs(x/times-truth[k]))
	}
	zScore := stat.Correlation(predicted, truth, nil) * math.Sqrt(float64(len(set)))
	if !(times > 0) || math.Abs(math.Log(times)) < math.Log(minFactor) || !fitsBetter(before, after, zScore) {
		return Mismatch{}
	}
	way := "higher"
	if times < 1 {
		way, times = "lower", 1/times
	}
	const text = "predicts %s values of %s than yours for the same rows, by a factor of %s. If the units differ, convert one table."
	return Mismatch{Text: fmt.Sprintf(text, way, cmp.Or(target, "the target"), ml.Round(times, times))}
}

// CheckSwappedClasses checks whether a voter's labels are swapped: whether a permutation of them fits the true labels
// clearly better.
func CheckSwappedClasses(set weight.ValidationSet, voter int, labels []string, known []int) Mismatch {
	set = slices.DeleteFunc(familiarRows(set, voter), func(row weight.Row) bool { return !slices.Contains(known, row.Label) })
	pairs := pairLabels(set, voter)
	var before, after []float64
	for _, row := range set {
		predicted := row.Votes[voter].Label
		before = append(before, zeroOneLoss(predicted == row.Label))
		after = append(after, zeroOneLoss(slices.Contains(pairs, pair{predicted, row.Label})))
	}
	pairs = slices.DeleteFunc(pairs, func(p pair) bool { return p.predicted == p.truth })
	if !isSwap(pairs) || !fitsBetter(before, after, pairsZScore(set, voter, pairs)) {
		return Mismatch{}
	}
	return swapDoubt(labels, pairs)
}

// IsInverted reports whether the 95% confidence interval of a binary AUC lies far below 0.5. That finds swapped classes
// which CheckSwappedClasses misses, as when one class is rare. The interval may be nil.
func IsInverted(aucRange []float64) bool { return len(aucRange) == 2 && aucRange[1] < maxInvertedAUC }

// Inverted returns the Mismatch about a member that swaps the team's two classes.
func Inverted(labels []string) Mismatch { return swapDoubt(labels, []pair{{0, 1}, {1, 0}}) }

func swapDoubt(labels []string, pairs []pair) Mismatch {
	says := []string{fmt.Sprintf("predicts %.40s where your rows have %.40s", labels[pairs[0].predicted], labels[pairs[0].truth])}
	if len(pairs) > 1 {
		says = append(says, fmt.Sprintf("%.40s where they have %.40s", labels[pairs[1].predicted], labels[pairs[1].truth]))
	}
	text := strings.Join(says, ", and ") + ". Are its class labels swapped?"
	return Mismatch{Text: text, Swapped: true, Says: labels[pairs[0].predicted], Where: labels[pairs[0].truth]}
}

// isSwap reports whether the confused labels overlap, as in predicting A for B, and B for A. If not, the member may just
// have other data: a model trained mostly on very bad and very good wines predicts 3 for 5, and 8 for 7.
func isSwap(pairs []pair) bool {
	return slices.ContainsFunc(pairs, func(p pair) bool {
		return slices.ContainsFunc(pairs, func(other pair) bool { return other.truth == p.predicted })
	})
}

func zeroOneLoss(isRight bool) float64 {
	if isRight {
		return 0
	}
	return 1
}

// pairsZScore tests whether the given (predicted, true) pairs occur more often than by chance, and returns the z-score. It
// uses only the rows whose prediction appears in a pair, so that a constant prediction does not look like swapped labels.
func pairsZScore(set weight.ValidationSet, voter int, pairs []pair) float64 {
	predicted, truth, n, hits := map[int]float64{}, map[int]float64{}, 0.0, 0.0
	for _, row := range set {
		got := pair{row.Votes[voter].Label, row.Label}
		if slices.ContainsFunc(pairs, func(p pair) bool { return p.predicted == got.predicted }) {
			predicted[got.predicted]++
			truth[got.truth]++
			n++
			hits += 1 - zeroOneLoss(slices.Contains(pairs, got))
		}
	}
	variance := 0.0
	for _, p := range pairs {
		chance := truth[p.truth] / n
		hits -= predicted[p.predicted] * chance
		variance += predicted[p.predicted] * chance * (1 - chance)
	}
	return hits / math.Sqrt(variance)
}

// A pair is a predicted label and the true one: a cell of the confusion matrix.
type pair struct{ predicted, truth int }

// pairLabels greedily matches a voter's predicted labels one-to-one with true labels, the most frequent pair first.
func pairLabels(set weight.ValidationSet, voter int) (pairs []pair) {
	counts := map[pair]int{}
	for _, row := range set {
		counts[pair{row.Votes[voter].Label, row.Label}]++
	}
	for _, p := range slices.SortedFunc(maps.Keys(counts), func(a, b pair) int {
		return cmp.Or(counts[b]-counts[a], a.predicted-b.predicted, a.truth-b.truth)
	}) {
		if !slices.ContainsFunc(pairs, func(taken pair) bool { return taken.predicted == p.predicted || taken.truth == p.truth }) {
			pairs = append(pairs, p)
		}
	}
	return pairs
}
