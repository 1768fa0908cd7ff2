package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"caucus/node/api"
)

func TestPortsOfUp(t *testing.T) {
	nodes := filepath.Join(t.TempDir(), "Ana [work]")
	for name, port := range map[string]string{"ana": "5001", "ben": "5003"} {
		if err := os.MkdirAll(filepath.Join(nodes, name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(nodes, name, "port"), []byte(port), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if ports := strings.Join(freePorts(nodes, 3), " "); ports != "5001 5002 5004" {
		t.Error(ports)
	}
}

func TestWhoUpdates(t *testing.T) {
	for _, c := range []struct{ own, other, want string }{
		{"0.2.0", "0.1.0", "ben has version 0.1.0, and this node has 0.2.0: ben should update"},
		{"0.9.1", "0.10.0", "this node has version 0.9.1, and ben has 0.10.0: update this one"},
		{"0.2.0", "0.2.0+gab12cd3", ""},
		{"0.2.0", "", ""},
	} {
		if got := whoUpdates(api.Member{Program: c.own}, api.Member{Name: "ben", Program: c.other}); got != c.want {
			t.Errorf("%s and %s: %s", c.own, c.other, got)
		}
	}
}

func TestWorthIsShownOnce(t *testing.T) {
	shown := api.Worth{State: api.Measured, Verdict: api.Unknown, Text: "83 %"}
	for _, c := range []struct {
		now, shown api.Worth
		want       bool
	}{
		{api.Worth{State: api.Measuring, Text: "wait"}, api.Worth{}, false},
		{shown, api.Worth{}, true},
		{api.Worth{State: api.Measured, Verdict: api.Unknown, Text: "84 %"}, shown, false},
		{api.Worth{State: api.Measured, Verdict: api.Better, Text: "93 %"}, shown, true},
	} {
		if got := isNews(c.now, c.shown); got != c.want {
			t.Errorf("%q after %q: %v", c.now.Text, c.shown.Text, got)
		}
	}
}
