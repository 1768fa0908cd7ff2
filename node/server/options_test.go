package server_test

import (
	"io"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

// leavesOut has learnt from a file with one more column.
type leavesOut struct{ *echo }

func (m leavesOut) Card() ml.Card {
	card := m.echo.Card()
	card.LeftOut = []int{2}
	return card
}

func TestForParameterMayNameAnUnusedColumn(t *testing.T) {
	simulation.Run(t, testForParameterMayNameAnUnusedColumn)
}

func testForParameterMayNameAnUnusedColumn(t *simulation.T) {
	n := nodetest.Start(t, node.Config{Model: leavesOut{&echo{column: "town"}}, Machine: t.Local.Machine})
	for _, c := range []struct {
		path   string
		status int
		says   string
	}{
		{"/predict?Age=60&for=school", 200, `"prediction":60`},
		{"/consensus?Age=60&for=school", 200, `unknown feature`},
		{"/consensus?Age=60&here=ture", 400, "here=true"},
	} {
		reply, err := t.Local.Client().Get(n.URL() + c.path)
		must.NoError(t, err)
		text, _ := io.ReadAll(reply.Body)
		reply.Body.Close()
		if reply.StatusCode != c.status || !strings.Contains(string(text), c.says) {
			t.Errorf("%s: %d %s, want %d and %s", c.path, reply.StatusCode, text, c.status, c.says)
		}
	}
}
