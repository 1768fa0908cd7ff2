//go:build full

package node_test

import (
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/internal/must"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

// told is what a node tells its owner.
type told struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (t *told) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.text.Write(p)
}

func (t *told) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.text.String()
}

// aDay starts a node in root that does all that writes: it joins a lender, learns from their labels, and gets its own.
// It returns nil if the node does not start.
func aDay(t *simulation.T, root string, lender *running, out *told) *running {
	iris := dataset.Iris()
	model, err := train.New(t.Context(), iris, train.Options{Kind: "bayes"})
	must.NoError(t, err)
	link := nodetest.Link(t, lender.Node)
	started, err := node.Start(t.Context(), node.Config{
		Machine: t.Local.MachineWith(root),
		Name:    "ana", Model: model, Table: iris, Groups: centroids.FromDataset(iris, 0, model.Card()), LabelsFrom: []string{"ben"},
		Join: []identity.Link{link}, Listen: "127.0.0.1:0", Log: slog.New(slog.NewTextHandler(out, nil)),
	})
	if err != nil {
		fmt.Fprintln(out, err)
		return nil
	}
	n := &running{started, t}
	t.Cleanup(func() { n.Close() })
	fmt.Fprintln(out, <-n.Joined())
	fmt.Fprintln(out, addFlower(t, n))
	return n
}

func addFlower(t testing.TB, n *running) error {
	table := api.TestTable{CSV: "petal_length,species\n1.4,setosa\n"}
	_, err := clientOf(n).AddTable(t.Context(), table)
	return err
}

// written lists the files and folders below root. It leaves out those whose names change.
func written(root string) (paths []string) {
	fs.WalkDir(os.DirFS(root), ".", func(path string, _ fs.DirEntry, _ error) error {
		if path != "." && !strings.HasPrefix(path, "running/") && !strings.HasSuffix(path, ".tmp") {
			paths = append(paths, path)
		}
		return nil
	})
	return paths
}

// Each thing that a node writes on a good day is blocked in turn: a folder has the name of a file, or the other
// way round. That works for root, too. The node names it, and votes if it has started.
func TestEachFailedStateWriteIsReported(t *testing.T) {
	simulation.Run(t, testEachFailedStateWriteIsReported)
}

func testEachFailedStateWriteIsReported(t *simulation.T) {
	good, ben := t.TempDir(), startLender(t, t.TempDir(), "ben", "tree", dataset.Iris())
	must.NoError(t, addFlower(t, ben))
	ana := aDay(t, good, ben, &told{})
	for _, file := range []string{"/lent/", "cards.json", "members.json", "teachers.json", "labels.jsonl"} {
		eventually(t, "true", func() string { return fmt.Sprint(strings.Contains(fmt.Sprint(written(good)), file)) })
	}
	ana.Close()
	for _, path := range written(good) {
		root, out := t.TempDir(), &told{}
		folder, err := state.OpenFolder(filepath.Join(root, "nodes"), "ana") // or the blocked one would count as old
		must.NoError(t, err)
		must.NoError(t, cmp.Or(folder.Close(), os.RemoveAll(filepath.Join(root, path))))
		block(t, filepath.Join(root, path), filepath.Join(good, path))
		n := aDay(t, root, ben, out)
		if n != nil && !strings.HasPrefix(consensus(n, "petal_length=1.4&petal_width=0.2")(), "setosa") {
			t.Errorf("without %s, the node does not vote", path)
		}
		if n != nil && filepath.Base(path) == "sent.json" { // this file is written rarely, and when the node stops
			fmt.Fprintln(out, n.Close())
		}
		named := regexp.MustCompile("cannot .*" + regexp.QuoteMeta(filepath.Base(path)) + "[^ ]*: ")
		eventually(t, path+" is named", func() string {
			if named.MatchString(out.String()) {
				return path + " is named"
			}
			return out.String()
		})
		if n != nil {
			n.Close()
		}
	}
}

// What a node knows of its team is written when there is room again, although nothing else has changed.
func TestTeamStateWriteIsRetriedAfterFailure(t *testing.T) {
	simulation.Run(t, testTeamStateWriteIsRetriedAfterFailure)
}

func testTeamStateWriteIsRetriedAfterFailure(t *simulation.T) {
	root, out := t.TempDir(), &told{}
	ana := run(t, root, node.Config{
		Name: "ana", Model: passengers(0, "Age"), Listen: "127.0.0.1:0", Log: slog.New(slog.NewTextHandler(out, nil)),
	})
	files := []string{filepath.Join(root, "nodes", "ana", "members.json"), filepath.Join(root, "nodes", "ana", "cards.json")}
	for _, file := range files {
		eventually(t, "<nil>", func() string { return fmt.Sprint(os.Remove(file)) })
		eventually(t, "<nil>", func() string { return fmt.Sprint(cmp.Or(os.RemoveAll(file), os.Mkdir(file, 0o700))) })
	}
	start(t, t.TempDir(), "ben", passengers(0, "Fare", "Age"), ana)
	for i, news := range []string{`"ben"`, `"Fare"`} {
		eventually(t, "true", func() string { return fmt.Sprint(strings.Contains(out.String(), filepath.Base(files[i]))) })
		must.NoError(t, os.Remove(files[i]))
		eventually(t, "true", func() string {
			text, _ := os.ReadFile(files[i])
			return fmt.Sprint(bytes.Contains(text, []byte(news)))
		})
	}
}

// block puts something at path that is not of the same kind as like.
func block(t testing.TB, path, like string) {
	info, err := os.Stat(like)
	must.NoError(t, err)
	if !info.IsDir() {
		path = filepath.Join(path, "in the way")
	}
	must.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
	must.WriteFile(t, path, "")
}
