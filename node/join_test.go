package node_test

import (
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/session"
	"caucus/internal/must"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

// follow starts a node with a link, and returns the result of its first attempt to join.
func follow(t *simulation.T, root, name, address, text string) (*running, error) {
	t.Helper()
	link, err := identity.ParseLink(text)
	must.NoError(t, err)
	c := node.Config{Name: name, Model: passengers(1, "Age"), Listen: address, Join: []identity.Link{link}}
	c.Machine = t.Local.MachineWith(root)
	n := nodetest.Launch(t, c)
	return &running{n, t}, <-n.Joined()
}

func inOneTeam(a, b *running) bool {
	_, token, _ := strings.Cut(a.JoinLink(), "#")
	return strings.HasSuffix(b.JoinLink(), token)
}

func TestJoinLinkFallsBackToLocalMember(t *testing.T) {
	for _, successor := range []string{"nobody", "a stranger", "an old teammate", "the newcomer"} {
		t.Run(successor+" has the address of the sender", func(t *testing.T) {
			simulation.Run(t, func(t *simulation.T) {
				root, model, address := t.TempDir(), passengers(1, "Age"), "127.0.0.1:0"
				ana := start(t, root, "ana", model)
				bo, link := start(t, root, "bo", model, ana), ana.JoinLink()
				ana.Close()
				switch successor {
				case "a stranger":
					startAt(t, addressOf(ana), root, "di", model)
				case "an old teammate":
					start(t, root, "cy", model, startAt(t, addressOf(ana), root, "di", model)).Close()
				case "the newcomer":
					address = addressOf(ana)
				}
				if cy, err := follow(t, root, "cy", address, link); err != nil || !inOneTeam(cy, bo) {
					t.Errorf("cy is not in the team: %v", err)
				}
			})
		})
	}
}

func TestAnOldLinkDoesNotLeadToARemovedMember(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		root, model := t.TempDir(), passengers(1, "Age")
		ana := start(t, root, "ana", model)
		bo, removed, link := start(t, root, "bo", model, ana), start(t, root, "eve", model, ana), ana.JoinLink()
		if _, err := clientOf(ana).Remove(t.Context(), "eve"); err != nil {
			t.Fatal(err)
		}
		if _, err := follow(t, root, "cy", "127.0.0.1:0", link); !errors.Is(err, session.ErrToken) {
			t.Errorf("a newcomer gets %v", err)
		}
		ana.Close()
		bo.Close()
		if bo, _ = follow(t, root, "bo", "127.0.0.1:0", link); inOneTeam(bo, removed) {
			t.Error("a member follows the removed one")
		}
	})
}

func TestRepliesWarnOfFailedJoin(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		root, model := t.TempDir(), passengers(1, "Age")
		says := func(n *running, text string) func() string {
			return func() string { return fmt.Sprint(strings.Contains(get(n, "/consensus?Age=3"), text)) }
		}
		ana := start(t, root, "ana", model)
		link := ana.JoinLink()
		start(t, root, "bo", model, ana).Close()
		ana.Close()
		start(t, root, "di", model, start(t, root, "old", model)).Close()
		cy, _ := follow(t, root, "cy", "127.0.0.1:0", link)
		di, _ := follow(t, root, "di", "127.0.0.1:0", link)
		eventually(t, "true", says(cy, "so it predicts alone"))
		eventually(t, "true", says(di, "so votes of that team may be missing"))

		startAt(t, addressOf(ana), root, "stranger", model)
		bo, err := follow(t, root, "bo", "127.0.0.1:0", link)
		if errors.Is(err, session.ErrToken) || says(bo, "NOT joined")() == "true" {
			t.Errorf("a member that comes back with its link is not in its team: %v", err)
		}
		time.Sleep(time.Minute)
		eventually(t, "false", says(cy, "NOT joined"))
		eventually(t, "false", says(di, "NOT joined"))
	})
}

// The cluster first saves its members after the port has begun to serve, and before the node tries to join.
func TestANodeIsNotReadyBeforeItHasJoined(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		const address = "127.0.0.1:6002"
		model := passengers(1, "Age")
		link := nodetest.Link(t, start(t, t.TempDir(), "ana", model).Node)
		laptop := t.Local.MachineWith(t.TempDir())
		write := laptop.Disk
		var hasProbed atomic.Bool
		laptop.Disk = func(path string, text []byte) error {
			if filepath.Base(path) == "members.json" && !hasProbed.Swap(true) {
				if api.NewClient("http://"+address, "").On(t.Local.Machine).Ready(t.Context()) == nil {
					t.Error("bo is ready before it has joined")
				}
			}
			return write(path, text)
		}
		c := node.Config{Name: "bo", Model: model, Listen: address, Join: []identity.Link{link}, Machine: laptop}
		bo := nodetest.Launch(t, c)
		if err := <-bo.Joined(); err != nil || !hasProbed.Load() {
			t.Errorf("joining: %v; probed: %v", err, hasProbed.Load())
		}
	})
}

func TestAFrozenInviterDelaysNoMember(t *testing.T) {
	for name, isOutdated := range map[string]bool{"with its team's link": false, "with an outdated link": true} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			root, model := t.TempDir(), passengers(1, "Age")
			ana := start(t, root, "ana", model)
			link := ana.JoinLink()
			bo, cy := start(t, root, "bo", model, ana), start(t, root, "cy", model, ana)
			if isOutdated {
				start(t, root, "eve", model, ana)
				if _, err := clientOf(ana).Remove(t.Context(), "eve"); err != nil {
					t.Fatal(err)
				}
			}
			time.Sleep(time.Minute)
			bo.Close()
			ana.Close()
			t.Local.Serve(addressOf(ana), http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
			began := time.Now()
			bo, err := follow(t, root, "bo", "127.0.0.1:0", link)
			eventually(t, "<nil>", func() string { return fmt.Sprint(clientOf(bo).Ready(t.Context())) })
			eventually(t, "true", func() string {
				return fmt.Sprint(strings.Contains(get(bo, "/consensus?Age=3&wait=all"), `"counted":2`))
			})
			t.Log("it took", time.Since(began))
			if err != nil || !inOneTeam(bo, cy) || time.Since(began) >= 10*time.Second {
				t.Errorf("after %v: %v", time.Since(began), err)
			}
		})
	}
}
