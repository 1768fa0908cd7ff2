//go:build full && unix

// Package python_test checks "make release". The tests of the Python package are in python/tests.
package python_test

import (
	"archive/zip"
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"caucus"
	"caucus/internal/must"
)

func needs(t *testing.T, programs ...string) {
	for _, program := range programs {
		if _, err := exec.LookPath(program); err != nil {
			t.Fatalf("this test needs %s: install it", program)
		}
	}
}

func output(t *testing.T, name string, args ...string) string {
	t.Helper()
	out, err := exec.Command(name, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %q: %v\n%s", name, args, err, out)
	}
	return strings.TrimSpace(string(out))
}

func TestOnlyPublicGitOriginIsKeptWithoutCredentials(t *testing.T) {
	needs(t, "python3")
	wants := map[string]string{
		"https://forge.example/ana/caucus":                   "https://forge.example/ana/caucus",
		"https://ana:se@cret@forge.example:8443/caucus.git/": "https://forge.example:8443/caucus.git",
		"https://token@forge.example/ana/caucus.git":         "https://forge.example/ana/caucus.git",
		"git@forge.example:ana/caucus.git":                   "https://forge.example/ana/caucus.git",
		"ssh://git@forge.example:2222/ana/caucus.git":        "https://forge.example/ana/caucus.git",
		"https://ana.bo:12/34@forge.example/caucus":          "",
		"https://forge.example/caucus?token=secret":          "",
		"https://forge.example/$(id)":                        "",
		"ana@lab.example:work/caucus":                        "",
		"git@lab.example:/home/ana/caucus":                   "",
		"git@alias:ana/caucus":                               "",
		"http://localhost:3000/ana/caucus":                   "",
		"http://192.168.1.20/ana/caucus":                     "",
		"http://laptop.local/caucus":                         "",
		"file:///home/ana/caucus":                            "",
		"/home/ana/caucus":                                   "",
		`C:\Users\ana\caucus`:                                "",
	}
	const script = "import json, sys; from tools import binary; print(json.dumps({origin: binary.public(origin) for origin in sys.argv[1:]}))"
	printed := output(t, "python3", slices.AppendSeq([]string{"-Bc", script}, maps.Keys(wants))...)
	var got map[string]string
	if err := json.Unmarshal([]byte(printed), &got); err != nil || !maps.Equal(got, wants) {
		t.Errorf("got %s, want %q", printed, wants)
	}
}

func TestReleaseOfATaggedClone(t *testing.T) {
	needs(t, "python3", "git", "make")
	const password, address = "made-up-password", "https://github.com/ana/caucus.git" // nothing calls it
	const downloads = "https://github.com/ana/caucus/releases/download/v" + caucus.Version + "/"
	const makeClone = `set -e
tar -C .. -c Makefile LICENSE README.md pyproject.toml go.mod go.sum $(cd ..; ls *.go; ls -d */ | grep -v -e ^dist -e ^bin) | tar -x -C "$1"
cd "$1"
git init -q
git -c user.name=ana -c user.email=ana@forge.example -c commit.gpgsign=false commit -q --allow-empty -m release
git tag --no-sign "$2"
git remote add origin "$3"
make release PLATFORMS="$4"`
	clone, origin := t.TempDir(), strings.Replace(address, "//", "//ana:"+password+"@", 1)
	output(t, "sh", "-c", makeClone, "sh", clone, "v"+caucus.Version, origin, runtime.GOOS+"/"+runtime.GOARCH)

	dist := filepath.Join(clone, "dist")
	program := filepath.Join(dist, "caucus-"+runtime.GOOS+"-"+runtime.GOARCH)
	wheels, _ := filepath.Glob(filepath.Join(dist, "caucus-"+caucus.Version+"-py3-*.whl"))
	if len(wheels) != 1 {
		t.Fatalf("wheels: %q", wheels)
	}
	sums, _ := os.ReadFile(filepath.Join(dist, "SHA256SUMS"))
	var all strings.Builder
	for _, file := range []string{program, wheels[0], filepath.Join(dist, "licenses.txt"), filepath.Join(dist, "wheels.txt")} {
		content, err := os.ReadFile(file)
		line := fmt.Sprintf("%x  %s\n", sha256.Sum256(content), filepath.Base(file))
		if err != nil || !strings.Contains(string(sums), line) {
			t.Errorf("%v: the checksums lack %s", err, line)
		}
		all.Write(content)
	}
	unpack(t, wheels[0], &all)
	for _, private := range []string{password, filepath.Base(filepath.Dir(clone))} {
		if strings.Contains(all.String(), private) {
			t.Errorf("the release contains %s", private)
		}
	}

	terminal, page := invitations(t, program)
	if !strings.Contains(terminal, "\n  pip install -r "+downloads+"wheels.txt\n") {
		t.Errorf("the terminal does not say how to install it:\n%s", terminal)
	}
	if n := strings.Count(page, "<code>pip install -r "+downloads+"wheels.txt</code>"); n != 2 {
		t.Errorf("the page says %d times how to install it, want once for the owner and once for who is invited", n)
	}
	installFrom(t, dist, downloads)

	// On a processor without a wheel, one line fits all the same: that of the source.
	const fitting = `import sys
from pip._vendor.packaging.requirements import Requirement
for line in map(Requirement, open(sys.argv[1]).read().splitlines()):
    if line.marker.evaluate({"platform_machine": "riscv64"}): print(line.url)`
	source := output(t, "python", "-c", fitting, filepath.Join(dist, "wheels.txt"))
	if source != "https://github.com/ana/caucus/archive/refs/tags/v"+caucus.Version+".tar.gz" {
		t.Errorf("on RISC-V, pip installs %q", source)
	}
}

// installFrom plays the line that a release prints, without git and Go. A server here stands in for the downloads.
func installFrom(t *testing.T, dist, downloads string) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		file, _ := os.ReadFile(filepath.Join(dist, path.Base(r.URL.Path))) // else pip complains
		if r.URL.Path == "/wheels.txt" {
			file = bytes.ReplaceAll(file, []byte(downloads), []byte("http://"+r.Host+"/"))
			file = append(file, `caucus @ http://`+r.Host+`/caucus-1-py3-none-win_amd64.whl ; sys_platform == "win32"`...)
		}
		w.Header().Set("Content-Type", "application/octet-stream")
		w.Write(file)
	}))
	defer server.Close()
	venv := t.TempDir()
	output(t, "python3", "-m", "venv", venv)
	t.Setenv("PATH", filepath.Join(venv, "bin"))
	t.Setenv("NO_PROXY", "127.0.0.1")
	output(t, "pip", "install", "--no-index", "-r", server.URL+"/wheels.txt")
	if version := output(t, "caucus", "version"); !strings.HasPrefix(version, "caucus "+caucus.Version+" ") {
		t.Errorf("pip has installed %s", version)
	}
}

func TestOnlyAReleaseOnGitHubHasWheels(t *testing.T) {
	needs(t, "python3")
	const script = `import sys
from tools import binary
binary.repository, binary.commit = lambda: sys.argv[1], lambda: sys.argv[2]
print(binary.downloads())`
	for _, c := range [][2]string{{"https://github.com/ana/caucus", "g1a2b3c4"}, {"https://forge.example/ana/caucus", ""}, {"", ""}} {
		if got := output(t, "python3", "-Bc", script, c[0], c[1]); got != "" {
			t.Errorf("%q: %s", c, got)
		}
	}
}

func unpack(t *testing.T, wheel string, to io.Writer) {
	archive, err := zip.OpenReader(wheel)
	must.NoError(t, err)
	defer archive.Close()
	for _, file := range archive.File {
		content, err := file.Open()
		must.NoError(t, err)
		io.Copy(to, content)
	}
}

// invitations starts a node, and returns what it prints and its page.
func invitations(t *testing.T, program string) (terminal, page string) {
	node := exec.CommandContext(t.Context(), program, "serve", "--listen", "127.0.0.1:0", "--nearby=false",
		"--public-url", "http://localhost:1")
	node.Env = append(os.Environ(), "CAUCUS_STATE_DIR="+t.TempDir())
	printed, _ := node.StdoutPipe()
	must.NoError(t, node.Start())
	defer func() { node.Process.Kill(); node.Wait() }()
	for lines := bufio.NewScanner(printed); !strings.Contains(terminal, "You are in") && lines.Scan(); {
		terminal += lines.Text() + "\n"
	}
	invite := exec.Command(program, "invite", "--page")
	invite.Env = node.Env
	link, _ := invite.Output()
	reply, err := http.Get(strings.TrimSpace(string(link)))
	must.NoError(t, err)
	defer reply.Body.Close()
	body, _ := io.ReadAll(reply.Body)
	return terminal, string(body)
}
