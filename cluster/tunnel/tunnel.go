// Package tunnel gives a node an address on the Internet, and keeps it open.
//
// A tunnel uses either SSH remote forwarding, like ssh -R (ssh.go), or an installed program such as ngrok (program.go). The
// public address is read from their output. The rest of the output is neither saved nor shown.
package tunnel

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"io"
	"net/netip"
	"regexp"
	"sync"
	"time"

	"caucus/cluster/state"
	"caucus/internal/clock"
)

// Config says which tunnel to open.
type Config struct {
	Server    string         // ngrok, cloudflared, or [user@]host[:port] of an SSH server
	Node      netip.AddrPort // local address that the tunnel forwards to
	Port      int            // port to request on the SSH server if PublicURL names none; defaults to Node.Port()
	PublicURL string         // the public address, for an SSH server that does not print one; its port is opened on that server
	Folder    *state.Folder  // holds the node's key and the servers' host keys
	Changed   func()         // called when the result of State may have changed; must not block
	// Timeout is how long the other side may be silent. The default is 10 s.
	Timeout time.Duration
	// Pause is the initial delay before a broken tunnel is reopened. The default is 1 s.
	Pause time.Duration
}

// A Tunnel forwards a public address to the node. It reconnects whenever it breaks.
type Tunnel struct {
	config Config
	stop   context.CancelFunc
	ended  chan struct{}
	tried  func() // unblocks Open after the first attempt

	mu      sync.Mutex
	url     string
	problem error     // nil while the tunnel is open
	closed  time.Time // when the tunnel went down
}

// A provider runs a tunnel until it breaks or ctx ends, and returns the reason.
type provider interface {
	run(ctx context.Context, t *Tunnel) error
}

// A refusal is an error that the user has to fix. It is retried slowly, since servers ban clients that retry too often.
type refusal struct{ error }

// Check validates a value for Config.Server, without using the network.
func Check(server string) error {
	_, err := providerOf(server)
	return err
}

func providerOf(server string) (provider, error) {
	if p, ok := programs[server]; ok {
		return p, nil
	}
	return parseServer(server)
}

// Open opens a tunnel. It waits up to 5 s for the address, so that the first join link has it. It fails only if
// Config.Server is invalid. State reports all other errors, since a node also works without its tunnel.
func Open(ctx context.Context, config Config) (*Tunnel, error) {
	w, err := providerOf(config.Server)
	if err != nil {
		return nil, err
	}
	config.Timeout = cmp.Or(config.Timeout, 10*time.Second)
	config.Pause = cmp.Or(config.Pause, time.Second)
	first, tried := context.WithTimeout(ctx, config.Timeout/2)
	t := &Tunnel{config: config, ended: make(chan struct{}), tried: tried, closed: time.Now()}
	t.problem = errors.New("still waiting for " + config.Server)
	ctx, t.stop = context.WithCancel(ctx)
	go t.reconnectLoop(ctx, w)
	<-first.Done()
	return t, nil
}

// Close ends the tunnel, and the program that it has started.
func (t *Tunnel) Close() error {
	t.stop()
	<-t.ended
	return nil
}

// urlGracePeriod is how long State still returns the URL of a broken tunnel, so short outages don't change the join link.
const urlGracePeriod = time.Minute

// State returns the public URL and, if the tunnel is down, the reason.
func (t *Tunnel) State() (url string, problem error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.problem != nil && time.Since(t.closed) >= urlGracePeriod {
		return "", t.problem
	}
	return t.url, t.problem
}

func (t *Tunnel) reconnectLoop(ctx context.Context, w provider) {
	defer close(t.ended)
	for ctx.Err() == nil {
		err := w.run(ctx, t)
		_, refused := errors.AsType[refusal](err)
		clock.Sleep(ctx, t.backoff(t.failed(err), refused))
	}
}

// backoff returns the delay before reconnecting. By default it doubles from 1 to 4 s, and grows to a minute within an hour.
// After an error that the user has to fix (refused), it keeps doubling up to 5 minutes.
func (t *Tunnel) backoff(closedFor time.Duration, refused bool) time.Duration {
	first := t.config.Pause
	if refused {
		return min(closedFor+5*first, 5*time.Minute)
	}
	return min(closedFor+first, max(4*first, closedFor/60), time.Minute)
}

func (t *Tunnel) opened(url string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.url, t.problem = url, nil
	t.tried()
	t.config.Changed()
}

func (t *Tunnel) failed(problem error) (closedFor time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.problem == nil {
		t.closed = time.Now()
		time.AfterFunc(urlGracePeriod, t.config.Changed)
	}
	t.problem = problem
	t.tried()
	t.config.Changed()
	return time.Since(t.closed)
}

// hostAndPort matches host[:port]. It allows no character that a shell or a terminal would interpret.
const hostAndPort = `[a-zA-Z0-9][a-zA-Z0-9.-]{0,200}(?::\d{1,5})?`

var colours = regexp.MustCompile(`\x1b\[[0-9;?]*[a-zA-Z]`)

// eachLine calls f with the lines of r, without ANSI colour codes. A long line comes in pieces.
func eachLine(r io.Reader, f func(string)) {
	for in := bufio.NewReader(r); ; {
		line, _, err := in.ReadLine()
		if err != nil {
			return
		}
		f(string(colours.ReplaceAll(line, nil)))
	}
}
