package reach

import (
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"caucus/cluster/machine"
	"caucus/internal/must"
	"caucus/tests/simulation"
)

func TestNgrokAgentStartsLater(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		var started atomic.Bool
		t.Local.Serve("127.0.0.1:4040", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if !started.Load() {
				fmt.Fprint(w, `{"tunnels":[{"public_url":"https://other.ngrok-free.app","config":{"addr":"http://localhost:15001"}}]}`)
				return
			}
			fmt.Fprint(w, `{"tunnels":[
				{"public_url":"http://ab12.ngrok-free.app","config":{"addr":"http://localhost:5001"}},
				{"public_url":"https://ab12.ngrok-free.app","config":{"addr":"http://localhost:5001"}}]}`)
		}))
		watch := func(given string) *Public {
			return Watch(t.Context(), t.Local.Machine, &net.TCPAddr{Port: 5001}, given, slog.New(slog.DiscardHandler), func() {})
		}

		p := watch("")
		if p.URL() != "" {
			t.Errorf("before its tunnel is there: %q", p.URL())
		}
		started.Store(true)
		time.Sleep(5 * time.Second)
		if p.URL() != "https://ab12.ngrok-free.app" {
			t.Errorf("after five seconds the URL is %q", p.URL())
		}
		if url := watch("https://caucus.example.org/").URL(); url != "https://caucus.example.org" {
			t.Errorf("a given URL became %q", url)
		}
	})
}

func TestLocalURL(t *testing.T) {
	for _, listen := range []string{":0", "127.0.0.1:0"} {
		l, err := net.Listen("tcp", listen)
		must.NoError(t, err)
		defer l.Close()
		c, err := net.Dial("tcp", strings.TrimPrefix(localURL(machine.This(), l.Addr()), "http://"))
		if err != nil {
			t.Fatalf("%s: %v", listen, err)
		}
		c.Close()
	}
}

func TestClientRefusesMetadataAndNonUnicastAddresses(t *testing.T) {
	node := httptest.NewServer(http.NotFoundHandler())
	client := newClient(machine.This())
	resp, err := client.Get(node.URL)
	if err != nil {
		t.Fatalf("a node on this machine: %v", err)
	}
	resp.Body.Close()
	node.Close()
	if _, err = client.Get(node.URL); err == nil || NetworkProblem(err) != "no program listens at this address" {
		t.Errorf("a node that ended: %v", err)
	}
	for _, host := range []string{"169.254.169.254", "[::ffff:169.254.169.254]", "[fd00:ec2::254]", "0.0.0.0", "[::]", "224.0.0.1"} {
		err := checkAddress("tcp", host+":80", nil) // without a call, which would go out if this broke
		if err == nil || !strings.HasSuffix(NetworkProblem(err), "is not an address of a node") {
			t.Errorf("%s: %v", host, err)
		}
	}
}

func TestTunnelProblem(t *testing.T) {
	for _, c := range []struct{ header, body, want string }{
		{"ERR_NGROK_3200", "", "offline"},
		{"", "<html>... ERR_NGROK_8012 ...", "program behind it is not running"},
		{"", `{"lvl":"crit","err":"authentication failed\r\n\r\nERR_NGROK_107\r\n"}`, "token is not valid"},
		{"", "ERROR:  ERR_NGROK_121", "ngrok update"},
		{"", "ERROR:  ERR_NGROK_334", "another ngrok agent"},
		{"ERR_NGROK_726", "", "monthly limit"},
		{"ERR_NGROK_728", "", "monthly limit"},
		{"ERR_NGROK_731", "", "monthly limit"},
		{"ERR_NGROK_702", "", "https://ngrok.com/docs/errors/err_ngrok_702"},
		{"", `<a href="/docs/errors/err_ngrok_3200">`, "offline"},
		{"", `{"prediction":0}`, ""},
	} {
		got := TunnelProblem(http.Header{"Ngrok-Error-Code": {c.header}}, []byte(c.body))
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s%s: %q", c.header, c.body, got)
		}
	}
}
