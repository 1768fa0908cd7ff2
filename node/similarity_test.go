package node_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// startWith runs a node that has learnt from a table, and tells the others where its rows lie.
func startWith(t *simulation.T, root, name, csv string, join ...*running) *running {
	t.Helper()
	table, err := dataset.Read(strings.NewReader(csv), dataset.Options{Label: "kind"})
	must.NoError(t, err)
	model, err := train.New(t.Context(), table, train.Options{Kind: "knn"})
	must.NoError(t, err)
	return run(t, root, node.Config{Name: name, Model: model, Groups: centroids.FromDataset(table, 0, model.Card())}, join...)
}

// fruits returns 40 rows of one kind, with about the given weight.
func fruits(kind string, weight int) string {
	var csv strings.Builder
	csv.WriteString("weight,width,kind\n")
	for i := range 40 {
		fmt.Fprintf(&csv, "%d.%d,%d,%s\n", weight+i%7, i%10, weight/10+i%5, kind)
	}
	return csv.String()
}

// Each knows one kind of fruit only. Alone they know nothing, and together they tell all three apart.
func TestSingleClassMembersCombineBySimilarity(t *testing.T) {
	simulation.Run(t, testSingleClassMembersCombineBySimilarity)
}

func testSingleClassMembersCombineBySimilarity(t *simulation.T) {
	root := t.TempDir()
	ana := startWith(t, root, "ana", fruits("plum", 30))
	bo := startWith(t, root, "bo", fruits("pear", 150), ana)
	startWith(t, root, "cy", fruits("melon", 900), ana)
	eventually(t, "plum ok 3/3: 1 of 3 predicts plum; cy predicts melon; bo predicts pear, but the votes for plum have more weight", consensus(ana, "weight=33&width=5"))
	eventually(t, "pear ok 3/3: 1 of 3 predicts pear; cy predicts melon; ana predicts plum, but the votes for pear have more weight", consensus(ana, "weight=155&width=17"))
	eventually(t, "melon ok 3/3: 1 of 3 predicts melon; bo predicts pear; ana predicts plum, but the votes for melon have more weight", consensus(bo, "weight=905"))

	bo.Close()
	want := "; bo, which was trained on the most similar rows, is offline"
	eventually(t, want, func() string {
		_, missing, _ := strings.Cut(consensus(ana, "weight=155&width=17")(), ";")
		return ";" + missing
	})
}

// A column that is the same in each file says whose rows these are. So it is not unknown.
func TestPerMemberConstantColumnSelectsMember(t *testing.T) {
	simulation.Run(t, testPerMemberConstantColumnSelectsMember)
}

func testPerMemberConstantColumnSelectsMember(t *simulation.T) {
	root := t.TempDir()
	var nodes []*running
	for _, class := range []string{"1", "3"} {
		csv := "deck,age,survived\n" + strings.Repeat(class+",20,yes\n"+class+",30,yes\n"+class+",60,no\n"+class+",70,no\n", 10)
		if class == "3" {
			csv = strings.NewReplacer("yes", "no", "no", "yes").Replace(csv)
		}
		table, err := dataset.Read(strings.NewReader(csv), dataset.Options{})
		must.NoError(t, err)
		model, err := train.New(t.Context(), table, train.Options{Kind: "tree"})
		must.NoError(t, err)
		nodes = append(nodes, run(t, root, node.Config{Name: "class-" + class, Model: model, Groups: centroids.FromDataset(table, 0, model.Card())}, nodes...))
	}
	for query, want := range map[string]string{"deck=1&age=20": "yes", "deck=3&age=20": "no"} {
		eventually(t, want, func() string {
			var c api.Consensus
			if err := json.Unmarshal([]byte(get(nodes[0], "/consensus?wait=all&"+query)), &c); err != nil || c.Notes != nil {
				return fmt.Sprint(err, c.Notes)
			}
			return c.Label
		})
	}
}
