package migrate

import (
	"log/slog"
	"slices"
	"testing"

	"caucus/cluster/state"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/addon/labels"
	"caucus/node/scoring"
)

func TestRenamedRowThatIsLabelledAgainCountsOnce(t *testing.T) {
	names := map[string]string{"5.1": "column1", "3.5": "column2"}
	dropped := []string{"3.5", "column2"}
	for name, second := range map[string]labels.Config{
		"after the migration":             {FormerNames: names},
		"after it, with a dropped column": {FormerNames: names, Drop: dropped},
		"in release 0.8.0":                {},
		"in 0.8.0, with a dropped column": {Drop: dropped},
	} {
		t.Run(name, func(t *testing.T) {
			folder := open(t, state.Replace, t.TempDir())
			start := func(c labels.Config) *labels.Store {
				must.NoError(t, Labels(folder, Start{FormerNames: c.FormerNames}))
				store, err := labels.Open(folder, c, slog.New(slog.DiscardHandler))
				must.NoError(t, err)
				return store
			}
			label := func(store *labels.Store, a, b, label string) {
				row := labels.Row{Features: map[string]ml.Value{a: ml.Number(1), b: ml.Number(2)}, Label: label}
				_, err := store.Add([]labels.Packed{row.Pack()})
				must.NoError(t, err)
			}
			label(start(labels.Config{Drop: second.Drop}), "5.1", "3.5", "old")
			label(start(second), "column1", "column2", "new")
			got, _ := start(labels.Config{Drop: second.Drop, FormerNames: names}).TrainingRows()
			got = slices.DeleteFunc(got, func(r scoring.LabelledRow) bool { return r.Features["column1"].IsUnknown() })
			if len(got) != 1 || got[0].Label != "new" {
				t.Errorf("got %v", got)
			}
		})
	}
}
