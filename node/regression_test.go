package node_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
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

type house struct {
	area, year int
	price      float64
}

// houses are made up.
func houses(count int, seed uint64) []house {
	random := rand.New(rand.NewPCG(seed, 1))
	all := make([]house, count)
	for i := range all {
		h := house{area: 40 + random.IntN(200), year: 1920 + random.IntN(100)}
		h.price = float64(20_000 + 900*h.area + 500*(h.year-1920) + random.IntN(30_000))
		all[i] = h
	}
	return all
}

func houseTable(houses []house, unit float64) string {
	csv := "area,year,price\n"
	for _, h := range houses {
		csv += fmt.Sprintf("%d,%d,%.0f\n", h.area, h.year, h.price*unit)
	}
	return csv
}

// sellers are five nodes: the first has sold the smallest houses, and the last the largest ones. One of them may
// write its prices in another unit.
func sellers(t *simulation.T, wrong int, unit float64) []*running {
	t.Helper()
	root := t.TempDir()
	sold := houses(500, 1)
	slices.SortFunc(sold, func(a, b house) int { return cmp.Compare(a.area, b.area) })
	var nodes []*running
	for i := range 5 {
		factor := 1.0
		if i == wrong {
			factor = unit
		}
		table, err := dataset.Read(strings.NewReader(houseTable(sold[100*i:100*(i+1)], factor)), dataset.Options{})
		must.NoError(t, err)
		model, err := train.New(t.Context(), table, train.Options{Kind: "knn"})
		must.NoError(t, err)
		c := node.Config{Name: fmt.Sprint("seller-", i+1), Model: model, Groups: centroids.FromDataset(table, 0, model.Card())}
		nodes = append(nodes, run(t, root, c, nodes[:min(i, 1)]...))
	}
	eventually(t, "5", func() string { return fmt.Sprint(len(nodes[0].Members(t.Context()).Members)) })
	return nodes
}

func evaluate(t testing.TB, n *running) api.Evaluation {
	t.Helper()
	e, err := clientOf(n).Evaluate(t.Context(), api.TestTable{CSV: houseTable(houses(200, 2), 1)})
	must.NoError(t, err)
	return e
}

func TestRegressionEnsembleBeatsMembersWithValidIntervals(t *testing.T) {
	simulation.Run(t, testRegressionEnsembleBeatsMembersWithValidIntervals)
}

func testRegressionEnsembleBeatsMembersWithValidIntervals(t *simulation.T) {
	nodes := sellers(t, -1, 1)
	e := evaluate(t, nodes[0])
	if e.Joint.Number.R2 < 0.9 || !strings.Contains(e.Verdict, "The ensemble beats every member") {
		t.Errorf("R² is %.2f: %s", e.Joint.Number.R2, e.Verdict)
	}
	for _, m := range e.Members {
		if m.Number.R2 > e.Joint.Number.R2-0.2 {
			t.Errorf("%s alone has R² %.2f, and all together %.2f", m.Name, m.Number.R2, e.Joint.Number.R2)
		}
	}

	// With labelled rows, the interval holds what it says.
	client := clientOf(nodes[0])
	if _, err := client.AddTable(t.Context(), api.TestTable{CSV: houseTable(houses(100, 3), 1)}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "true", func() string {
		w, err := client.Weights(t.Context())
		return fmt.Sprint(err == nil && w.Off > 0)
	})
	inside, asked := 0, houses(500, 4)
	for _, h := range asked {
		var c api.Consensus
		if err := json.Unmarshal([]byte(get(nodes[0], fmt.Sprintf("/consensus?wait=all&area=%d&year=%d", h.area, h.year))), &c); err != nil || len(c.Interval) != 2 {
			t.Fatal(err, c)
		}
		if h.price >= c.Interval[0] && h.price <= c.Interval[1] {
			inside++
		}
	}
	if share := float64(inside) / float64(len(asked)); share < 0.85 || share > 0.95 {
		t.Errorf("%.0f %% of the houses are inside the interval", 100*share)
	}
}

func TestTargetInOtherUnitIsExcluded(t *testing.T) {
	simulation.Run(t, testTargetInOtherUnitIsExcluded)
}

func testTargetInOtherUnitIsExcluded(t *simulation.T) {
	n := runAll(t, t.TempDir(), town(t, "ana", 1), town(t, "bo", 0.001))[0]
	if m := n.Members(t.Context()).Members[1]; !m.Excluded || !strings.Contains(m.Reason, "price is from") {
		t.Errorf("bo has the same kind of houses: %+v", m)
	}
	// seller-3 alone has houses of this size, but no house costs a thousandth of another.
	n = sellers(t, 2, 0.001)[0]
	if c := reply(t, n, "year=1970&area=140"); strings.Count(fmt.Sprint(c.Notes), "the same unit?") != 1 || c.Counted != 4 {
		t.Errorf("%+v", c)
	}
}

func TestRegressionWorksOnBatchAndInferenceRoutes(t *testing.T) {
	simulation.Run(t, testRegressionWorksOnBatchAndInferenceRoutes)
}

func testRegressionWorksOnBatchAndInferenceRoutes(t *simulation.T) {
	n := sellers(t, -1, 1)[0]
	for _, c := range []struct{ path, body, want string }{
		{"/consensus", `{"instances":[{"area":60},{"area":200}]}`, `"classes":[]`},
		{"/predict", `{"instances":[{"area":60,"year":1950}]}`, `"labels":["`},
		{"/consensus/table", `{"csv":"area;year\n60;1950\n"}`, `"header":"area;year;prediction;agreement;seller-1;`},
		{"/v2/models/consensus/infer", `{"inputs":[{"name":"area","shape":[1],"datatype":"INT64","data":[60]}]}`, `"outputs":[{"name":"predict","shape":[1,1],"datatype":"FP64","data":[`},
	} {
		if got := post(n, c.path, c.body); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %.500s, want %s", c.path, got, c.want)
		}
	}
}

func post(n *running, path, body string) string {
	resp, err := n.t.Local.Client().Post(n.URL()+path, "application/json", strings.NewReader(body))
	if err != nil {
		return err.Error()
	}
	defer resp.Body.Close()
	reply, _ := io.ReadAll(resp.Body)
	return string(reply)
}

func TestPoorModelDoesNotGetSurrogatesInterval(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		c := town(t, "ana", 1)
		card := ml.Card{Kind: "onnx", Target: "price", Columns: c.Table.Columns, Number: c.Table.NumberCard()}
		card.Number.Most = 90_000 // its error on its own table
		c.Model = modeltest.Fake(card, modeltest.Always(ml.Prediction{Number: 185_000}))
		ana := run(t, t.TempDir(), c)
		settledWeights(t, ana)
		var got api.Consensus
		err := json.Unmarshal([]byte(get(ana, "/consensus?area=140&year=1970")), &got)
		if err != nil || got.Interval == nil || got.Interval[1]-got.Interval[0] < 170_000 {
			t.Errorf("the interval is %v (%v), want 90,000 to each side", got.Interval, err)
		}
	})
}

func TestRegressionRejectsNonNumericLabels(t *testing.T) {
	simulation.Run(t, testRegressionRejectsNonNumericLabels)
}

func testRegressionRejectsNonNumericLabels(t *simulation.T) {
	table, err := dataset.Read(strings.NewReader(houseTable(houses(100, 1), 1)), dataset.Options{})
	must.NoError(t, err)
	model, err := train.New(t.Context(), table, train.Options{Kind: "tree"})
	must.NoError(t, err)
	n := run(t, t.TempDir(), node.Config{Name: "ana", Model: model})
	client := clientOf(n)
	for _, label := range []string{"NaN", "inf", "-Infinity", "1e300", "many"} {
		row := api.Labelled{Features: &api.Features{List: ml.Row{ml.Number(100), ml.Number(1990)}}, Label: label}
		if _, err := client.AddLabels(t.Context(), []api.Labelled{row}); err == nil || !strings.Contains(err.Error(), "is not a number") {
			t.Errorf("%s: %v", label, err)
		}
	}
}
