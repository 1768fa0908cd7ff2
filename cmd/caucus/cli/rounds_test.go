//go:build full

package cli

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"

	"caucus/node/api"
)

// Gossip can deliver a round after newer ones.
func TestFollowPrintsEachRoundOnce(t *testing.T) {
	t.Parallel()
	a, b, c := api.Round{ID: "a", Label: "first"}, api.Round{ID: "b", Label: "late\x1b[2J"}, api.Round{ID: "c", Label: "third"}
	for _, flag := range []string{"--json=false", "--json"} {
		replies, polls := [][]api.Round{{c, a}, {c, b, a}}, new(atomic.Int32)
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/card" {
				json.NewEncoder(w).Encode(api.Card{Version: minNodeVersion})
			} else if i := int(polls.Add(1)) - 1; i < len(replies) {
				json.NewEncoder(w).Encode(replies[i])
			} else {
				http.Error(w, "the node has stopped", http.StatusServiceUnavailable)
			}
		}))
		defer node.Close()
		cmd := exec.Command("caucus", "rounds", "--follow", flag, "--node", node.URL)
		cmd.Env = append(cmd.Environ(), "CAUCUS_STATE_DIR="+t.TempDir())
		out, err := cmd.Output()
		lines := strings.Split(strings.TrimSpace(string(out)), "\n")
		if flag != "--json" {
			lines = lines[1:] // the header
		}
		if err == nil || len(lines) != 3 || strings.Contains(string(out), "\x1b") {
			t.Fatalf("%s: %v\n%q", flag, err, out)
		}
		for i, want := range []string{"first", "third", "late"} {
			if !strings.Contains(lines[i], want) {
				t.Errorf("%s: line %d is %q, want %s", flag, i, lines[i], want)
			}
		}
	}
}
