package split

import "testing"

func TestColumnConfirmationCodeIsSpecificToTable(t *testing.T) {
	first := Impact{Columns: []string{"id"}}.Confirmation()
	second := Impact{Columns: []string{"id"}, table: "a"}.Confirmation()
	if first.Code == second.Code {
		t.Errorf("both questions have the code %s", first.Code)
	}
}
