package cluster_test

import (
	"context"
	"fmt"
	"math"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/hashicorp/go-msgpack/v2/codec"

	"caucus/cluster"
	"caucus/cluster/gossip"
	"caucus/cluster/identity"
	"caucus/internal/must"
	"caucus/tests/proxy"
	"caucus/tests/simulation"
)

// A tunnel counts HTTP requests: it sees one for each node that joins, and no more.
func TestTunnel(t *testing.T) { simulation.Run(t, testTunnel) }

func testTunnel(t *simulation.T) {
	root := t.TempDir()
	var requests atomic.Int32
	var public atomic.Value
	public.Store("")
	hub := start(t, root, "hub", func(c *cluster.Config) { c.Public = func() string { return public.Load().(string) } })
	forward := proxy.To(hub.Self().URL, t.Local.Client().Transport)
	tunnel := t.Local.Serve("127.0.0.1:0", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		forward.ServeHTTP(w, r)
	}))
	public.Store(tunnel)
	hub.Changed()

	ana, ben := start(t, root, "ana", dialOut), start(t, root, "ben", dialOut)
	hub.invite(ana, ben)
	ana.sees("ben hub")
	ben.sees("ana hub")
	ana.ask(ben)
	ben.ask(hub)
	if n := requests.Load(); n != 2 {
		t.Errorf("the tunnel saw %d requests, want 2", n)
	}
	public.Store("https://new.example")
	hub.Changed()
	waitFor(t, "ana knows the new URL", func() bool { return ana.member("hub").URL == "https://new.example" })
}

// Members that others only talk about change nothing.
func TestForgedAliveMessagesAddNoMembers(t *testing.T) {
	simulation.Run(t, testForgedAliveMessagesAddNoMembers)
}

func testForgedAliveMessagesAddNoMembers(t *simulation.T) {
	root := t.TempDir()
	ana, liar := start(t, root, "ana"), start(t, root, "liar")
	liar.join(ana)
	ana.sees("liar")
	for range 240 {
		liar.sayAlive(identity.Generate().ID(), 1, 0)
	}
	ben := start(t, root, "ben")
	ben.join(ana)
	ana.sees("ben liar")
	if m := ana.Members(); len(m) != 2 {
		t.Errorf("ana counts %d members, want 2", len(m))
	}
	ben.stop(ben.Kill)
	ana.sees("liar")
}

func TestStaleAliveMessageLeavesMemberOffline(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		root := t.TempDir()
		ana, ben, late := start(t, root, "ana"), start(t, root, "ben"), start(t, root, "late")
		ana.invite(ben, late)
		ana.sees("ben late")
		id := ben.Self().ID
		ben.stop(ben.Kill)
		ana.sees("late")
		late.sayAlive(id, 1000, 0)
		for range 100 {
			if ana.online() != "late" {
				t.Fatal("ben is online again")
			}
			time.Sleep(100 * time.Millisecond)
		}
		start(t, root, "ben")
		ana.sees("ben late")
	})
}

// lie tells all members something about another node.
func (n *node) lie(kind byte, about map[string]any) {
	var body []byte
	codec.NewEncoderBytes(&body, &codec.MsgpackHandle{}).Encode(about)
	n.Gossip(append([]byte{kind}, body...))
}

func (n *node) sayAlive(id identity.ID, incarnation, version uint32) {
	const alive = 4
	host, _, _ := net.SplitHostPort(strings.TrimPrefix(gossip.Address(id), string(id)+"/"))
	n.lie(alive, map[string]any{
		"Incarnation": incarnation, "Node": string(id), "Addr": []byte(net.ParseIP(host)), "Port": 1,
		"Meta": fmt.Appendf(nil, `{"name":"nobody","url":"http://127.0.0.1:1","version":%d}`, version), "Vsn": []byte{1, 5, 2, 0, 0, 0},
	})
}

// A member says that another one has a different name and is dead, so that memberlist believes it
// for good.
func TestForgedDeadMessageLeavesMemberOnline(t *testing.T) {
	simulation.Run(t, testForgedDeadMessageLeavesMemberOnline)
}

func testForgedDeadMessageLeavesMemberOnline(t *simulation.T) {
	root := t.TempDir()
	ana, ben, liar := start(t, root, "ana"), start(t, root, "ben"), start(t, root, "liar")
	ana.invite(ben, liar)
	ana.sees("ben liar")
	liar.sees("ana ben")
	liar.sayAlive(ben.Self().ID, math.MaxUint32, ben.Self().Version+1)
	waitFor(t, "ana hears the first lie", func() bool { return ana.member("ben").URL == "http://127.0.0.1:1" })
	const dead = 5
	liar.lie(dead, map[string]any{"Incarnation": uint32(math.MaxUint32), "Node": string(ben.Self().ID), "From": string(liar.Self().ID)})
	version := ana.member("liar").Version
	liar.ModelChanged()
	waitFor(t, "ana hears what the liar says next", func() bool { return ana.member("liar").Version != version })
	if got := ana.online(); got != "ben liar" {
		t.Errorf("ana sees %q", got)
	}
	ben.stop(ben.Kill)
	ana.sees("liar")
}

func TestCancel(t *testing.T) { simulation.Run(t, testCancel) }

func testCancel(t *simulation.T) {
	root := t.TempDir()
	asked, cancelled := make(chan bool), make(chan bool)
	ana := start(t, root, "ana")
	ana.Handle(predict, func(ctx context.Context, _ identity.ID, _ []byte) ([]byte, error) {
		asked <- true
		<-ctx.Done()
		cancelled <- true
		return nil, ctx.Err()
	})
	ben := start(t, root, "ben")
	ben.join(ana)
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		<-asked
		cancel()
	}()
	if _, err := ben.Ask(ctx, ana.Self().ID, predict, nil); err != context.Canceled {
		t.Error(err)
	}
	<-cancelled
}

// A member that asks more than fits into the memory is refused, until there is room again.
func TestFlood(t *testing.T) { simulation.Run(t, testFlood) }

func testFlood(t *simulation.T) {
	root := t.TempDir()
	goOn := make(chan bool)
	ana := start(t, root, "ana")
	ana.Handle(predict, func(context.Context, identity.ID, []byte) ([]byte, error) {
		<-goOn
		return nil, nil
	})
	ben := start(t, root, "ben")
	ben.join(ana)
	var asking sync.WaitGroup
	var once sync.Once
	for range 600 {
		asking.Go(func() {
			_, err := ben.Ask(t.Context(), ana.Self().ID, predict, nil)
			if err != nil && err.Error() == "too many concurrent requests" {
				once.Do(func() { close(goOn) })
			}
		})
	}
	asking.Wait()
	if _, err := ben.Ask(t.Context(), ana.Self().ID, predict, make([]byte, 1<<20)); err != nil {
		t.Error(err)
	}
}

func TestGoroutinesEnd(t *testing.T) {
	before := runtime.NumGoroutine()
	root := t.TempDir()
	ana, ben, cy := start(t, root, "ana"), start(t, root, "ben", dialOut), start(t, root, "cy", dialOut)
	ana.invite(ben, cy)
	cy.sees("ana ben")
	cy.ask(ben)
	for _, n := range []*node{ana, ben, cy} {
		n.stop(n.Close)
	}
	waitFor(t, "all goroutines end", func() bool { return runtime.NumGoroutine() <= before })
}

// Strangers hold connections without a proof. A new member gets in all the same, and nodes that start on this
// machine do not count as strangers.
func TestUnauthenticatedConnectionsDoNotBlockJoin(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	ana, ben := start(t, root, "ana"), start(t, root, "ben")
	hold := func(address string, n int) (closed chan int) {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.RemoteAddr = address
			own := &net.TCPAddr{IP: net.IPv4(192, 168, 1, 20), Port: 5001}
			ana.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), http.LocalAddrContextKey, own)))
		}))
		t.Cleanup(server.Close)
		closed = make(chan int, n)
		for i := range n {
			ws, _, err := websocket.DefaultDialer.Dial("ws"+strings.TrimPrefix(server.URL, "http")+"/gossip", nil)
			must.NoError(t, err)
			go func() {
				ws.ReadMessage()
				closed <- i
			}()
		}
		return closed
	}
	neighbours := hold("192.168.1.20:1000", 9)
	tunnel := hold("127.0.0.9:1000", 9) // a tunnel dials this machine's host name, which may resolve to 127.0.1.1
	alone, crowd := hold("203.0.113.8:1000", 1), hold("203.0.113.7:1000", 9)
	select {
	case <-neighbours:
		t.Error("nodes of this machine cut each other off")
	case <-tunnel:
		t.Error("those who come through a tunnel cut each other off")
	case <-alone: // the handshake timed out
		t.Error("one address can hold any number of connections")
	case first := <-crowd:
		if first == 8 {
			t.Error("the newest connection gave way")
		}
	}
	hold("127.0.0.1:1000", 260)
	ben.join(ana)
	ana.sees("ben")
}
