package compare

import (
	"crypto/sha256"
	"math"
	"math/bits"
	"slices"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/ml/dataset"
)

// A Signature tells whether the columns of two wide matrices mean the same, such as the words of a vectorizer. Ranges
// cannot, since all such columns have about the same. It is a SimHash of one statistic of the columns: a bit is the sign
// of a sum, to which each column adds or subtracts its value. Unrelated columns agree in half of the bits.
//
// At most one field is set, and only if two halves of the table agree about that statistic, as another sample would.
type Signature struct {
	Frequency []byte `json:"frequency,omitempty"` // how often a column is not 0
	Size      []byte `json:"size,omitempty"`      // its mean where it is not 0, if all columns are about equally frequent
}

const (
	signatureBytes      = sha256.Size
	signatureCells      = 2_000_000 // of a larger table, a sample of rows is read
	minSignatureColumns = 50

	// Limits for the correlation of a statistic between the two halves.
	minFrequencyReliability = 0.5
	minSizeReliability      = 0.3
	maxNoiseReliability     = 0.2

	maxChanceAgreement = 0.575 // share of equal bits, 2.4 standard deviations above a half
)

// NewSignature returns the signature of a table, or the zero value unless the model has many columns without names.
func NewSignature(columns []ml.Column, t *dataset.Dataset) Signature {
	if len(columns) < minSignatureColumns || !AreUnnamed(columns) {
		return Signature{}
	}
	positions := map[string]int{}
	for j, c := range columns {
		positions[c.Name] = j
	}
	counts := make([]columnCounts, len(columns))
	step := 1 + t.Len()*len(columns)/signatureCells
	for i := 0; i < t.Len(); i += step {
		for k, cell := range t.Row(i) {
			j, isUsed := positions[t.Columns[k].Name]
			if x, _ := cell.Number(); isUsed && x != 0 {
				counts[j].add(x, i/step)
			}
		}
	}
	frequencies, reliability := measure(counts, columnCounts.frequency, centred)
	if reliability >= minFrequencyReliability {
		return Signature{Frequency: simHash(columns, frequencies)}
	}
	sizes, sizeReliability := measure(counts, columnCounts.size, ranks)
	if reliability < maxNoiseReliability && sizeReliability >= minSizeReliability {
		return Signature{Size: simHash(columns, sizes)}
	}
	return Signature{}
}

// columnCounts sums up the values of one column that are not 0, in two halves.
type columnCounts struct {
	byRow      [2]float64 // how many are in even and in odd rows
	count, sum [2]float64 // the values take turns, so that a rare column is in both halves
}

func (c *columnCounts) add(x float64, row int) {
	c.byRow[row%2]++
	turn := int(c.count[0] - c.count[1])
	c.count[turn]++
	c.sum[turn] += x
}

// frequency returns the statistic of each half, and that of both together. The root evens out the noise of counts.
func (c columnCounts) frequency() (first, second, both float64) {
	return math.Sqrt(c.byRow[0]), math.Sqrt(c.byRow[1]), math.Sqrt(c.byRow[0] + c.byRow[1])
}

// size is like frequency. It is NaN without values.
func (c columnCounts) size() (first, second, both float64) {
	return c.sum[0] / c.count[0], c.sum[1] / c.count[1], (c.sum[0] + c.sum[1]) / (c.count[0] + c.count[1])
}

// measure returns a normalised statistic of each column, and its correlation between the halves, or 0 if that is undefined.
func measure(counts []columnCounts, statistic func(columnCounts) (a, b, both float64), normalise func([]float64) []float64) ([]float64, float64) {
	first := make([]float64, len(counts))
	second := make([]float64, len(counts))
	both := make([]float64, len(counts))
	for j, c := range counts {
		first[j], second[j], both[j] = statistic(c)
	}
	reliability := stat.Correlation(normalise(first), normalise(second), nil)
	if math.IsNaN(reliability) {
		reliability = 0
	}
	return normalise(both), reliability
}

// centred subtracts the mean from the values, in place.
func centred(values []float64) []float64 {
	floats.AddConst(-values[0], values) // equal values become exactly 0, which their rounded mean would not do
	floats.AddConst(-stat.Mean(values, nil), values)
	return values
}

// ranks returns the rank of each value, centred on 0. Ties share their mean rank, and NaN gets 0.
func ranks(values []float64) []float64 {
	list := make([]float64, len(values))
	sorted := slices.DeleteFunc(slices.Sorted(slices.Values(values)), math.IsNaN)
	for j, x := range values {
		if !math.IsNaN(x) {
			lower, _ := slices.BinarySearch(sorted, x)
			notHigher, _ := slices.BinarySearch(sorted, math.Nextafter(x, math.Inf(1)))
			list[j] = float64(lower + notHigher - len(sorted))
		}
	}
	return list
}

// simHash projects one value per column on random directions, which depend only on the columns' names, and keeps the signs.
func simHash(columns []ml.Column, values []float64) []byte {
	var sums [8 * signatureBytes]float64
	for j, c := range columns {
		signs := sha256.Sum256([]byte(c.Name))
		for bit := range sums {
			sign := 2*float64(signs[bit/8]>>(bit%8)&1) - 1
			sums[bit] += sign * values[j]
		}
	}
	hash := make([]byte, signatureBytes)
	for bit, sum := range sums {
		if sum > 0 {
			hash[bit/8] |= 1 << (bit % 8)
		}
	}
	return hash
}

// IsUnrelatedTo reports whether two signatures have the same statistic, and agree no more than by chance. Opposite
// ones are related: the two parts of one centred table have them. other may be untrusted input.
func (s Signature) IsUnrelatedTo(other Signature) bool {
	return agreeByChance(s.Frequency, other.Frequency) || agreeByChance(s.Size, other.Size)
}

func agreeByChance(a, b []byte) bool {
	if len(a) != signatureBytes || len(b) != signatureBytes {
		return false
	}
	differing := 0
	for i := range signatureBytes {
		differing += bits.OnesCount8(a[i] ^ b[i])
	}
	share := float64(differing) / (8 * signatureBytes)
	return max(share, 1-share) <= maxChanceAgreement
}
