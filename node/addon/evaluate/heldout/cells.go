package heldout

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/team"
)

// HasCellsOf reports whether this node's table has every cell that the member's cross-validation used. The member may have
// fewer columns. h may be nil.
func (h *Votes) HasCellsOf(m *team.Member) bool {
	switch {
	case h == nil || m.Match < team.SameOrder:
		return false
	case m.Match == team.SameCells:
		return true
	}
	var used []string
	for j, c := range m.Columns {
		if _, isSpare := slices.BinarySearch(m.Spare, j); !isSpare {
			used = append(used, c.Name)
		}
	}
	return m.LeakCheck.Cells != "" && m.LeakCheck.Cells == h.digestOfColumns(m.ID, used)
}

// digestOfColumns hashes the named columns in file order, or returns "" if one is missing. It is keyed by order, the
// OrderDigest, so only holders of the target column can compute it. It is salted with the member's id, so cards in
// different teams don't reveal that they describe the same table.
func (h *Votes) digestOfColumns(member identity.ID, names []string) string {
	const maxRows = 5000 // sampled evenly from the table
	if h.hashes.Order == nil {
		return ""
	}
	indexOf := map[string]int{}
	for j, c := range h.Table.Columns {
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
	mac := hmac.New(sha256.New, h.hashes.Order)
	fmt.Fprintf(mac, "%q", member)
	for row := 0; row < h.Table.Len(); row += 1 + h.Table.Len()/maxRows {
		cells := h.Table.Row(row)
		for _, key := range keys {
			fmt.Fprintf(mac, "%q", cells[indexOf[key]].String())
		}
	}
	return hex.EncodeToString(mac.Sum(nil)[:12])
}
