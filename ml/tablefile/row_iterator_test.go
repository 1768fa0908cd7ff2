package tablefile_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/tablefile"
)

func openClean(t *testing.T, text string) *tablefile.Reader {
	t.Helper()
	rows, err := tablefile.Open(strings.NewReader(text), tablefile.Layout{Clean: true})
	must.NoError(t, err)
	return rows
}

func TestAllEndsAfterFirstError(t *testing.T) {
	var got []string
	for cells, err := range openClean(t, "a,b\n1,2\n3,4,5\n6,7\n").All() {
		got = append(got, fmt.Sprint(cells, err != nil))
	}
	if want := []string{"[1 2] false", "[] true"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAllContinuesAfterBreak(t *testing.T) {
	rows := openClean(t, "a,b\n1,2\n3,4\n")
	for range rows.All() {
		break
	}
	var got []string
	for cells, err := range rows.All() {
		got = append(got, fmt.Sprint(cells, err))
	}
	if want := []string{"[3 4] <nil>"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
