package node_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/model/upstream"
	"caucus/node/scoring/heldout"
	"caucus/tests/simulation"
)

// startNotebook runs the node of a notebook whose model always says plum. Its held-out votes show that it finds none of
// the 40 pears.
func startNotebook(t *simulation.T, root, target string, least int) *running {
	t.Helper()
	return startSlowNotebook(t, root, target, least, 0)
}

// startSlowNotebook is startNotebook with a cross-validation that takes some time.
func startSlowNotebook(t *simulation.T, root, target string, least int, takes time.Duration) *running {
	t.Helper()
	table, err := dataset.Read(strings.NewReader(plumsAndPears()), dataset.Options{Label: "kind"})
	must.NoError(t, err)
	card := ml.Card{Kind: "forest", Target: target, Labels: table.Labels, Columns: table.Columns}
	routes := http.NewServeMux()
	routes.HandleFunc("GET /card", func(w http.ResponseWriter, _ *http.Request) { json.NewEncoder(w).Encode(card) })
	routes.HandleFunc("POST /predict", func(w http.ResponseWriter, r *http.Request) {
		var question struct{ Instances []any }
		json.NewDecoder(r.Body).Decode(&question)
		json.NewEncoder(w).Encode(map[string]any{"predictions": slices.Repeat([]string{"plum"}, len(question.Instances))})
	})
	model, err := upstream.Open(t.Context(), t.Local.Serve("127.0.0.1:0", routes), upstream.Options{Machine: t.Local.Machine})
	must.NoError(t, err)
	given := make(chan heldout.ExternalVotes, 1)
	votes := heldout.ExternalVotes{
		Votes: slices.Repeat([]ml.Prediction{{Label: slices.Index(table.Labels, "plum")}}, table.Len()),
		Facts: &ml.Facts{Always: "plum", Fixed: 0.5, Rare: &ml.Rare{Label: "pear", Rows: 40}, OnlyRare: true},
	}
	time.AfterFunc(takes, func() { given <- votes })
	return run(t, root, node.Config{
		Name: "ana", Model: model, Table: table, Groups: centroids.FromDataset(table, least, card), MinRows: least, HeldOut: given,
	})
}

func plumsAndPears() string {
	_, pears, _ := strings.Cut(fruits("pear", 150), "\n")
	return fruits("plum", 30) + pears
}

func TestABatchWaitsForTheWeightsOrSaysThatTheyAreNotReady(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		root := t.TempDir()
		ana := startSlowNotebook(t, root, "kind", 0, 2*time.Minute)
		run(t, root, learner(t, "knn", plumsAndPears()), ana)
		time.Sleep(10 * time.Second)
		isPending := func(note string) bool { return strings.Contains(note, "weights are not ready") }
		file := api.Table{CSV: "weight,width\n33,5\n150,6\n"}
		var rows []api.Features
		must.NoError(t, json.Unmarshal([]byte("[[33,5],[150,6]]"), &rows))
		for _, c := range []struct {
			options api.Options
			pending bool
		}{
			{api.Options{Timeout: "4s"}, true},
			{api.Options{}, true},
			{api.Options{Method: api.Soft}, false},
			{api.Options{Patient: true}, false},
		} {
			batch, err := clientOf(ana).Batch(t.Context(), rows, c.options)
			if err != nil || batch.WeightsPending != c.pending || slices.ContainsFunc(batch.Notes, isPending) != c.pending {
				t.Errorf("a batch with %+v: %+v, %v", c.options, batch, err)
			}
			file.Options = c.options
			table, err := clientOf(ana).PredictTable(t.Context(), file)
			if err != nil || slices.ContainsFunc(table.Notes, isPending) != c.pending {
				t.Errorf("a file with %+v: %q, %v", c.options, table.Notes, err)
			}
		}
	})
}

func TestOutOfFoldRareClassRecallStaysOnCard(t *testing.T) {
	for name, c := range map[string]struct {
		target string
		least  int
		isTold bool
	}{
		"nothing else happens":             {"kind", 0, true},
		"it takes a name from its team":    {"", 0, true},
		"too few rows have the rare label": {"kind", 50, false},
	} {
		t.Run(name, func(t *testing.T) {
			simulation.Run(t, func(t *simulation.T) {
				root := t.TempDir()
				ana := startNotebook(t, root, c.target, c.least)
				time.Sleep(time.Minute)
				bo := startWith(t, root, "bo", plumsAndPears(), ana)
				time.Sleep(time.Minute)
				if target := ana.Card().Target; target != "kind" {
					t.Errorf("the notebook predicts %q", target)
				}
				for _, n := range []*running{ana, bo} {
					reply := get(n, "/consensus?weight=33&width=5&wait=all")
					if !strings.Contains(reply, "all 2 predict plum") || strings.Contains(reply, "ana recalls 0 of 40") != c.isTold {
						t.Errorf("%s answers %s", n.Name(), reply)
					}
				}
				if card := get(ana, "/card"); strings.Contains(card, `"facts"`) != c.isTold {
					t.Errorf("a stranger gets %s", card)
				}
				shows(t, ana, "/card", `"rare":{"label":"pear","rows":40,"found":0}`)
				time.Sleep(time.Minute)
				select {
				case <-bo.Changed():
					t.Error("the team does not come to rest")
				case <-time.After(5 * time.Second):
				}
			})
		})
	}
}
