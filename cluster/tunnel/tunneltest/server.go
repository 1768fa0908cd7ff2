// Package tunneltest provides an SSH tunnel server for tests. Like srv.us, it accepts any key, gives each key a stable
// address, prints it in the session, and reports the origin of a connection as a host name instead of an IP.
package tunneltest

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"
)

// Server is a fake tunnel service. Change its fields only while it is stopped.
type Server struct {
	Address string                 // host:port to listen on; Start replaces port 0 with the port that it got
	Prints  string                 // greeting for each client, in which "URL" stands for its public address; empty imitates srv.us
	Seed    [ed25519.SeedSize]byte // seed of the host key

	kill      context.CancelFunc
	running   sync.WaitGroup
	mu        sync.Mutex
	listeners map[string]net.Listener // the newest public listener for each client key
}

// Start starts the server, also after Kill. It ends with the test.
func (s *Server) Start(t testing.TB) {
	t.Helper()
	listener, err := net.Listen("tcp", s.Address)
	// A process that a parallel test is starting holds a copy of the last listener, until it runs its program.
	for tries := 0; errors.Is(err, syscall.EADDRINUSE) && tries < 100; tries++ {
		time.Sleep(50 * time.Millisecond)
		listener, err = net.Listen("tcp", s.Address)
	}
	if err != nil {
		t.Fatal(err)
	}
	config := &ssh.ServerConfig{PublicKeyCallback: func(_ ssh.ConnMetadata, key ssh.PublicKey) (*ssh.Permissions, error) {
		return &ssh.Permissions{Extensions: map[string]string{"key": ssh.FingerprintSHA256(key)}}, nil
	}}
	key, _ := ssh.NewSignerFromKey(ed25519.NewKeyFromSeed(s.Seed[:])) // cannot fail for an Ed25519 key
	config.AddHostKey(key)
	ctx, kill := context.WithCancel(t.Context())
	s.Address, s.kill = listener.Addr().String(), kill
	s.accept(ctx, listener, func(conn net.Conn) { s.serve(ctx, conn, config) })
}

// Kill stops the server and drops all connections.
func (s *Server) Kill() {
	s.kill()
	s.running.Wait()
}

// accept serves the connections of a listener in the background, until ctx ends.
func (s *Server) accept(ctx context.Context, listener net.Listener, serve func(net.Conn)) {
	s.running.Go(func() {
		<-ctx.Done()
		listener.Close()
	})
	s.running.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			context.AfterFunc(ctx, func() { conn.Close() })
			s.running.Go(func() {
				defer conn.Close()
				serve(conn)
			})
		}
	})
}

func (s *Server) serve(ctx context.Context, raw net.Conn, config *ssh.ServerConfig) {
	ctx, end := context.WithCancel(ctx)
	defer end()
	conn, channels, requests, err := ssh.NewServerConn(raw, config)
	if err != nil {
		return
	}
	for request := range requests {
		request.Reply(true, nil)
		if request.Type != "tcpip-forward" {
			continue
		}
		// Confirm the session only now. On a slow link, srv.us has ended it before a client that waits for this can ask.
		first, ok := <-channels
		if !ok {
			return
		}
		shell, shellRequests, err := first.Accept()
		if err != nil {
			return
		}
		go ssh.DiscardRequests(shellRequests)
		listener, err := s.listenFor(conn.Permissions.Extensions["key"])
		if err != nil {
			return
		}
		s.accept(ctx, listener, func(client net.Conn) { pass(client, conn) })
		io.WriteString(shell, strings.ReplaceAll(cmp.Or(s.Prints, "80: URL/\r\n"), "URL", "http://"+listener.Addr().String()))
	}
}

// listenFor opens the public listener for a client key, at the same address as last time.
func (s *Server) listenFor(key string) (net.Listener, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	host, _, _ := net.SplitHostPort(s.Address)
	address := net.JoinHostPort(host, "0")
	if old := s.listeners[key]; old != nil {
		address = old.Addr().String()
		old.Close()
	} else if s.listeners == nil {
		s.listeners = map[string]net.Listener{}
	}
	listener, err := net.Listen("tcp", address)
	if err == nil {
		s.listeners[key] = listener
	}
	return listener, err
}

func pass(client net.Conn, to ssh.Conn) {
	node, requests, err := to.OpenChannel("forwarded-tcpip", ssh.Marshal(struct {
		Host     string
		Port     uint32
		From     string
		FromPort uint32
	}{"localhost", 80, "tunnel.test", 1}))
	if err != nil {
		return
	}
	defer node.Close()
	go ssh.DiscardRequests(requests)
	go func() {
		io.Copy(node, client)
		node.CloseWrite()
	}()
	io.Copy(client, node)
}
