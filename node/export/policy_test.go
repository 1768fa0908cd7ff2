package export_test

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/state"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node/addon/hiddentest"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/export"
	"caucus/node/privacy"
)

// wantText checks that got contains want, and is empty if want is.
func wantText(t *testing.T, what, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) || (got == "") != (want == "") {
		t.Errorf("%s gives %q, want %q", what, got, want)
	}
}

func textOf(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// foreign is a model of which only the card is known.
type foreign struct {
	ml.Model
	card ml.Card
}

func (m foreign) Card() ml.Card { return m.card }

func withFeatures(names ...string) export.Model {
	var card ml.Card
	for _, name := range names {
		card.Columns = append(card.Columns, ml.Column{Name: name})
	}
	return export.Model{Model: foreign{card: card}}
}

// lending returns the request of a user with these nodes who wants to lend m.
func lending(m export.Model, nodes ...export.Node) *export.Request {
	return &export.Request{
		Model:      m,
		Lend:       true,
		Nodes:      func() []export.Node { return slices.Clone(nodes) },
		IsSameFile: func(a, b string) bool { return a == b },
		Note:       func(string) {},
	}
}

func TestPolicyProtectsDroppedColumns(t *testing.T) {
	other := export.Node{Files: state.Dir(t.TempDir()), Drops: func(column string) bool { return column == "phone" }}
	for _, c := range []struct {
		name, features, drop    string
		model, answers, warning string
	}{
		{name: "without a dropped column, all may leave", features: "age town"},
		{name: "a dropped feature keeps only the model", features: "age town", drop: "town", model: "columns (town)"},
		{name: "its spelling does not matter", features: "age Home_Town", drop: "hometown", model: "(Home_Town)"},
		{
			name: "one-hot features also keep the predictions", features: "age town_Oslo town_Rome", drop: "town",
			model: "dropped columns", answers: "reveal categories",
		},
		{name: "a name that is no feature is a warning", features: "age town", drop: "twon", warning: "no feature twon"},
		{name: "a column that another node drops is a warning", features: "age phone", warning: "--drop phone"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := lending(withFeatures(strings.Fields(c.features)...), other)
			r.Drop = strings.Fields(c.drop)
			policy := must.Value(export.NewPolicy(t.Context(), r))
			wantText(t, "CheckModel", textOf(policy.CheckModel()), c.model)
			wantText(t, "CheckPredictions", textOf(policy.CheckPredictions()), c.answers)
			wantText(t, "ColumnWarnings", strings.Join(r.ColumnWarnings(5), "\n"), c.warning)
		})
	}
}

func TestPrivateNodeNeedsAllowGuessingToLendPredictions(t *testing.T) {
	for _, c := range []struct {
		name      string
		switches  privacy.Switches
		isAllowed bool
		want      string
	}{
		{"an open node lends predictions", privacy.Switches{}, false, ""},
		{"--here forbids it", privacy.Switches{Here: true}, false, "--allow-guessing"},
		{"--members-only forbids it", privacy.Switches{MembersOnly: true}, false, "--allow-guessing"},
		{"consent overrides both", privacy.Switches{Here: true, MembersOnly: true}, true, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			wantText(t, "CheckGuessing", textOf(export.CheckGuessing(c.switches, c.isAllowed)), c.want)
		})
	}
}

// loans returns a made-up table.
func loans(seed uint64, header string) []byte {
	r := rand.New(rand.NewPCG(seed, 0))
	text := []byte(header + "\n")
	for range 200 {
		text = fmt.Appendf(text, "%.2f,%.2f,%d,%t\n", 9000*r.Float64(), 500*r.Float64(), 18+r.IntN(60), r.IntN(2) == 0)
	}
	return text
}

func trainedOn(t *testing.T, csv []byte) export.Model {
	path := filepath.Join(t.TempDir(), "loans.csv")
	must.WriteFile(t, path, csv)
	data := must.Value(dataset.Open(path, dataset.Options{}))
	return export.Model{Model: must.Value(train.New(t.Context(), data, train.Options{Kind: "bayes"})), Table: data, File: path}
}

// newNode returns a node with an empty state directory.
func newNode(t *testing.T, name string) (export.Node, *state.Folder) {
	root := t.TempDir()
	folder := must.Value(machine.This().Disk.OpenFolder(root, name))
	t.Cleanup(func() { folder.Close() })
	return export.Node{Name: name, Files: folder}, folder
}

// handOut draws a hidden test from the table of m, and saves it in folder.
func handOut(t *testing.T, folder *state.Folder, m export.Model) hiddentest.Config {
	outcome := must.Value(split.Change(split.State{}, split.Settings{
		Source:       must.Value(split.ReadSource(m.File, "", m.Table, "")),
		HandOutTyped: true,
	}))
	must.NoError(t, outcome.Hidden.Prepare(m.Card()))
	outcome.State = outcome.State.WithTest(outcome.Hidden, false, time.Now())
	must.NoError(t, outcome.State.Commit(folder, nil, func() error { return nil }))
	must.Value(outcome.Offered.Save(folder.Path(split.Dir)))
	return hiddentest.Config{State: outcome.State, Offered: outcome.Offered, Test: outcome.Hidden}
}

const (
	header    = "income,debt,age,paid"
	refused   = "matching the hidden test of your node teacher"
	unchecked = "could not be checked against the hidden test of your node teacher"
)

func TestPolicyProtectsHiddenRowsOfAnotherNode(t *testing.T) {
	whole := trainedOn(t, loans(1, header))
	teacher, folder := newNode(t, "teacher")
	test := handOut(t, folder, whole)
	handedOut := trainedOn(t, test.Offered.CSV)
	importedWithTable := handedOut
	importedWithTable.Model = foreign{card: handedOut.Card()}
	imported := export.Model{Model: foreign{card: whole.Card()}, IsLoaded: true}
	notebook := export.Model{Model: imported.Model}
	for i := range whole.Table.Len() {
		notebook.Rows = append(notebook.Rows, whole.Table.Row(i))
	}
	for _, c := range []struct {
		name             string
		model            export.Model
		yes              string
		refusal, warning string
	}{
		{"the whole table is refused", whole, "", refused, unchecked},
		{"so is a copy of it", trainedOn(t, loans(1, header)), "", refused, unchecked},
		{"so are a notebook's rows", notebook, "", refused, unchecked},
		{"so is a model file, by its fingerprints", export.Model{Model: whole.Model, IsLoaded: true}, "", refused, unchecked},
		{"the question's code allows it", whole, test.State.ExportConfirmation("", 0).Code, "", ""},
		{"another code does not", whole, "abcdef", refused, unchecked},
		{"the handed-out rows are clean", handedOut, "", "", ""},
		{"a built-in card is no proof of that", importedWithTable, "", "", unchecked},
		{"unknown training rows are a warning", imported, "", "", unchecked},
		{"other rows with that target are a warning", trainedOn(t, loans(2, header)), "", "", unchecked},
		{"another task is clean", trainedOn(t, loans(3, "mass,honey,frames,swarms")), "", "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := lending(c.model, teacher)
			r.Consent.Code = c.yes
			policy := must.Value(export.NewPolicy(t.Context(), r))
			wantText(t, "CheckModel", textOf(policy.CheckModel()), c.refusal)
			wantText(t, "CheckPredictions", textOf(policy.CheckPredictions()), c.refusal)
			wantText(t, "Warnings", strings.Join(policy.Warnings(), "\n"), c.warning)
		})
	}
}

func TestPolicyProtectsHiddenRowsOfThisNode(t *testing.T) {
	whole := trainedOn(t, loans(1, header))
	_, folder := newNode(t, "teacher")
	test := handOut(t, folder, whole)
	for _, c := range []struct {
		name                     string
		lends, wasLending, toAll bool
		question, refusal        string
	}{
		{name: "beginning to lend asks first", lends: true, question: refused},
		{name: "an unchanged restart starts, and lends nothing", lends: true, wasLending: true, refusal: refused},
		{name: "without lending, only a later copy is refused", refusal: refused},
		{name: "a yes to all covers lending", lends: true, toAll: true},
		{name: "it does not cover a later copy", toAll: true, refusal: refused},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := lending(whole, export.Node{Name: "teacher", IsSelf: true, Data: whole.File, Lends: c.wasLending})
			r.Lend = c.lends
			r.Consent.ToAll = c.toAll
			r.Test.State = test.State
			policy, err := export.NewPolicy(t.Context(), r)
			wantText(t, "NewPolicy", textOf(err), c.question)
			wantText(t, "CheckModel", textOf(policy.CheckModel()), c.refusal)
			if isSaved := len(r.Test.State.Copies) > 0; isSaved != (c.lends && c.toAll) {
				t.Errorf("consent is saved: %t", isSaved)
			}
		})
	}
}

func TestALaterHiddenTestStopsLending(t *testing.T) {
	whole := trainedOn(t, loans(1, header))
	teacher, folder := newNode(t, "teacher")
	policy := must.Value(export.NewPolicy(t.Context(), lending(whole, teacher)))
	wantText(t, "CheckModel", textOf(policy.CheckModel()), "")
	handOut(t, folder, whole)
	wantText(t, "CheckModel", textOf(policy.CheckModel()), refused)
}

func TestPolicyChecksBorrowedModelsBeforePassingThemOn(t *testing.T) {
	whole := trainedOn(t, loans(1, header))
	_, folder := newNode(t, "teacher")
	test := handOut(t, folder, whole)
	notebook, notebookFolder := newNode(t, "notebook")
	lender, lenderFolder := newNode(t, "lender")
	lender.Lends = true
	lender.Data = whole.File
	r := lending(trainedOn(t, test.Offered.CSV), notebook, lender)
	r.Test.Config = test
	r.Drop = []string{"town"}
	policy := must.Value(export.NewPolicy(t.Context(), r))
	handedOut := test.Offered.Rows
	for _, c := range []struct {
		name  string
		owner identity.ID
		card  ml.Card
		want  string
	}{
		{"a student's copy is passed on", "student", whole.Card(), ""},
		{"unless it has a column that was dropped since", "student", withFeatures("town").Card(), "the column town"},
		{"an own node may have the handed-out rows", notebookFolder.Key().ID(), ml.Card{Rows: handedOut}, ""},
		{"but not one more", notebookFolder.Key().ID(), ml.Card{Rows: handedOut + 1}, "another node of yours"},
		{"and none if its table has hidden rows", lenderFolder.Key().ID(), ml.Card{Rows: 1}, "another node of yours"},
	} {
		t.Run(c.name, func(t *testing.T) {
			wantText(t, "CheckBorrowed", textOf(policy.CheckBorrowed(c.owner, c.card)), c.want)
		})
	}
}
