//go:build full

package e2e

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"caucus/internal/must"
)

// unitSetting returns a value of the systemd unit, or else the default of systemd.
func unitSetting(t *testing.T, key, fallback string) string {
	unit := read(t, "../../configs/systemd/caucus.service")
	if match := regexp.MustCompile(`(?m)^` + key + `=(.*)$`).FindStringSubmatch(unit); match != nil {
		return match[1]
	}
	return fallback
}

// givesUp applies the rules of systemd to a service that always exits with a code, after it has run for some time.
func givesUp(t *testing.T, code int, runTime time.Duration) bool {
	if slices.Contains(strings.Fields(unitSetting(t, "RestartPreventExitStatus", "")), strconv.Itoa(code)) {
		return true
	}
	seconds := func(key, fallback string) time.Duration {
		d, err := time.ParseDuration(unitSetting(t, key, fallback) + "s")
		if err != nil {
			t.Fatal(key, err)
		}
		return d
	}
	burst, err := strconv.Atoi(unitSetting(t, "StartLimitBurst", "5"))
	must.NoError(t, err)
	return time.Duration(burst)*(runTime+seconds("RestartSec", "0.1")) < seconds("StartLimitIntervalSec", "10")
}

func TestTheSystemdUnitGivesUpOnAWrongSetting(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	file := filepath.Join(m.home, "node.yaml")
	for _, c := range []struct {
		name, settings string
		code           int
	}{
		{"a wrong target", "data: " + loans(t, 100) + "\nlabel: nope", 1},
		{"a missing table", "data: missing.csv", 1},
		{"a missing model file", "model-file: missing.onnx", 1},
		{"an unknown key", "nope: 1", 2},
		{"a truncated link", "join: http://127.0.0.1:5002/#join=x", 4},
	} {
		t.Run(c.name, func(t *testing.T) {
			write(t, file, c.settings+"\n")
			cmd := m.command(program, "serve", "--config", file, "--log-format", "text")
			out, _ := cmd.CombinedOutput() // the exit code is checked
			if code := cmd.ProcessState.ExitCode(); code != c.code {
				t.Fatalf("exit code %d, want %d:\n%s", code, c.code, out)
			}
			if !givesUp(t, c.code, 5*time.Minute) { // a large table takes long to read
				t.Errorf("the unit restarts exit code %d forever", c.code)
			}
		})
	}
}

func TestANodeTellsSystemdWhenItRuns(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	socket := filepath.Join(m.home, "notify")
	systemd := must.Value(net.ListenPacket("unixgram", socket))
	defer systemd.Close()
	m.env = append(m.env, "NOTIFY_SOCKET="+socket)
	m.start(program, "--log-format", "text")
	must.NoError(t, systemd.SetDeadline(time.Now().Add(time.Minute)))
	message := make([]byte, 100)
	if n, _, err := systemd.ReadFrom(message); err != nil || string(message[:n]) != "READY=1" {
		t.Fatalf("got %q, %v", message[:n], err)
	}
	if out, err := m.command(program, "invite").CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}

func TestOnlyTheJournalGetsPriorities(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	journal := must.Value(os.Create(filepath.Join(m.home, "journal")))
	defer journal.Close()
	id := must.Value(journal.Stat()).Sys().(*syscall.Stat_t)
	m.env = append(m.env, fmt.Sprintf("JOURNAL_STREAM=%d:%d", id.Dev, id.Ino))
	args := []string{"serve", "--data", "missing.csv", "--log-format", "text"}
	cmd := m.command(program, args...)
	cmd.Stderr = journal
	_ = cmd.Run() // the record says that it has failed
	if got := read(t, journal.Name()); !strings.HasPrefix(got, "<3>time=") {
		t.Errorf("the journal has %q", got)
	}
	if got, _ := m.command(program, args...).CombinedOutput(); !strings.HasPrefix(string(got), "time=") {
		t.Errorf("a pipe gets %q", got)
	}
}

func TestRootLeavesNoFilesInTheStateOfAService(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	m.serve()
	sh(t, "chown -R 65532 HOME", "HOME", m.home)
	table := loans(t, 100)
	for _, args := range [][]string{
		{"members"},
		{"invite"},
		{"privacy", table},
		{"train", table, "--model", "linear", "--save", filepath.Join(t.TempDir(), "model.caucus")},
	} {
		if out, err := m.command(program, args...).CombinedOutput(); err != nil {
			t.Errorf("%s: %v: %s", args[0], err, out)
		}
	}
	for _, args := range [][]string{{"serve"}, {"serve", "--name", "second"}, {"up"}} {
		if out, _ := m.command(program, args...).CombinedOutput(); !strings.Contains(string(out), "belongs to user 65532") {
			t.Errorf("%s: %s", args, out)
		}
	}
	// The running node is root, too, but writes only below its own folder.
	if out, err := exec.Command("find", m.home, "-maxdepth", "2", "-user", "root").CombinedOutput(); err != nil || len(out) > 0 {
		t.Errorf("root has left: %s%v", out, err)
	}
}

func TestTheSystemdUnitRestartsAfterACrash(t *testing.T) {
	t.Parallel()
	n := newMachine(t).serve()
	n.stop(syscall.SIGABRT) // Go's runtime exits as it does after a panic
	if code := n.cmd.ProcessState.ExitCode(); givesUp(t, code, 10*time.Minute) {
		t.Errorf("the unit does not restart a crash, which has exit code %d", code)
	}
}
