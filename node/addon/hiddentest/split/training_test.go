package split_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/addon/hiddentest/split"
)

func TestHiddenRowsAreFoundInTrainingData(t *testing.T) {
	for name, shape := range shapes {
		write := func(rows []loan) string {
			file, _ := shape.write(rows)
			return file
		}
		k, reversed := &keeper{t: t}, loans(0, 400)
		slices.Reverse(reversed)
		outcome := k.take(k.settings(write(loans(0, 400)), "", byStatus))
		for _, c := range []struct {
			what, file string
			want       bool
		}{
			{"the table", write(loans(0, 400)), true},
			{"the sorted table", write(reversed), true},
			{"half of the table", write(loans(0, 400)[:200]), true},
			{"a longer table", write(append(loans(0, 400), loans(1000, 400)...)), true},
			{"the handed-out rows", string(outcome.Offered.CSV), false},
			{"other rows", write(loans(1000, 400)), false},
		} {
			path := filepath.Join(t.TempDir(), "rows.csv")
			must.WriteFile(t, path, c.file)
			rows, err := split.ReadTrainingRows(path, "")
			must.NoError(t, err)
			if n := outcome.State.CountHidden(rows); (n > 0) != c.want {
				t.Errorf("%s: %d hidden rows in %s", name, n, c.what)
			}
		}
	}
}

func TestOneEqualRowInFewerColumnsIsChance(t *testing.T) {
	k, hidden, out := handOutWithoutID(t)
	for equal, want := range map[int]int{1: 0, 5: 5} {
		all := slices.Concat(out, hidden[:equal])
		rows := split.NewTrainingRows([]string{"amount", "age"}, len(all), func(i int) ml.Row {
			return ml.Row{ml.Parse(fmt.Sprint(all[i].amount)), ml.Parse(fmt.Sprint(all[i].age))}
		})
		if n := k.state.CountHidden(rows); n != want {
			t.Errorf("%d equal rows count as %d, want %d", equal, n, want)
		}
	}
}
