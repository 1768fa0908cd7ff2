//go:build unix && full

package cli

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/train"
	"caucus/node/addon/pack"
)

// A wayToSave is a shell command that writes the file $OUT.
type wayToSave struct {
	command, extension string
	kind               string // ways of one kind replace each other's files; predictions, with "", replace none
	input              string // a file that the command reads
}

var waysToSave = []wayToSave{
	{"train in.csv --model tree --save $OUT", ".caucus", "model", "in.csv"},
	{"export in.csv --model tree --save $OUT", ".caucus", "export", "in.csv"},
	{"save-export $OUT cy.caucus <bo.caucus", ".caucus", "export", "cy.caucus"}, // Python's node.save
	{"pack $OUT --node ana", ".caucus", "pack", ""},
	{"evaluate in.csv --node ana --save $OUT", ".html", "report", "in.csv"},
	{"evaluate --node teacher --save $OUT", ".csv", "scores", ""},
	{"marks 1 --node teacher --save $OUT", ".csv", "scores", ""},
	{"marks 1 --node teacher --save $OUT", ".html", "report", ""},
	{"privacy in.csv --model tree --save $OUT", ".html", "privacy", "in.csv"},
	{`table "$LINK" --save $OUT`, ".csv", "table", ""},
	{"consensus in.csv --node ana --save $OUT", ".csv", "", "in.csv"},
	{"consensus in.csv --node ana --save $OUT", ".xlsx", "", "in.csv"},
	{"consensus in.csv --node ana --like sample.csv --resume --save $OUT", ".csv", "resumed", "sample.csv"},
	{`aggregate "$(caucus invite --page --node ana | cut -d "#" -f 1)" in.csv --label kind --save $OUT`, ".csv", "", "in.csv"},
}

func TestEveryCommandWithSaveFlagIsInWaysToSave(t *testing.T) {
	for _, cmd := range newRoot().Commands() {
		isListed := slices.ContainsFunc(waysToSave, func(w wayToSave) bool { return strings.HasPrefix(w.command, cmd.Name()+" ") })
		if cmd.Flags().Lookup("save") != nil && !isListed {
			t.Errorf("add %q to waysToSave", cmd.Name())
		}
	}
}

// A workspace is a folder with tables, exported models and two running nodes.
type workspace struct {
	dir  string
	link string
}

func (w workspace) path(name string) string { return filepath.Join(w.dir, name) }

func (w workspace) command(script string) *exec.Cmd {
	cmd := exec.Command("sh", "-c", script)
	cmd.Dir = w.dir
	cmd.Env = append(os.Environ(), "CAUCUS_STATE_DIR="+w.path("state"), "CAUCUS_NEARBY=false", "GORACE=atexit_sleep_ms=0", "LINK="+w.link)
	return cmd
}

func (w workspace) run(t *testing.T, script string) []byte {
	t.Helper()
	out, err := w.command(script).Output()
	if failed, ok := errors.AsType[*exec.ExitError](err); ok {
		t.Fatalf("%s: %s", script, failed.Stderr)
	}
	return must.Value(out, err)
}

func (w workspace) serve(t *testing.T, name, args string) {
	node := w.command("exec caucus serve --model tree --listen 127.0.0.1:0 --name " + name + " " + args + " >" + name + ".log 2>&1")
	must.NoError(t, node.Start())
	t.Cleanup(func() {
		node.Process.Kill()
		node.Wait()
	})
	must.Eventually(t, func() error {
		log, _ := os.ReadFile(w.path(name + ".log"))
		if !bytes.Contains(log, []byte("You are in")) {
			return fmt.Errorf("%s does not start: %s", name, log)
		}
		return nil
	})
}

func newWorkspace(t *testing.T) workspace {
	w := workspace{dir: t.TempDir()}
	for i, name := range []string{"in.csv", "ana.csv", "class.csv"} {
		text := "size,kind\n"
		for row := range 120 {
			text += fmt.Sprintf("%d.%d5,%c\n", row*37%120, i, 'a'+row*37%120/60)
		}
		putFile(t, w.path(name), text)
	}
	putFile(t, w.path("sample.csv"), "kind\na\na\n")
	w.run(t, "for name in bo cy; do caucus export in.csv --model tree --save $name.caucus; done")
	w.serve(t, "teacher", "class.csv --hand-out")
	w.serve(t, "ana", "ana.csv")
	w.link = string(w.run(t, "caucus invite --node teacher"))
	return w
}

// fails runs setup, which makes the file $OUT. Saving must then fail with the message, and leave that file as it was.
func (w workspace) fails(t *testing.T, way wayToSave, setup, limit, message string) {
	t.Helper()
	name := "out" + way.extension
	w.run(t, "rm -f out.*; OUT="+name+"; "+setup)
	before := must.Value(os.ReadFile(w.path(name)))
	reported, err := w.command("OUT=" + name + "; " + limit + "caucus " + way.command).CombinedOutput()
	if err == nil || !regexp.MustCompile(message).Match(reported) {
		t.Errorf("after %s: want an error with %q, got %v: %s", setup, message, err, reported)
	}
	if !bytes.Equal(before, must.Value(os.ReadFile(w.path(name)))) {
		t.Errorf("after %s: the file has changed", setup)
	}
	if left := must.Value(filepath.Glob(w.path("*.tmp"))); left != nil {
		t.Errorf("after %s: left behind %v", setup, left)
	}
}

func TestSavingNeverLosesAFile(t *testing.T) {
	t.Parallel()
	const fullDisk = "ulimit -f 0; " // files can be created and truncated, but every write fails
	w := newWorkspace(t)
	earlier := func(i int) string { return fmt.Sprint("earlier-", i, waysToSave[i].extension) }
	for i, way := range waysToSave {
		w.run(t, "OUT="+earlier(i)+"; caucus "+way.command)
	}
	for i, way := range waysToSave {
		t.Run(strings.Fields(way.command)[0]+way.extension, func(t *testing.T) {
			if way.input != "" {
				w.fails(t, way, "ln "+way.input+" $OUT", "", "is an input")
			}
			w.fails(t, way, "ln -s class.csv $OUT", "", "is a table of your node teacher")
			w.fails(t, way, "echo my,notes >$OUT", "", "already|another name")
			for k, other := range waysToSave {
				switch {
				case other.extension != way.extension:
				case other.kind == way.kind && way.kind != "":
					w.run(t, "rm out.*; OUT=out"+way.extension+"; cp "+earlier(k)+" $OUT; caucus "+way.command)
				default:
					w.fails(t, way, "cp "+earlier(k)+" $OUT", "", "already|another name")
				}
			}
			replaceable := "cp " + earlier(i) + " $OUT"
			if slices.Contains([]string{"", "resumed", "table"}, way.kind) { // these never replace content with other content
				replaceable = "touch $OUT"
			}
			w.fails(t, way, replaceable, fullDisk, "file too large")
		})
	}
	t.Run("stdout", func(t *testing.T) {
		must.Value(train.Load(bytes.NewReader(w.run(t, "caucus train in.csv --model tree --save /dev/stdout"))))
		must.Value(pack.Read(w.run(t, "caucus pack /dev/stdout --node ana >redirected && cat redirected")))
		if got := w.run(t, "caucus consensus in.csv --node ana --save /dev/stdout"); bytes.Count(got, []byte("\n")) != 121 {
			t.Errorf("want a header and 120 predictions, got %s", got)
		}
	})
	t.Run("a notebook replaces its own file among its inputs", func(t *testing.T) {
		w.run(t, "cp bo.caucus own.caucus; caucus save-export own.caucus cy.caucus own.caucus <bo.caucus")
	})
}
