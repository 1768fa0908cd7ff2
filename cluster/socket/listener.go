package socket

import (
	"net"
	"net/http"
	"slices"
	"sync"

	"github.com/gorilla/websocket"

	"caucus/cluster/session"
)

const (
	maxPending    = session.MaxSessions // all members may call at once
	maxPerAddress = 8
)

// A Listener accepts WebSockets, and holds those that have not authenticated yet. If there are too many, it closes the
// oldest, so nobody can lock out new members by holding connections open. The zero value is ready to use.
type Listener struct {
	mu      sync.Mutex
	pending []caller
}

type caller struct {
	conn    net.Conn
	address string // remote IP address; "" if unknown
}

// Upgrade turns a request into a connection, which counts as pending until authenticate returns.
func (l *Listener) Upgrade(w http.ResponseWriter, r *http.Request, authenticate func(net.Conn)) {
	ws, err := new(websocket.Upgrader).Upgrade(w, r, nil)
	if err != nil {
		return // Upgrade has already sent an error response
	}
	address, _, _ := net.SplitHostPort(r.RemoteAddr)
	own, _, _ := net.SplitHostPort(r.Context().Value(http.LocalAddrContextKey).(net.Addr).String())
	if address == own || net.ParseIP(address).IsLoopback() {
		address = "" // origin unknown: another node on this machine, or anyone behind a tunnel
	}
	c := caller{conn: newSocket(ws), address: address}
	l.enter(c)
	defer l.leave(c)
	authenticate(c.conn)
}

func (l *Listener) enter(c caller) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.pending = append(l.pending, c)
	var same []caller
	for _, other := range l.pending {
		if c.address != "" && other.address == c.address {
			same = append(same, other)
		}
	}
	var oldest caller
	switch {
	case len(same) > maxPerAddress:
		oldest = same[0]
	case len(l.pending) > maxPending:
		oldest = l.pending[0]
	default:
		return
	}
	oldest.conn.Close()
	l.pending = slices.DeleteFunc(l.pending, func(other caller) bool { return other == oldest })
}

func (l *Listener) leave(c caller) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.pending = slices.DeleteFunc(l.pending, func(other caller) bool { return other == c })
}
