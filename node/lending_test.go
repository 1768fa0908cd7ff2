package node_test

import (
	"context"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/modeltest"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/model/lent"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

// startLender runs a node that lends its model.
func startLender(t *simulation.T, root, name, kind string, table *dataset.Dataset, join ...*running) *running {
	t.Helper()
	model, err := train.New(t.Context(), table, train.Options{Kind: kind})
	must.NoError(t, err)
	file, err := lent.Encode(model, "")
	must.NoError(t, err)
	return run(t, root, node.Config{Name: name, Model: model, Table: table, LentFile: file, Groups: centroids.FromDataset(table, 0, model.Card())}, join...)
}

// answers returns the predictions for some flowers, and who gave them.
func answers(t testing.TB, n *running, o api.Options) string {
	t.Helper()
	var rows strings.Builder
	rows.WriteString("sepal_length,sepal_width,petal_length,petal_width\n")
	for i := range 300 {
		fmt.Fprintf(&rows, "%.2f,%.2f,%.2f,%.2f\n", 4.5+float64(i%7)/2, 2+float64(i%5)/2, 1+float64(i%11)/2, 0.1+float64(i%13)/6)
	}
	table, err := clientOf(n).PredictTable(t.Context(), api.Table{CSV: rows.String(), Options: o})
	if err != nil {
		return err.Error()
	}
	return table.Header + table.Rows
}

// lentModels says of how many members the copy votes, and how often all models were measured.
func lentModels(t testing.TB, n *running) func() string {
	return func() string {
		members, _ := clientOf(n).Members(t.Context())
		copies, measured := 0, 0
		for _, m := range members.Members {
			if measured += m.Measured; !m.Copy.IsZero() {
				copies++
			}
		}
		return fmt.Sprintf("%d copies, measured %d times", copies, measured)
	}
}

// flowers returns every third flower.
func flowers(t testing.TB, first int) *dataset.Dataset {
	t.Helper()
	iris := dataset.Iris()
	csv := strings.Join(ml.Names(iris.Columns), ",") + ",species\n"
	for i := first; i < iris.Len(); i += 3 {
		for _, v := range iris.Row(i) {
			csv += v.String() + ","
		}
		csv += iris.Labels[iris.Y[i]] + "\n"
	}
	table, err := dataset.Read(strings.NewReader(csv), dataset.Options{})
	must.NoError(t, err)
	return table
}

func TestLentModelsVoteWhileOwnersAreOffline(t *testing.T) {
	simulation.Run(t, testLentModelsVoteWhileOwnersAreOffline)
}

func testLentModelsVoteWhileOwnersAreOffline(t *simulation.T) {
	root := t.TempDir()
	ana := startLender(t, root, "ana", "randforest", flowers(t, 0))
	bo := startLender(t, root, "bo", "svm", flowers(t, 1), ana)
	cy := startLender(t, root, "cy", "boost", flowers(t, 2), ana)
	eventually(t, "2 copies, measured 9 times", lentModels(t, ana))
	all := answers(t, ana, api.Options{})

	bo.Close()
	cy.Close()
	eventually(t, "You are in: your node runs.", func() string { _, line := ana.Status().Line(); return line })
	const flower = "sepal_length=5.1&sepal_width=3.5&petal_length=1.4&petal_width=0.2"
	eventually(t, "setosa ok 3/3: all 3 predict setosa (bo and cy voted through their models, lent today)", consensus(ana, flower))
	if got := answers(t, ana, api.Options{}); got != all {
		t.Errorf("without the others:\n%s\nwith them:\n%s", got, all)
	}
	evaluation, err := clientOf(ana).Evaluate(t.Context(), api.TestTable{CSV: "petal_length,petal_width,species\n1.4,0.2,setosa\n"})
	if err != nil || !strings.HasPrefix(evaluation.Members[1].Note, "its lent model voted") {
		t.Errorf("%v: %+v", err, evaluation.Members)
	}
	ana.Close()
	ana = startLender(t, root, "ana", "randforest", flowers(t, 0))
	if got := answers(t, ana, api.Options{Here: true}); got != all {
		t.Errorf("after a restart:\n%s\nbefore:\n%s", got, all)
	}
}

func TestLocalInferenceSendsNoInputRow(t *testing.T) {
	simulation.Run(t, testLocalInferenceSendsNoInputRow)
}

func testLocalInferenceSendsNoInputRow(t *simulation.T) {
	root := t.TempDir()
	ana := startLender(t, root, "ana", "randforest", dataset.Iris())
	startLender(t, root, "bo", "svm", flowers(t, 1), ana)
	knn, err := train.New(t.Context(), dataset.Iris(), train.Options{Kind: "knn"})
	must.NoError(t, err)
	var asked atomic.Int32 // about the row below
	cy := modeltest.Before(knn, func(_ context.Context, rows []ml.Row) error {
		if rows[0][0] == ml.Number(5.123) {
			asked.Add(1)
		}
		return nil
	})
	other := start(t, root, "cy", cy, ana)
	eventually(t, "1 copies, measured 4 times", lentModels(t, ana))

	client := clientOf(ana)
	row := api.Features{List: ml.Row{ml.Number(5.123), ml.Number(3.5), ml.Number(1.4), ml.Number(0.2)}}
	c, err := client.Consensus(t.Context(), row, api.Options{Here: true, Why: true})
	must.NoError(t, err)
	if want := "2 of 3 predict setosa; cy was not queried (bo voted through its model, lent today)"; c.Summary != want {
		t.Errorf("got %s, want %s", c.Summary, want)
	}
	if rounds := get(other, "/rounds", nodetest.Password(other.Node)); asked.Load() != 0 || strings.Contains(rounds, "setosa") {
		t.Errorf("cy was asked %d times, and heard %s", asked.Load(), rounds)
	}
}

// Two people know which berries are good. A third one has mixed up the words, and votes for poison.
func TestMemberWithSwappedClassesIsMuted(t *testing.T) {
	simulation.Run(t, testMemberWithSwappedClassesIsMuted)
}

func testMemberWithSwappedClassesIsMuted(t *simulation.T) {
	root := t.TempDir()
	berries := func(seed int, good, bad string) *dataset.Dataset {
		var csv strings.Builder
		csv.WriteString("size,colour,kind\n")
		for i := range 120 {
			kind := good
			if i%2 == 0 {
				kind = bad
			}
			fmt.Fprintf(&csv, "%d,%d.%d,%s\n", 10*(i%2)+(i*seed)%9, i%10, seed, kind)
		}
		table, err := dataset.Read(strings.NewReader(csv.String()), dataset.Options{Label: "kind"})
		must.NoError(t, err)
		return table
	}
	ana := startLender(t, root, "ana", "randforest", berries(2, "good", "poison"))
	startLender(t, root, "bo", "tree", berries(3, "good", "poison"), ana)
	startLender(t, root, "cy", "tree", berries(5, "poison", "good"), ana)
	eventually(t, "cy predicts good where your rows have poison, and poison where they have good. "+
		"Are its class labels swapped? It is muted. "+
		"To overrule that: caucus set --trust cy"+nodeFlag(ana), func() string {
		c, err := clientOf(ana).Consensus(t.Context(), api.Features{List: ml.Row{ml.Number(14), ml.Number(5)}}, api.Options{})
		if err != nil || len(c.Votes) != 3 || c.Votes[2].Weight > 0.2 || c.Label != "good" {
			return fmt.Sprint(c.Votes, err)
		}
		return strings.Join(c.Notes, ", ")
	})
}

// The copy of who lends no more, or is not in the team any more, is deleted. Who has the same table is not measured.
func TestLentModelIsDeletedOnRemovalOrWhenLendingStops(t *testing.T) {
	simulation.Run(t, testLentModelIsDeletedOnRemovalOrWhenLendingStops)
}

func testLentModelIsDeletedOnRemovalOrWhenLendingStops(t *simulation.T) {
	root := t.TempDir()
	ana := startLender(t, root, "ana", "randforest", dataset.Iris())
	bo := startLender(t, root, "bo", "svm", dataset.Iris(), ana)
	startLender(t, root, "cy", "tree", dataset.Iris(), ana)
	eventually(t, "2 copies, measured 3 times", lentModels(t, ana))
	if _, err := clientOf(ana).Remove(t.Context(), "cy"); err != nil {
		t.Fatal(err)
	}
	eventually(t, "1 copies, measured 2 times", lentModels(t, ana))
	bo.Close()
	start(t, root, "bo", passengers(0, "Age"))
	eventually(t, "[]", func() string {
		files, _ := filepath.Glob(filepath.Join(root, "nodes", "ana", "lent", "*"))
		return fmt.Sprint(files)
	})
}

// lines gets each line of a log.
type lines chan string

func (l lines) Write(line []byte) (int, error) {
	select {
	case l <- string(line):
	default:
	}
	return len(line), nil
}

func TestCorruptLentModelFallsBackToLiveMember(t *testing.T) {
	simulation.Run(t, testCorruptLentModelFallsBackToLiveMember)
}

func testCorruptLentModelFallsBackToLiveMember(t *simulation.T) {
	root, log := t.TempDir(), make(lines, 100)
	table := flowers(t, 0)
	model, err := train.New(t.Context(), table, train.Options{Kind: "tree"})
	must.NoError(t, err)
	ana := run(t, root, node.Config{Name: "ana", Model: model, Log: slog.New(slog.NewTextHandler(log, nil))})
	run(t, root, node.Config{Name: "bo", Model: model, LentFile: []byte("no model")}, ana)
	for line := ""; !strings.Contains(line, "querying the member instead"); {
		select {
		case line = <-log:
		case <-time.After(time.Minute):
			t.Fatal("the copy was not refused")
		}
	}
	eventually(t, "setosa ok 2/2: all 2 predict setosa", consensus(ana, "sepal_length=5.1&sepal_width=3.5&petal_length=1.4&petal_width=0.2"))
}

// On most days there is no rain. So nothing can be said about the unit, and the cards must stay whole.
func TestLentModelsAreScoredWithMostlyZeroTarget(t *testing.T) {
	simulation.Run(t, testLentModelsAreScoredWithMostlyZeroTarget)
}

func testLentModelsAreScoredWithMostlyZeroTarget(t *simulation.T) {
	days := func(seed int) *dataset.Dataset {
		csv := "humidity,wind,rain\n"
		for i := range 200 {
			rain := 0.0
			if i%15 == 0 {
				rain = float64(i+seed) / 10
			}
			csv += fmt.Sprintf("%d,%d,%.1f\n", 40+(i*7+seed)%50, (i*3+seed)%20, rain)
		}
		table, err := dataset.Read(strings.NewReader(csv), dataset.Options{As: dataset.Regression})
		must.NoError(t, err)
		return table
	}
	root := t.TempDir()
	ana := startLender(t, root, "ana", "tree", days(0))
	startLender(t, root, "bo", "tree", days(1), ana)
	eventually(t, "1 copies, measured 4 times", lentModels(t, ana))
	cy := startLender(t, root, "cy", "tree", days(2), ana)
	eventually(t, "2 copies, measured 9 times", lentModels(t, cy))
}
