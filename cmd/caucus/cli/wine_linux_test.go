//go:build full

package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"caucus/cluster/state"
	"caucus/internal/must"
)

func TestWindowsBinaryUnderWine(t *testing.T) {
	t.Parallel()
	w := newWindows(t)
	if reported := w.run("wine", "caucus.exe"); !strings.Contains(reported, "Usage:") {
		t.Errorf("a script gets no help: %s", reported)
	}
	w.run("wine", "chrome.exe", "cmd", "/c", "caucus.exe && echo ended>terminal") // typed in a shell, it starts no node
	w.shows("ended")
	w.click("chrome.exe")
	w.want(200, "setosa", "GET /consensus?features=5.1,3.5,1.4,0.2", "")

	roaming, local := w.uploadsIn("Roaming"), w.uploadsIn("Local")
	w.write(filepath.Join(roaming, "old.csv"), ship(60)) // where 0.6.0 has put it
	w.want(200, "", "PUT /files/new.csv", ship(50))
	if !state.Exists(filepath.Join(local, "new.csv")) || state.Exists(filepath.Join(roaming, "new.csv")) {
		t.Errorf("the upload is not in %s alone", local)
	}
	w.want(200, `"name":"old.csv"`, "GET /files", "")
	w.want(200, `"data":"old.csv"`, "PATCH /settings", `{"data":"old.csv","model":"tree"}`)
	w.want(200, `"name":"old-2.csv"`, "PUT /files/old.csv", ship(70))
	w.want(200, `"data":"new.csv"`, "PATCH /settings", `{"data":"new.csv"}`)
	w.want(200, `"name":"old.csv"`, "PUT /files/old.csv", ship(80))
	w.want(200, `"count":80`, "GET /files/old.csv", "")
	if state.Exists(filepath.Join(roaming, "old.csv")) {
		t.Error("the replaced upload still roams")
	}

	w.write(filepath.Join(w.home, "wine", "drive_c", "Zoë's ship.csv"), ship(40))
	w.click("explorer.exe", `C:\Zoë's ship.csv`)
	w.want(200, `"data":"Zoë's ship.csv"`, "GET /settings", "")
}

// A windowsLaptop has a Wine installation of its own, and caucus.exe.
type windowsLaptop struct{ *laptop }

func newWindows(t *testing.T) windowsLaptop {
	const linker = "x86_64-w64-mingw32-ld"
	for _, tool := range []string{"wine", linker} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Fatalf("this test needs %s: install the packages wine, wine64 and binutils-mingw-w64-x86-64", tool)
		}
	}
	w := windowsLaptop{newLaptop(t, "CAUCUS_STATE_DIR=", "DISPLAY=", "LC_ALL=C.UTF-8", "WINEDEBUG=-all")}
	bin := filepath.Join(w.home, "bin")
	w.env = append(w.env, "WINEPREFIX="+filepath.Join(w.home, "wine"), "WINEPATH=Z:"+bin, "TMPDIR="+w.home,
		"WINEDLLOVERRIDES=mscoree,mshtml,winemenubuilder.exe=") // Wine would download the first two

	// These are the flags of "make lint" in CI, so both share their compiled packages.
	build := exec.Command("go", "build", "-gcflags=all=-N -l -dwarf=false", "-ldflags=-s -w", "-o", bin+"/", "caucus/cmd/caucus", "./testdata/browser")
	build.Env = append(os.Environ(), "GOOS=windows", "GOARCH=amd64", "CGO_ENABLED=0", "GOFLAGS=-buildvcs=false -trimpath -tags=nomsgpack")
	build.Env = append(build.Env, "GOGC=400") // the compiler is faster with more memory
	if reported, err := build.CombinedOutput(); err != nil {
		t.Fatalf("go build: %v\n%s", err, reported)
	}
	for _, name := range []string{"chrome.exe", "explorer.exe", "rundll32.exe"} {
		must.NoError(w, os.Link(filepath.Join(bin, "browser.exe"), filepath.Join(bin, name)))
	}

	must.NoError(w, os.Mkdir(filepath.Join(w.home, "wine"), 0o700))
	w.run("wineserver", "-p60") // stays between our commands
	t.Cleanup(func() {
		w.run("wineserver", "-k") // ends the programs of this WINEPREFIX
		w.run("wineserver", "-w")
	})
	w.run("wine", "cmd", "/c", "exit") // installs Windows

	// Go gets its random numbers from a library that Wine 8 lacks.
	w.write(filepath.Join(w.home, "random.def"), "EXPORTS\nProcessPrng = advapi32.SystemFunction036\n")
	w.run(linker, "--shared", "--entry=0", "-o", "wine/drive_c/windows/system32/bcryptprimitives.dll", "random.def")
	return w
}

// run returns what a command prints. It uses a file, since Wine's background programs would keep a pipe open.
func (w windowsLaptop) run(command ...string) string {
	w.Helper()
	output, err := os.CreateTemp(w.home, "output")
	must.NoError(w, err)
	defer output.Close()
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Env, cmd.Dir, cmd.Stdout, cmd.Stderr = w.env, w.home, output, output
	err = cmd.Run()
	reported, _ := os.ReadFile(output.Name())
	if err != nil {
		w.Fatalf("%s: %v\n%s", command, err, reported)
	}
	return string(reported)
}

// click lets parent start caucus.exe with the dropped files, and waits until that opens its page.
func (w windowsLaptop) click(parent string, dropped ...string) {
	w.Helper()
	w.write(filepath.Join(w.home, "terminal"), "")
	w.run(append([]string{"wine", "bin/" + parent, "caucus.exe"}, dropped...)...)
	page := w.shows(`(http://localhost:\d+)/#password=(\S+) QuickEdit: false\n`)
	w.url, w.password = page[1], page[2]
}

// uploadsIn returns the folder for the first node's uploads, in a part of AppData.
func (w windowsLaptop) uploadsIn(part string) string {
	w.Helper()
	homes, _ := filepath.Glob(filepath.Join(w.home, "wine/drive_c/users/*/AppData/Roaming/caucus"))
	if len(homes) != 1 {
		w.Fatalf("want one state folder, got %q", homes)
	}
	return filepath.Join(homes[0], "../..", part, "caucus/nodes/node/files")
}

func (w windowsLaptop) write(path, text string) {
	w.Helper()
	must.NoError(w, os.MkdirAll(filepath.Dir(path), 0o700))
	must.WriteFile(w, path, text)
}
