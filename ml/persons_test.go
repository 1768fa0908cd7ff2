package ml_test

import (
	"fmt"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/ml/dataset"
)

func TestRedactedCardHasNoIDsOfPersonsEvenIfTheyAreAFeature(t *testing.T) {
	for name, c := range map[string]struct {
		column, format string
		isListed       bool
	}{
		"texts":           {"patient_id", "K%d", false},
		"numbers":         {"MRN", "70%02d", false},
		"a count":         {"patients", "70%02d", true},
		"another meaning": {"ward", "K%d", true},
	} {
		t.Run(name, func(t *testing.T) {
			file := visits(c.column, func(person, _ int) string { return fmt.Sprintf(c.format, person) })
			table := read(t, file, dataset.Options{Person: dataset.NoPersons})
			whole := ml.Card{Columns: table.Columns}
			redacted := whole.Redacted(5)
			column := redacted.Columns[0]
			if isListed := len(column.Values) > 0 || column.HasRange() || column.Typical != 0; column.Name != c.column || isListed != c.isListed {
				t.Errorf("the card has %+v", column)
			}
			if told := whole.Redactor(redacted)("it is not K12"); name == "texts" && strings.Contains(told, "K12") {
				t.Errorf("an error message says %q", told)
			}
		})
	}
}
