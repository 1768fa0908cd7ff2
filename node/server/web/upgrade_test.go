//go:build full

package web_test

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"caucus"
	"caucus/internal/must"
	"caucus/tests/program"
)

var joinFlag = regexp.MustCompile(`--join "(.*)"`)

// servePrevious starts a node of the previous release, and waits until it is in its team.
func servePrevious(t *testing.T, home string, args ...string) (link string, stop func()) {
	t.Helper()
	previous, err := program.CachedRelease()
	must.NoError(t, err)
	cmd := exec.Command(previous, append([]string{"serve"}, args...)...)
	cmd.Env = append(os.Environ(), "HOME="+home, "CAUCUS_STATE_DIR="+home, "CAUCUS_LISTEN=127.0.0.1:0", "CAUCUS_NEARBY=false")
	out, err := cmd.StdoutPipe()
	must.NoError(t, err)
	cmd.Stderr = cmd.Stdout
	must.NoError(t, cmd.Start())
	stop = sync.OnceFunc(func() {
		if cmd.Process.Signal(os.Interrupt) != nil {
			cmd.Process.Kill()
		}
		cmd.Wait()
	})
	t.Cleanup(stop)
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if found := joinFlag.FindStringSubmatch(lines.Text()); found != nil {
			link = found[1]
		}
		if strings.Contains(lines.Text(), "You are in") {
			go io.Copy(io.Discard, out)
			return link, stop
		}
	}
	t.Fatal("the node has ended")
	return "", nil
}

func TestTheTeamTabSaysWhoMustUpdate(t *testing.T) {
	ana := &person{home: t.TempDir(), port: "0", open: openInFront}
	link, stop := servePrevious(t, ana.home, "--name", "ana")
	servePrevious(t, t.TempDir(), "--name", "bo", "--model", "svm", "--join", link)
	servePrevious(t, t.TempDir(), "--name", "cy", "--model", "tree", "--join", link)
	stop()
	ana.serve(t)

	ana.openTab("#to-team")
	for _, name := range []string{"bo", "cy"} {
		ana.see("#team-notes", name+" has Caucus "+program.Previous+", and this node has "+caucus.Version+". "+name+" must update")
	}
	ana.wait(`[...document.querySelectorAll("#members .state")].map((s) => s.textContent).join() === "online,must update,must update"`)
	ana.see("#network", "must update")
	ana.holds(`!document.getElementById("network").innerText.includes("offline")`)
	ana.press("#members tr:last-child .opener", kb.Enter)
	ana.see(".member-details", program.Previous)
	ana.look("must-update")

	const outOfReach = "does not reach members with an incompatible version: bo."
	ana.press(".member-details button", kb.Enter)
	ana.see("#confirm", outOfReach)
	ana.look("must-update-removal")
	ana.press("#confirm .primary", kb.Enter)
	ana.see("#members-outcome", outOfReach)
	ana.clean()
}
