package heldout

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/train"
)

// positions numbers the rows of a table in key order, so that members agree on positions however their files are sorted.
type positions struct {
	rows []int    // the row at each position
	of   []int    // the position of each row
	keys []uint64 // the key of each row
}

func newPositions(t *dataset.Dataset) positions {
	p := positions{make([]int, t.Len()), make([]int, t.Len()), t.Keys()}
	for row := range p.rows {
		p.rows[row] = row
	}
	slices.SortFunc(p.rows, func(a, b int) int { return cmp.Compare(p.keys[a], p.keys[b]) })
	for position, row := range p.rows {
		p.of[row] = position
	}
	return p
}

// TableDigest returns a hash of the keys of all rows, whatever their order.
func TableDigest(t *dataset.Dataset) []byte {
	var sum, xor uint64
	for _, key := range t.Keys() {
		sum, xor = sum+key, xor^key
	}
	hash := sha256.Sum256(binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(nil, sum), xor))
	return hash[:]
}

// OrderDigest hashes the target column in file order: labels and y, or numbers. It returns nil if the order could be
// guessed. For numbers it hashes only whether each rises or falls, so the saved precision does not matter.
func OrderDigest(t *dataset.Dataset) []byte {
	steps := make([]byte, t.Len())
	for i := 1; i < len(steps); i++ {
		if t.Numbers != nil {
			steps[i] = byte(cmp.Compare(t.Numbers[i], t.Numbers[i-1]))
		} else {
			steps[i] = byte(cmp.Compare(t.Y[i], t.Y[i-1]))
		}
	}
	if !isIrregular(steps) {
		return nil
	}
	if t.Numbers != nil {
		hash := sha256.Sum256(steps)
		return hash[:]
	}
	keys, hash := make([][]byte, len(t.Labels)), sha256.New()
	for l, label := range t.Labels {
		keys[l] = fmt.Appendf(nil, "%q", ml.LabelKey(label))
	}
	for _, y := range t.Y {
		hash.Write(keys[y])
	}
	return hash.Sum(nil)
}

// isIrregular reports whether a sequence of answers is too irregular to be guessed or shared by coincidence. steps has the
// sign of each change. In a sorted or periodic file, the runs of equal answers repeat earlier runs.
func isIrregular(steps []byte) bool {
	const longestPattern = 50 // longest period to check, in runs
	const minSurprises = 20   // runs that must break the pattern; two equally common labels need about 75 rows
	type run struct {
		step   byte
		length int
	}
	var runs []run
	for _, step := range steps {
		if step != 0 || runs == nil {
			runs = append(runs, run{step: step})
		}
		runs[len(runs)-1].length++
	}
	for pattern := 1; pattern <= longestPattern; pattern++ {
		surprises := min(pattern, len(runs)) / 2
		for i := pattern; i < len(runs) && surprises < minSurprises; i++ {
			if runs[i] != runs[i-pattern] {
				surprises++
			}
		}
		if surprises < minSurprises {
			return false
		}
	}
	return true
}

// Spare returns the indexes of the columns that a model is known not to rely on, for team.Card. These are the columns that
// t lacks and, if the model can be refitted, those with low explained variance and low permutation importance.
func Spare(model ml.Model, t *dataset.Dataset) (spare []int) {
	const little = 0.1
	card, relies := model.Card(), map[string]bool{}
	fitted, _ := model.(*train.Model)
	for _, c := range t.Columns {
		relies[c.Name] = !fitted.LearntFrom(t) || c.Tells == 0 || c.Tells >= 100*little // 0 means not measured
	}
	for k, name := range card.Facts.Relied() {
		relies[name] = relies[name] || card.Facts.Relies[k].Loss >= little
	}
	for j, c := range card.Columns {
		if !relies[c.Name] {
			spare = append(spare, j)
		}
	}
	return spare
}
