package node_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// student has learnt one kind of model from a table, in an order of its own.
func student(t testing.TB, kind, csv string) node.Config {
	t.Helper()
	lines := strings.Split(strings.TrimSpace(csv), "\n")
	rows := lines[1:]
	rand.New(rand.NewPCG(uint64(kind[0]), 1)).Shuffle(len(rows), func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
	return learner(t, kind, strings.Join(lines, "\n"))
}

// learner has learnt one kind of model from a table as it is.
func learner(t testing.TB, kind, csv string, drop ...string) node.Config {
	t.Helper()
	table, err := dataset.Read(strings.NewReader(csv), dataset.Options{Drop: drop})
	must.NoError(t, err)
	model, err := train.New(t.Context(), table, train.Options{Kind: kind})
	must.NoError(t, err)
	return node.Config{Name: kind, Model: model, Table: table, Groups: centroids.FromDataset(table, 0, model.Card())}
}

// scoreboard waits until the scoreboard has the given number of members.
func scoreboard(t testing.TB, n *running, members int) (e api.Evaluation) {
	t.Helper()
	eventually(t, fmt.Sprint(members, nil), func() string {
		var err error
		e, err = clientOf(n).Scoreboard(t.Context(), api.Options{})
		return fmt.Sprint(len(e.Members), err)
	})
	return e
}

func onFile(t testing.TB, n *running, csv string) api.Evaluation {
	t.Helper()
	e, err := clientOf(n).Evaluate(t.Context(), api.TestTable{CSV: csv})
	must.NoError(t, err)
	return e
}

func TestOutOfFoldAccuracyMatchesAccuracyOnNewRows(t *testing.T) {
	simulation.Run(t, testOutOfFoldAccuracyMatchesAccuracyOnNewRows)
}

func testOutOfFoldAccuracyMatchesAccuracyOnNewRows(t *simulation.T) {
	csv := passengerTable(1000, 1)
	n := run(t, t.TempDir(), student(t, "randforest", csv))
	own, asFile, fresh := scoreboard(t, n, 1).Joint, onFile(t, n, csv).Joint, onFile(t, n, passengerTable(5000, 2)).Joint
	if own.Counted != 1000 || asFile.Correct != own.Correct || fresh.Counted != 5000 || math.Abs(own.Accuracy-fresh.Accuracy) > 0.03 {
		t.Errorf("the table gives %+v\nas a file %+v\nand new rows %+v", own, asFile, fresh)
	}
}

// With these two columns, most rows are equal to others.
func passengerTable(rows int, seed uint64) string {
	random, csv := rand.New(rand.NewPCG(seed, 1)), "class,age,survived\n"
	for range rows {
		class := 1 + random.IntN(3)
		csv += fmt.Sprintf("%d,%d,%v\n", class, random.IntN(70), random.Float64() < 1.1-0.3*float64(class))
	}
	return csv
}
