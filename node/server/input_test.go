package server_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"caucus/ml"
	"caucus/node"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

// echo predicts a number: the age. It has one more column, and counts the rows that it sees.
type echo struct {
	column string
	seen   atomic.Int32
}

func (e *echo) Card() ml.Card {
	return ml.Card{Kind: "test", Target: "Years", Number: &ml.NumberCard{Error: 1}, Columns: []ml.Column{{Name: "Age", Tells: 10}, {Name: e.column, Text: true}}}
}

func (e *echo) Predict(_ context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	out := make([]ml.Prediction, len(rows))
	for i, row := range rows {
		var ok bool
		if out[i].Number, ok = row[0].Number(); !ok {
			out[i].Abstain = "no age for " + row[1].String()
		} else if out[i].Number == 60 {
			e.seen.Add(1)
		}
	}
	return out, nil
}

func startEcho(t *simulation.T, name, column string, others ...*node.Node) (*node.Node, *echo) {
	t.Helper()
	model := &echo{column: column}
	c := node.Config{Name: name, Model: model, Machine: t.Local.MachineWith(t.TempDir())}
	return nodetest.Start(t, c, others...), model
}

func TestHereOptionKeepsInputRowLocal(t *testing.T) {
	simulation.Run(t, testHereOptionKeepsInputRowLocal)
}

func testHereOptionKeepsInputRowLocal(t *simulation.T) {
	const tensor = `"inputs":[{"name":"Age","shape":[1],"data":[60]}]`
	type question struct {
		path, body string
		status     int
		leaves     bool
	}
	for columns, questions := range map[[2]string][]question{ // the key has the columns of the asked node and of its teammate
		{"town", "town"}: {
			{"/consensus?Age=60&here=false&for=me", "", 200, true},
			{"/consensus?Age=60&here=true", "", 200, false},
			{"/consensus?Age=60&here", "", 200, false},
			{"/consensus?Age=60&here=ture", "", 400, false},
			{"/consensus?Age=60&for=bo", "", 400, false},
			{"/consensus?features=60,Rome&here=1", "", 200, false},
			{"/consensus?", "Age=60&here=on", 200, false},
			{"/consensus?", `{"Age":60,"here":true,"for":"anyone"}`, 200, false},
			{"/consensus?", `[{"Age":60,"town":null,"here":true}]`, 200, false},
			{"/consensus?here=true", `{"Age":60,"here":false}`, 200, false},
			{"/consensus/table?here=true", `{"csv":"Age,town\n60,Rome\n"}`, 200, false},
			{"/v2/models/consensus/infer?here=true", `{` + tensor + `}`, 200, false},
			{"/v2/models/consensus/infer?", `{` + tensor + `,"parameters":{"here":true}}`, 200, false},
			{"/via/nobody/predict?Age=60", "", 404, false},
			{"/via/bo/predict?Age=60&here=true", "", 400, false},
		},
		{"here", "for"}: {
			{"/consensus?Age=60&here=true&for=sale", "", 200, true},
			{"/consensus?", `{"Age":60,"here":true}`, 200, true},
			{"/consensus?here=true", `{"features":{"Age":60,"here":"no"}}`, 200, false},
		},
		{"for", "here"}: {
			{"/consensus?Age=60&here=true&for=sale", "", 200, false},
			{"/consensus?Age=60&here=Rome", "", 200, true},
		},
	} {
		bo, teammate := startEcho(t, "bo", columns[1])
		ana, _ := startEcho(t, "ana", columns[0], bo)
		time.Sleep(time.Second) // for the exam
		for _, q := range questions {
			resp, got := ask(t, ana, "POST", q.path+"&wait=all&timeout=1m", q.body, "Content-Type: application/x-www-form-urlencoded")
			if left := teammate.seen.Swap(0) > 0; resp.StatusCode != q.status || left != q.leaves || strings.Contains(got, `"notes"`) {
				t.Errorf("columns %v, %+v: the row has left: %v, %s", columns, q, left, got)
			}
		}
	}
}

func TestSmallRequestsCannotBeAmplified(t *testing.T) {
	simulation.Run(t, testSmallRequestsCannotBeAmplified)
}

func testSmallRequestsCannotBeAmplified(t *simulation.T) {
	n, _ := startEcho(t, "ana", "town")
	list := func(item string, n int) string { return strings.Repeat(item+",", n-1) + item }
	long, wide := "Age"+strings.Repeat("_", 100_000), `{"Age":1`
	for i := range 200 {
		wide += fmt.Sprintf(`,"c%d":1`, i)
	}
	const infer = "/v2/models/consensus/infer"
	for _, c := range []struct{ path, body, want string }{
		{infer, `{"inputs":[{"name":"Age","shape":[1],"data":[7]}],"outputs":[` + list(`{"name":"predict"}`, 400) + `]}`, `"data":[7]`},
		{infer, `{"inputs":[{"name":"` + long + `","shape":[9000],"data":[` + list("1", 9000) + `]}]}`, "9000 rows are too many"},
		{"/consensus", `[{"` + long + `":1},` + list(`{"Age":1}`, 8999) + `]`, "9000 rows are too many"},
		{"/predict", `[` + wide + `},` + list(`{"a":1,"b":1,"c":1}`, 14999) + `]`, "15000 rows are too many"},
		{"/consensus", `{"features":[1,"` + long + `"],"why":true}`, "too large to explain"},
	} {
		if _, got := ask(t, n, "POST", c.path, c.body); !strings.Contains(got, c.want) || len(got) > 1000 {
			t.Errorf("%s %.60s: %d bytes, %.300s", c.path, c.body, len(got), got)
		}
	}
}

func TestTensorShapes(t *testing.T) { simulation.Run(t, testTensorShapes) }

func testTensorShapes(t *simulation.T) {
	n, _ := startEcho(t, "ana", "town")
	for input, want := range map[string]string{
		`"name":"x","shape":[3,2],"data":[1,2,3,4,5,6]`:   `"data":[1,3,5]`,
		`"name":"x","shape":[3,2,1],"data":[1,2,3,4,5,6]`: `"data":[1,3,5]`,
		`"name":"x","shape":[4],"data":[1,2,3,4]`:         `"data":[1,3]`,
		`"name":"x","shape":[2,3],"data":[1,2,3,4,5,6]`:   "send the shape [rows, 2]",
		`"name":"x","shape":[3],"data":[1,2,3]`:           "send the shape [rows, 2]",
		`"name":"x","shape":[2,2],"data":[[1],[2,3,4]]`:   "row 2 has 3 values",
		`"name":"Age","shape":[2,1],"data":[1,2]`:         `"data":[1,2]`,
		`"name":"Age","shape":[2,2],"data":[1,2,3,4]`:     `"data":[1,3]`,
		`"name":"Age","shape":[2,3],"data":[1,2,3,4,5,6]`: "send the shape [rows, 1]",
	} {
		if _, got := ask(t, n, "POST", "/v2/models/ana/infer", `{"inputs":[{`+input+`}]}`); !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", input, got, want)
		}
	}
}

func TestInferenceErrorsAreJSON(t *testing.T) { simulation.Run(t, testInferenceErrorsAreJSON) }

func testInferenceErrorsAreJSON(t *simulation.T) {
	n, _ := startEcho(t, "ana", "town")
	for _, path := range []string{"/v2", "/v2/models/ana/infer", "/v2/models/ana/versions/1/infer"} {
		reply, body := ask(t, n, "POST", path, "{}")
		if got := reply.Header.Get("Content-Type"); got != "application/json" || !strings.Contains(body, `"error":`) {
			t.Errorf("%s: %s, %s", path, got, body)
		}
	}
}

func TestNaNInputGivesNullPrediction(t *testing.T) {
	simulation.Run(t, testNaNInputGivesNullPrediction)
}

func testNaNInputGivesNullPrediction(t *simulation.T) {
	n, _ := startEcho(t, "ana", "town")
	for _, model := range []string{"ana", "consensus"} {
		_, got := ask(t, n, "POST", "/v2/models/"+model+"/infer", `{"id":"null","inputs":[{"name":"Age","shape":[2],"data":[7,NaN]}]}`)
		if !strings.HasSuffix(got, `"id":"null","outputs":[{"name":"predict","shape":[2,1],"datatype":"FP64","data":[7,null]}]}`+"\n") {
			t.Errorf("%s: %s", model, got)
		}
	}
	if _, got := ask(t, n, "POST", "/predict", `[NaN, "Rome, NaN"]`); !strings.Contains(got, "no age for Rome, NaN") {
		t.Errorf("a text has changed: %s", got)
	}
}
