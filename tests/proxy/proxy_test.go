package proxy_test

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/tests/proxy"
)

const body = `{"features":[1]}`

// A slowConn returns from writing the body only after resume is closed, as on a busy machine.
type slowConn struct {
	net.Conn
	resume <-chan struct{}
}

func (c slowConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	if bytes.HasSuffix(p, []byte(body)) {
		<-c.resume
	}
	return n, err
}

func TestReplyIsWholeIfItBeginsBeforeTheRequestIsDone(t *testing.T) {
	replyBegan := make(chan struct{})
	requestDone := make(chan struct{})
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(w, r.Body)
		http.NewResponseController(w).Flush()
		<-requestDone
		io.WriteString(w, " and the rest")
	}))
	defer node.Close()

	dial := func(_ context.Context, network, address string) (net.Conn, error) {
		conn, err := net.Dial(network, address)
		return slowConn{conn, replyBegan}, err
	}
	forward := proxy.To(node.URL, &http.Transport{DialContext: dial})
	trace := &httptrace.ClientTrace{WroteRequest: func(sent httptrace.WroteRequestInfo) {
		if sent.Err != nil {
			t.Errorf("forwarding the request: %v", sent.Err)
		}
		close(requestDone)
	}}
	tunnel := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		forward.ServeHTTP(w, r.WithContext(httptrace.WithClientTrace(r.Context(), trace)))
	}))
	defer tunnel.Close()

	reply, err := http.Post(tunnel.URL, "application/json", strings.NewReader(body))
	close(replyBegan)
	must.NoError(t, err)
	defer reply.Body.Close()
	if got, err := io.ReadAll(reply.Body); err != nil || string(got) != body+" and the rest" {
		t.Errorf("the reply is %q, %v", got, err)
	}
}
