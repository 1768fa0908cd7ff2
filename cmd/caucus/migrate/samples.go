package migrate

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"caucus/cluster/state"
	"caucus/node/scoring/sample"
)

// sampleFile has the rows that a node of 0.11.0 chose for --send-rows.
const sampleFile = "sample.json"

type storedSample struct {
	sample.Keys
	Drawn   int            `json:"drawn"`
	Secret  string         `json:"secret"`
	Earlier []storedSample `json:"earlier"` // for the node's tables before
}

// importSamples adds the samples of all the user's nodes to their shared list of sent rows. So it runs for a new node
// too. It deletes only the open node's sample, since the others may still run an earlier release.
func importSamples(open *state.Folder) error {
	root := filepath.Dir(open.Path(""))
	nodes, _ := os.ReadDir(root) // the open node is in it, so it can be listed
	for _, node := range nodes {
		dir := state.Dir(filepath.Join(root, node.Name()))
		if !state.Exists(dir.Path(sampleFile)) {
			continue
		}
		if err := importSample(open, dir); errors.Is(err, sample.ErrDamaged) {
			return nil // no row leaves until the list is mended, and the samples wait for that
		} else if err != nil {
			return err
		}
	}
	if err := open.Remove(sampleFile); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func importSample(open *state.Folder, node state.Dir) error {
	var stored storedSample
	text, err := node.ReadFile(sampleFile)
	if errors.Is(err, state.ErrUnreadable) {
		return err
	}
	if json.Unmarshal(text, &stored) != nil {
		stored = storedSample{Drawn: sample.MaxRows} // any rows may have left
	}
	budget := sample.Budget{Folder: open, Target: lastTarget(node)}
	for _, s := range append([]storedSample{stored}, stored.Earlier...) {
		if err := budget.Import(s.Keys, s.Drawn, stored.Secret); err != nil {
			return err
		}
	}
	return nil
}

// lastTarget returns the target of a node's last validation, or else of its last start. A sample does not name one.
func lastTarget(node state.Dir) string {
	for _, file := range []string{"worth.json", foundFile} {
		var saved struct{ Target string }
		if text, _ := node.ReadFile(file); json.Unmarshal(text, &saved) == nil && saved.Target != "" {
			return saved.Target
		}
	}
	return ""
}
