//go:build full

package node_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"caucus/cluster/identity"
	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/tests/simulation"
)

// saveWithdrawal writes the file that a lender leaves behind on a teammate's disk, and returns its path.
func saveWithdrawal(t *simulation.T, folder string, signed time.Time) string {
	const format = `{"name": "gone", "time": %q, "team": "earlier", "card": {"edition": {"run": 1}}, "left": true}`
	key := identity.Generate()
	text, _ := json.Marshal([][]byte{key.Sign(fmt.Appendf(nil, format, signed.Format(time.RFC3339)))})
	path := filepath.Join(folder, string(key.ID()))
	must.WriteFile(t, path, text)
	return path
}

func TestNewLenderReplacesTheOldestOfTooManyWithdrawals(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		root := t.TempDir()
		ana := startLender(t, root, "ana", "bayes", dataset.Iris())
		ana.Close()
		folder := filepath.Join(root, "nodes", "ana", "manifests")
		oldest := saveWithdrawal(t, folder, time.Now().Add(-time.Hour))
		for range 499 {
			saveWithdrawal(t, folder, time.Now().Add(-time.Minute))
		}

		ana = startLender(t, root, "ana", "bayes", dataset.Iris())
		startLender(t, root, "bo", "tree", dataset.Iris(), ana)
		eventually(t, "1 copies, measured 2 times", lentModels(t, ana))
		files, _ := os.ReadDir(folder)
		if _, err := os.Stat(oldest); err == nil || len(files) != 500 {
			t.Errorf("want 500 files without the oldest, got %d, and for the oldest %v", len(files), err)
		}
	})
}
