//go:build full || bench

package scenes

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"caucus/cluster/identity"
	"caucus/node/api"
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
	if err != nil {
		t.Fatal(err)
	}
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
		httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: t.node}).ServeHTTP(w, r)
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
	if err != nil {
		t.Fatal(err)
	}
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
func TestSplit(t *testing.T) {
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
func TestNextDay(t *testing.T) {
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

// Behind nginx, every request seems to come from this machine.
func TestNginx(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("nginx"); err != nil {
		t.Fatal("this test needs nginx: install the package nginx-light")
	}
	manual, err := os.ReadFile("../docs/operations.md")
	documented := regexp.MustCompile("`(proxy_http_version.*?)`").FindSubmatch(manual)
	if documented == nil {
		t.Fatal("docs/operations.md has no settings for nginx:", err)
	}
	for name, settings := range map[string]string{
		"documented": string(documented[1]),
		"wrong host": `proxy_http_version 1.1; proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection "upgrade"; proxy_set_header Host localhost:5001;`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := newMachine(t)
			server.nginx(settings)
			url := "http://" + server.address + ":8080"
			knn := server.serve("--model", "knn", "--listen", "127.0.0.1:5001", "--public-url", url)
			knn.URL = url
			svm := newMachine(t).serve("--name", "svm", "--model", "svm", "--join", knn.invite)
			forest := newMachine(t).serve("--model", "randforest", "--join", knn.invite)
			answer(t, "ok 3/3", knn, svm, forest)

			stranger := api.NewClient(url, "")
			if members, err := stranger.Members(t.Context()); err == nil {
				t.Errorf("a stranger sees the members: %v", members)
			}
			if _, err := stranger.Remove(t.Context(), "svm"); err == nil {
				t.Error("a stranger removes a member")
			}
			answer(t, "ok 3/3", knn, svm)

			if _, err := knn.Remove(t.Context(), "svm"); err != nil {
				t.Fatal(err)
			}
			svm.stop(syscall.SIGKILL)
			svm = svm.machine.serve("--name", "svm", "--model", "svm")
			waitFor(t, "the others refuse the removed member", func() bool {
				found, err := svm.Doctor(t.Context())
				return err == nil && strings.Contains(fmt.Sprint(found), "your team has a new link")
			})
			answer(t, "single 1/1", svm)
			svm.stop(syscall.SIGINT)
			svm = svm.machine.serve("--name", "svm", "--model", "svm", "--join", knn.invite)
			if svm.output.find("(NOT joined: this link is not valid any more)") == "" {
				t.Error("a removed member joins with the old link")
			}
			answer(t, "ok 2/2", knn, forest)
		})
	}
}

// nginx passes port 8080 to the node on the same machine.
func (m *machine) nginx(settings string) {
	m.t.Helper()
	file := filepath.Join(m.home, "nginx.conf")
	config := fmt.Sprintf(`daemon off; pid %s.pid; error_log stderr; events {}
		http { access_log off; server { listen 8080; location / { proxy_pass http://127.0.0.1:5001; %s } } }`, file, settings)
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		m.t.Fatal(err)
	}
	cmd := exec.Command("ip", "netns", "exec", m.name, "nginx", "-e", "stderr", "-c", file)
	cmd.Stderr = os.Stderr
	if err := cmd.Start(); err != nil {
		m.t.Fatal(err)
	}
	m.t.Cleanup(func() {
		cmd.Process.Signal(syscall.SIGTERM)
		cmd.Wait()
	})
}
