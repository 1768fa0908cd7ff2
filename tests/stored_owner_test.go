package tests

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/cmd/caucus/agent"
	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// storedTables is the folder in which the stored settings look for their tables.
const storedTables = "/tmp/apiary"

// upgradeDay is after all stored files were written. The simulated clock starts years before it.
var upgradeDay = time.Date(2027, time.January, 10, 12, 0, 0, 0, time.UTC)

// versionsFrom returns the releases from first on.
func versionsFrom(first string) []string {
	versions := []string{"0.1.0"}
	for _, r := range releases {
		versions = append(versions, r.version)
	}
	return versions[slices.Index(versions, first):]
}

func testdata(path ...string) string {
	return filepath.Join("tests", "testdata", filepath.Join(path...))
}

// An owner has a simulated laptop with stored files, and fails the test at the first error.
type owner struct {
	*testing.T
	*laptop.Laptop
	home string // has the state directory and the tables
}

// newOwner copies some tables from testdata to a new laptop. All that its programs send is recorded.
func newOwner(t *simulation.T, name string, tables ...string) *owner {
	time.Sleep(time.Until(upgradeDay))
	o := &owner{T: t.T, Laptop: laptop.New(t, name)}
	o.home = o.Home
	o.Prepare = func(p *simulation.Process, h *agent.Host) {
		p.Record()
		h.Machine = p.MachineWith(o.home)
		h.Terminal.Interactive = false
	}
	for _, table := range tables {
		o.write(filepath.Base(table), must.Value(os.ReadFile(testdata(table))))
	}
	return o
}

// beside moves o to the machine of other. Each keeps its own home.
func (o *owner) beside(other *owner) *owner {
	o.Host = other.Host
	o.Browser = other.Browser
	return o
}

func (o *owner) check(err error) {
	o.Helper()
	if err != nil {
		o.Fatalf("%v\n%s", err, o.Terminal())
	}
}

func (o *owner) path(name string) string   { return filepath.Join(o.home, name) }
func (o *owner) folder(node string) string { return filepath.Join(o.home, "nodes", node) }

func (o *owner) write(name string, content []byte) {
	o.check(os.WriteFile(o.path(name), content, 0o600))
}

// restore copies stored state folders from testdata, and points their settings to the owner's tables. The nodes count as
// started in this order.
func (o *owner) restore(folders ...string) *owner {
	tables := []byte(filepath.ToSlash(o.home))
	for i, stored := range folders {
		folder := o.folder(filepath.Base(stored))
		o.check(os.CopyFS(folder, os.DirFS(testdata(stored))))
		started := time.Now().Add(time.Duration(i-len(folders)) * time.Hour)
		for _, name := range []string{"serve.json", "serve.yaml", "found.json"} {
			file := filepath.Join(folder, name)
			if text, err := os.ReadFile(file); err == nil { // each release has only some of them
				o.check(os.WriteFile(file, bytes.ReplaceAll(text, []byte(storedTables), tables), 0o600))
				o.check(os.Chtimes(file, started, started))
			}
		}
	}
	return o
}

// serve runs "caucus serve", after stopping an earlier run.
func (o *owner) serve(args ...string) *owner {
	o.Helper()
	o.check(o.Serve(args...))
	return o
}

// joinLink returns the link that works on other laptops.
func (o *owner) joinLink() string {
	_, token, _ := strings.Cut(get[api.Members](o, "/members").JoinLink, "#")
	return strings.Replace(o.URL, "localhost", o.Address().String(), 1) + "/#" + token
}

func get[T any](o *owner, path string) T {
	o.Helper()
	reply, err := laptop.Call[T](o.Laptop, "GET "+path, nil)
	o.check(err)
	return reply
}

// text returns the body of a successful request, such as "GET /members".
func (o *owner) text(request string) string {
	o.Helper()
	status, reply, err := o.Send(request, nil)
	o.check(err)
	if status != 200 {
		o.Fatalf("%s: %d %s", request, status, reply)
	}
	return reply
}

// has checks that a text matches all patterns.
func (o *owner) has(text string, patterns ...string) {
	o.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(text) {
			o.Errorf("%s is not in:\n%s", pattern, text)
		}
	}
}

// await asks for a path until its reply passes.
func await[T any](o *owner, path string, passes func(T) bool) T {
	o.Helper()
	for end := time.Now().Add(5 * time.Minute); ; time.Sleep(time.Second) { // on the simulated clock
		reply, err := laptop.Call[T](o.Laptop, "GET "+path, nil)
		if err == nil && passes(reply) {
			return reply
		}
		if time.Now().After(end) {
			o.Fatalf("%s is still %s, %v\n%s", path, must.Value(json.Marshal(reply)), err, o.Terminal())
		}
	}
}

// awaitVotes waits until so many members vote on the row of a query.
func (o *owner) awaitVotes(votes int, query string) api.Consensus {
	o.Helper()
	return await(o, "/consensus?wait=all&"+query, func(c api.Consensus) bool { return c.Counted == votes })
}

// awaitRight waits until the node has some labelled rows, and a member is right on so many.
func (o *owner) awaitRight(name string, right, labelled int) {
	o.Helper()
	isRight := func(m api.MemberWeight) bool { return m.Name == name && m.Correct == right }
	await(o, "/weights", func(w api.Weights) bool { return w.Labels == labelled && slices.ContainsFunc(w.Members, isRight) })
}

// contentOf returns the content of each file in a folder, by its path.
func contentOf(folder string) map[string]string {
	files := map[string]string{}
	err := filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			files[path] = string(must.Value(os.ReadFile(path)))
		}
		return err
	})
	return must.Value(files, err)
}

// watch returns a function which checks that no file of a node has changed since.
func (o *owner) watch(node string) (checkUnchanged func()) {
	before := contentOf(o.folder(node))
	return func() {
		o.Helper()
		after := contentOf(o.folder(node))
		if fmt.Sprint(after) != fmt.Sprint(before) {
			o.Errorf("the folder of %s was only to be read. It had %d files, and now has %d", node, len(before), len(after))
		}
	}
}
