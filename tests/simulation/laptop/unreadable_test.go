//go:build full && unix

package laptop_test

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"caucus/cluster/state"
	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// savedFiles returns the content of the files of all nodes, by path.
func savedFiles(t *simulation.T, l *laptop.Laptop) map[string]string {
	files := map[string]string{}
	must.NoError(t, filepath.WalkDir(filepath.Join(l.Browser.Machine.Home, "nodes"), func(path string, f fs.DirEntry, err error) error {
		if err == nil && !f.IsDir() && f.Name() != "lock" {
			files[path] = string(must.Value(os.ReadFile(path)))
		}
		return err
	}))
	return files
}

func savedFile(l *laptop.Laptop, node, file string) string {
	return filepath.Join(l.Browser.Machine.Home, "nodes", node, file)
}

func TestAnUnreadableStateFileFailsTheStartAndChangesNothing(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "bo")
		ana := join(t, "ana", team)
		askAt(t, ana, api.Options{})
		time.Sleep(time.Minute)
		ana.Stop()
		before := savedFiles(t, ana)
		if len(before) < 5 {
			t.Fatalf("the node has saved only %d files", len(before))
		}
		for path := range before {
			restore := must.MakeUnreadable(t, path)
			if err := ana.Serve(); !errors.Is(err, state.ErrUnreadable) || !strings.Contains(err.Error(), path) {
				t.Errorf("%s: got %v, want an error that names it", path, err)
			}
			ana.Stop()
			restore()
			if !maps.Equal(savedFiles(t, ana), before) {
				t.Fatalf("%s: the failed start has changed files", path)
			}
		}
		mustServe(t, ana)
		time.Sleep(time.Minute)
		expectVotes(t, 2, ana)
	})
}

// A node inherits the restrictions of the user's other nodes.
func TestUnreadableSettingsOfAnotherNodeAreAnError(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := laptop.New(t, "ana")
		mustServe(t, ana, "--name", "first", "--here")
		ana.Stop()
		must.MakeUnreadable(t, savedFile(ana, "first", "serve.yaml"))
		_, exportErr := ana.Export("ana", "--data", "iris")
		for _, err := range []error{exportErr, ana.Serve("--name", "second")} {
			if !errors.Is(err, state.ErrUnreadable) {
				t.Errorf("got %v", err)
			}
		}
	})
}

func TestAnUnreadableStateFileFailsAChangeOfSettings(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := laptop.New(t, "ana")
		mustServe(t, ana, "--name", "ana")
		must.MakeUnreadable(t, savedFile(ana, "ana", "removed.json"))
		_, err := laptop.Call[api.Setup](ana, "PATCH /settings", api.Settings{Model: new("tree")})
		expectText(t, err, "removed.json")
		expectVotes(t, 1, ana)
	})
}

func TestAnUnreadableRecordDoesNotHideARunningNode(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := join(t, "ana", nil)
		must.MakeUnreadable(t, filepath.Join(ana.Browser.Machine.Home, "running", "5001.json"))
		if _, err := api.FindRunning(ana.Browser.Machine); !errors.Is(err, state.ErrUnreadable) {
			t.Errorf("got %v", err)
		}
	})
}
