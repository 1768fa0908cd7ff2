//go:build full

package e2e

import (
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

func TestTheSystemdUnitRestartsAfterACrash(t *testing.T) {
	t.Parallel()
	n := newMachine(t).serve()
	n.stop(syscall.SIGABRT) // Go's runtime exits as it does after a panic
	if code := n.cmd.ProcessState.ExitCode(); givesUp(t, code, 10*time.Minute) {
		t.Errorf("the unit does not restart a crash, which has exit code %d", code)
	}
}
