package rowmatch

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode"

	"caucus/ml"
	"caucus/ml/table"
)

// TableDigest returns a hash of the keys of all rows, whatever their order.
func TableDigest(keys []uint64) []byte {
	var sum, xor uint64
	for _, key := range keys {
		sum, xor = sum+key, xor^key
	}
	hash := sha256.Sum256(binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(nil, sum), xor))
	return hash[:]
}

// OrderDigest hashes the target column in file order. Only those who have the same column can compute the result, so it
// serves as their shared secret. It returns nil if the column could be guessed, as when it is sorted. For classification, y
// has indexes into labels. For regression, it hashes only whether each number is above, below or equal to the one before,
// so the number of digits in the file hardly matters.
func OrderDigest(labels []string, y []int, numbers []float64) []byte {
	steps := make([]byte, len(y)+len(numbers))
	for i := 1; i < len(steps); i++ {
		if numbers != nil {
			steps[i] = byte(cmp.Compare(numbers[i], numbers[i-1]))
		} else {
			steps[i] = byte(cmp.Compare(y[i], y[i-1]))
		}
	}
	if !isIrregular(steps) {
		return nil
	}
	if numbers != nil {
		hash := sha256.Sum256(steps)
		return hash[:]
	}
	keys, hash := make([][]byte, len(labels)), sha256.New()
	for l, label := range labels {
		keys[l] = fmt.Appendf(nil, "%q", ml.LabelKey(label))
	}
	for _, l := range y {
		hash.Write(keys[l])
	}
	return hash.Sum(nil)
}

// PersonDigest hashes each id with its target, whatever the order of the rows. It skips rows without an id. Like OrderDigest,
// it returns nil if somebody who knows the ids could guess the targets.
func PersonDigest(ids, labels []string, y []int, numbers []float64) []byte {
	var rows []int
	for row, id := range ids {
		if id != "" {
			rows = append(rows, row)
		}
	}
	slices.SortFunc(rows, func(a, b int) int {
		byID := compareIDs(ids[a], ids[b])
		if numbers != nil {
			return cmp.Or(byID, cmp.Compare(numbers[a], numbers[b]))
		}
		return cmp.Or(byID, y[a]-y[b])
	})
	if numbers != nil {
		numbers = table.Pick(numbers, rows)
	} else {
		y = table.Pick(y, rows)
	}
	text := OrderDigest(labels, y, numbers)
	if text == nil {
		return nil
	}
	for _, row := range rows {
		text = append(append(text, ids[row]...), 0)
	}
	for _, x := range numbers { // OrderDigest has only their ranking. Parsers may differ in the last digits of a float64.
		text = binary.LittleEndian.AppendUint32(text, math.Float32bits(float32(x)))
	}
	hash := sha256.Sum256(text)
	return hash[:]
}

// compareIDs sorts P9 before P10. Otherwise a pattern in the targets of numbered persons would look irregular.
func compareIDs(a, b string) int {
	stemA := strings.TrimRightFunc(a, unicode.IsDigit)
	stemB := strings.TrimRightFunc(b, unicode.IsDigit)
	return cmp.Or(strings.Compare(stemA, stemB), len(a)-len(b), strings.Compare(a, b))
}

// isIrregular reports whether a target column is too irregular to be guessed, or to match another by chance. Sorted
// (AAABBB) and periodic (ABCABC) columns are not. steps has the sign of the change from each row to the next.
func isIrregular(steps []byte) bool {
	const longestPattern = 50 // longest repeating pattern to look for, in runs; a run is consecutive rows with one target
	const minSurprises = 20   // this many runs must break every pattern; with two balanced labels that takes about 75 rows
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

// ColumnDigest hashes the cells of the named columns in file order. It returns "" if a column is missing or order is nil.
// order, the result of OrderDigest, is the HMAC key, so only those who have the target column can compute the hash. member,
// the node's id, is a salt: without it, equal hashes in different teams would reveal that they use the same table.
func ColumnDigest(t Rows, columns []ml.Column, names []string, order []byte, member string) string {
	const maxRows = 5000 // sampled evenly from the table
	if order == nil {
		return ""
	}
	indexOf := map[string]int{}
	for j, c := range columns {
		indexOf[ml.ColumnKey(c.Name)] = j
	}
	var keys []string
	for _, name := range names {
		if _, ok := indexOf[ml.ColumnKey(name)]; !ok {
			return ""
		}
		keys = append(keys, ml.ColumnKey(name))
	}
	slices.Sort(keys)
	keys = slices.Compact(keys)
	mac := hmac.New(sha256.New, order)
	fmt.Fprintf(mac, "%q", member)
	for row := 0; row < t.Len(); row += 1 + t.Len()/maxRows {
		cells := t.Row(row)
		for _, key := range keys {
			fmt.Fprintf(mac, "%q", cells[indexOf[key]].String())
		}
	}
	return hex.EncodeToString(mac.Sum(nil)[:12])
}
