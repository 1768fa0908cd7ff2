package hiddentest

import "testing"

func TestCodeOfRelease090ConfirmsPromptWithMoreColumns(t *testing.T) {
	before := Impact{HiddenRows: 3}.Confirmation()
	now := Impact{HiddenRows: 3, Columns: []string{"id"}, unasked090: []string{"id"}, table: "a"}.Confirmation()
	if !now.Accepts(before.Code) {
		t.Errorf("%q does not accept the code of %q", now.Text, before.Text)
	}
}

func TestColumnConfirmationCodeIsSpecificToTable(t *testing.T) {
	first := Impact{Columns: []string{"id"}}.Confirmation()
	second := Impact{Columns: []string{"id"}, unasked090: []string{"id"}, table: "a"}.Confirmation()
	if second.Accepts(first.Code) {
		t.Errorf("both questions accept %s", first.Code)
	}
}
