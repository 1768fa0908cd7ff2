package rowmatch

import "slices"

// findRenamed pairs the columns that were renamed while rows were sorted, added or deleted. Such a column leaves as many rows
// equal as there are without it, whereas another column would tell some of them apart.
func (m *Matching) findRenamed() {
	const maxComparisons = 9 // each one hashes both tables
	gone, added := len(m.old.Names)-len(m.common), len(m.now.Names)-len(m.common)
	if gone*added == 0 || gone*added > maxComparisons || !m.IsRelated() {
		return
	}
	others := m.withoutRenumbered(m.common, "")
	found := m.countFound(others)
	if 2*found <= min(m.old.Len, m.now.Len) {
		return
	}
	for j := range m.old.Names {
		for k, name := range m.now.Names {
			c := commonColumn{name, m.old.Cells[j], m.now.Cells[k]}
			if m.InNew[j] < 0 && !slices.Contains(m.InNew, k) && m.countFound(append(slices.Clip(others), c)) == found {
				m.InNew[j], m.common = k, append(m.common, c)
			}
		}
	}
}
