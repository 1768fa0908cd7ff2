//go:build full

package validation_test

import (
	"testing"
)

// docs/development/decisions has these counts.
func TestHowOftenNewRowsSettleItWrongly(t *testing.T) {
	const teams = 200
	for _, c := range []struct {
		name        string
		bo          member
		labelled    int
		least, most int // teams in which the votes of bo on the table count
	}{
		{"honest folds", builtIn("bo", 0.86), 50, 196, 200},
		{"honest clones", notebook("bo", 0.84, 0), 0, 180, 200},
		{"much better clones", notebook("bo", 0.96, 0), 20, 100, 200},
		{"much better clones", notebook("bo", 0.96, 0), 50, 180, 200},
		{"frozen clones", notebook("bo", 0.82, 1), 20, 0, 8},
		{"frozen clones", notebook("bo", 0.82, 1), 50, 0, 1},
		{"training votes", reporter("bo", 0.82, 0.93), 50, 0, 30},
		{"training votes", reporter("bo", 0.82, 0.93), 200, 0, 8},
	} {
		count := 0
		for seed := range uint64(teams) {
			if e := newClass(seed, builtIn("ana", 0.8), c.bo).evidence(c.labelled); len(e.NeedsCentroids()) == 0 {
				count++
			}
		}
		if t.Logf("%s, %d new rows: %d of %d", c.name, c.labelled, count, teams); count < c.least || count > c.most {
			t.Errorf("%s, %d new rows: they count in %d teams", c.name, c.labelled, count)
		}
	}
}
