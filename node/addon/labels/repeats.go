package labels

import (
	"fmt"
	"strings"

	"caucus/ml"
)

// A row that is labelled again replaces the earlier one only if all its cells are equal. Another export of the same table may
// have an index column, or write dates and Booleans differently. Its rows are then stored twice, and the user is told so.

const minRepeats = 10 // fewer rows can have equal features by chance

// countRepeats returns how many of rows would be added beside a stored row that has the same label, and the same values in the
// columns of card. It returns 0 unless that holds for nearly all additions, since some rows of a table are equal by chance.
func (s *Store) countRepeats(rows []Packed, card ml.Card) (repeats int) {
	if card.IsPictures() || len(card.Columns) == 0 || len(rows) < minRepeats {
		return 0
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	had, stored, added := map[string]bool{}, map[string]int{}, 0
	for _, row := range s.own {
		had[s.id(row)] = true
		stored[valuesKey(row, card)]++
	}
	for _, row := range s.forSaving(rows) {
		if had[s.id(row)] {
			continue
		}
		added++
		if key := valuesKey(row, card); stored[key] > 0 {
			stored[key]--
			repeats++
		}
	}
	if repeats < minRepeats || 10*repeats < 9*added {
		return 0
	}
	return repeats
}

// valuesKey identifies a row by its label and by the values that a model reads from it.
func valuesKey(row Packed, card ml.Card) string {
	byKey := map[string]ml.Value{}
	for name, v := range row.unpack().Features {
		byKey[ml.ColumnKey(name)] = v
	}
	values := []string{row.Label}
	for _, column := range card.Columns {
		v := byKey[ml.ColumnKey(column.Name)]
		if x, ok := column.Read(v); ok && !column.Text {
			v = ml.Number(x)
		}
		values = append(values, strings.ToLower(v.String()))
	}
	return fmt.Sprintf("%q", values)
}
