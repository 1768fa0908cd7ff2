package server_test

import (
	"fmt"
	"strings"
	"testing"

	"caucus/node/api/columnar"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

func TestOwnerRequestsHaveMemoryLimit(t *testing.T) { simulation.Run(t, testOwnersMemory) }

func testOwnersMemory(t *simulation.T) {
	ana, _ := startEcho(t, "ana", "town")
	password := nodetest.Password(ana)
	ages := func(rows int) string {
		return fmt.Sprintf(`{"rows":%d,"columns":[null],"meta":{"names":["Age"]}}`+"\n%s", rows, make([]byte, 8*rows))
	}
	objects := strings.Repeat("{},", 1_200_000)
	var sparse strings.Builder
	for i := range 5000 {
		fmt.Fprintf(&sparse, `{"x%d":1},`, i)
	}
	const json = "application/json"
	for _, c := range []struct{ rule, path, contentType, body, want string }{
		{"rows count before they are decoded", "/consensus", columnar.ContentType, ages(1<<20 + 1), "at most 1048576"},
		{"the reply counts", "/consensus", columnar.ContentType, ages(1 << 20), "too much memory"},
		{"the first line counts", "/consensus", columnar.ContentType, objects, "MB of memory"},
		{"JSON counts before it is parsed", "/consensus", json, objects, "MB of memory"},
		{"also on other routes", "/v2/models/ana/infer", json, objects, "MB of memory"},
		{"a text is one value", "/consensus", json, `["\"` + objects, "not valid JSON"},
		{"each row has every column", "/consensus", json, "[" + sparse.String() + `{"Age":1}]`, "too much memory"},
	} {
		_, got := ask(t, ana, "POST", c.path, c.body, "Content-Type: "+c.contentType, "Authorization: Bearer "+password)
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %.200q, want %q", c.rule, got, c.want)
		}
	}
}
