//go:build full || bench

package e2e

import (
	"fmt"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"caucus/internal/must"
)

func (w *wifi) newMachine(t *testing.T) *machine {
	m := newMachine(t)
	m.enter(w)
	return m
}

// The sender of a link has gone. Another member is in the newcomer's Wi-Fi.
func TestJoinViaLocalPeerWhenInviterIsOffline(t *testing.T) {
	t.Parallel()
	for _, address := range []string{"is closed", "is a dead tunnel", "has another team"} {
		t.Run("the address "+address, func(t *testing.T) {
			t.Parallel()
			w, home := newWifi(t), newMachine(t)
			var flags []string
			if address == "is a dead tunnel" {
				flags = []string{"--public-url", newTunnel(t, home).url}
			}
			ana := home.serve(flags...)
			bo := w.newMachine(t).serve("--join", ana.invite)
			answer(t, "ok 2/2", bo)
			ana.stop(syscall.SIGINT)
			if address == "has another team" {
				home.home = t.TempDir()
				home.serve()
			}
			if hidden := w.newMachine(t).serve("--nearby=false", "--join", ana.invite); hidden.output.find("(NOT joined)") == "" {
				t.Error("it searches in spite of --nearby=false")
			}
			answer(t, "ok 2/2", w.newMachine(t).serve("--join", ana.invite))

			old := w.newMachine(t).serve()
			mover := w.newMachine(t).serve("--name", "di", "--join", old.invite)
			mover.restart("--name", "di", "--join", ana.invite)
			answer(t, "ok 3/3", mover)

			page := w.newMachine(t).serve()
			paste := page.machine.command("curl", "-sS", "--noproxy", "*", "--fail-with-body", "-XPATCH", "localhost:5001/settings",
				"-H", "Authorization: Bearer "+page.output.find(`#password=(\S+)`), "--json", fmt.Sprintf(`{"join": %q}`, ana.invite))
			if out, err := paste.CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			answer(t, "ok 4/4", page, bo)
		})
	}
}

// The team misses nobody, but the newcomer cannot reach the sender. She learns from a member in her Wi-Fi which column
// to predict, and does not call it through her web proxy.
func TestJoinViaLocalPeerWhenInviterIsUnreachable(t *testing.T) {
	t.Parallel()
	w, file := newWifi(t), filepath.Join(t.TempDir(), "fruit.csv")
	rows := []string{"grams,fruit,shop"}
	for i := range 60 {
		rows = append(rows, fmt.Sprintf("%d,%s,%c", 30+i%2*100+i%17, []string{"plum", "pear"}[i%2], 'a'+i%3))
	}
	must.WriteFile(t, file, strings.Join(rows, "\n"))
	ana := newMachine(t).serve(file, "--label", "fruit")
	w.newMachine(t).serve(file, "--join", ana.invite)
	laptop := w.newMachine(t)
	laptop.env = []string{"http_proxy=http://127.0.0.1:1"}
	cy := laptop.serve(file, "--join", ana.invite)
	if card, err := cy.Card(t.Context()); err != nil || card.Target != "fruit" || cy.output.find("(You are in)") == "" {
		t.Errorf("it has not joined, or predicts %q: %v", card.Target, err)
	}
}
