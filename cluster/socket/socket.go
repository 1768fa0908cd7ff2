// Package socket connects two nodes with a WebSocket, on which their session runs. It is one WebSocket, because tunnel
// services carry only HTTP, and limit the number of requests.
package socket

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/gorilla/websocket"

	"caucus/cluster/machine"
	"caucus/cluster/reach"
	"caucus/cluster/session"
)

// Dial opens a WebSocket to /gossip of the node at url. isTyped says that the user has typed that URL. The errors are
// worded for users.
func Dial(ctx context.Context, m *machine.Machine, url string, isTyped bool) (net.Conn, error) {
	// The URL may come from another member, so refuse addresses where no node can be, such as cloud metadata services.
	connect := m.DialWith(reach.Dialer())
	keepOpen := func() bool { return true }
	defer func() { keepOpen() }()
	dialer := websocket.Dialer{
		NetDialContext: func(dialling context.Context, network, address string) (net.Conn, error) {
			conn, err := connect(dialling, network, address)
			if err == nil { // the library ignores a cancellation while it waits for the reply
				keepOpen = context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now()) })
			}
			return conn, err
		},
		TLSClientConfig:  m.TLS,
		HandshakeTimeout: session.HandshakeTimeout,
	}
	if isTyped { // a proxy bypasses the address check, so use it only for URLs that the user typed
		dialer.Proxy = m.Proxy
	}
	header := http.Header{"Ngrok-Skip-Browser-Warning": {"1"}}
	ws, resp, err := dialer.DialContext(ctx, "ws"+strings.TrimPrefix(url, "http")+"/gossip", header)
	if err == nil {
		return newSocket(ws), nil
	}
	portal := reach.PortalError(m, url, resp, err)
	if resp == nil {
		return nil, cmp.Or(portal, fmt.Errorf("no node responds at %s: %s", url, reach.NetworkProblem(err)))
	}
	body, _ := io.ReadAll(resp.Body) // the websocket package limits this body to 1 KB
	if problem := reach.TunnelProblem(resp.Header, body); problem != "" {
		return nil, fmt.Errorf("no node responds at %s: %s", url, problem)
	}
	if portal != nil {
		return nil, portal
	}
	if resp.StatusCode >= http.StatusBadGateway {
		return nil, fmt.Errorf("no node responds at %s: its tunnel or proxy does not reach it (HTTP status %d)", url, resp.StatusCode)
	}
	if resp.StatusCode == http.StatusBadRequest || resp.StatusCode == http.StatusUpgradeRequired {
		return nil, fmt.Errorf("the proxy at %s does not pass WebSockets, which nodes need: see docs/guides/deployment.md", url)
	}
	return nil, fmt.Errorf("the program at %s is not a node: GET /gossip returned HTTP status %d", url, resp.StatusCode)
}

// socket adapts a WebSocket to net.Conn. It needs no message size limit, because TLS reads it in small pieces.
type socket struct {
	net.Conn // provides all methods except Read and Write
	ws       *websocket.Conn
	message  io.Reader // unread rest of the current message
}

func newSocket(ws *websocket.Conn) *socket { return &socket{Conn: ws.NetConn(), ws: ws} }

func (s *socket) Read(p []byte) (n int, err error) {
	for n == 0 && err == nil {
		if s.message == nil {
			if _, s.message, err = s.ws.NextReader(); err != nil {
				return 0, err
			}
		}
		if n, err = s.message.Read(p); err == io.EOF {
			s.message, err = nil, nil
		}
	}
	return n, err
}

func (s *socket) Write(p []byte) (int, error) {
	return len(p), s.ws.WriteMessage(websocket.BinaryMessage, p)
}
