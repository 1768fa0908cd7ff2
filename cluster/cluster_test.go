package cluster_test

import (
	"context"
	"log/slog"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/internal/must"
	"caucus/tests/simulation"
)

func TestJoinByLink(t *testing.T) { simulation.Run(t, testJoinByLink) }

func testJoinByLink(t *simulation.T) {
	root := t.TempDir()
	ana, ben := start(t, root, "ana"), start(t, root, "ben")
	ben.join(ana)
	ana.sees("ben")
	ben.sees("ana")
	cy := start(t, root, "cy", dialOut)
	cy.join(ana)
	ana.sees("ben cy")
	ben.sees("ana cy")
	cy.sees("ana ben")
	if got := ben.ask(cy); got != "cy answers predict 5.1" {
		t.Error(got)
	}
}

func TestRefusedJoin(t *testing.T) { simulation.Run(t, testRefusedJoin) }

func testRefusedJoin(t *simulation.T) {
	root := t.TempDir()
	ana, ben := start(t, root, "ana"), start(t, root, "ben")
	web := t.Local.Serve("127.0.0.1:0", http.NotFoundHandler())
	wrong := identity.NewToken()
	for _, c := range []struct {
		link identity.Link
		want string
	}{
		{identity.Link{URL: ana.Self().URL, Token: &wrong}, "the token does not match this team's"},
		{identity.Link{URL: ana.Self().URL}, "the token does not match this team's"},
		{identity.Link{URL: "http://127.0.0.1:1"}, "no node responds at http://127.0.0.1:1: no program listens"},
		{identity.Link{URL: web}, "is not a node"},
		{ben.Link(), "this is the address of the node itself"},
	} {
		if err := ben.Joiner.Join(t.Context(), c.link); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v: got %v, want %q", c.link, err, c.want)
		}
	}
}

// Two nodes that nobody can call ask each other through a third one. When that dies, the next
// question goes through a fourth one.
func TestRelay(t *testing.T) { simulation.Run(t, testRelay) }

func testRelay(t *simulation.T) {
	root := t.TempDir()
	hubs := map[string]*node{"hub1": start(t, root, "hub1"), "hub2": start(t, root, "hub2")}
	ana, ben := start(t, root, "ana", dialOut), start(t, root, "ben", dialOut)
	hubs["hub1"].invite(hubs["hub2"], ana, ben)
	for _, n := range []*node{ana, ben} {
		waitFor(t, "both hubs can relay", func() bool {
			hub1, hub2 := n.member("hub1"), n.member("hub2")
			return hub1.Online && hub1.Via == "" && hub2.Online && hub2.Via == ""
		})
	}
	ana.sees("ben hub1 hub2")
	for range 2 {
		if got := ana.ask(ben); got != "ben answers predict 5.1" {
			t.Error(got)
		}
		if len(hubs) == 2 {
			relay := ana.member("ben").Via
			hubs[relay].stop(hubs[relay].Kill)
			delete(hubs, relay)
		}
	}
}

// The next day, any two nodes find each other without a link, in any order, also if they were
// killed and have other ports now.
func TestNodesReconnectAfterRestartWithoutLink(t *testing.T) {
	simulation.Run(t, testNodesReconnectAfterRestartWithoutLink)
}

func testNodesReconnectAfterRestartWithoutLink(t *simulation.T) {
	root := t.TempDir()
	ana, ben, cy := start(t, root, "ana"), start(t, root, "ben"), start(t, root, "cy")
	ana.invite(ben, cy)
	ben.sees("ana cy")
	cy.sees("ana ben")
	anaAddress, benAddress := ana.address(), ben.address()
	ana.stop(ana.Kill)
	ben.stop(ben.Close)
	cy.stop(cy.Kill)

	ben = startAt(t, benAddress, root, "ben")
	cy = start(t, root, "cy") // has another port now
	cy.sees("ben")
	ben.sees("cy")
	ana = startAt(t, anaAddress, root, "ana")
	ana.sees("ben cy")
	cy.sees("ana ben")
}

func TestOffline(t *testing.T) { simulation.Run(t, testOffline) }

func testOffline(t *simulation.T) {
	root := t.TempDir()
	ana, ben, cy := start(t, root, "ana"), start(t, root, "ben"), start(t, root, "cy")
	ana.invite(ben, cy)
	ana.sees("ben cy")
	ben.stop(ben.Kill)
	cy.stop(cy.Close)
	ana.sees("")
	if m := ana.Members(); len(m) != 1 || m[0].Name != "ben" {
		t.Errorf("got %v, want only ben: cy said goodbye", m)
	}
	waitFor(t, "ana goes on calling both", func() bool { return len(ana.Away()) == 2 })
}

// A split heals by itself, also after memberlist has given up on the other half.
func TestPartitionHeals(t *testing.T) { simulation.Run(t, testPartitionHeals) }

func testPartitionHeals(t *simulation.T) {
	root := t.TempDir()
	ana, ben := start(t, root, "ana"), start(t, root, "ben")
	ben.join(ana)
	ana.sees("ben")
	ana.cut(true)
	ben.cut(true)
	ana.sees("")
	ben.sees("")
	ana.cut(false)
	ben.cut(false)
	ana.sees("ben")
	ben.sees("ana")
}

func TestRemove(t *testing.T) { simulation.Run(t, testRemove) }

func testRemove(t *simulation.T) {
	root := t.TempDir()
	ana, ben, cy, dan := start(t, root, "ana"), start(t, root, "ben"), start(t, root, "cy"), start(t, root, "dan")
	ana.invite(ben, cy, dan)
	ana.sees("ben cy dan")
	ben.sees("ana cy dan")
	cy.sees("ana ben dan")
	old := ana.Link()
	dan.stop(dan.Kill) // will miss the new token

	removed, unconfirmed, err := ana.Remover.Remove(t.Context(), "ben", cluster.Keep{})
	if err != nil || removed.ID != ben.Self().ID || !slices.Equal(unconfirmed, []string{"dan"}) {
		t.Errorf("got %v, %v, %v", removed, unconfirmed, err)
	}
	if ana.Link().String() != strings.Replace(cy.Link().String(), cy.address(), ana.address(), 1) {
		t.Error("ana and cy have different tokens")
	}
	for _, link := range []identity.Link{old, {URL: cy.Self().URL}} {
		if err := ben.Joiner.Join(t.Context(), link); err == nil {
			t.Errorf("ben came back with %v", link)
		}
	}
	ben.sees("")
	ana.sees("cy")
	cy.sees("ana")
	ben.join(ana) // ben rejoins with the new link
	ana.sees("ben cy")
	cy.sees("ana ben")
}

// Two nodes with copies of one state folder: the second one says what is wrong, and the others
// go on with the first.
func TestDuplicateNodeKeyIsReported(t *testing.T) { simulation.Run(t, testDuplicateNodeKeyIsReported) }

func testDuplicateNodeKeyIsReported(t *simulation.T) {
	root, copied := t.TempDir(), t.TempDir()
	ana, ben := start(t, root, "ana"), start(t, root, "ben")
	ben.join(ana)
	ana.sees("ben")
	ben.sees("ana")
	waitFor(t, "ben has saved where ana is", func() bool {
		b, _ := os.ReadFile(ben.folder.Path("members.json"))
		return strings.Contains(string(b), ana.address())
	})
	must.NoError(t, os.CopyFS(copied, os.DirFS(root)))
	reported := make(chan string, 1000)
	log := func(c *cluster.Config) { c.Log = slog.New(slog.NewTextHandler(lines(reported), nil)) }
	start(t, copied, "ben", log)
	for line := range reported {
		if strings.Contains(line, "it uses a copy of this node's state directory") {
			break
		}
	}
	if got := ana.ask(ben); got != "ben answers predict 5.1" || ana.online() != "ben" {
		t.Error(got, ana.online())
	}
}

type lines chan string

func (l lines) Write(b []byte) (int, error) {
	l <- string(b)
	return len(b), nil
}

func TestMessagesAndModelChangesReachPeer(t *testing.T) {
	simulation.Run(t, testMessagesAndModelChangesReachPeer)
}

func testMessagesAndModelChangesReachPeer(t *simulation.T) {
	root := t.TempDir()
	heard := make(chan string, 1)
	ana := start(t, root, "ana")
	ana.Handle(cluster.Topic{Name: "voted"}, func(_ context.Context, from identity.ID, news []byte) ([]byte, error) {
		heard <- string(from) + string(news)
		return nil, nil
	})
	ben := start(t, root, "ben")
	ben.join(ana)
	if _, err := ben.Ask(t.Context(), ana.Self().ID, cluster.Topic{Name: "voted"}, []byte(" voted yes")); err != nil {
		t.Fatal(err)
	}
	if got := <-heard; got != string(ben.Self().ID)+" voted yes" {
		t.Error(got)
	}
	ana.sees("ben")
	version := ana.member("ben").Version
	ben.ModelChanged()
	waitFor(t, "ana hears of ben's new model", func() bool { return ana.member("ben").Version != version })
}
