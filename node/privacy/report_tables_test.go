package privacy

import (
	"fmt"
	"testing"

	"caucus/ml"
)

func TestTheSheetHasNoFigureThatWasNotMeasured(t *testing.T) {
	for want, columns := range map[string][]ml.Column{
		"[[name - - ] [town 2 - Ulm]]":           {{Name: "name", Text: true}, {Name: "town", Text: true, Values: []string{"Ulm"}, Hidden: 2}},
		"[[a 0 0% no range] [b 0 40% no range]]": {{Name: "a"}, {Name: "b", Tells: 40}},
	} {
		if got := fmt.Sprint(columnsTable(columns)[1:]); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
