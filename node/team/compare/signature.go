package compare

import (
	"crypto/sha256"
	"math"
	"math/bits"
	"slices"

	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/ml/dataset"
)

// A Signature tells whether the columns of two wide matrices mean the same, such as the words of a vectorizer. Ranges
// cannot, since all such columns have about the same. Each field is a SimHash of how the columns rank in one statistic: a
// bit is the sign of a sum to which each column adds or subtracts its rank. Unrelated rankings agree in half of the bits.
// A field is nil if two halves of the table disagree about the ranking, so that another sample would as well.
type Signature struct {
	Frequency []byte `json:"frequency,omitempty"` // how often a column is not 0
	Size      []byte `json:"size,omitempty"`      // its mean where it is not 0
}

const (
	signatureBytes      = sha256.Size
	signatureCells      = 2_000_000 // of a larger table, a sample of rows is read
	minSignatureColumns = 50
	minReliability      = 0.3   // rank correlation between the halves; two whole tables then agree in about two thirds of the bits
	maxChanceAgreement  = 0.575 // share of equal bits, 2.4 standard deviations above a half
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
	return Signature{
		Frequency: hashIfReliable(columns, counts, columnCounts.frequency),
		Size:      hashIfReliable(columns, counts, columnCounts.size),
	}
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

// frequency returns the statistic of each half, and that of both together.
func (c columnCounts) frequency() (first, second, both float64) {
	return c.byRow[0], c.byRow[1], c.byRow[0] + c.byRow[1]
}

// size is like frequency. It is NaN without values.
func (c columnCounts) size() (first, second, both float64) {
	return c.sum[0] / c.count[0], c.sum[1] / c.count[1], (c.sum[0] + c.sum[1]) / (c.count[0] + c.count[1])
}

// hashIfReliable returns the SimHash of the columns' ranks in a statistic, or nil if its halves disagree.
func hashIfReliable(columns []ml.Column, counts []columnCounts, statistic func(columnCounts) (a, b, both float64)) []byte {
	first := make([]float64, len(counts))
	second := make([]float64, len(counts))
	both := make([]float64, len(counts))
	for j, c := range counts {
		first[j], second[j], both[j] = statistic(c)
	}
	if reliability := stat.Correlation(ranks(first), ranks(second), nil); !(reliability >= minReliability) {
		return nil
	}
	return simHash(columns, ranks(both))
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

// IsUnrelatedTo reports whether two signatures can be compared, and agree no more than by chance in any statistic.
// Opposite rankings are related: the two halves of one centred table have them. other may be untrusted input.
func (s Signature) IsUnrelatedTo(other Signature) bool {
	isCompared := false
	for _, pair := range [][2][]byte{{s.Frequency, other.Frequency}, {s.Size, other.Size}} {
		if len(pair[0]) != signatureBytes || len(pair[1]) != signatureBytes {
			continue
		}
		differing := 0
		for i := range signatureBytes {
			differing += bits.OnesCount8(pair[0][i] ^ pair[1][i])
		}
		share := float64(differing) / (8 * signatureBytes)
		if max(share, 1-share) > maxChanceAgreement {
			return false
		}
		isCompared = true
	}
	return isCompared
}
