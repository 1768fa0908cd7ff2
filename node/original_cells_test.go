package node_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/modeltest"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// cellRecorder returns an external model that stores the original cells of its rows as keys of seen.
func cellRecorder(seen *sync.Map) ml.Model {
	columns := []ml.Column{{Name: "plan", Text: true}, {Name: "zip", Text: true}}
	card := ml.Card{Kind: "app", Target: "kind", Labels: []string{"a", "b"}, Columns: columns}
	return modeltest.Fake(card, modeltest.PerRow(func(row ml.Row) ml.Prediction {
		seen.Store(row[0].Original()+"|"+row[1].Original(), true)
		return ml.Prediction{}
	}))
}

func TestATeammateGetsOriginalCells(t *testing.T) { simulation.Run(t, testATeammateGetsOriginalCells) }

func testATeammateGetsOriginalCells(t *simulation.T) {
	root := t.TempDir()
	var seen sync.Map
	received := func(row string) {
		t.Helper()
		eventually(t, row+" true", func() string {
			_, ok := seen.Load(row)
			return fmt.Sprint(row, " ", ok)
		})
	}
	const header = "zip,plan,kind\n"
	file := header + strings.Repeat("01000, pro,a\n01009,basic,b\n", 30)
	table := must.Value(dataset.Read(strings.NewReader(file), dataset.Options{}))
	own := must.Value(train.New(t.Context(), table, train.Options{Kind: "knn"}))
	app := start(t, root, "app", cellRecorder(&seen))
	ana := run(t, root, node.Config{Name: "ana", Model: own, Groups: centroids.FromDataset(table, 0, own.Card())}, app)

	reply(t, ana, "zip=01001&plan=%20pro")
	received(" pro|01001")

	typed := api.Features{List: ml.Row{ml.ParseCell("01002"), ml.ParseCell("1.0")}}
	must.Value(clientOf(ana).Consensus(t.Context(), typed, api.Options{Wait: "all", Timeout: "1m"}))
	received("1.0|01002")

	teach(t, ana, header+"01003,NA,a\n")
	received("NA|01003")
}
