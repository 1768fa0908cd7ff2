package simulation

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"log"
	"math/big"
	"net"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"sync/atomic"
	"time"

	"caucus/tests/proxy"
)

// A Tunnel simulates ngrok: a public server that forwards HTTP to one port of a host, even behind NAT.
type Tunnel struct {
	URL    string // such as https://ana.tunnel.test
	Server *Host  // the tunnel's server; use it to measure traffic or cut connections

	requests atomic.Int64
}

// OpenTunnel opens a tunnel to a port. It also starts a fake ngrok agent on the host, from which a node learns the URL.
func (h *Host) OpenTunnel(port uint16) *Tunnel {
	name := h.Name + "." + tunnelDomain
	t := &Tunnel{URL: "https://" + name, Server: h.world.NewHost(name)}
	h.world.mu.Lock()
	h.world.hosts[name] = t.Server
	h.world.mu.Unlock()

	h.Start().Serve("127.0.0.1:4040", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"endpoints":[{"url":%q,"upstream":{"url":"http://localhost:%d"}}]}`, t.URL, port)
	}))

	server := t.Server.Start()
	l, err := server.Listen(":443")
	h.check(err)
	forward := newProxy(server, h, port)
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		t.requests.Add(1)
		forward.ServeHTTP(w, r)
	})
	quiet := &http.Server{Handler: handler, ErrorLog: forward.ErrorLog}
	go quiet.Serve(tls.NewListener(l, &tls.Config{Certificates: []tls.Certificate{tunnelCertificate}, CurvePreferences: quickCurve}))
	return t
}

// Requests returns how many HTTP requests the tunnel has received. ngrok's free plan limits that number.
func (t *Tunnel) Requests() int { return int(t.requests.Load()) }

func newProxy(server *Process, to *Host, port uint16) *httputil.ReverseProxy {
	transport := &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
		defer cancel()
		return server.call(ctx, to, netip.AddrPortFrom(loopback, port))
	}}
	forward := proxy.To("http://localhost", transport)
	forward.ErrorLog = log.New(io.Discard, "", 0)
	forward.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) {
		w.Header().Set("Ngrok-Error-Code", "ERR_NGROK_8012") // the program behind the tunnel does not answer
		w.WriteHeader(http.StatusBadGateway)
	}
	return forward
}

const tunnelDomain = "tunnel.test"

var quickCurve = []tls.CurveID{tls.X25519}

// tunnelCertificate is the TLS certificate of all tunnels, and tunnelTrust is a client config that trusts it.
var tunnelCertificate, tunnelTrust = func() (tls.Certificate, *tls.Config) {
	public, private, _ := ed25519.GenerateKey(rand.Reader)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), DNSNames: []string{"*." + tunnelDomain}, NotAfter: time.Now()}
	signed, _ := x509.CreateCertificate(rand.Reader, template, template, public, private) // not expired: simulated time starts in 2000
	parsed, _ := x509.ParseCertificate(signed)
	roots := x509.NewCertPool()
	roots.AddCert(parsed)
	return tls.Certificate{Certificate: [][]byte{signed}, PrivateKey: private}, &tls.Config{RootCAs: roots, CurvePreferences: quickCurve}
}()
