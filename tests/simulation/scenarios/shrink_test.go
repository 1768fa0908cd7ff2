//go:build full || simulate

package scenarios

import (
	"slices"
	"strings"
	"testing"
)

// shrink returns as few steps of a scenario as still fail, and then takes single settings out of them.
func shrink(scenario string, fails func(scenario string) bool) string {
	lines := slices.Collect(strings.Lines(scenario))
	try := func(shorter []string) bool {
		if !fails(strings.Join(shorter, "")) {
			return false
		}
		lines = shorter
		return true
	}
	for size := len(lines) / 2; size > 0; size /= 2 {
		for end := len(lines); end > 0; end -= size { // go backwards, since all steps after the fault can be dropped
			try(slices.Delete(slices.Clone(lines), max(0, end-size), end))
		}
	}
	for i := range lines {
		s := parse(lines[i])[0]
		for k := len(s.words) - 1; k >= 0 && (s.verb == "types" || s.verb == "clicks"); k-- {
			fewer := step{s.who, s.verb, slices.Delete(slices.Clone(s.words), k, k+1)}
			if try(slices.Replace(slices.Clone(lines), i, i+1, fewer.String()+"\n")) {
				s = fewer
			}
		}
	}
	return strings.Join(lines, "")
}

func TestShrinkKeepsOnlyWhatFails(t *testing.T) {
	scenario := generate(1) + "zoe types model=tree lend=true here=true\n" + generate(2) + "zoe is-killed\n" + generate(3)
	got := shrink(scenario, func(shorter string) bool {
		return strings.Contains(shorter, "zoe is-killed") && strings.Contains(shorter, "lend=true here=true")
	})
	if want := "zoe types lend=true here=true\nzoe is-killed\n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
