// Package nodetest starts nodes in tests. It links all of Caucus, so import it only in tests that need a whole node.
package nodetest

import (
	"cmp"
	"log/slog"
	"strings"
	"testing"

	"caucus/cluster/identity"
	"caucus/internal/must"
	"caucus/node"
)

// Start starts a node as Launch does, and waits until it has joined its team.
func Start(t testing.TB, c node.Config, team ...*node.Node) *node.Node {
	t.Helper()
	n := Launch(t, c, team...)
	must.NoError(t, <-n.Joined())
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
	must.NoError(t, err)
	t.Cleanup(func() { n.Close() })
	return n
}

// Link returns the join link of a node.
func Link(t testing.TB, n *node.Node) identity.Link {
	t.Helper()
	link, err := identity.ParseLink(n.JoinLink())
	must.NoError(t, err)
	return link
}

// Password returns the password of a node's web UI and API.
func Password(n *node.Node) string {
	_, password, _ := strings.Cut(n.WebUILink(), "#password=")
	return password
}
