package cluster

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/gorilla/websocket"

	"caucus/cluster/machine"
	"caucus/cluster/reach"
	"caucus/cluster/session"
)

// ServeHTTP takes sessions of other nodes. They come as WebSockets, because a tunnel passes
// nothing else, and counts requests.
func (c *Cluster) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	select {
	case <-c.released:
	case <-c.ctx.Done():
	case <-r.Context().Done():
		return
	}
	ws, err := new(websocket.Upgrader).Upgrade(w, r, nil)
	if err != nil {
		return // Upgrade has answered
	}
	address, _, _ := net.SplitHostPort(r.RemoteAddr)
	own, _, _ := net.SplitHostPort(r.Context().Value(http.LocalAddrContextKey).(net.Addr).String())
	if address == own || net.ParseIP(address).IsLoopback() {
		address = "" // it is another node of this machine, or it comes through a tunnel from anywhere
	}
	v := visitor{newSocket(ws), address}
	c.visitors.enter(v)
	defer c.visitors.leave(v)
	c.sessions.Accept(v.conn)
}

// visitors are the connections that have not proved the token yet. If there are too many, the
// oldest one gives way. So nobody can shut out newcomers by holding connections.
type visitors struct {
	mu  sync.Mutex
	all []visitor
}

type visitor struct {
	conn    net.Conn
	address string // "" if it is unknown
}

const (
	maxVisitors   = session.MaxSessions // all members may call at once
	maxPerAddress = 8
)

func (vs *visitors) enter(v visitor) {
	vs.mu.Lock()
	defer vs.mu.Unlock()
	vs.all = append(vs.all, v)
	var same []visitor
	for _, other := range vs.all {
		if v.address != "" && other.address == v.address {
			same = append(same, other)
		}
	}
	crowd := vs.all
	if len(same) > maxPerAddress {
		crowd = same
	} else if len(vs.all) <= maxVisitors {
		return
	}
	oldest := crowd[0]
	oldest.conn.Close()
	vs.all = slices.DeleteFunc(vs.all, func(other visitor) bool { return other == oldest })
}

func (vs *visitors) leave(v visitor) {
	vs.mu.Lock()
	defer vs.mu.Unlock()
	vs.all = slices.DeleteFunc(vs.all, func(other visitor) bool { return other == v })
}

func (c *Cluster) dial(ctx context.Context, url string) (net.Conn, error) {
	c.mu.Lock()
	isTyped := c.typed[url]
	c.mu.Unlock()
	return dial(ctx, c.config.Machine, url, isTyped)
}

// dial calls GET /gossip of the node at url. The error says in plain words why there is no node.
func dial(ctx context.Context, m *machine.Machine, url string, isTyped bool) (net.Conn, error) {
	dialer := websocket.Dialer{
		// The URL may come from another member, so this dialer refuses some addresses.
		NetDialContext:   m.DialWith(reach.Dialer()),
		TLSClientConfig:  m.TLS,
		HandshakeTimeout: session.Patience,
	}
	if isTyped { // a proxy would call what another member says without asking us
		dialer.Proxy = m.Proxy
	}
	header := http.Header{"Ngrok-Skip-Browser-Warning": {"1"}}
	ws, resp, err := dialer.DialContext(ctx, "ws"+strings.TrimPrefix(url, "http")+"/gossip", header)
	if err == nil {
		return newSocket(ws), nil
	}
	if resp == nil {
		return nil, fmt.Errorf("no node answers at %s: %s", url, reach.NetworkProblem(err))
	}
	body, _ := io.ReadAll(resp.Body) // at most 1 KB
	if problem := reach.TunnelProblem(resp.Header, body); problem != "" {
		return nil, fmt.Errorf("no node answers at %s: %s", url, problem)
	}
	if resp.StatusCode >= http.StatusBadGateway {
		return nil, fmt.Errorf("no node answers at %s: its tunnel or proxy does not reach it (HTTP status %d)", url, resp.StatusCode)
	}
	if resp.StatusCode == http.StatusBadRequest || resp.StatusCode == http.StatusUpgradeRequired {
		return nil, fmt.Errorf("the proxy at %s does not pass WebSockets, which nodes need: see docs/operations.md", url)
	}
	return nil, fmt.Errorf("the program at %s is not a node: it answers GET /gossip with HTTP status %d", url, resp.StatusCode)
}

// socket is the bytes of a WebSocket. It needs no limit for the size of a message, because TLS
// reads it in small pieces.
type socket struct {
	net.Conn // for all but reading and writing
	ws       *websocket.Conn
	message  io.Reader // what is left of it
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
