package server_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/table"
	"caucus/node/api"
	"caucus/node/api/columnar"
	"caucus/tests/simulation"
)

func TestColumnarTable(t *testing.T) { simulation.Run(t, testColumnarTable) }

func testColumnarTable(t *simulation.T) {
	ana, _ := startEcho(t, "ana", "town")
	post := func(rows, forms int, names ...string) (int, string) {
		meta := api.TableMeta{Names: names, Table: api.Table{Forms: make([]table.Form, forms), Probabilities: true}}
		body, err := columnar.Encode(rows, []columnar.Column{{Numbers: slices.Repeat([]float64{60}, rows)}}, meta)
		must.NoError(t, err)
		resp, got := ask(t, ana, "POST", "/consensus/table", string(body), "Content-Type: "+columnar.ContentType)
		return resp.StatusCode, got
	}
	var typed, text api.ScoredTable
	_, got := post(1, 1, "Age")
	json.Unmarshal([]byte(got), &typed)
	_, want := ask(t, ana, "POST", "/consensus/table", `{"csv": "Age\n60\n", "probabilities": true}`)
	json.Unmarshal([]byte(want), &text)
	if "Age,"+typed.Header != text.Header || "60,"+typed.Rows != text.Rows {
		t.Errorf("got %s, but for CSV %s", got, want)
	}
	for _, c := range []struct {
		want        string
		rows, forms int
		names       []string
	}{
		{"but 0 names", 1, 1, nil},
		{"but the file has 0", 1, 0, []string{"Age"}},
		{"too many without the password", 21_000, 1, []string{"Age"}},
	} {
		if status, got := post(c.rows, c.forms, c.names...); status != 400 || !strings.Contains(got, c.want) {
			t.Errorf("got %d %.200q, want %q", status, got, c.want)
		}
	}
}
