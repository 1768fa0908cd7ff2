package caucus_test

import (
	"testing"

	"caucus"
)

func TestVersionsAreComparedAsNumbers(t *testing.T) {
	ascending := []string{"(devel)", "v0.1.0", "0.2.0", "0.9.0", "0.9.10", "0.10.0+gab12cd3", "0.10.1", "1.0.0"}
	for i, older := range ascending {
		for _, newer := range ascending[i+1:] {
			if caucus.CompareVersions(older, newer) != -1 || caucus.CompareVersions(newer, older) != 1 {
				t.Errorf("%s should be older than %s", older, newer)
			}
		}
	}
}
