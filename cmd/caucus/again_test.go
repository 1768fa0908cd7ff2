package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"caucus/ml"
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

func TestNoColumnBecomesAFlag(t *testing.T) {
	card := ml.Card{Columns: []ml.Column{{Name: "--save"}, {Name: "—node"}, {Name: "-h"}, {Name: "a-b"}}}
	if command, _ := exampleQuestion(card); !strings.HasSuffix(command, " consensus a-b=0") {
		t.Error(command)
	}
}

func TestOneNoteIfNoTeammateFits(t *testing.T) {
	other := func(name string) api.Member { return api.Member{Name: name, State: api.OtherTask, Reason: "why"} }
	self, fits := api.Member{State: api.Online}, api.Member{State: api.Online}
	if notes := memberNotes(api.Members{Members: []api.Member{self, other("ana"), other("bo")}}); len(notes) != 1 || !strings.Contains(notes[0], "your own table") {
		t.Error(notes)
	}
	if notes := memberNotes(api.Members{Members: []api.Member{self, other("ana"), other("bo"), fits}}); len(notes) != 2 {
		t.Error(notes)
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
	var s screen
	for _, c := range []struct {
		now  api.Worth
		want string
	}{
		{api.Worth{State: api.Measuring, Text: "wait"}, ""},
		{api.Worth{State: api.Measured, Verdict: api.Unknown, Text: "83 %"}, ""},
		{api.Worth{State: api.Measured, Verdict: api.Unknown, Text: "84 %"}, ""},
		{api.Worth{State: api.Measured, Verdict: api.Unknown, Text: "82 %", Choice: "choose"}, "choose"},
		{api.Worth{State: api.Measured, Verdict: api.Unknown, Text: "82 %, so lend", Advice: "lend"}, "lend"},
		{api.Worth{State: api.Measured, Verdict: api.Unknown, Text: "81 %, so lend", Advice: "lend"}, ""},
		{api.Worth{State: api.Measured, Verdict: api.Better, Text: "93 %"}, "93 %"},
		{api.Worth{State: api.Measured, Verdict: api.Worse, Text: "70 %", Choice: "choose"}, "70 %"},
	} {
		if got := strings.Join(s.newWorth(c.now), " "); got != c.want {
			t.Errorf("%q: got %q, want %q", c.now.Text, got, c.want)
		}
	}
}
