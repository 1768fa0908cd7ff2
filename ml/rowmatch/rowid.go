package rowmatch

import (
	"crypto/sha256"
	"encoding/binary"
	"strings"

	"caucus/ml/table"
)

// NormalID returns the spelling of an id that all ways to read a file agree on: 7, 7.0, 007 and " 7" give 7, and a
// timestamp at midnight gives its date. It returns "" for a missing value. Case matters.
func NormalID(cell string) string {
	cell = strings.TrimSpace(cell)
	if table.IsMissing(cell) || cell == "None" {
		return ""
	}
	whole, fraction, _ := strings.Cut(cell, ".")
	digits := strings.TrimPrefix(whole, "-")
	if digits == "" || strings.Trim(digits, "0123456789") != "" || strings.Trim(fraction, "0") != "" {
		return strings.TrimSuffix(strings.TrimSuffix(cell, " 00:00:00"), "T00:00:00")
	}
	significant := strings.TrimLeft(digits, "0")
	if significant == "" {
		return "0"
	}
	return strings.TrimSuffix(whole, digits) + significant
}

// UniqueIDs applies NormalID to the cells of an id column. A row whose id is missing or repeated gets "", so it matches no
// row. unusable is the number of these rows.
func UniqueIDs(cells []string) (ids []string, unusable int) {
	ids = make([]string, len(cells))
	counts := make(map[string]int, len(cells))
	for i, cell := range cells {
		ids[i] = NormalID(cell)
		counts[ids[i]]++
	}
	for i, id := range ids {
		if id == "" || counts[id] > 1 {
			ids[i] = ""
			unusable++
		}
	}
	return ids, unusable
}

// IDHash hashes a result of NormalID. It never equals an InputHash, whose input starts with another byte.
func IDHash(id string) [sha256.Size]byte { return sha256.Sum256([]byte("id " + id)) }

// IDKey is the start of IDHash, as a number. Sorting by it is a shuffle that all members agree on.
func IDKey(id string) uint64 {
	hash := IDHash(id)
	return binary.BigEndian.Uint64(hash[:])
}
