package board

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"caucus/cluster/state"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/addon/hiddentest/split"
)

// Gob matches fields by name, and silently leaves a renamed one empty. So the next tests check the fields that are set
// in the files of release 0.10.0.
const storedNodes = "../../../../tests/testdata/0.10.0/state/nodes"

// A storedField has the value that was read, and how it should print.
type storedField struct {
	name string
	got  any
	want string
}

func checkFields(t *testing.T, fields []storedField) {
	t.Helper()
	for _, f := range fields {
		if got := fmt.Sprint(f.got); got != f.want {
			t.Errorf("%s is %s, want %s", f.name, got, f.want)
		}
	}
}

func TestStoredVotesKeepTheirFields(t *testing.T) {
	const ana = "evck4caz4nbr2a2kixq5ue52s5otjm4a" // the student who has lent her model
	root := t.TempDir()
	must.NoError(t, os.CopyFS(filepath.Join(root, "teacher"), os.DirFS(filepath.Join(storedNodes, "teacher"))))
	folder, err := state.OpenFolder(root, "teacher")
	must.NoError(t, err)
	defer folder.Close()
	saved, err := split.Peek(folder)
	if err != nil || len(saved.Tables) != 1 || len(saved.Tests) != 1 {
		t.Fatalf("the teacher has %d tables and %d tests: %v", len(saved.Tables), len(saved.Tests), err)
	}
	files := store{folder: folder, board: saved.Tests[0].Board}
	lent, hasVotes := files.loadVotes(ana)
	scored, hasPredictions := files.loadPredictions(ana)
	if !hasVotes || !hasPredictions {
		t.Fatal("ana's votes cannot be read")
	}
	summary := func(predictions []ml.Prediction) string {
		classes, probabilities := map[int]int{}, 0
		for _, p := range predictions {
			classes[p.Label]++
			probabilities += len(p.Probabilities)
		}
		return fmt.Sprint(classes, " with ", probabilities, " probabilities")
	}
	const predicted = "map[0:16 1:20] with 72 probabilities"
	scores := files.loadReferences()
	checkFields(t, []storedField{
		{"votes.Predictions", summary(lent.Predictions), predicted},
		{"votes.Key", lent.Key, "17833825973885986898"},
		{"votes.Card", lent.Card, "4291036257755676281"},
		{"votes.Questions", len(lent.Questions), "36"},
		{"Answers", scored.Answers, "5904878608827377822"},
		{"Said", len(scored.Said), "36"},
		{"Labels", scored.Labels, "[no yes]"},
		{"Right", len(scored.Right), "36"},
		{"Asked", len(scored.Asked), "36"},
		{"Columns", scored.Columns, "[id height water soil blooms]"},
		{"Used", len(scored.Used), "36"},
		{"Submission.Card", len(scored.Submission.Card) > 0, "true"},
		{"Submission.Predictions", summary(slices.Collect(maps.Values(scored.Submission.Predictions))), predicted},
		{"references.Members", len(scores.Members), "3"},
		{"references.Together", fmt.Sprintf("%.3f", scores.Together), "0.833"},
		{"references.Answer", scores.Answer, "yes"},
		{"references.Always", scores.Always, "0.5"},
	})
}
