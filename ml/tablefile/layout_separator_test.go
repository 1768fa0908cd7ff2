package tablefile_test

import (
	"slices"
	"strings"
	"testing"

	"caucus/ml/tablefile"
)

func TestPunctuationInOneColumnIsNoSeparator(t *testing.T) {
	for _, mark := range []string{";", "|", "\t"} {
		plain, marked := "the road was lovely", "see you"+mark+" or not"
		for name, c := range map[string]struct{ texts, features []string }{
			"in the first text":           {texts: []string{marked, plain, plain, plain}},
			"in most texts":               {texts: slices.Repeat([]string{plain, marked, marked, marked}, 5)},
			"in the last texts":           {texts: []string{plain, plain, plain, marked, marked}},
			"in all texts of the feature": {texts: []string{marked, marked, marked}, features: []string{"text"}},
		} {
			t.Run(name+mark, func(t *testing.T) {
				want := append([]string{"text"}, c.texts...)
				got, _, err := read(strings.NewReader(strings.Join(want, "\r\n")+"\r\n"), tablefile.Layout{Names: c.features})
				if err != nil || !slices.Equal(got, want) {
					t.Errorf("got %q, %v", got, err)
				}
			})
		}
	}
}

func TestASeparatorIsFoundBelowALongPreamble(t *testing.T) {
	preamble := strings.Repeat("# "+strings.Repeat("remark ", 14)+"\n", 320) // nearly all that the detection sees
	got, _, err := read(strings.NewReader(preamble+"age;town\n"+strings.Repeat("29;Gdynia\n", 600)), tablefile.Layout{})
	if err != nil || len(got) != 601 || got[0] != "age|town" {
		t.Errorf("got %d lines, %v", len(got), err)
	}
}
