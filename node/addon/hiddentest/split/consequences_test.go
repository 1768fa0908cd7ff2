package split_test

import (
	"testing"

	"caucus/node/addon/hiddentest/split"
)

// Scripts have these codes behind --yes.
func TestConfirmationCodesOutliveTheirWording(t *testing.T) {
	for want, news := range map[string]split.Impact{
		"bdf960": {Columns: []string{"Phone"}},
		"a82e40": {EndsContest: true, Drawn: 30, Asked: 12, HiddenRows: 2},
	} {
		if q := news.Confirmation(); q.Code != want {
			t.Errorf("%q has the code %s, want %s", q.Text, q.Code, want)
		}
	}
}
