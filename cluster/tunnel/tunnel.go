// Package tunnel gives a node an address on the Internet, and keeps it open.
//
// There are two ways: an SSH server passes visitors on, as with ssh -R (ssh.go), or an installed program
// does (program.go). Both print the address. Nothing else of what they print is kept or shown.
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
)

// Config says which tunnel to open.
type Config struct {
	Server    string         // ngrok, cloudflared, or [user@]host[:port] of an SSH server
	Node      netip.AddrPort // where the tunnel ends
	Port      int            // that the owner knows as that of the node; by default that of Node
	PublicURL string         // for an SSH server that prints no address; it has the port to ask for
	Folder    *state.Folder  // for the keys of both sides
	Changed   func()         // is called when State may return something else; it must not block
	// Patience is how long the other side may be silent. By default it is 10 s. Tests are faster.
	Patience time.Duration
	// Pause is the first wait before a broken tunnel is opened again. By default it is 1 s. Tests are faster.
	Pause time.Duration
}

// Tunnel opens itself again whenever it breaks.
type Tunnel struct {
	config Config
	stop   context.CancelFunc
	ended  chan struct{}
	tried  func() // lets Open return

	mu      sync.Mutex
	url     string
	problem error     // nil while it is open
	closed  time.Time // since when there is a problem
}

// A way holds a tunnel open until it breaks or ctx ends, and says why.
type way interface {
	hold(ctx context.Context, t *Tunnel) error
}

// A refusal is a problem that somebody has to mend. Servers ban who tries again too often.
type refusal struct{ error }

// Check says what is wrong with a value for Config.Server. It calls nobody.
func Check(server string) error {
	_, err := wayOf(server)
	return err
}

func wayOf(server string) (way, error) {
	if p, ok := programs[server]; ok {
		return p, nil
	}
	return parseServer(server)
}

// Open opens a tunnel. It waits up to 5 s for the address, so that the first join link has it. Its only
// error is that of Check: State tells all others, since a node also works without its tunnel.
func Open(ctx context.Context, config Config) (*Tunnel, error) {
	w, err := wayOf(config.Server)
	if err != nil {
		return nil, err
	}
	config.Patience = cmp.Or(config.Patience, 10*time.Second)
	config.Pause = cmp.Or(config.Pause, time.Second)
	first, tried := context.WithTimeout(ctx, config.Patience/2)
	t := &Tunnel{config: config, ended: make(chan struct{}), tried: tried, closed: time.Now()}
	t.problem = errors.New("still waiting for " + config.Server)
	ctx, t.stop = context.WithCancel(ctx)
	go t.keep(ctx, w)
	<-first.Done()
	return t, nil
}

// Close ends the tunnel, and the program that it has started.
func (t *Tunnel) Close() error {
	t.stop()
	<-t.ended
	return nil
}

// outlasts is how long the address stays after a break, so that the join link does not change with each one.
const outlasts = time.Minute

// State returns the address, and why the tunnel is not open.
func (t *Tunnel) State() (url string, problem error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.problem != nil && time.Since(t.closed) >= outlasts {
		return "", t.problem
	}
	return t.url, t.problem
}

func (t *Tunnel) keep(ctx context.Context, w way) {
	defer close(t.ended)
	for ctx.Err() == nil {
		err := w.hold(ctx, t)
		_, refused := errors.AsType[refusal](err)
		select {
		case <-ctx.Done():
		case <-time.After(t.pause(t.failed(err), refused)):
		}
	}
}

// pause returns when to try again. By default it doubles from 1 to 4 s, and grows to a minute within an hour.
// After refusals it goes on doubling.
func (t *Tunnel) pause(closedFor time.Duration, refused bool) time.Duration {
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
		time.AfterFunc(outlasts, t.config.Changed)
	}
	t.problem = problem
	t.tried()
	t.config.Changed()
	return time.Since(t.closed)
}

// hostAndPort matches nothing that a shell or a terminal would read as code.
const hostAndPort = `[a-zA-Z0-9][a-zA-Z0-9.-]{0,200}(?::\d{1,5})?`

var colours = regexp.MustCompile(`\x1b\[[0-9;?]*[a-zA-Z]`)

// eachLine calls f with the lines of r, without their colours. A long line comes in pieces.
func eachLine(r io.Reader, f func(string)) {
	for in := bufio.NewReader(r); ; {
		line, _, err := in.ReadLine()
		if err != nil {
			return
		}
		f(string(colours.ReplaceAll(line, nil)))
	}
}
