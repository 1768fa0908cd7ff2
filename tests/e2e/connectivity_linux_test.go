//go:build full || bench

package e2e

import (
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"caucus/cluster/identity"
	"caucus/internal/must"
	"caucus/tests/proxy"
)

// tunnel is a proxy in front of a machine. It passes HTTP and WebSockets, and reads along.
type tunnel struct {
	url      string
	node     string // host:port
	requests atomic.Int32
	seen     output
}

func newTunnel(t *testing.T, to *machine) *tunnel {
	l, err := net.Listen("tcp", to.router+":0")
	must.NoError(t, err)
	tunnel := &tunnel{url: "http://" + l.Addr().String(), node: to.address + ":5001"}
	server := &http.Server{Handler: tunnel}
	go server.Serve(l)
	t.Cleanup(func() { server.Close() })
	return tunnel
}

func (t *tunnel) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	t.requests.Add(1)
	fmt.Fprintln(&t.seen, r.RequestURI, r.Header)
	if !websocket.IsWebSocketUpgrade(r) {
		proxy.To("http://"+t.node, http.DefaultTransport).ServeHTTP(w, r)
		return
	}
	node, _, err := websocket.DefaultDialer.Dial("ws://"+t.node+r.RequestURI, nil)
	if err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	caller, err := new(websocket.Upgrader).Upgrade(w, r, nil)
	if err != nil {
		node.Close()
		return
	}
	go t.pass(caller, node)
	t.pass(node, caller)
}

func (t *tunnel) pass(from, to *websocket.Conn) {
	defer to.Close()
	for {
		kind, message, err := from.ReadMessage()
		if err != nil || to.WriteMessage(kind, message) != nil {
			return
		}
		t.seen.Write(message)
	}
}

// One member has a tunnel. The others can only call out, and not each other.
func TestTeamBehindTunnel(t *testing.T) {
	t.Parallel()
	machines := []*machine{newMachine(t), newMachine(t), newMachine(t), newMachine(t)}
	cut(t, machines, machines)
	first, second := newTunnel(t, machines[0]), newTunnel(t, machines[1])
	knn := machines[0].serve("--model", "knn", "--public-url", first.url)
	svm := machines[2].serve("--name", "svm", "--model", "svm", "--join", knn.invite)
	forest := machines[3].serve("--model", "randforest", "--join", knn.invite)
	answer(t, "ok 3/3", knn, svm, forest)
	if n := first.requests.Load(); n != 4 {
		t.Errorf("the tunnel saw %d requests, want two for each node that joined: for a table, and for its session", n)
	}
	waitFor(t, "nobody calls the tunnel at rest", func() bool {
		before := first.requests.Load()
		time.Sleep(12 * time.Second) // nodes look every 10 s who is missing
		return first.requests.Load() == before
	})
	link, err := identity.ParseLink(knn.invite)
	must.NoError(t, err)
	for _, secret := range []string{"5.12345", "sepal", "setosa", link.Token.String(), string(link.Token[:])} {
		if strings.Contains(first.seen.String(), secret) {
			t.Errorf("the tunnel saw %q", secret)
		}
	}

	boost := machines[1].serve("--model", "boost", "--public-url", second.url, "--join", knn.invite)
	answer(t, "ok 4/4", knn, svm, forest, boost)
	knn.stop(syscall.SIGKILL)
	answer(t, "partial 3/4", forest, svm, boost)
}

// Both parts of a split team go on answering, and find each other again.
func TestPartitionedTeamKeepsPredictingAndHeals(t *testing.T) {
	t.Parallel()
	machines := []*machine{newMachine(t), newMachine(t), newMachine(t), newMachine(t), newMachine(t)}
	nodes := []*node{machines[0].serve()}
	for _, m := range machines[1:] {
		nodes = append(nodes, m.serve("--join", nodes[0].invite))
	}
	answer(t, "ok 5/5", nodes...)
	heal := cut(t, machines[:3], machines[3:])
	answer(t, "partial 3/5", nodes[:3]...)
	answer(t, "minority 2/5", nodes[3:]...)
	heal()
	answer(t, "ok 5/5", nodes...)
}

// The next day, any two nodes find each other without a link, whoever starts first.
func TestNodesReconnectAfterRestartWithoutLink(t *testing.T) {
	t.Parallel()
	machines := []*machine{newMachine(t), newMachine(t), newMachine(t)}
	nodes := []*node{machines[0].serve()}
	for _, m := range machines[1:] {
		nodes = append(nodes, m.serve("--join", nodes[0].invite))
	}
	answer(t, "ok 3/3", nodes...)
	for _, day := range []struct {
		end   syscall.Signal
		order []int
	}{{syscall.SIGINT, []int{2, 1, 0}}, {syscall.SIGKILL, []int{1, 0, 2}}} {
		for _, n := range nodes {
			n.stop(day.end)
		}
		nodes = nil
		for _, i := range day.order[:2] {
			nodes = append(nodes, machines[i].serve())
		}
		answer(t, "ok 2/2", nodes...)
		nodes = append(nodes, machines[day.order[2]].serve())
		answer(t, "ok 3/3", nodes...)
	}
}
