package cluster_test

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/state"
	"caucus/internal/must"
	"caucus/tests/simulation"
)

// node is a real node on this machine.
type node struct {
	*cluster.Cluster
	t      testing.TB
	folder *state.Folder
	server *http.Server
	*cable
	claimToHaveMet func(map[identity.ID]string)
}

// cable is a listener that can be cut.
type cable struct {
	net.Listener
	mu    sync.Mutex
	isCut bool
	conns []net.Conn
}

func (c *cable) Accept() (net.Conn, error) {
	conn, err := c.Listener.Accept()
	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil && c.isCut {
		conn.Close()
	}
	c.conns = append(c.conns, conn)
	accepted.Add(1)
	return counted{conn}, err
}

// All connections between nodes, and the bytes on them.
var accepted, carried atomic.Int64

type counted struct{ net.Conn }

func (c counted) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	carried.Add(int64(n))
	return n, err
}

func (c counted) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	carried.Add(int64(n))
	return n, err
}

func (c *cable) cut(isCut bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.isCut = isCut
	for _, conn := range c.conns {
		conn.Close()
	}
	c.conns = nil
}

// start starts a node. The state folder is root/name. In a simulated test, it has the usual pace.
func start(t testing.TB, root, name string, change ...func(*cluster.Config)) *node {
	t.Helper()
	return startAt(t, "127.0.0.1:0", root, name, change...)
}

func startAt(t testing.TB, address, root, name string, change ...func(*cluster.Config)) *node {
	t.Helper()
	m, pace := machine.This(), 200*time.Millisecond
	if simulated, ok := t.(*simulation.T); ok {
		m, pace = simulated.Local.Machine, 0
	}
	folder, err := m.Disk.OpenFolder(root, name)
	must.NoError(t, err)
	listener, err := m.Listen(address)
	must.NoError(t, err)
	config := cluster.Config{
		Machine: m,
		Folder:  folder,
		Kind:    "knn",
		Local:   func() string { return "http://" + listener.Addr().String() },
		Public:  func() string { return "" },
		Log:     slog.New(slog.DiscardHandler),
		Pace:    pace,
	}
	for _, f := range change {
		f(&config)
	}
	c, err := cluster.New(config)
	must.NoError(t, err)
	c.Handle(predict, func(_ context.Context, _ identity.ID, body []byte) ([]byte, error) {
		return fmt.Appendf(nil, "%s answers predict %s", name, body), nil
	})
	cable := &cable{Listener: listener}
	n := &node{c, t, folder, &http.Server{Handler: c}, cable, c.PrepareLies()}
	go n.server.Serve(cable)
	must.NoError(t, c.Start(t.Context()))
	t.Cleanup(func() { n.stop(n.Close) })
	return n
}

func (n *node) stop(how func() error) {
	how()
	n.server.Close()
	n.folder.Close()
}

func (n *node) address() string { return strings.TrimPrefix(n.Self().URL, "http://") }

// dialOut makes a node that nobody can call.
func dialOut(c *cluster.Config) { c.Local = func() string { return "http://127.0.0.1:1" } }

// online returns the names of the members that are online.
func (n *node) online() string {
	var names []string
	for _, m := range n.Members() {
		if m.Online {
			names = append(names, m.Name)
		}
	}
	return strings.Join(names, " ")
}

func (n *node) member(name string) cluster.Member {
	for _, m := range n.Members() {
		if m.Name == name {
			return m
		}
	}
	return cluster.Member{}
}

func waitFor(t testing.TB, what string, condition func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !condition(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("this did not come true: " + what)
		}
	}
}

func (n *node) sees(names string) {
	n.t.Helper()
	waitFor(n.t, fmt.Sprintf("%s sees %q", n.Self().Name, names), func() bool { return n.online() == names })
}

func (n *node) join(other *node) {
	n.t.Helper()
	must.NoError(n.t, n.Joiner.Join(n.t.Context(), other.Link()))
}

func (n *node) invite(others ...*node) {
	n.t.Helper()
	for _, other := range others {
		other.join(n)
	}
}

func (n *node) remove(name string) {
	n.t.Helper()
	if _, _, err := n.Remover.Remove(n.t.Context(), name, cluster.Keep{}); err != nil {
		n.t.Fatal(err)
	}
}

func (n *node) ask(other *node) string {
	n.t.Helper()
	answer, err := n.Ask(n.t.Context(), other.Self().ID, predict, []byte("5.1"))
	must.NoError(n.t, err)
	return string(answer)
}

var predict = cluster.Topic{Name: "predict"}
