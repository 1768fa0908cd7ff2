package rowmatch

import (
	"cmp"
	"maps"
	"math"
	"math/bits"
	"slices"

	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/ml/table"
)

// A Sketch tells whether the ids of two tables mean the same rows. Ranges and means cannot: two samples of one population
// have the same, and both may count from 1.
//
// Each column is summarised by a SimHash: a bit is the sign of a sum over all rows, to which each row adds or subtracts,
// depending on its id. Equal columns have equal bits, deleting 1% of the rows flips about 5% of them, and unrelated columns
// agree in half. The terms are the steps from one id to the next (up, down or level), so a sketch ignores scaling,
// logarithms and the format of dates, and two tables do not match just because both are sorted.
type Sketch struct {
	Target  []byte            `json:"target,omitempty"`
	Columns map[string][]byte `json:"columns,omitempty"` // by ml.ColumnKey
}

const (
	sketchColumns = 32
	sketchBits    = 128  // per column, at most
	sketchRows    = 5000 // those with the lowest IDKey, which a notebook's sample of a large table has too
	minAgreement  = 2. / 3
)

// NewSketch summarises a table. ids is the result of UniqueIDs, and target has each row's number or class index. For privacy,
// a column gets one bit per minRows rows, and fewer if most of its steps are the same.
func NewSketch(t Rows, columns []ml.Column, target []float64, ids []string, minRows int) Sketch {
	pairs := neighbours(ids)
	s := Sketch{Columns: map[string][]byte{}}
	steps := make([]float64, len(pairs))
	for k, p := range pairs {
		steps[k] = float64(cmp.Compare(target[p.row], target[p.previous]))
	}
	s.Target = simHash("", pairs, steps, minRows)

	chosen := map[string]int{}
	for j, c := range columns {
		chosen[ml.ColumnKey(c.Name)] = j
	}
	names := slices.Sorted(maps.Keys(chosen))
	names = names[:min(len(names), sketchColumns)]
	byColumn := make([][]float64, len(names))
	for _, p := range pairs {
		row, previous := t.Row(p.row), t.Row(p.previous)
		for i, name := range names {
			j := chosen[name]
			byColumn[i] = append(byColumn[i], step(&columns[j], previous[j], row[j]))
		}
	}
	for i, name := range names {
		if hash := simHash(name, pairs, byColumn[i], minRows); len(hash) > 0 {
			s.Columns[name] = hash
		}
	}
	return s
}

// A pair is a row and the one with the next lower id.
type pair struct {
	row, previous int
	key           uint64 // the IDKey of row
}

func neighbours(ids []string) (pairs []pair) {
	var rows []int
	keys := make([]uint64, len(ids))
	for row, id := range ids {
		if id != "" {
			rows, keys[row] = append(rows, row), IDKey(id)
		}
	}
	slices.SortFunc(rows, func(a, b int) int { return cmp.Compare(keys[a], keys[b]) })
	rows = rows[:min(len(rows), sketchRows)]
	slices.SortFunc(rows, func(a, b int) int { return cmp.Or(len(ids[a])-len(ids[b]), cmp.Compare(ids[a], ids[b])) })
	for k := 1; k < len(rows); k++ {
		pairs = append(pairs, pair{rows[k], rows[k-1], keys[rows[k]]})
	}
	return pairs
}

// step returns the sign of the change between two numbers, or 0 if one is missing. For categories it is 1 if they differ.
func step(c *ml.Column, from, to ml.Value) float64 {
	if c.Text {
		if from.String() == to.String() {
			return 0
		}
		return 1
	}
	x, hasFrom := c.Read(from)
	y, hasTo := c.Read(to)
	if !hasFrom || !hasTo {
		return 0
	}
	return float64(cmp.Compare(y, x))
}

func simHash(name string, pairs []pair, steps []float64, minRows int) []byte {
	if len(steps) == 0 {
		return nil
	}
	_, usual := stat.Mode(steps, nil)
	hash := make([]byte, min(sketchBits, len(steps)/minRows, 2*(len(steps)-int(usual))/minRows)/8)
	mean, salt := stat.Mean(steps, nil), table.Hash(0, name)
	for i := range hash {
		var sums [8]float64
		for k, p := range pairs {
			signs := table.Mix(table.Mix(p.key^salt) + uint64(i))
			for bit := range sums {
				sums[bit] += (steps[k] - mean) * (float64(signs>>bit&1) - 0.5)
			}
		}
		for bit, sum := range sums {
			if sum > 0 {
				hash[i] |= 1 << bit
			}
		}
	}
	return hash
}

// agreement counts equal bits.
type agreement struct{ equal, bits float64 }

func compareBits(a, b []byte) (g agreement) {
	for i := range min(len(a), len(b), sketchBits/8) {
		g.equal += float64(8 - bits.OnesCount8(a[i]^b[i]))
		g.bits += 8
	}
	return g
}

// isLow reports whether the share of equal bits is below minAgreement.
func (g agreement) isLow() bool { return g.equal < minAgreement*g.bits }

// Matches reports whether equal ids mean the same rows in both tables. The targets must agree, and so must the bits of all
// common columns together, far beyond chance. other may be untrusted.
func (s Sketch) Matches(other Sketch) bool {
	const minZ = 4.5 // standard deviations: 3 in a million pairs of unrelated tables
	target := compareBits(s.Target, other.Target)
	all := target
	for name, hash := range s.Columns {
		g := compareBits(hash, other.Columns[name])
		all.equal += g.equal
		all.bits += g.bits
	}
	return !target.isLow() && !all.isLow() && 2*all.equal-all.bits > minZ*math.Sqrt(all.bits)
}

// Differs reports whether the sketches show that a column has other values in the two tables.
func (s Sketch) Differs(other Sketch, column string) bool {
	const minBits = 32 // fewer can disagree because of some deleted rows
	key := ml.ColumnKey(column)
	g := compareBits(s.Columns[key], other.Columns[key])
	return g.bits >= minBits && g.isLow()
}

// IsTooLarge reports whether s has more than NewSketch can produce.
func (s Sketch) IsTooLarge() bool { return len(s.Columns) > sketchColumns }
