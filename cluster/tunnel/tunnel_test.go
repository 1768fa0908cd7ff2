package tunnel_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"strings"
	"testing"
	"time"

	"caucus/cluster/state"
	"caucus/cluster/tunnel"
	"caucus/cluster/tunnel/tunneltest"
	"caucus/internal/must"
)

// config returns the settings for a tunnel to a web server, which says back what it is sent.
func config(t *testing.T, server string) tunnel.Config {
	folder, err := state.OpenFolder(t.TempDir(), "ana")
	must.NoError(t, err)
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		w.Write(body)
	}))
	t.Cleanup(func() { node.Close(); folder.Close() })
	address := netip.MustParseAddrPort(node.Listener.Addr().String())
	return tunnel.Config{Server: server, Folder: folder, Changed: func() {}, Node: address, Pause: 100 * time.Millisecond}
}

func open(t *testing.T, c tunnel.Config) *tunnel.Tunnel {
	t.Helper()
	opened, err := tunnel.Open(t.Context(), c)
	must.NoError(t, err)
	t.Cleanup(func() { opened.Close() })
	return opened
}

// says waits until the problem of a tunnel, or "open at URL.", contains a text. It returns all of it.
func says(t *testing.T, opened *tunnel.Tunnel, want string) (got string) {
	t.Helper()
	must.Eventually(t, func() error {
		url, problem := opened.State()
		got = fmt.Sprint(problem)
		if problem == nil {
			got = "open at " + url + "."
		}
		if !strings.Contains(got, want) {
			return fmt.Errorf("got %q, want %q", got, want)
		}
		return nil
	})
	return got
}

// visit sends more through a tunnel than SSH has on the way at a time. It returns the address.
func visit(t *testing.T, opened *tunnel.Tunnel) string {
	t.Helper()
	says(t, opened, "open at")
	url, _ := opened.State()
	sent := strings.Repeat("row", 1<<20)
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	reply, err := client.Post(url, "text/plain", strings.NewReader(sent))
	must.NoError(t, err)
	defer reply.Body.Close()
	if got, err := io.ReadAll(reply.Body); string(got) != sent {
		t.Errorf("%d of %d bytes came back: %v", len(got), len(sent), err)
	}
	return url
}

func TestTunnelURLIsStableAcrossRestarts(t *testing.T) {
	t.Parallel()
	server := &tunneltest.Server{Address: "127.0.0.1:0"}
	server.Start(t)
	c := config(t, server.Address)
	ana := open(t, c)
	url := visit(t, ana)
	server.Kill()
	says(t, ana, "no SSH server answers")
	server.Start(t)
	afterBreak := visit(t, ana)
	ana.Close()
	nextDay, ben := visit(t, open(t, c)), visit(t, open(t, config(t, server.Address)))
	if afterBreak != url || nextDay != url || ben == url {
		t.Errorf("first %s, after a break %s, the next day %s, another node %s", url, afterBreak, nextDay, ben)
	}
}

func TestServerWithAnotherKey(t *testing.T) {
	t.Parallel()
	server := &tunneltest.Server{Address: "127.0.0.1:0"}
	server.Start(t)
	c := config(t, server.Address)
	ana := open(t, c)
	visit(t, ana)
	server.Kill()
	server.Seed[0]++
	server.Start(t)
	_, file, _ := strings.Cut(says(t, ana, "has changed, so it may be somebody else's server"), "delete this file: ")
	ana.Close()
	must.WriteFile(t, file, "null")
	ana = open(t, c)
	says(t, ana, "damaged. Delete it: "+file)
	ana.Close()
	os.Remove(file)
	visit(t, open(t, c))
}

func TestTunnelURLIsParsedFromServerOutput(t *testing.T) {
	t.Parallel()
	const greeting = "Manage domains at https://admin.tunnel.test/\nhttps://tunnel.test/docs/\n * Help: https://help.test\n"
	for _, c := range []struct{ prints, want string }{
		{"80: https://a.test/, https://b.test/\r\n", "open at https://a.test."},
		{greeting + "a.test tunneled with tls termination, https://a.test\r\n" + greeting, "open at https://a.test."},
		{"\x1b[32mForwarding HTTP traffic from https://a.test\x1b[0m\n", "open at https://a.test."},
		{"HTTP: http://a.test\nHTTPS: https://a.test\n", "open at https://a.test."},
		{"https://a.test\n" + strings.Repeat("x", 1<<17) + "\nhttps://later.test\n", "open at https://later.test."},
		{greeting, "--public-url http://127.0.0.1:8001"},
		{"80: https://a$(id).test/\n80: https://-a.test/\n80: https://a.test\x1b]0;title\a\n", "gives no address"},
	} {
		t.Run(c.want, func(t *testing.T) {
			t.Parallel()
			server := &tunneltest.Server{Address: "127.0.0.1:0", Prints: c.prints}
			server.Start(t)
			settings := config(t, server.Address)
			settings.Timeout = time.Second
			says(t, open(t, settings), c.want)
		})
	}
}

func TestSilentServer(t *testing.T) {
	t.Parallel()
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	must.NoError(t, err)
	defer silent.Close()
	c := config(t, silent.Addr().String())
	c.Timeout = 50 * time.Millisecond
	says(t, open(t, c), "timed out. Some networks close this port: then start with --tunnel cloudflared or --tunnel ngrok")
}

func TestCheck(t *testing.T) {
	for server, ok := range map[string]bool{
		"ngrok": true, "lab.test": true, "ana@lab.test:2222": true, "[::1]:22": true,
		"": false, "-oProxyCommand=x": false, "https://lab.test": false, "lab.test:0": false, "lab.test:70000": false,
		"lab.test x": false, "lab.test\n": false, "$(id)@lab.test": false, "./ngrok": false,
	} {
		if err := tunnel.Check(server); (err == nil) != ok {
			t.Errorf("%q: %v", server, err)
		}
	}
}
