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

// A Doubt records that a member's labels or numbers seem to mean something different from this node's.
type Doubt struct {
	Text  string `json:"text"`            // message, shown after the member's name
	Stops bool   `json:"stops,omitempty"` // the member's labels are swapped, so its vote does not count
	Coded bool   `json:"coded,omitempty"` // the member uses other label codes, so it counts only with --for anyone

	Says, Where string `json:",omitempty"` // an example of a swap: it predicts Says where the true label is Where
}

// minFactor is the smallest ratio between two members' numbers that is reported.
const leastFactor = 1.5

// familiarRows returns the exam rows that a voter answered and that resemble its training data.
func whereItHasRows(exam weight.Exam, voter int) weight.Exam {
	return slices.DeleteFunc(slices.Clone(exam), func(row weight.Row) bool {
		return row.Votes[voter].Abstain != "" || row.Near[voter] < nearEnough
	})
}

// fitsBetter reports whether converting a member's answers more than halves their errors, significantly, and the converted
// answers correlate with the truth. It takes each row's error before and after, and the z-score of that correlation.
func fitsBetter(asTheyAre, translated []float64, follows float64) bool {
	gains := floats.SubTo(make([]float64, len(translated)), asTheyAre, translated)
	return len(gains) >= weight.LeastRows/2 && floats.Sum(translated) < errorLeft*floats.Sum(asTheyAre) &&
		weight.StandardErrors(gains) > clearly && follows > clearly
}

// Numbers checks whether a voter's numbers correlate with the true ones, but on another scale. That only causes a warning,
// since valid tables can also differ in this way.
func Numbers(exam weight.Exam, voter int, target string) Doubt {
	exam = whereItHasRows(exam, voter)
	var said, right, asTheyAre, translated []float64
	for _, row := range exam {
		said, right = append(said, row.Votes[voter].Number), append(right, row.Number)
	}
	times := floats.Sum(said) / floats.Sum(right)
	for k, x := range said {
		asTheyAre = append(asTheyAre, math.Abs(x-right[k]))
		translated = append(translated, math.Abs(x/times-right[k]))
	}
	follows := stat.Correlation(said, right, nil) * math.Sqrt(float64(len(exam)))
	if !(times > 0) || math.Abs(math.Log(times)) < math.Log(leastFactor) || !fitsBetter(asTheyAre, translated, follows) {
		return Doubt{}
	}
	way := "higher"
	if times < 1 {
		way, times = "lower", 1/times
	}
	const text = "has %s numbers for %s than you, for the same rows: by a factor of %s. If that is another unit, one of you must convert it."
	return Doubt{Text: fmt.Sprintf(text, way, cmp.Or(target, "the answer"), ml.Round(times, times))}
}

// Labels checks whether a voter's labels are swapped: whether a permutation of them fits the true labels clearly better.
func Labels(exam weight.Exam, voter int, labels []string, known []int) Doubt {
	exam = slices.DeleteFunc(whereItHasRows(exam, voter), func(row weight.Row) bool { return !slices.Contains(known, row.Label) })
	pairs := pairLabels(exam, voter)
	var asTheyAre, translated []float64
	for _, row := range exam {
		said := row.Votes[voter].Label
		asTheyAre = append(asTheyAre, wrong(said == row.Label))
		translated = append(translated, wrong(slices.Contains(pairs, pair{said, row.Label})))
	}
	pairs = slices.DeleteFunc(pairs, func(p pair) bool { return p.said == p.right })
	if !isExchange(pairs) || !fitsBetter(asTheyAre, translated, follows(exam, voter, pairs)) {
		return Doubt{}
	}
	says := []string{fmt.Sprintf("says %.40s where your rows have %.40s", labels[pairs[0].said], labels[pairs[0].right])}
	if len(pairs) > 1 {
		says = append(says, fmt.Sprintf("%.40s where they have %.40s", labels[pairs[1].said], labels[pairs[1].right]))
	}
	text := strings.Join(says, ", and ") + ". Are its labels the other way round? Until you use the same ones, it does not count here."
	return Doubt{Text: text, Stops: true, Says: labels[pairs[0].said], Where: labels[pairs[0].right]}
}

// isSwap reports whether some label is the predicted one in one pair and the true one in another. If not, the member may
// just have other data: a model trained mostly on very bad and very good wines predicts 3 for 5, and 8 for 7.
func isExchange(pairs []pair) bool {
	return slices.ContainsFunc(pairs, func(p pair) bool {
		return slices.ContainsFunc(pairs, func(other pair) bool { return other.right == p.said })
	})
}

func wrong(isRight bool) float64 {
	if isRight {
		return 0
	}
	return 1
}

// pairsZScore returns by how many standard errors the pairs occur more often than by chance, among the rows where the voter
// predicts one of their labels. A constant prediction therefore does not count as swapped labels.
func follows(exam weight.Exam, voter int, pairs []pair) float64 {
	said, right, n, hits := map[int]float64{}, map[int]float64{}, 0.0, 0.0
	for _, row := range exam {
		got := pair{row.Votes[voter].Label, row.Label}
		if slices.ContainsFunc(pairs, func(p pair) bool { return p.said == got.said }) {
			said[got.said]++
			right[got.right]++
			n++
			hits += 1 - wrong(slices.Contains(pairs, got))
		}
	}
	variance := 0.0
	for _, p := range pairs {
		chance := right[p.right] / n
		hits -= said[p.said] * chance
		variance += said[p.said] * chance * (1 - chance)
	}
	return hits / math.Sqrt(variance)
}

// A pair is a predicted label and the true one: a cell of the confusion matrix.
type pair struct{ said, right int }

// pairLabels greedily matches a voter's predicted labels one-to-one with true labels, the most frequent pair first.
func pairLabels(exam weight.Exam, voter int) (pairs []pair) {
	counts := map[pair]int{}
	for _, row := range exam {
		counts[pair{row.Votes[voter].Label, row.Label}]++
	}
	for _, p := range slices.SortedFunc(maps.Keys(counts), func(a, b pair) int {
		return cmp.Or(counts[b]-counts[a], a.said-b.said, a.right-b.right)
	}) {
		if !slices.ContainsFunc(pairs, func(taken pair) bool { return taken.said == p.said || taken.right == p.right }) {
			pairs = append(pairs, p)
		}
	}
	return pairs
}
