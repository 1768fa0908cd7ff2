package labels_test

import (
	"errors"
	"log/slog"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/addon/labels"
	"caucus/node/api"
	"caucus/node/input"
)

// open opens the store of a node, with the same state folder each time.
func open(t *testing.T, root string, from ...string) (*labels.Store, *state.Folder) {
	t.Helper()
	folder, err := state.OpenFolder(root, "bo")
	must.NoError(t, err)
	t.Cleanup(func() { folder.Close() })
	l, err := labels.Open(folder, labels.Config{From: from}, slog.New(slog.DiscardHandler))
	must.NoError(t, err)
	l.SetModels([]input.Names{input.NewNames([]string{"x"})})
	return l, folder
}

func row(x int, label string) labels.Row {
	return labels.Row{Features: map[string]ml.Value{"x": ml.Number(float64(x))}, Label: label}
}

func rows(from, to int) (rows []labels.Row) {
	for x := from; x < to; x++ {
		rows = append(rows, row(x, "yes"))
	}
	return rows
}

func areEqual(a, b []labels.Row) bool {
	return slices.EqualFunc(a, b, func(a, b labels.Row) bool {
		return a.Label == b.Label && reflect.DeepEqual(a.Features, b.Features)
	})
}

func TestLabelsSurviveRestartAndCorruptLines(t *testing.T) {
	root := t.TempDir()
	l, folder := open(t, root)
	must.NoError(t, add(l, rows(0, 999)), add(l, []labels.Row{row(5, "no"), row(2000, "no"), row(2001, "no")}))
	folder.Close()
	text, err := os.ReadFile(folder.Path("labels.jsonl"))
	must.NoError(t, err)
	damaged := strings.Replace(string(text), `{"features":{"x":7}`, `{"featu`, 1)
	must.WriteFile(t, folder.Path("labels.jsonl"), damaged+`{"features":{"x":3`)

	l, _ = open(t, root)
	got := l.Rows()
	// Only the damaged row of the 1,001 is gone. Row 5 was labelled again.
	if len(got) != 1000 || !areEqual(got[:1], rows(0, 1)) || !areEqual(got[997:], []labels.Row{row(5, "no"), row(2000, "no"), row(2001, "no")}) {
		t.Errorf("%d rows, the first is %v, the last are %v", len(got), got[0], got[len(got)-3:])
	}
}

func TestLabelsFromSelectsWhoseLabelsAreUsed(t *testing.T) {
	for _, c := range []struct {
		from []string
		want api.Labels
	}{
		{nil, api.Labels{Node: "bo", From: "me", Note: "to fit weights on the 60 labelled rows of ana, add --labels-from ana"}},
		{[]string{"members"}, api.Labels{Node: "bo", From: "me, members", Used: 79}},
		{[]string{"ana"}, api.Labels{Node: "bo", From: "me, ana", Used: 60}},
		{[]string{"idofcy"}, api.Labels{Node: "bo", From: "me, idofcy", Used: 19}},
	} {
		root := t.TempDir()
		for range 2 { // the second time after a restart
			l, folder := open(t, root, c.from...)
			for _, other := range []struct {
				id   identity.ID
				name string
				rows []labels.Row
			}{{"idofana", "ana", rows(0, 60)}, {"idofcy", "me", rows(60, 79)}} {
				news := cluster.LabelsDigest{Rows: len(other.rows), Hash: 1}
				if l.RecordDigest(other.id, other.name, news) {
					l.SetPeerRows(other.id, news, other.rows)
				}
				if l.RecordDigest(other.id, other.name, news) {
					t.Error("it wants the same labels twice")
				}
			}
			c.want.Given = map[string]int{"ana": 60, "me": 19}
			if got := l.Labels(); !reflect.DeepEqual(got, c.want) {
				t.Errorf("%v: got %+v, want %+v", c.from, got, c.want)
			}
			folder.Close()
		}
		// Somebody else calls their node ana.
		l, _ := open(t, root, c.from...)
		if l.RecordDigest("another", "ana", cluster.LabelsDigest{Rows: 19}) != (c.want.From == "me, members") {
			t.Errorf("%v: the wrong answer to another ana", c.from)
		}
	}
}

func TestManyLabelsAreAllKept(t *testing.T) {
	root := t.TempDir()
	l, folder := open(t, root)
	var sorted []labels.Row
	for x := range 3000 {
		sorted = append(sorted, row(x, strconv.Itoa(x/1000)))
	}
	must.NoError(t, add(l, []labels.Row{row(-1, "typed")}), add(l, sorted))
	folder.Close()
	l, _ = open(t, root)
	count := map[string]int{}
	for _, r := range l.Rows() {
		count[r.Label]++
	}
	if kept := l.Labels().Given["bo"]; kept != 3001 || count["typed"] != 1 || min(count["0"], count["1"], count["2"]) < 280 {
		t.Errorf("it keeps %d rows, and learns from %v", kept, count)
	}
}

func packed(rows []labels.Row) (all []labels.Packed) {
	for _, row := range rows {
		all = append(all, row.Pack())
	}
	return all
}

// add stores rows and shares them, so that Rows returns them.
func add(l *labels.Store, rows []labels.Row) error {
	if _, err := l.Add(packed(rows)); err != nil {
		return err
	}
	return l.Share("")
}

func TestFullStoreSamplesRowsAndAcceptsCorrections(t *testing.T) {
	l, _ := open(t, t.TempDir())
	var sorted []labels.Row
	for x := range 30_000 {
		sorted = append(sorted, row(x, strconv.Itoa(x/10_000)))
	}
	left, err := l.Add(packed(sorted))
	must.NoError(t, l.Share(""))
	count := map[string]int{}
	for _, r := range l.Rows() {
		count[r.Label]++
	}
	if err != nil || left != 10_000 || min(count["0"], count["1"], count["2"]) < 280 {
		t.Errorf("it leaves out %d rows, and learns from %v: %v", left, count, err)
	}
	if err := add(l, rows(-2, -1)); !errors.Is(err, labels.ErrFull) {
		t.Errorf("a full node says %v", err)
	}
	known := l.Rows()[0]
	known.Label = "corrected"
	if err := add(l, []labels.Row{known}); err != nil || l.Labels().Given["bo"] != 20_000 {
		t.Errorf("a full node takes no correction: %v", err)
	}
}

func TestUndoBringsBackWhatWasOverwritten(t *testing.T) {
	root := t.TempDir()
	l, folder := open(t, root)
	must.NoError(t, add(l, []labels.Row{row(1, "yes")}), add(l, []labels.Row{row(1, "no"), row(2, "no")}))
	folder.Close()
	l, _ = open(t, root) // the next day
	if err := l.Undo(); err != nil || len(l.Rows()) != 1 || l.Rows()[0].Label != "yes" {
		t.Errorf("it has %v: %v", l.Rows(), err)
	}
	if err := l.Undo(); !errors.Is(err, labels.ErrNoUndo) {
		t.Errorf("a second time: %v", err)
	}
	if err := errors.Join(add(l, rows(5, 9)), l.Clear()); err != nil || len(l.Rows()) > 0 || l.Undo() == nil {
		t.Errorf("after Clear it has %v: %v", l.Rows(), err)
	}
}

func TestUndoAfterRowsThatCouldNotBeWritten(t *testing.T) {
	l, folder := open(t, t.TempDir())
	file := folder.Path("labels.jsonl")
	// As on a disk with room for the old rows, and not for the new ones.
	must.NoError(t, add(l, rows(0, 2)), add(l, rows(2, 5)), os.Remove(file), os.MkdirAll(file+"/full", 0o700))
	if add(l, rows(5, 9)) == nil {
		t.Fatal("it has written the rows")
	}
	if err := errors.Join(os.RemoveAll(file), l.Undo()); err != nil || len(l.Rows()) != 2 {
		t.Errorf("it has %d rows, want 2: %v", len(l.Rows()), err)
	}
}

func TestAMovedImageGetsItsNewLabel(t *testing.T) {
	l, _ := open(t, t.TempDir())
	for _, class := range []string{"cat", "dog"} {
		image := map[string]ml.Value{ml.FirstEmbeddingColumn: ml.Number(0.5), ml.ImageColumn().Name: ml.Text("file:///" + class + "/1.png")}
		if err := add(l, []labels.Row{{Features: image, Label: class}}); err != nil || l.Labels().Given["bo"] != 1 {
			t.Errorf("%s: it has %v: %v", class, l.Labels().Given, err)
		}
	}
}

// reopen opens a store with other settings, and checks the labels that count.
func reopen(t *testing.T, folder *state.Folder, config labels.Config, want ...string) *labels.Store {
	t.Helper()
	l, err := labels.Open(folder, config, slog.New(slog.DiscardHandler))
	must.NoError(t, err)
	var got []string
	own, _ := l.TrainingRows()
	for _, row := range own {
		got = append(got, row.Label)
	}
	if !slices.Equal(got, want) {
		t.Errorf("the labels for %+v are %q, want %q", config, got, want)
	}
	return l
}

func TestRowsCountOnlyForTheTargetThatTheyWereGivenFor(t *testing.T) {
	_, folder := open(t, t.TempDir())
	const old = `{"features":{"x":1},"label":"1","scope":"team"}` + "\n" // without a target
	must.WriteFile(t, folder.Path("labels.jsonl"), old)
	predict := func(target string, want ...string) *labels.Store {
		t.Helper()
		return reopen(t, folder, labels.Config{Target: target}, want...)
	}
	predict("survived", "1")
	l := predict("quality")
	must.NoError(t, add(l, []labels.Row{row(1, "7")}), l.Share(""), add(l, []labels.Row{row(2, "8")}), l.Undo())
	if shared := predict("survived", "1").Labels().Shared; shared > 0 {
		t.Errorf("the consent for another target shares %d rows", shared)
	}
	must.NoError(t, predict("quality", "7").Clear())
	predict("survived")
}

func TestRowsCountOnlyForTheTableThatTheyWereGivenFor(t *testing.T) {
	_, folder := open(t, t.TempDir())
	train := func(columns string, want ...string) *labels.Store {
		t.Helper()
		names := strings.Fields(columns)
		return reopen(t, folder, labels.Config{Target: "target", Columns: names, Width: len(names)}, want...)
	}
	const ship, clinic = "age sex fare class port", "age sex pulse sugar pain smoker"
	l := train(ship)
	must.NoError(t, add(l, []labels.Row{row(1, "survived")}), l.Share(""))
	l = train(clinic)
	if shared := l.Rows(); len(shared) > 0 {
		t.Errorf("the team of another table can fetch %v", shared)
	}
	must.NoError(t, add(l, []labels.Row{row(2, "ill")}))
	train("Age Fare", "survived")
	train(ship+" title deck family alone child cabin", "survived")
	train("pulse sugar age", "ill")
	if shared := train(ship, "survived").Labels().Shared; shared > 0 {
		t.Errorf("%d rows are shared again without a consent", shared)
	}

	// A notebook may name neither its target nor its features.
	l = reopen(t, folder, labels.Config{Columns: strings.Fields(clinic), Width: 6}, "ill")
	must.Value(l.Add(packed([]labels.Row{row(3, "well")})))
	reopen(t, folder, labels.Config{Target: "target", Width: 6}, "ill", "well")
	reopen(t, folder, labels.Config{}, "ill", "well")
	reopen(t, folder, labels.Config{Width: 30})
	if err := train(ship, "survived").Undo(); !errors.Is(err, labels.ErrNoUndo) {
		t.Errorf("undoing the addition for another table gives %v", err)
	}
	must.NoError(t, train(clinic, "ill", "well").Undo())
	train(clinic, "ill")
}
