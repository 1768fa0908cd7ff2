package cli

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"

	"caucus/cluster/machine"
	"caucus/node/api"
)

// A standIn has the card of a node of some version, and records all requests.
type standIn struct {
	url      string
	mu       sync.Mutex
	requests []string
}

// newStandIn moves the test to an empty folder and state directory. Other routes than /card and /readyz are unknown.
func newStandIn(t *testing.T, version string) *standIn {
	t.Chdir(t.TempDir())
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	putFile(t, "new.csv", "x,y\n1,2\n")
	s := &standIn{}
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.requests = append(s.requests, r.Method+" "+r.URL.Path)
		if r.URL.Path != "/card" && r.URL.Path != "/readyz" {
			http.NotFound(w, r)
			return
		}
		json.NewEncoder(w).Encode(api.Card{Name: "ana", Version: version})
	}))
	t.Cleanup(srv.Close)
	s.url = srv.URL
	return s
}

// register makes the stand-in one of the user's running nodes.
func (s *standIn) register(t *testing.T, r api.Running) {
	r.Name = "ana"
	r.URL = s.url
	r.Password = "secret"
	if _, err := r.Save(machine.This()); err != nil {
		t.Fatal(err)
	}
}

// run runs a command, and returns all that it printed, its exit code, and the requests that it sent.
func (s *standIn) run(command string) (out string, code int, requests []string) {
	cmd := exec.Command("caucus", strings.Fields(command)...) // see TestMain
	cmd.Env = append(os.Environ(), "GORACE=atexit_sleep_ms=0")
	text, _ := cmd.CombinedOutput()
	s.mu.Lock()
	defer s.mu.Unlock()
	requests = s.requests
	s.requests = nil
	return string(text), cmd.ProcessState.ExitCode(), requests
}

func TestOldNodeGetsNoRow(t *testing.T) {
	node := newStandIn(t, "0.11.0")
	node.register(t, api.Running{})
	for _, command := range []string{
		"consensus 1", "consensus 1 --here", "consensus new.csv", "consensus new.csv --save out.csv", "consensus a/b",
		"predict 1", "weights 1", "label 1 --answer yes", "label new.csv", "label --undo", "evaluate", "evaluate new.csv",
		"set --here", "invite", "remove bo", "leave", "marks", "hints", "members", "monitor", "rounds", "rounds --follow",
		"compare", "privacy", "pack team.caucus", "doctor",
	} {
		t.Run(command, func(t *testing.T) {
			out, code, requests := node.run(command)
			if code != 1 && command != "doctor" { // it lists the error as a finding
				t.Errorf("the exit code is %d", code)
			}
			if !strings.Contains(out, "runs Caucus 0.11.0, but this command needs "+minNodeVersion) {
				t.Errorf("the output is %q", out)
			}
			isCheck := func(request string) bool { return request == "GET /card" }
			if others := slices.DeleteFunc(requests, isCheck); len(others) > 0 {
				t.Errorf("the node got %v", others)
			}
		})
	}
}

func TestNodeVersionIsCheckedOnce(t *testing.T) {
	for version, isAccepted := range map[string]bool{
		"": false, "(devel)": false, "v0.1.0": false, "0.9.0": false, "0.11.0+g1a2b3c4": false,
		minNodeVersion: true, minNodeVersion + "+g1a2b3c4": true, "1.0.0": true,
	} {
		t.Run(version, func(t *testing.T) {
			node := newStandIn(t, version)
			for command, route := range map[string]string{"consensus 1": "/consensus", "consensus new.csv": "/consensus/table"} {
				want := []string{"GET /card"}
				if isAccepted {
					want = append(want, "POST "+route)
				}
				if out, _, got := node.run(command + " --node " + node.url); !slices.Equal(got, want) {
					t.Errorf("%s sent %v, want %v\n%s", command, got, want, out)
				}
			}
		})
	}
}

func TestOldNodeErrorSaysHowToRestart(t *testing.T) {
	const again = "Start it again in the same way, with the same CAUCUS_ variables\n"
	for name, c := range map[string]struct {
		own  *api.Running
		want string
	}{
		"own node":         {&api.Running{Folder: "ana"}, `Stop it with "caucus stop ADDRESS". ` + again},
		"no route to stop": {&api.Running{}, "Press Ctrl-C in its terminal. " + again},
		"somebody else's":  {nil, "Its owner must upgrade Caucus on that machine, and restart the node\n"},
	} {
		t.Run(name, func(t *testing.T) {
			node := newStandIn(t, "0.11.0")
			name := node.url
			if c.own != nil {
				node.register(t, *c.own)
				name = "ana"
			}
			want := strings.Replace(c.want, "ADDRESS", strings.TrimPrefix(node.url, "http://"), 1)
			if out, _, _ := node.run("consensus 1 --node " + name); !strings.HasSuffix(out, want) {
				t.Errorf("the output is %q", out)
			}
		})
	}
}

func TestPsListsOldNode(t *testing.T) {
	node := newStandIn(t, "0.11.0")
	node.register(t, api.Running{})
	if out, code, _ := node.run("ps"); code != 0 || !strings.Contains(out, "ana") {
		t.Errorf("exit code %d: %s", code, out)
	}
}

func TestStopRefusesWhatOldNodeCannotDo(t *testing.T) {
	for name, c := range map[string]struct {
		record        api.Running
		command, want string
		requests      []string
	}{
		"no route to stop": {api.Running{}, "stop ana", "Press Ctrl-C in its terminal", nil},
		"no route to stop one node of a demo": {
			api.Running{Folder: "ana", IsDemo: true}, "stop ana --only", "nothing has stopped", []string{"POST /stop/only"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			node := newStandIn(t, "0.8.0")
			node.register(t, c.record)
			out, code, requests := node.run(c.command)
			if code != 1 || !strings.Contains(out, c.want) || !slices.Equal(requests, c.requests) {
				t.Errorf("exit code %d after %v: %s", code, requests, out)
			}
		})
	}
}
