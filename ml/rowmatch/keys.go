package rowmatch

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
)

// FileHashes returns a hash of each row's raw cells; call it before the columns are parsed. It ignores the order of the
// columns. It also ignores the target column's name, because a notebook's y is often unnamed.
func FileHashes(rows int, columns []*table.Column, answers *table.Column) []uint64 {
	hashes := make([]uint64, rows)
	for _, c := range columns {
		start, row := table.Hash(0, "column "+ml.ColumnKey(c.Name)), 0
		if c == answers {
			start = table.Hash(0, "")
		}
		for cell := range c.RawCells() {
			if table.IsMissing(cell) {
				cell = ""
			}
			hashes[row] += table.Hash(start, withoutZeros(table.UnescapeFormula(cell)))
			row++
		}
	}
	return hashes
}

// withoutZeros turns 22.0 into 22, and 7.250 into 7.25.
func withoutZeros(cell string) string {
	short := strings.TrimRight(cell, "0")
	if len(short) == len(cell) || !strings.ContainsAny(short, ".,") {
		return cell
	}
	return strings.TrimRight(short, ".,")
}

// ValueHash hashes a row and its answer. It is used instead of FileHashes for rows that do not come from a table file, such
// as an image's embedding.
func ValueHash(row ml.Row, answer string) uint64 {
	hash := table.Hash(0, answer)
	for _, value := range row {
		hash = table.Hash(hash, value.String())
	}
	return hash
}

// PrintedHash hashes rows or answers as fmt.Sprint prints them.
func PrintedHash(values ...any) uint64 { return table.Hash(0, fmt.Sprint(values...)) }

// CellHash hashes the parsed value of a cell, so that 7.50 equals 7.5.
func CellHash(cell string) uint32 { return uint32(table.Hash(0, ml.Parse(cell).String())) }

// RowKeys combines columns of CellHash values into one key per row. rows is the number of rows.
func RowKeys(rows int, columns ...[]uint32) []uint64 {
	keys := make([]uint64, rows)
	for _, column := range columns {
		for i, cell := range column {
			keys[i] = table.Mix(keys[i] + uint64(cell))
		}
	}
	return keys
}

// Fingerprint hashes a row's encoded features, without rounding. A model file stores these hashes to recognise its training
// rows.
func Fingerprint(x []float64, words []string) uint32 {
	h := uint64(14695981039346656037)
	add := func(v uint64) {
		h = (h ^ v) * 0x9e3779b97f4a7c15
		h ^= h >> 32
	}
	for _, v := range x {
		add(math.Float64bits(v + 0)) // adding 0 turns -0 into 0
	}
	for _, w := range words {
		for _, b := range []byte(w) {
			add(uint64(b))
		}
		add(0)
	}
	return uint32(h)
}

// FeatureKey returns the features of a labelled row as JSON, sorted by name.
func FeatureKey(features map[string]ml.Value) string {
	key, _ := json.Marshal(features) // cannot fail for an ml.Value
	return string(key)
}

// ShortHash hashes a FeatureKey, or the JSON of a labelled row.
func ShortHash(row []byte) [8]byte {
	sum := sha256.Sum256(row)
	return [8]byte(sum[:])
}

// SecretID returns an ID for a labelled row, so that rows that differ only in cells removed by --drop stay distinct. key is
// the row's FeatureKey before the removal, and nth counts rows with the same key. The ID is an HMAC, so the removed cells
// cannot be guessed from it.
func SecretID(secret []byte, key string, nth int) string {
	mac := hmac.New(sha256.New, secret)
	fmt.Fprint(mac, key, nth)
	return fmt.Sprintf("id%x", mac.Sum(nil)[:12])
}

// MakeDistinct makes equal keys differ by adding to each the number of its earlier occurrences. It works in place.
func MakeDistinct(keys []uint64) []uint64 {
	seen := make(map[uint64]uint64, len(keys))
	for i, key := range keys {
		keys[i] = key + seen[key]
		seen[key]++
	}
	return keys
}

// ShuffleKeys turns row hashes into distinct pseudo-random keys, in place. Sorting by them is a reproducible shuffle.
func ShuffleKeys(hashes []uint64) []uint64 {
	for i, key := range MakeDistinct(hashes) {
		hashes[i] = table.Mix(key)
	}
	return hashes
}

// Order returns the indexes that sort keys (a stable argsort).
func Order(keys []uint64) []int {
	indexes := make([]int, len(keys))
	for i := range indexes {
		indexes[i] = i
	}
	slices.SortFunc(indexes, func(a, b int) int { return cmp.Or(cmp.Compare(keys[a], keys[b]), a-b) })
	return indexes
}
