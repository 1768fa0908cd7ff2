//go:build full

package web_test

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/tests/program"
)

// scratch is a folder for all tests. TestMain deletes it.
var scratch string

// programFolder returns the folder with caucus: only the real program can change its node.
var programFolder = sync.OnceValues(func() (_ string, err error) {
	if scratch, err = os.MkdirTemp("", "caucus-web"); err != nil {
		return "", err
	}
	return program.Folder(scratch)
})

// A person has a computer on which "caucus serve" runs, and its page.
type person struct {
	*page
	home string
	port string // teammates look for it at the same one the next day
	link string // to its page, with the password
	stop func()
	open func(t *testing.T, url string) *page
}

func newPerson(t *testing.T) *person {
	t.Helper()
	if chromium == nil {
		startBrowser(t)
	}
	p := &person{home: t.TempDir(), port: "0", open: openInFront}
	p.serve(t)
	return p
}

func openInFront(t *testing.T, url string) *page {
	t.Helper()
	p := open(t, url)
	p.keepInFront()
	return p
}

// serve starts the node, with no setting but where it listens, and opens the link that it prints.
func (p *person) serve(t *testing.T) {
	t.Helper()
	programs, err := programFolder()
	must.NoError(t, err)
	cmd := exec.Command(filepath.Join(programs, "caucus"), "serve")
	cmd.Dir = p.home
	cmd.Env = append(os.Environ(), "PATH="+programs, "HOME="+p.home, "CAUCUS_STATE_DIR="+p.home, "CAUCUS_LISTEN=127.0.0.1:"+p.port, "CAUCUS_NEARBY=false")
	out, err := cmd.StdoutPipe()
	must.NoError(t, err)
	cmd.Stderr = cmd.Stdout
	must.NoError(t, cmd.Start())
	var terminal strings.Builder
	links, ended := make(chan string, 1), make(chan struct{})
	go func() {
		defer close(ended)
		for lines := bufio.NewScanner(out); lines.Scan(); {
			fmt.Fprintln(&terminal, lines.Text())
			if link := pageLink.FindString(lines.Text()); link != "" && len(links) == 0 {
				links <- link
			}
		}
	}()
	p.stop = sync.OnceFunc(func() {
		if runtime.GOOS == "windows" {
			cmd.Process.Kill()
		}
		cmd.Process.Signal(os.Interrupt)
		<-ended
		cmd.Wait()
		if t.Failed() {
			t.Logf("the terminal says:\n%s", &terminal)
		}
	})
	t.Cleanup(p.stop)
	select {
	case link := <-links:
		p.link = link
		p.page, p.port = p.open(t, link), pageLink.FindStringSubmatch(link)[1]
	case <-ended:
		t.Fatal("the node has ended")
	case <-time.After(patience):
		t.Fatal("the node prints no link to its page")
	}
}

var pageLink = regexp.MustCompile(`http://localhost:(\d+)/#password=\S+`)

// nextDay stops all nodes, and starts them again.
func nextDay(t *testing.T, people ...*person) {
	t.Helper()
	for _, p := range people {
		p.clean("net::ERR_", "status of 409") // each change has cut the connection, and some were asked about
		p.navigate("about:blank")
		p.stop()
	}
	for _, p := range people {
		p.serve(t)
	}
}

// seeTask waits for a part of "NAME predicts TARGET", which the title and the header say.
func (p *person) seeTask(text string) {
	p.t.Helper()
	p.wait(fmt.Sprintf(`(document.title.split(" – ")[0] + " " + document.getElementById("task").textContent).includes(%q)`, text))
}
