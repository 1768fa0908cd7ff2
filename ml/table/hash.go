package table

import "strings"

// AddHashes adds the hash of each cell to that of its row, before Read. A hash is the same on every machine, and for
// the usual ways in which programs write the same value. Another salt gives other hashes.
func (c *Column) AddHashes(rows []uint64, salt string) {
	start, row := Hash(0, salt), 0
	for cell := range c.cells() {
		if IsMissing(cell) {
			cell = ""
		}
		rows[row] += Hash(start, withoutZeros(WithoutGuard(cell)))
		row++
	}
}

// withoutZeros turns 22.0 into 22, and 7.250 into 7.25.
func withoutZeros(cell string) string {
	short := strings.TrimRight(cell, "0")
	if len(short) == len(cell) || !strings.ContainsAny(short, ".,") {
		return cell
	}
	return strings.TrimRight(short, ".,")
}

// Hash mixes a text into a hash, ignoring ASCII case and treating a comma as a point. Its values are stored and sent.
func Hash(hash uint64, text string) uint64 {
	const prime = 1099511628211
	for _, b := range []byte(text) {
		switch {
		case 'A' <= b && b <= 'Z':
			b += 'a' - 'A'
		case b == ',':
			b = '.'
		}
		hash = (hash ^ uint64(b)) * prime
	}
	return Mix(hash)
}

// Mix scrambles the bits of x. Different inputs give different results.
func Mix(x uint64) uint64 {
	const odd = 0x9e3779b97f4a7c15
	for range 2 {
		x = (x + 1) * odd
		x ^= x >> 32
	}
	return x
}
