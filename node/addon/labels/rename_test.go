package labels_test

import (
	"log/slog"
	"slices"
	"testing"

	"caucus/ml"
	"caucus/node/addon/labels"
)

func TestARenamedRowThatIsLabelledAgainCountsOnce(t *testing.T) {
	names := map[string]string{"5.1": "column1", "3.5": "column2"}
	dropped := []string{"3.5", "column2"}
	for name, second := range map[string]labels.Config{
		"after the migration":             {LegacyNames: names},
		"after it, with a dropped column": {LegacyNames: names, Drop: dropped},
		"in release 0.8.0":                {},
		"in 0.8.0, with a dropped column": {Drop: dropped},
	} {
		t.Run(name, func(t *testing.T) {
			_, folder := open(t, t.TempDir())
			start := func(c labels.Config) *labels.Store {
				l, err := labels.Open(folder, c, slog.New(slog.DiscardHandler))
				check(t, err)
				return l
			}
			one := func(a, b, label string) []labels.Row {
				return []labels.Row{{Features: map[string]ml.Value{a: ml.Number(1), b: ml.Number(2)}, Label: label}}
			}
			check(t, add(start(labels.Config{Drop: second.Drop}), one("5.1", "3.5", "old")))
			check(t, add(start(second), one("column1", "column2", "new")))
			got := start(labels.Config{Drop: second.Drop, LegacyNames: names}).Rows()
			got = slices.DeleteFunc(got, func(r labels.Row) bool { return r.Features["column1"].IsUnknown() })
			if len(got) != 1 || got[0].Label != "new" {
				t.Errorf("got %v", got)
			}
		})
	}
}
