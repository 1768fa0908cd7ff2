package labels

import (
	"cmp"
	"fmt"
	"strings"

	"caucus/ml"
	"caucus/ml/rowmatch"
)

// A table's row that is labelled again replaces the earlier one only if all its cells are equal. Another export of the same table may
// have an index column, or write its values differently. Its rows are then stored twice, and the user is told so.

const minRepeats = 10

// countRepeats returns how many of rows would be added beside a stored row with the same values in the columns of card. It
// returns 0 if chance explains that, as it does when the stored rows often equal each other.
func (s *Store) countRepeats(rows []Packed, card ml.Card) (repeats int) {
	if card.IsImageModel() || len(card.Columns) == 0 || len(rows) < minRepeats {
		return 0
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	had, stored, added := map[string]bool{}, map[string]int{}, 0
	for _, row := range s.own {
		had[s.id(row)] = true
		stored[valuesKey(row, card)]++
	}
	twins := 4 // a few more than were seen, since few rows may have none by luck
	for _, n := range stored {
		if n > 1 {
			twins += n
		}
	}
	for _, row := range s.forSaving(rows) {
		if had[s.id(row)] {
			continue
		}
		added++
		if stored[valuesKey(row, card)] > 0 {
			repeats++
		}
	}
	if repeats < minRepeats || 2*repeats < added || !rowmatch.IsBeyondChance(repeats, added, float64(twins)/float64(len(s.own))) {
		return 0
	}
	return repeats
}

var booleanNumbers = map[string]string{"false": "0", "true": "1"}

// valuesKey identifies a row by the values that a model reads from it, with fewer digits than a spreadsheet keeps.
func valuesKey(row Packed, card ml.Card) string {
	byKey := map[string]ml.Value{}
	for name, v := range row.unpack().Features {
		byKey[ml.ColumnKey(name)] = v
	}
	var values []string
	for _, column := range card.Columns {
		v := byKey[ml.ColumnKey(column.Name)]
		text := strings.ToLower(v.String())
		if x, ok := column.Read(v); ok && !column.Text {
			text = fmt.Sprintf("%.12g", x)
		}
		values = append(values, cmp.Or(booleanNumbers[text], text))
	}
	return fmt.Sprintf("%q", values)
}
