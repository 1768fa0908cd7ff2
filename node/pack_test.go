package node_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/addon/pack"
	"caucus/node/api"
	"caucus/node/model/lent"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

func TestPackPredictsLikeLiveTeam(t *testing.T) {
	simulation.Run(t, testPackPredictsLikeLiveTeam)
}

func testPackPredictsLikeLiveTeam(t *simulation.T) {
	root := t.TempDir()
	ana := startLender(t, root, "ana", "auto", flowers(t, 0))
	startLender(t, root, "bo", "svm", flowers(t, 1), ana)
	startLender(t, root, "cy", "boost", flowers(t, 2), ana)
	start(t, root, "di", passengers(1, "Age"), ana)
	client := clientOf(ana)
	if _, err := client.AddTable(t.Context(), api.TestTable{CSV: "petal_length,petal_width,species\n4.98765,1.7,versicolor\n"}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "2 copies, measured 9 times", lentModels(t, ana))
	var packed api.Pack
	var model ml.Model
	eventually(t, "the same", func() string { // when the label is learnt
		var err error
		if packed, err = client.Pack(t.Context()); err != nil || !packed.Learnt {
			return fmt.Sprint("nothing learnt ", err)
		}
		if model, err = pack.Read(packed.File); err != nil {
			t.Fatal(err)
		}
		alone := start(t, t.TempDir(), "file", model)
		defer alone.Close()
		if got, want := allPrinted(t, alone, api.Options{}), allPrinted(t, ana, api.Options{Here: true, For: api.ForAnyone}); got != want {
			return got + want
		}
		return "the same"
	})
	e, err := clientOf(start(t, t.TempDir(), "file", model)).Evaluate(t.Context(), api.TestTable{CSV: "petal_length,species\n1.41,setosa\n"})
	if err != nil || len(e.Members) != 3 || e.Members[2].Counted != 1 {
		t.Errorf("evaluate does not score all packed members: %v, %+v", err, e)
	}
	if len(packed.Members) != 3 || len(packed.Missing) != 1 || !strings.HasPrefix(packed.Missing[0], "di: ") {
		t.Errorf("it has %v, and not %v", packed.Members, packed.Missing)
	}
	z, _ := gzip.NewReader(bytes.NewReader(packed.File))
	text, _ := io.ReadAll(z)
	_, token, _ := strings.Cut(ana.JoinLink(), "#join=")
	for _, secret := range []string{token, nodetest.Password(ana.Node), ana.Members(t.Context()).Self, "127.0.0.1", "4.98765"} {
		if bytes.Contains(text, []byte(secret)) {
			t.Errorf("the file has %s", secret)
		}
	}

	ed := startLender(t, t.TempDir(), "ed", "tree", dataset.Iris())
	start(t, t.TempDir(), "file", model, ed)
	eventually(t, "setosa ok 2/2: all 2 predict setosa", consensus(ed, "petal_length=1.4&petal_width=0.2&sepal_length=5"))
	if _, err := lent.Encode(model, ""); err == nil {
		t.Error("it is lent on")
	}
}

// allPrinted returns the answers for a file, and all about one flower but times and ids.
func allPrinted(t testing.TB, n *running, o api.Options) string {
	t.Helper()
	file := answers(t, n, o)
	o.Why, o.Wait = true, "all"
	c, err := strangerOf(n).Consensus(t.Context(), api.Features{List: ml.Row{ml.Number(5.9), ml.Number(3), ml.Number(4.9), ml.Number(1.7)}}, o)
	text := fmt.Sprintln(err, c.Summary, c.Reason, c.Shares, c.Because, c.Why)
	for _, v := range c.Votes {
		text += fmt.Sprintln(v.Name, v.Model, v.Probabilities, v.Weight)
	}
	return text + file
}

// Who packs is not in the file, and the others have one of its columns each.
func TestPackUsesFeatureOrderOfItsCreator(t *testing.T) {
	simulation.Run(t, testPackUsesFeatureOrderOfItsCreator)
}

func testPackUsesFeatureOrderOfItsCreator(t *simulation.T) {
	ana, years, areas := town(t, "ana", 1), "year,price\n", "area,price\n"
	ana.Model = struct{ ml.Model }{ana.Model}
	for _, h := range houses(100, 1) {
		years, areas = years+fmt.Sprintf("%d,%.0f\n", h.year, h.price), areas+fmt.Sprintf("%d,%.0f\n", h.area, h.price)
	}
	n := runAll(t, t.TempDir(), ana, lending(t, owner(t, "bo", years)), lending(t, owner(t, "cy", areas)))[0]
	eventually(t, "2", func() string { return lentModels(t, n)()[:1] })
	packed, err := clientOf(n).Pack(t.Context())
	model, readErr := pack.Read(packed.File)
	if err != nil || readErr != nil {
		t.Fatal(err, readErr)
	}
	file := start(t, t.TempDir(), "file", model)
	if got, want := consensus(file, "features=60,2000")(), consensus(file, "area=60&year=2000")(); got != want || !strings.Contains(got, "ok 2/2") {
		t.Errorf("without names %s, with them %s", got, want)
	}
}
