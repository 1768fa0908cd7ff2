// Package laptop runs "caucus serve" on a simulated host, as a person would: with a command line, a terminal and a web UI.
package laptop

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/pflag"

	"caucus"
	"caucus/cmd/caucus/agent"
	"caucus/cmd/caucus/cli/flags"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// A Laptop runs one "caucus serve" at a time.
type Laptop struct {
	*simulation.Host
	Browser *simulation.Process // sends HTTP requests from this laptop, even while no node runs

	// Program, URL and Password are set by each call of Serve.
	Program       *simulation.Process
	URL, Password string

	// Prepare, if set, can change the program before each start.
	Prepare func(*simulation.Process, *agent.Host)

	screen    *screen
	interrupt context.CancelFunc
	ended     chan struct{} // is closed when the program has ended
	err       error         // the error that the program ended with
}

// New adds a laptop to the test's simulated network. Whatever it runs is stopped at the end of the test.
func New(t *simulation.T, name string) *Laptop {
	l := &Laptop{Host: t.NewHost(name), screen: &screen{}, interrupt: func() {}, ended: make(chan struct{})}
	l.Browser = l.Start()
	close(l.ended)
	t.Cleanup(l.Stop)
	return l
}

// ErrKilled is what Serve returns if the program was killed while it started.
var ErrKilled = errors.New("the program was killed")

// Serve runs "caucus serve" with args, after stopping any earlier run. It returns nil once the terminal shows the web UI's
// link, or the program's error if it ends before that.
func (l *Laptop) Serve(args ...string) error {
	if err := l.start(args); err != nil {
		return err
	}
	select {
	case link := <-l.screen.page:
		l.URL, l.Password = link[1], link[2]
		return nil
	case <-l.ended:
		return l.err
	}
}

// ServeUnattended is like Serve, for a node that prints no link. It finds the node as the caucus commands do.
func (l *Laptop) ServeUnattended(args ...string) error {
	if err := l.start(args); err != nil {
		return err
	}
	for {
		select {
		case <-l.ended:
			return l.err
		case <-time.After(100 * time.Millisecond):
		}
		if running, _ := api.SavedRunning(l.Browser.Machine); len(running) > 0 {
			l.URL, l.Password = running[0].URL, running[0].Password
			return nil
		}
	}
}

func (l *Laptop) start(args []string) error {
	l.Stop()
	command, err := parse(settings.All(), args)
	if err != nil {
		return err
	}
	l.Program, l.screen, l.ended = l.Start(), &screen{page: make(chan []string, 1)}, make(chan struct{})
	h := &agent.Host{Machine: l.Program.Machine, Terminal: terminal.New(l.screen, l.screen), Version: caucus.Version}
	h.Terminal.Interactive, h.Log = true, slog.New(slog.NewTextHandler(h.Terminal.Log(), nil))
	if l.Prepare != nil {
		l.Prepare(l.Program, h)
	}
	ctx, interrupt := context.WithCancel(context.Background())
	l.interrupt = interrupt
	go l.run(func() error { return h.Serve(ctx, command) })
	return nil
}

func parse(keys []settings.Key, args []string) (c agent.Command, err error) {
	var given flags.Set
	all := pflag.NewFlagSet("caucus", pflag.ContinueOnError)
	given.Declare(all, keys...)
	all.StringVar(&c.Node, "node", "", "")
	if err := cmp.Or(all.Parse(args), given.ParseArgs(all.Args(), false)); err != nil {
		return c, err
	}
	c.Change, c.Invalid = given.Change()
	return c, nil
}

// Export runs "caucus export --save NAME.caucus" with args, and returns the content of the file.
func (l *Laptop) Export(name string, args ...string) ([]byte, error) {
	return l.ExportShowing(io.Discard, name, args...)
}

// ExportShowing is like Export, and writes what the command prints to screen.
func (l *Laptop) ExportShowing(screen io.Writer, name string, args ...string) ([]byte, error) {
	command, err := parse(settings.KeysOf("export"), args)
	if err != nil {
		return nil, err
	}
	program := l.Start()
	defer program.Exit()
	h := &agent.Host{Machine: program.Machine, Terminal: terminal.New(screen, screen), Version: caucus.Version}
	return h.Export(context.Background(), command.Change, name)
}

// run runs the program until it ends or is killed.
func (l *Laptop) run(program func() error) {
	defer close(l.ended)
	returned := make(chan error, 1)
	go func() { returned <- program() }()
	select {
	case l.err = <-returned:
	case <-l.Program.Killed():
		l.interrupt()
		<-returned
	}
	select {
	case <-l.Program.Killed():
		l.Program.RestoreFiles()
		l.err = ErrKilled
	default:
		l.Program.Exit()
	}
}

// Stop presses Ctrl-C, and waits until the program has ended.
func (l *Laptop) Stop() {
	l.interrupt()
	<-l.ended
}

// Kill ends the program as a crash would: it can neither tell its teammates nor save anything.
func (l *Laptop) Kill() {
	if l.Runs() {
		l.Program.Kill()
	}
	<-l.ended
}

// Runs reports whether the program runs.
func (l *Laptop) Runs() bool {
	select {
	case <-l.ended:
		return false
	default:
	}
	select {
	case <-l.Program.Killed():
		return false
	default:
		return true
	}
}

// Err waits for the program to end, and returns its error or ErrKilled.
func (l *Laptop) Err() error {
	<-l.ended
	return l.err
}

// Terminal returns all that the last program has printed.
func (l *Laptop) Terminal() string { return l.screen.String() }

// API returns a client of the node, with its password.
func (l *Laptop) API() *api.Client { return api.NewClient(l.URL, l.Password).On(l.Browser.Machine) }

// Send sends a request such as "PATCH /settings" as the web UI does. headers are pairs of a name and a value.
func (l *Laptop) Send(request string, body io.Reader, headers ...string) (status int, reply string, err error) {
	method, path, _ := strings.Cut(request, " ")
	r, err := http.NewRequest(method, l.URL+path, body)
	if err != nil {
		return 0, "", err
	}
	r.Header.Set("Authorization", "Bearer "+l.Password)
	for pair := range slices.Chunk(headers, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	r.Host = cmp.Or(r.Header.Get("Host"), r.Host)
	got, err := l.Browser.Client().Do(r)
	if err != nil {
		return 0, "", err
	}
	defer got.Body.Close()
	text, err := io.ReadAll(got.Body)
	return got.StatusCode, string(text), err
}

// OpenEvents subscribes to the node's events, as the web UI does when it opens. The stream is empty if the node does not respond.
func (l *Laptop) OpenEvents() io.ReadCloser {
	r, err := http.NewRequest(http.MethodPost, l.URL+"/events", nil)
	if err != nil {
		return http.NoBody
	}
	r.Header.Set("Authorization", "Bearer "+l.Password)
	got, err := l.Browser.Client().Do(r)
	if err != nil {
		return http.NoBody
	}
	return got.Body
}

// Call is Send with JSON in both directions. body may be nil. If the node refuses, the error is an *api.Problem.
func Call[T any](l *Laptop, request string, body any) (reply T, err error) {
	var text []byte
	if body != nil {
		if text, err = json.Marshal(body); err != nil {
			return reply, err
		}
	}
	status, answer, err := l.Send(request, bytes.NewReader(text))
	if err != nil {
		return reply, err
	}
	if status != http.StatusOK {
		problem := api.NewProblem(status, answer)
		_ = json.Unmarshal([]byte(answer), problem) // if the body is not JSON, problem keeps the raw text
		return reply, problem
	}
	err = json.Unmarshal([]byte(answer), &reply)
	return reply, err
}

// A screen records a program's output.
type screen struct {
	mu   sync.Mutex
	text bytes.Buffer
	page chan []string // gets the first match of pageLink
}

var pageLink = regexp.MustCompile(`Page: (http://localhost:\d+)/#password=(\S+)\n`)

func (s *screen) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if link := pageLink.FindStringSubmatch(string(p)); link != nil && len(s.page) == 0 {
		s.page <- link
	}
	return s.text.Write(p)
}

func (s *screen) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.String()
}
