package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node/api"
)

// A typist types commands in a folder of its own.
type typist struct {
	t   *testing.T
	dir string
}

func (o typist) command(line string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(o.t.Context(), 3*time.Minute) // a line that should be refused may start a node
	o.t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, "caucus", strings.Fields(line)[1:]...)
	cmd.Dir = o.dir
	cmd.Env = append(os.Environ(), "CAUCUS_STATE_DIR="+filepath.Join(o.dir, "state"), "CAUCUS_NEARBY=false", "CAUCUS_LISTEN=127.0.0.1:0")
	return cmd
}

// serve starts a node, and returns its address.
func (o typist) serve(line string) (url string, stop func()) {
	o.t.Helper()
	log := must.Value(os.CreateTemp(o.dir, "log"))
	defer log.Close()
	cmd := o.command(line)
	cmd.Stdout, cmd.Stderr = log, log
	must.NoError(o.t, cmd.Start())
	stop = func() { cmd.Process.Kill(); cmd.Wait() }
	o.t.Cleanup(stop)
	var text []byte
	for end := time.Now().Add(time.Minute); time.Now().Before(end) && !bytes.Contains(text, []byte("Error:")); time.Sleep(20 * time.Millisecond) {
		text, _ = os.ReadFile(log.Name())
		if _, page, ok := strings.Cut(string(text), "Page: "); ok && strings.Contains(page, "/#") {
			return page[:strings.Index(page, "/#")], stop
		}
	}
	o.t.Fatalf("%s: %s", line, text)
	return "", nil
}

// sheet returns the text of a node's sheet, and its commands that start a node.
func (o typist) sheet(url string) (text string, commands []string) {
	o.t.Helper()
	out, err := o.command("caucus privacy --json --node " + url).Output()
	var sheet api.Sheet
	if err != nil || json.Unmarshal(out, &sheet) != nil {
		o.t.Fatalf("%v: %s", err, out)
	}
	for _, section := range sheet.Sections {
		for _, line := range section.Lines {
			if strings.HasPrefix(line.Stop, "caucus ") && !strings.Contains(line.Stop, " --node ") {
				o.t.Errorf("%q names no node", line.Stop)
			}
			if strings.HasPrefix(line.Stop, "caucus se") && !slices.Contains(commands, line.Stop) {
				commands = append(commands, line.Stop)
			}
		}
	}
	return fmt.Sprint(sheet), commands
}

func strangerGets(t *testing.T, url string) string {
	t.Helper()
	reply, err := http.Get(url + "/card")
	must.NoError(t, err)
	defer reply.Body.Close()
	body, _ := io.ReadAll(reply.Body)
	return string(body)
}

func TestCommandsSuggestedByPrivacyReportWork(t *testing.T) {
	t.Parallel()
	o, table := typist{t, t.TempDir()}, "doctor,ward,age,sick\n"
	for i := range 60 {
		table += fmt.Sprintf("%s,%s,%d.5,%t\n", []string{"Quill", "Zebulon"}[i%2], []string{"oncology", "cardiology", "skin"}[i%3], i*7%60, i*7%60 > 30)
	}
	putFile(t, filepath.Join(o.dir, "lab.csv"), table)
	url, _ := o.serve("caucus serve lab.csv --label sick --drop doctor --model tree --lend")
	flowers, _ := o.serve("caucus serve --name flowers") // commands ask the newest node by default
	_, commands := o.sheet(url)

	// --members-only comes last: until then, a stranger can look.
	for _, c := range []struct{ flag, sheet, stranger, never string }{
		{"--drop", "--drop doctor,ward,", `"age"`, "oncology"},
		{"--groups", "--groups 0", `"age"`, "oncology"},
		{"--here", "They get no input", `"here":true`, "oncology"},
		{"--lend", "gives nobody a copy", `"here":true`, "oncology"},
		{"--members-only", "It serves nobody without its password", "for members only", `"age"`},
	} {
		i := slices.IndexFunc(commands, func(line string) bool { return strings.Contains(line, c.flag) })
		if i < 0 {
			t.Fatalf("no command has %s: %q", c.flag, commands)
		}
		line := strings.Replace(commands[i], "COLUMN", "ward", 1)
		commands = slices.Delete(commands, i, i+1)
		if out, err := o.command(line).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v, %s", line, err, out)
		}
		sheet, _ := o.sheet(url)
		got := strangerGets(t, url)
		if !strings.Contains(sheet, c.sheet) || !strings.Contains(got, c.stranger) || strings.Contains(got, c.never) || strings.Contains(got, "Quill") {
			t.Errorf("after %s, a stranger gets %s\nand the sheet is %s", line, got, sheet)
		}
	}
	nodes, _ := os.ReadDir(filepath.Join(o.dir, "state", "nodes"))
	if len(commands) > 0 || len(nodes) != 2 || !strings.Contains(strangerGets(t, flowers), "setosa") {
		t.Errorf("not tried: %q. The nodes are %v", commands, nodes)
	}
}
