package node_test

import (
	"encoding/json"
	"strings"
	"testing"

	"caucus/node"
	"caucus/tests/simulation"
)

func TestCoreOnlyNodeServesOnlyCoreRoutes(t *testing.T) {
	simulation.Run(t, testCoreOnlyNodeServesOnlyCoreRoutes)
}

func testCoreOnlyNodeServesOnlyCoreRoutes(t *simulation.T) {
	root := t.TempDir()
	ana := run(t, root, node.Config{Name: "ana", Model: passengers(0, "Age"), CoreOnly: true})
	bo := run(t, root, node.Config{Name: "bo", Model: passengers(1, "Age"), CoreOnly: true}, ana)
	cy := run(t, root, node.Config{Name: "cy", Model: passengers(1, "Age"), CoreOnly: true}, ana)
	for _, n := range []*running{ana, bo, cy} {
		eventually(t, "yes ok 3/3: 2 of 3 predict yes, ana predicts no", consensus(n, "wait=all&Age=29"))
	}
	for _, path := range []string{"/predict?Age=29", "/card", "/members", "/weights", "/doctor", "/privacy", "/compare"} {
		if reply := get(ana, path, password(ana)); !json.Valid([]byte(reply)) || strings.Contains(reply, `"detail":`) {
			t.Errorf("the core route %s replies %s", path, reply)
		}
	}
	for _, path := range []string{"/evaluate", "/labels", "/board", "/hand-out", "/files", "/pack", "/table"} {
		if reply := get(ana, path, password(ana)); !strings.Contains(reply, `"status":404`) || !strings.Contains(reply, `"detail":`) {
			t.Errorf("the route %s belongs to an add-on, but replies %s", path, reply)
		}
	}
}
