// Package nodetest starts nodes in tests. It links all of Caucus, so import it only in tests that need a whole node.
package nodetest

import (
	"cmp"
	"log/slog"
	"strings"
	"testing"
	"time"

	"caucus/cluster/identity"
	"caucus/node"
)

// Start starts a node as Launch does, and waits until it has joined its team.
func Start(t testing.TB, c node.Config, team ...*node.Node) *node.Node {
	t.Helper()
	n := Launch(t, c, team...)
	if err := <-n.Joined(); err != nil {
		t.Fatal(err)
	}
	return n
}

// Launch starts a node with the join links of team, and closes it when the test ends. By default, the node listens on
// a free loopback port, and logs nothing. Keep its files out of the user's home with c.Machine or CAUCUS_STATE_DIR.
func Launch(t testing.TB, c node.Config, team ...*node.Node) *node.Node {
	t.Helper()
	c.Listen = cmp.Or(c.Listen, "127.0.0.1:0")
	c.Log = cmp.Or(c.Log, slog.New(slog.DiscardHandler))
	for _, member := range team {
		c.Join = append(c.Join, Link(t, member))
	}
	n, err := node.Start(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.Close() })
	return n
}

// Link returns the join link of a node.
func Link(t testing.TB, n *node.Node) identity.Link {
	t.Helper()
	link, err := identity.ParseLink(n.JoinLink())
	if err != nil {
		t.Fatal(err)
	}
	return link
}

// Password returns the password of a node's web UI and API.
func Password(n *node.Node) string {
	_, password, _ := strings.Cut(n.WebUILink(), "#password=")
	return password
}

// Await calls check until it returns nil. After a minute, it fails the test with the last error.
func Await(t testing.TB, check func() error) {
	t.Helper()
	deadline := time.Now().Add(time.Minute)
	for err := check(); err != nil; err = check() {
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
		time.Sleep(20 * time.Millisecond)
	}
}
