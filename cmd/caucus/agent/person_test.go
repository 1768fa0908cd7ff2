package agent_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/cmd/caucus/agent"
	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// A person has a simulated laptop, and fails the test at the first error.
type person struct {
	*testing.T
	*laptop.Laptop
	name string

	isClicked   bool                                    // the next start is a double click
	disk        state.Disk                              // replaces the laptop's disk
	beforeWrite atomic.Pointer[func(path string) error] // can make a write fail
}

func newPerson(t *simulation.T, name string) *person {
	p := &person{T: t.T, Laptop: laptop.New(t, name), name: name}
	p.Prepare = func(program *simulation.Process, h *agent.Host) {
		h.Terminal.Interactive = false
		if p.isClicked {
			h.OpenPage, p.isClicked = func(string) {}, false
		}
		write := program.Machine.Disk
		if p.disk != nil {
			write = p.disk
		}
		program.Machine.Disk = func(path string, data []byte) error {
			if before := p.beforeWrite.Load(); before != nil {
				if err := (*before)(path); err != nil {
					return err
				}
			}
			return write(path, data)
		}
	}
	return p
}

// start types "caucus serve" with just these arguments.
func (p *person) start(args ...string) *person {
	p.Helper()
	must.NoError(p.T, p.Serve(args...))
	return p
}

func (p *person) doubleClick() *person {
	p.isClicked = true
	return p.start()
}

// try starts the node that has the name of the person. It returns when that runs, or with the reason why not.
func (p *person) try(args ...string) error { return p.Serve(append(args, "--name", p.name)...) }

func (p *person) serve(args ...string) *person {
	p.Helper()
	must.NoError(p.T, p.try(args...))
	return p
}

func (p *person) has(text string, patterns ...string) {
	p.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(text) {
			p.Fatalf("%q is not in:\n%s", pattern, text)
		}
	}
}

// send returns the status and the reply of a request such as "GET /board".
func (p *person) send(request, body string) string {
	p.Helper()
	status, reply, err := p.Send(request, strings.NewReader(body))
	must.NoError(p.T, err)
	return fmt.Sprint(status, " ", reply)
}

// want sends a request, and checks the status and some words of its reply, which it returns.
func (p *person) want(status int, words, request, body string) string {
	p.Helper()
	reply, hasStatus := strings.CutPrefix(p.send(request, body), fmt.Sprint(status, " "))
	if !hasStatus || !strings.Contains(reply, words) {
		p.Fatalf("%s %.100s: got %s, want %d %s", request, body, reply, status, words)
	}
	return reply
}

func replyOf[T any](p *person, request, body string) (reply T) {
	p.Helper()
	must.NoError(p.T, json.Unmarshal([]byte(p.want(200, "", request, body)), &reply))
	return reply
}

func (p *person) settings() api.Settings { return replyOf[api.Setup](p, "GET /settings", "").Settings }
func (p *person) members() api.Members   { return replyOf[api.Members](p, "GET /members", "") }

func (p *person) until(what string, isSo func() bool) {
	p.Helper()
	for end := time.Now().Add(time.Minute); !isSo(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(end) {
			p.Fatalf("it never came: %s\n%s", what, p.Terminal())
		}
	}
}

func (p *person) eventually(request, pattern string) {
	p.Helper()
	p.until(request+" "+pattern, func() bool { return regexp.MustCompile(pattern).MatchString(p.send(request, "")) })
}

// shows waits until the terminal has a text.
func (p *person) shows(text string) {
	p.Helper()
	p.until(text, func() bool { return strings.Contains(p.Terminal(), text) })
}

func (p *person) folder() string { return filepath.Join(p.Home, "nodes", p.name) }

// address returns the URL at which other laptops reach the node.
func (p *person) address() string {
	return strings.Replace(p.URL, "localhost", p.Address().String(), 1)
}

func (p *person) link() identity.Link {
	secrets, err := state.Peek(p.folder())
	must.NoError(p.T, err)
	return identity.Link{URL: p.address(), Token: &secrets.Token}
}

func (p *person) path(name string) string { return filepath.Join(p.Home, name) }

// write saves a table, and returns its path.
func (p *person) write(name string, lines []string) string {
	return must.WriteFile(p.T, p.path(name), strings.Join(lines, "\n")+"\n")
}
