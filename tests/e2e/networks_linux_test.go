//go:build full || bench

package e2e

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/proxy"
)

// wifi is a network in which machines hear each other, as at home or at a university.
type wifi struct {
	name, prefix string
	machines     int
}

var wifiCount atomic.Int32

func newWifi(t *testing.T) *wifi {
	n := wifiCount.Add(1)
	w := &wifi{name: fmt.Sprint("wifi", n), prefix: fmt.Sprintf("192.168.%d.", n)}
	sh(t, `
		ip link add NAME type bridge mcast_snooping 0
		ip addr add PREFIX1/24 dev NAME
		ip link set NAME up`, "NAME", w.name, "PREFIX", w.prefix)
	return w
}

// enter takes a machine into a Wi-Fi, where it gets another address.
func (m *machine) enter(w *wifi) {
	m.t.Helper()
	w.machines++
	m.address = fmt.Sprint(w.prefix, 10+w.machines)
	sh(m.t, `
		ip addr flush dev NAME
		ip link set NAME master WIFI
		ip -n NAME addr flush dev eth0
		ip -n NAME addr add ADDRESS/24 dev eth0
		ip -n NAME link set eth0 up
		ip -n NAME route add default via PREFIX1`, "NAME", m.name, "WIFI", w.name, "ADDRESS", m.address, "PREFIX", w.prefix)
}

// Somebody starts all nodes of a machine with one script, in any order. None of them waits for another.
func TestAllStartAtOnce(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	for range 20 {
		m.home = t.TempDir()
		settings := [][]string{{"--model", "knn", "--listen", ":5001"}, {"--model", "svm", "--join", "localhost:5001"}, {"--model", "randforest", "--join", "localhost:5001"}}
		var nodes []*node
		for _, i := range rand.Perm(3) {
			nodes = append(nodes, m.start(program, settings[i]...))
			time.Sleep(time.Duration(rand.IntN(300)) * time.Millisecond) // people and scripts do that
		}
		start := time.Now()
		for _, n := range nodes {
			n.ready()
		}
		answer(t, "ok 3/3", nodes...)
		t.Logf("they are a team after %s", time.Since(start).Round(10*time.Millisecond)) // 10 s, unless the machine is busy
		for _, n := range nodes {
			n.stop(syscall.SIGKILL)
		}
	}
}

// The next day, two laptops are in another Wi-Fi, and both have new addresses. Then they go to a third one
// while their nodes run.
func TestNodesReconnectAfterNetworkChange(t *testing.T) {
	t.Parallel()
	home, university, cafe := newWifi(t), newWifi(t), newWifi(t)
	ana, ben := newMachine(t), newMachine(t)
	ana.enter(home)
	ben.enter(home)
	knn := ana.serve("--model", "knn")
	svm := ben.serve("--model", "svm", "--join", knn.invite)
	answer(t, "ok 2/2", knn, svm)
	knn.stop(syscall.SIGINT)
	svm.stop(syscall.SIGKILL)

	for _, w := range []*wifi{university, home} {
		ben.enter(w) // ben enters first, so that both get new addresses
		ana.enter(w)
		start := time.Now()
		knn, svm = ana.serve(), ben.serve()
		answer(t, "ok 2/2", knn, svm)
		t.Logf("they found each other after %s", time.Since(start).Round(10*time.Millisecond)) // 10 s, unless the machine is busy
		knn.stop(syscall.SIGKILL)
		svm.stop(syscall.SIGKILL)
	}

	knn, svm = ana.serve(), ben.serve()
	answer(t, "ok 2/2", knn, svm)
	ana.enter(cafe)
	ben.enter(cafe)
	knn.URL, svm.URL = "http://"+ana.address+":5001", "http://"+ben.address+":5001"
	answer(t, "ok 2/2", knn, svm)
}

// Three nodes of one laptop find each other in the train.
func TestNoNetwork(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	names := []string{"ana", "ben", "cy"}
	var nodes []*node
	for i, name := range names {
		args := []string{"--name", name}
		if i > 0 {
			args = append(args, "--join", nodes[0].invite)
		}
		nodes = append(nodes, m.serve(args...))
	}
	answer(t, "ok 3/3", nodes...)
	for _, n := range nodes {
		n.stop(syscall.SIGINT)
	}
	sh(t, "ip -n NAME addr flush dev eth0", "NAME", m.name)
	for i, name := range names {
		nodes[i] = m.serve("--name", name)
	}
	for _, n := range nodes {
		waitFor(t, "all are here", func() bool { return n.output.find("(: 3 members)") != "" })
	}
}

// A VPN takes all traffic. The invitation still has the address that teammates in the same Wi-Fi can use.
func TestVPN(t *testing.T) {
	t.Parallel()
	w, ana, ben := newWifi(t), newMachine(t), newMachine(t)
	ana.enter(w)
	ben.enter(w)
	sh(t, `
		ip -n NAME link add tun0 type veth peer name tun0x
		ip -n NAME addr add 10.8.0.6/24 dev tun0
		ip -n NAME link set tun0 up
		ip -n NAME link set tun0x up
		ip -n NAME route add 0.0.0.0/1 via 10.8.0.1
		ip -n NAME route add 128.0.0.0/1 via 10.8.0.1`, "NAME", ana.name)
	knn := ana.serve("--model", "knn")
	svm := ben.serve("--model", "svm", "--join", knn.invite)
	answer(t, "ok 2/2", knn, svm)
}

// Where nobody can find anybody, the terminal says who is missing, what to send them, and how to make a tunnel.
func TestConsoleExplainsHowToReachMissingMember(t *testing.T) {
	t.Parallel()
	university := newWifi(t)
	ana, ben := newMachine(t), newMachine(t)
	ana.enter(university)
	ben.enter(university)
	knn := ana.serve("--name", "knn")
	svm := ben.serve("--name", "svm", "--model", "svm", "--join", knn.invite)
	answer(t, "ok 2/2", knn, svm)
	svm.stop(syscall.SIGKILL)
	knn.stop(syscall.SIGINT)

	ana.enter(newWifi(t))
	knn = ana.serve("--name", "knn")
	waitFor(t, "the terminal says what to do", func() bool {
		return knn.output.find(`(?s)(Waiting for svm.*If svm should be online, send them this line:\s+caucus serve --join "http://`+ana.address+`:5001/#join=\S+"\s.*--tunnel srv.us\s)`) != ""
	})
}

// In a container, the invitation says that it is for other containers only. Behind a web server, a node can have
// an address with a path.
func TestPublicURLWithPathAndContainerNotice(t *testing.T) {
	t.Parallel()
	server, container := newMachine(t), newMachine(t)
	l, err := net.Listen("tcp", server.router+":0")
	must.NoError(t, err)
	behind := proxy.To("http://"+server.address+":5001", http.DefaultTransport)
	web := &http.Server{Handler: http.StripPrefix("/caucus", behind)}
	go web.Serve(l)
	t.Cleanup(func() { web.Close() })
	knn := server.serve("--model", "knn", "--public-url", "http://"+l.Addr().String()+"/caucus/")
	container.env = []string{"KUBERNETES_SERVICE_HOST=10.0.0.1"}
	forest := container.serve("--model", "randforest")
	if forest.output.find("(Others need a tunnel)") == "" {
		t.Error("it does not say that it runs in a container")
	}
	forest.stop(syscall.SIGINT)
	svm := container.serve("--name", "svm", "--model", "svm", "--join", knn.invite)
	answer(t, "ok 2/2", knn, svm)
}

// A laptop in a company reaches the Internet only through a web proxy. It joins by a link, and finds its
// team again the next day.
func TestWebProxy(t *testing.T) {
	t.Parallel()
	hub, laptop := newMachine(t), newMachine(t)
	cut(t, []*machine{hub}, []*machine{laptop})
	cut(t, []*machine{laptop}, []*machine{hub})
	proxy := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Host != "hub.example:5001" || r.Method != http.MethodConnect {
			http.Error(w, "this proxy knows only hub.example", http.StatusForbidden)
			return
		}
		node, err := net.Dial("tcp", hub.address+":5001")
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		defer node.Close()
		w.WriteHeader(http.StatusOK)
		caller, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			return
		}
		defer caller.Close()
		go io.Copy(node, caller)
		io.Copy(caller, node)
	})}
	l, err := net.Listen("tcp", laptop.router+":0")
	must.NoError(t, err)
	go proxy.Serve(l)
	t.Cleanup(func() { proxy.Close() })
	laptop.env = []string{"http_proxy=http://" + l.Addr().String(), "https_proxy=http://" + l.Addr().String()}
	knn := hub.serve("--model", "knn", "--public-url", "http://hub.example:5001")
	svm := laptop.serve("--model", "svm", "--join", knn.invite)
	answer(t, "ok 2/2", knn, svm)
	svm.restart()
	answer(t, "ok 2/2", knn, svm)
}

// A node that ended for good is not waited for, and one that leaves its team is forgotten.
func TestStoppedOrDepartedMemberIsNotAwaited(t *testing.T) {
	t.Parallel()
	knn := newMachine(t).serve("--model", "knn")
	svm := newMachine(t).serve("--model", "svm", "--join", knn.invite)
	forest := newMachine(t).serve("--model", "randforest", "--join", knn.invite)
	answer(t, "ok 3/3", knn, svm, forest)
	svm.stop(syscall.SIGINT)
	answer(t, "ok 2/2", knn, forest)
	if _, err := forest.Leave(t.Context()); err != nil {
		t.Fatal(err)
	}
	answer(t, "single 1/1", knn, forest)
	knn.restart()
	if standing := knn.output.find("(You are in.*)"); !strings.HasPrefix(standing, "You are in: your node runs.") {
		t.Errorf("it waits for somebody: %s", standing)
	}
	members, err := knn.Members(t.Context())
	if err != nil || len(members.Members) != 1 || members.Members[0].State != api.Online {
		t.Errorf("got %+v, %v", members, err)
	}
}
