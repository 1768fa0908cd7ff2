package node_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
	"caucus/tests/simulation"
)

func TestIntervalCoversTrendAtFutureDates(t *testing.T) {
	simulation.Run(t, testIntervalCoversTrendAtFutureDates)
}

func testIntervalCoversTrendAtFutureDates(t *simulation.T) {
	week := func(i int) string { return time.Date(2022, 1, 3+7*i, 0, 0, 0, 0, time.UTC).Format(time.DateOnly) }
	file := "week,sales\n"
	for i := range 70 {
		file += fmt.Sprintf("%s,%d.5\n", week(i), 100+2*i+i*i%3)
	}
	table, err := dataset.Read(strings.NewReader(file), dataset.Options{})
	if err != nil {
		t.Fatal(err)
	}
	model, err := train.New(t.Context(), table, train.Options{Kind: train.Auto})
	if err != nil {
		t.Fatal(err)
	}
	n := run(t, t.TempDir(), node.Config{Name: "ana", Model: model, Table: table})
	if m := n.Members(t.Context()).Members[0]; m.Later == nil || m.Later.Error < 2*m.Error {
		t.Errorf("it is off by %v, and for later dates: %+v", m.Error, m.Later)
	}
	// Within the training period, the interval is that of an unseen fifth, over which the sales rise by 28.
	for i, widest := range map[int]float64{30: 2 * 28, 80: 100, 95: 200} {
		row := api.Features{List: ml.Row{ml.Text(week(i))}}
		c, err := clientOf(n).Consensus(t.Context(), row, api.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if sales, ends := float64(101+2*i), c.Interval; sales < ends[0] || sales > ends[1] || ends[1]-ends[0] > widest {
			t.Errorf("week %d has about %v, and the interval is %v", i, sales, ends)
		}
	}
}
