package node_test

import (
	"encoding/json"
	"log/slog"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/node"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

// runCore is run for a node without add-ons.
func runCore(t *simulation.T, root string, c node.Config, join ...*running) *running {
	t.Helper()
	c.Machine = t.Local.MachineWith(root)
	c.Listen = "127.0.0.1:0"
	c.Log = slog.New(slog.DiscardHandler)
	for _, other := range join {
		c.Join = append(c.Join, nodetest.Link(t, other.Node))
	}
	n := must.Value(node.StartCore(t.Context(), c))
	t.Cleanup(func() { n.Close() })
	must.NoError(t, <-n.Joined())
	return &running{n, t}
}

func TestCoreOnlyNodeServesOnlyCoreRoutes(t *testing.T) {
	simulation.Run(t, testCoreOnlyNodeServesOnlyCoreRoutes)
}

func testCoreOnlyNodeServesOnlyCoreRoutes(t *simulation.T) {
	root := t.TempDir()
	ana := runCore(t, root, node.Config{Name: "ana", Model: passengers(0, "Age")})
	bo := runCore(t, root, node.Config{Name: "bo", Model: passengers(1, "Age")}, ana)
	cy := runCore(t, root, node.Config{Name: "cy", Model: passengers(1, "Age")}, ana)
	for _, n := range []*running{ana, bo, cy} {
		eventually(t, "yes ok 3/3: 2 of 3 predict yes, ana predicts no", consensus(n, "wait=all&Age=29"))
	}
	for _, path := range []string{"/predict?Age=29", "/card", "/members", "/weights", "/doctor", "/privacy", "/compare"} {
		if reply := get(ana, path, nodetest.Password(ana.Node)); !json.Valid([]byte(reply)) || strings.Contains(reply, `"detail":`) {
			t.Errorf("the core route %s replies %s", path, reply)
		}
	}
	for _, path := range []string{"/evaluate", "/labels", "/board", "/hand-out", "/files", "/pack", "/table"} {
		if reply := get(ana, path, nodetest.Password(ana.Node)); !strings.Contains(reply, `"status":404`) || !strings.Contains(reply, `"detail":`) {
			t.Errorf("the route %s belongs to an add-on, but replies %s", path, reply)
		}
	}
}
