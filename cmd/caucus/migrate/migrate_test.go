package migrate

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/cluster/state"
	"caucus/cmd/caucus/settings"
	"caucus/internal/must"
	"caucus/node/addon/hiddentest/split"
)

// stored is the folder with what each release has written.
const stored = "../../../tests/testdata"

// files maps the paths in a state directory to their content.
type files map[string]string

// lastStart is the modification time of all files in a copy.
var lastStart = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// copyOf copies a stored state directory, such as "0.2.0/state/nodes/ana", and then replaces some files. DIR in their
// content stands for the copy.
func copyOf(t *testing.T, fixture string, edits files) (path string) {
	path = filepath.Join(t.TempDir(), filepath.Base(fixture))
	must.NoError(t, os.CopyFS(path, os.DirFS(filepath.Join(stored, fixture))))
	for file, text := range edits {
		file = filepath.Join(path, file)
		must.NoError(t, os.MkdirAll(filepath.Dir(file), 0o700))
		must.WriteFile(t, file, strings.ReplaceAll(text, "DIR", filepath.ToSlash(path)))
	}
	for file := range contentOf(t, path) {
		must.NoError(t, os.Chtimes(filepath.Join(path, file), lastStart, lastStart))
	}
	return path
}

func contentOf(t *testing.T, path string) files {
	all := files{}
	must.NoError(t, fs.WalkDir(os.DirFS(path), ".", func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || file == "lock" {
			return err
		}
		text, err := os.ReadFile(filepath.Join(path, file))
		all[file] = strings.ReplaceAll(string(text), filepath.ToSlash(path), "DIR")
		return err
	}))
	return all
}

func unsynced(path string, data []byte) error { return os.WriteFile(path, data, 0o600) }

func open(t *testing.T, disk state.Disk, path string) *state.Folder {
	t.Helper()
	folder, err := disk.OpenFree(filepath.Dir(path), filepath.Base(path))
	must.NoError(t, err)
	t.Cleanup(func() { folder.Close() })
	return folder
}

func migrated(t *testing.T, path string) *state.Folder {
	t.Helper()
	folder := open(t, unsynced, path)
	must.NoError(t, Folder(folder))
	return folder
}

// A storedNode is a fixture, and the files that a test replaces in its copy.
type storedNode struct {
	name, fixture string
	edits         files
}

// storedNodes returns the state directories of all releases that have a key, and those of stepCases.
func storedNodes(t *testing.T) (nodes []storedNode) {
	secrets, err := fs.Glob(os.DirFS(stored), "*/state/nodes/*/secret.json")
	must.NoError(t, err)
	if len(secrets) < 11 {
		t.Fatalf("found only %v", secrets)
	}
	for _, file := range secrets {
		nodes = append(nodes, storedNode{name: filepath.Dir(file), fixture: filepath.Dir(file)})
	}
	for _, c := range stepCases {
		nodes = append(nodes, storedNode{c.name, c.fixture, c.edits})
	}
	return nodes
}

// summary is what a node or its neighbours read from its settings and its hidden test.
func summary(t *testing.T, folder state.Files) string {
	contest, err := split.Peek(folder)
	must.NoError(t, err)
	l := settings.ReadLast(folder)
	text := fmt.Sprintln(l.Effective.Flags(), l.Privacy.Flags(), l.Task, l.Script, l.As, l.WasServed(), l.Notes)
	return strings.ReplaceAll(text, folder.Path(""), "DIR") + string(contest.Encode())
}

func TestInterruptedMigrationLosesNothing(t *testing.T) {
	for _, n := range storedNodes(t) {
		t.Run(n.name, func(t *testing.T) {
			t.Parallel()
			whole := migrated(t, copyOf(t, n.fixture, n.edits))
			for allowed := 0; ; allowed++ {
				path := copyOf(t, n.fixture, n.edits)
				writes := 0
				folder := open(t, func(path string, data []byte) error {
					if writes++; writes > allowed {
						return errors.New("disk full")
					}
					return unsynced(path, data)
				}, path)
				err := Folder(folder)
				must.NoError(t, folder.Close())
				if err == nil {
					return
				}
				if secrets, _ := state.Peek(path); folder.IsMigrated() || secrets.Format == state.Format {
					t.Fatalf("after %d writes, the folder counts as migrated", allowed)
				}
				if summary(t, Peek(path)) != summary(t, whole) {
					t.Errorf("after %d writes, other nodes read something else", allowed)
				}
				if got := summary(t, migrated(t, path)); got != summary(t, whole) {
					t.Errorf("after %d writes, the next start reads something else", allowed)
				}
				for _, file := range differences(contentOf(t, path), contentOf(t, whole.Path(""))) {
					if file != settingsFile && file != foundFile { // found.json may still hold the settings
						t.Errorf("after %d writes, the next start leaves another %s", allowed, file)
					}
				}
			}
		})
	}
}

func differences(a, b files) (different []string) {
	all := maps.Clone(a)
	maps.Copy(all, b)
	for _, file := range slices.Sorted(maps.Keys(all)) {
		before, had := a[file]
		if now, has := b[file]; had != has || before != now {
			different = append(different, file)
		}
	}
	return different
}

func TestPeekReadsWhatFolderWritesAndChangesNothing(t *testing.T) {
	for _, n := range storedNodes(t) {
		t.Run(n.name, func(t *testing.T) {
			t.Parallel()
			path := copyOf(t, n.fixture, n.edits)
			before := contentOf(t, path)
			peeked := summary(t, Peek(path))
			if changed := differences(before, contentOf(t, path)); changed != nil {
				t.Errorf("peeking has changed %v", changed)
			}
			if opened := summary(t, migrated(t, path)); peeked != opened {
				t.Errorf("peeked %.300q, opened %.300q", peeked, opened)
			}
		})
	}
}

func TestEachStepHasAFixture(t *testing.T) {
	isUsed := make([]bool, len(steps))
	for _, c := range stepCases {
		f := newFolder(copyOf(t, c.fixture, c.edits))
		for i, s := range steps {
			before := len(f.changes)
			s.apply(f)
			isUsed[i] = isUsed[i] || len(f.changes) > before
		}
	}
	if i := slices.Index(isUsed, false); i >= 0 {
		t.Errorf("step %d changes none of stepCases", i)
	}
}

func TestFolderWithoutItsKeyIsMigrated(t *testing.T) {
	path := copyOf(t, "0.6.0/state/nodes/teacher", nil)
	want, err := split.Peek(Peek(path))
	must.NoError(t, err)
	must.NoError(t, os.Remove(filepath.Join(path, "secret.json")))
	got, err := split.Peek(migrated(t, path))
	must.NoError(t, err)
	if got.IsEmpty() || !reflect.DeepEqual(got.Tables, want.Tables) {
		t.Error("the hidden rows are lost")
	}
}

func TestDamagedHiddenTestIsNotTakenForNone(t *testing.T) {
	const file = "contest/fbe539232b2256720c51ceaa.rows"
	path := copyOf(t, "0.6.0/state/nodes/teacher", files{file: "damaged"})
	before := contentOf(t, path)
	_, peekErr := split.Peek(Peek(path))
	for _, err := range []error{peekErr, Folder(open(t, unsynced, path))} {
		if err == nil || !strings.Contains(err.Error(), filepath.FromSlash(file)) {
			t.Errorf("got %v", err)
		}
	}
	if changed := differences(before, contentOf(t, path)); changed != nil {
		t.Errorf("the failed migration has changed %v", changed)
	}
}

func TestMigrationKeepsOrderOfLastStarts(t *testing.T) {
	older := copyOf(t, "0.2.0/state/nodes/ana", nil)
	newer := filepath.Join(filepath.Dir(older), "newer")
	must.NoError(t, os.CopyFS(newer, os.DirFS(filepath.Join(stored, "0.5.0/state/nodes/ana"))))
	must.NoError(t, os.Chtimes(filepath.Join(newer, settingsFile), lastStart, lastStart.Add(time.Hour)))
	migrated(t, older)
	if nodes := Root(filepath.Dir(older)).Served(); len(nodes) != 2 || nodes[0].Folder != "newer" {
		t.Errorf("%s counts as started last", nodes[0].Folder)
	}
}
