package server_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/api/columnar"
	"caucus/tests/simulation"
)

func TestColumnarRequests(t *testing.T) { simulation.Run(t, testColumnarRequests) }

func testColumnarRequests(t *simulation.T) {
	bo, teammate := startEcho(t, "bo", "town")
	ana, _ := startEcho(t, "ana", "town", bo)
	post := func(meta map[string]any, columns ...columnar.Column) (int, string) {
		body, err := columnar.Encode(len(columns[0].Cells), columns, meta)
		must.NoError(t, err)
		resp, got := ask(t, ana, "POST", "/consensus?wait=all", string(body), "Content-Type: "+columnar.ContentType)
		return resp.StatusCode, got
	}
	ages, towns := columnar.Column{Cells: []any{60, nil}}, columnar.Column{Cells: []any{"Rome", "Oslo"}}
	for _, c := range []struct {
		rule    string
		meta    map[string]any
		columns []columnar.Column
		leaves  bool
	}{
		{"without names, the order is the node's", nil, []columnar.Column{ages, towns}, true},
		{"names give the order", map[string]any{"names": []string{"town", "Age"}}, []columnar.Column{towns, ages}, true},
		{"a name may be unknown", map[string]any{"names": []string{"x", "age"}}, []columnar.Column{towns, ages}, true},
		{"options apply", map[string]any{"here": true}, []columnar.Column{ages, towns}, false},
	} {
		_, got := post(c.meta, c.columns...)
		var batch api.Batch
		rows, err := columnar.Decode([]byte(got), &batch)
		if err != nil || !reflect.DeepEqual(rows, []ml.Row{{ml.Number(60)}, {{}}}) || len(batch.Votes) != 2 {
			t.Errorf("%s: got %v, %v from %q", c.rule, rows, err, got)
		}
		if left := teammate.seen.Swap(0) > 0; left != c.leaves {
			t.Errorf("%s: the row has left: %t", c.rule, left)
		}
	}
	many := columnar.Column{Cells: slices.Repeat([]any{1}, 20_001)}
	for _, c := range []struct {
		want   string
		names  []string
		column columnar.Column
	}{
		{"has 1 columns, but 2 names", []string{"Age", "town"}, ages},
		{"this node has 2 features", nil, ages},
		{"too many without the password", []string{"Age"}, many},
		{"too many without the password", nil, many},
	} {
		status, got := post(map[string]any{"names": c.names}, c.column)
		if status != 400 || !strings.Contains(got, c.want) {
			t.Errorf("got %d %.200q, want %q", status, got, c.want)
		}
	}
}
