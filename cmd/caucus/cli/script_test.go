package cli

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"caucus/cmd/caucus/terminal"
	"caucus/internal/must"
)

func TestMain(m *testing.M) {
	flag.Set("test.parallel", "12") // the scripts mostly wait; -parallel overrides this
	testscript.Main(m, map[string]func(){"caucus": Main, "background": background, "clicked": clicked})
}

// The scripts in testdata show what people type, and what they get. Their variations are in testdata/full.
func TestScripts(t *testing.T) { runScripts(t, "testdata", map[string]string{}) }

func TestQuickScriptsHaveASuccessAndAnErrorOfEachCommand(t *testing.T) {
	var scripts []byte
	for _, file := range must.Value(filepath.Glob("testdata/*.txtar")) {
		scripts = append(scripts, must.Value(os.ReadFile(file))...)
	}
	for _, cmd := range newRoot().Commands() {
		if cmd.Hidden { // only the Python package calls it
			continue
		}
		for outcome, start := range map[string]string{
			"success": `(exec caucus|exec background \S+|eventually .* caucus)`,
			"error":   `(! exec|exits [1-9]) caucus`,
		} {
			if !regexp.MustCompile(`(?m)^` + start + ` ` + cmd.Name() + `\s`).Match(scripts) {
				t.Errorf("no script in testdata has the %s of caucus %s", outcome, cmd.Name())
			}
		}
	}
}

// runScripts runs the scripts of a folder. It adds the URLs of some apps to their environment.
func runScripts(t *testing.T, folder string, env map[string]string) {
	t.Parallel()
	const dead = "http://127.0.0.1:1" // a port that was just freed could go to another test
	env["DEAD"] = dead
	env["ZERO"], env["ONE"] = flask(t, 0), flask(t, 1)
	env["IRIS"], env["SWAPPED"] = irisApp(t, "feature2"), irisApp(t, "feature0")
	env["FRACTION"] = flask(t, 27.5)
	env["FORM"] = formApp(t)
	env["ENSEMBLE"] = ensembleApp(t)
	env["FLATS"] = flatsApp(t)
	testscript.Run(t, testscript.Params{
		Dir:                 folder,
		RequireExplicitExec: true,
		Setup: func(e *testscript.Env) error {
			for name, url := range env {
				e.Setenv(name, url)
			}
			e.Setenv("CAUCUS_STATE_DIR", e.WorkDir+"/state")
			e.Setenv("CAUCUS_NEARBY", "false") // tests say nothing in the network
			e.Setenv("GORACE", "atexit_sleep_ms=0")
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits": exits, "answers": answers, "eventually": eventually, "keep": keep, "ctrl-c": ctrlC, "numbered": numbered,
			"made-up": madeUp, "truncate": truncate, "at-most": atMost, "as-in-readme": asInReadme,
		},
	})
}

// exec background NAME ARGUMENT... [>LOG] [2>LOG|2>&1] &NAME&: run caucus until "ctrl-c NAME". Windows has no sh to
// write the log, and no program can send another one an interrupt there. So a call to a port stands for it.
func background() {
	name, args := os.Args[1], []string{}
	for _, arg := range os.Args[2:] {
		stream, path, isLog := strings.Cut(arg, ">")
		if !isLog {
			args = append(args, arg)
			continue
		}
		if arg == "2>&1" {
			os.Stderr = os.Stdout
			continue
		}
		file := must.Value(os.Create(path))
		if stream == "2" {
			os.Stderr = file
		} else {
			os.Stdout = file
		}
	}
	bell, err := net.Listen("tcp", "127.0.0.1:0")
	if err == nil {
		err = os.WriteFile(filepath.Join(os.Getenv("WORK"), name+".ctrl-c"), []byte(bell.Addr().String()), 0o600)
	}
	if err != nil {
		panic(err)
	}
	ctx, interrupt := context.WithCancel(context.Background())
	// Other tests call ports that their stopped nodes had, and this may be one of them. So not every call counts.
	routes := http.NewServeMux()
	routes.HandleFunc("POST /ctrl-c", func(http.ResponseWriter, *http.Request) { interrupt() })
	go http.Serve(bell, routes)
	os.Args, thisHost.Terminal = append([]string{"caucus"}, args...), terminal.Standard()
	os.Exit(run(ctx, args))
}

// ctrl-c NAME: interrupt what runs in the background, and has printed something.
func ctrlC(ts *testscript.TestScript, _ bool, args []string) {
	conn, err := net.Dial("tcp", ts.ReadFile(filepath.Join(ts.Getenv("WORK"), args[0]+".ctrl-c")))
	ts.Check(err)
	defer conn.Close()
	_, err = fmt.Fprint(conn, "POST /ctrl-c HTTP/1.0\r\n\r\n") // the program may end before it answers
	ts.Check(err)
}

// numbered FILE HEADER FORMAT COUNT: write a table whose rows have their numbers in them.
func numbered(ts *testscript.TestScript, _ bool, args []string) {
	count, err := strconv.Atoi(args[3])
	ts.Check(err)
	text := []byte(args[1] + "\n")
	for i := range count {
		text = fmt.Appendf(text, args[2]+"\n", i+1)
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), text, 0o600))
}

// truncate FILE SIZE: keep only the first bytes of a file.
func truncate(ts *testscript.TestScript, _ bool, args []string) {
	size, err := strconv.ParseInt(args[1], 10, 64)
	ts.Check(err)
	ts.Check(os.Truncate(ts.MkAbs(args[0]), size))
}

// formApp needs a cookie, and shows the size of a petal on a web page.
func formApp(t *testing.T) string {
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		length, err := strconv.ParseFloat(r.PostFormValue("petal_length"), 64)
		if err != nil || len(r.Cookies()) == 0 {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		fmt.Fprintf(w, "<h1>Flowers</h1><p>Size: %s</p>", []string{"small", "medium", "large"}[min(int(length/2.5), 2)])
	}))
	t.Cleanup(srv.Close)
	return srv.URL
}

// flask answers as the old apps do.
func flask(t *testing.T, prediction float64) string {
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for i := range 4 {
			if _, err := strconv.ParseFloat(r.FormValue(fmt.Sprintf("feature%d", i)), 64); err != nil || r.URL.Path != "/predict" {
				w.WriteHeader(http.StatusInternalServerError)
				return
			}
		}
		fmt.Fprintf(w, "{\n  \"prediction\": %v\n}\n", prediction)
	}))
	t.Cleanup(srv.Close)
	return srv.URL
}

// irisApp is a Flask-style app that classifies Iris by the petal length, which it reads from the given parameter.
func irisApp(t *testing.T, petalLength string) string {
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		x, err := strconv.ParseFloat(r.FormValue(petalLength), 64)
		if err != nil || r.URL.Path != "/predict" {
			w.WriteHeader(http.StatusInternalServerError)
			return
		}
		class, _ := slices.BinarySearch([]float64{2.5, 4.85}, x)
		fmt.Fprintf(w, `{"prediction": %d}`, class)
	}))
	t.Cleanup(srv.Close)
	return srv.URL
}

// at-most WORDS FILE...: the files together must not have more words.
func atMost(ts *testscript.TestScript, _ bool, args []string) {
	limit, err := strconv.Atoi(args[0])
	ts.Check(err)
	text := ""
	for _, file := range args[1:] {
		text += ts.ReadFile(file)
	}
	if words := len(strings.Fields(text)); words > limit {
		ts.Fatalf("%d words, and the limit is %d:\n%s", words, limit, text)
	}
}

// as-in-readme COMMAND FILE: the file must have exactly the output that the README shows below the command.
func asInReadme(ts *testscript.TestScript, _ bool, args []string) {
	readme, err := os.ReadFile("../../../README.md")
	ts.Check(err)
	transcript := regexp.MustCompile(`(?ms)^\$ [^\n]*caucus ` + regexp.QuoteMeta(args[0]) + "\n(.*?)^(```|\\$ )").FindSubmatch(readme)
	if transcript == nil {
		ts.Fatalf("the README lacks the command %s", args[0])
	}
	got := strings.ReplaceAll(ts.ReadFile(args[1]), "\r\n", "\n")
	if got = strings.TrimLeft(got, "\n"); got != string(transcript[1]) { // a terminal echoes what ttyin has typed
		ts.Fatalf("the output is:\n%s\nbut the README shows:\n%s", got, transcript[1])
	}
}

// answers LINE...: put what a person types into the file typed.
func answers(ts *testscript.TestScript, _ bool, lines []string) {
	ts.Check(os.WriteFile(ts.MkAbs("typed"), []byte(strings.Join(lines, "\n")+"\n"), 0o600))
}

// exits CODE COMMAND...: the command must end with this exit code.
func exits(ts *testscript.TestScript, _ bool, args []string) {
	err := ts.Exec(args[1], args[2:]...)
	code := 0
	if e, ok := errors.AsType[*exec.ExitError](err); ok {
		code = e.ExitCode()
	}
	if strconv.Itoa(code) != args[0] {
		ts.Fatalf("exit code %d, want %s", code, args[0])
	}
}

// eventually TEXT COMMAND...: run the command until it prints the text.
// eventually [-last] TEXT FILE: wait until the file, or its last line, has the text. It then counts as printed.
func eventually(ts *testscript.TestScript, _ bool, args []string) {
	onlyLast := args[0] == "-last"
	if onlyLast {
		args = args[1:]
	}
	lastOutput := "stdout"
	if len(args) == 2 {
		lastOutput = args[1]
	}
	pause := 50 * time.Millisecond
	const patience = 4 * time.Minute // eight nodes train in turn, under the race detector, beside all other tests
	for deadline := time.Now().Add(patience); time.Now().Before(deadline); time.Sleep(pause) {
		if len(args) == 2 {
			file, _ := os.ReadFile(ts.MkAbs(args[1])) // the file may not exist yet
			text := string(file)
			if onlyLast {
				text = text[1+strings.LastIndex(strings.TrimSpace(text), "\n"):]
			}
			if strings.Contains(text, args[0]) {
				fmt.Fprint(ts.Stdout(), text)
				return
			}
			continue
		}
		// Each try starts a process, which takes time from the node that it waits for.
		pause = min(2*pause+150*time.Millisecond, time.Second)
		_ = ts.Exec(args[1], args[2:]...) // no node runs yet
		if strings.Contains(ts.ReadFile("stdout"), args[0]) {
			return
		}
	}
	ts.Fatalf("%q never came. The last output was:\n%s", args[0], ts.ReadFile(lastOutput))
}

// keep NAME REGEXP: put the group of the expression, in what the last command printed, into a variable.
func keep(ts *testscript.TestScript, _ bool, args []string) {
	found := regexp.MustCompile(args[1]).FindStringSubmatch(ts.ReadFile("stdout"))
	if found == nil {
		ts.Fatalf("%s is not there", args[1])
	}
	ts.Setenv(args[0], found[1])
}
