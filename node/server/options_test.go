package server_test

import (
	"io"
	"log/slog"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/node"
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
	config := node.Config{Model: leavesOut{&echo{column: "town"}}, Listen: "127.0.0.1:0", Log: slog.New(slog.DiscardHandler)}
	config.Machine = t.Local.Machine
	n, err := node.Start(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()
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
		if err != nil {
			t.Fatal(err)
		}
		text, _ := io.ReadAll(reply.Body)
		reply.Body.Close()
		if reply.StatusCode != c.status || !strings.Contains(string(text), c.says) {
			t.Errorf("%s: %d %s, want %d and %s", c.path, reply.StatusCode, text, c.status, c.says)
		}
	}
}
