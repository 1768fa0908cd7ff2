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

// HasCellsOf reports whether the own table has every cell that a member's clones were fitted on. The member may have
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

// digestOfColumns returns a digest of some columns of the table, in the order of its rows. It is empty if the table lacks
// one. Only who has the answers in that order can compute it. It depends on the member whose card has it, so two cards
// in different teams do not show that they are of the same table.
func (h *Votes) digestOfColumns(member identity.ID, names []string) string {
	const mostRows = 5000 // from all over the table
	if h.hashes.Order == nil {
		return ""
	}
	placeOf := map[string]int{}
	for j, c := range h.Table.Columns {
		placeOf[ml.ColumnKey(c.Name)] = j
	}
	var keys []string
	for _, name := range names {
		if _, ok := placeOf[ml.ColumnKey(name)]; !ok {
			return ""
		}
		keys = append(keys, ml.ColumnKey(name))
	}
	slices.Sort(keys)
	keys = slices.Compact(keys)
	mac := hmac.New(sha256.New, h.hashes.Order)
	fmt.Fprintf(mac, "%q", member)
	for row := 0; row < h.Table.Len(); row += 1 + h.Table.Len()/mostRows {
		cells := h.Table.Row(row)
		for _, key := range keys {
			fmt.Fprintf(mac, "%q", cells[placeOf[key]].String())
		}
	}
	return hex.EncodeToString(mac.Sum(nil)[:12])
}
