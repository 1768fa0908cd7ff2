package tests

import (
	"archive/zip"
	"encoding/json"
	"fmt"
	"io/fs"
	"strings"
	"testing"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/modeltest"
	"caucus/ml/onnx"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/addon/pack"
	"caucus/node/export"
	"caucus/node/input"
	"caucus/node/model/lent"
	"caucus/node/model/lentpredictions"
	"caucus/node/team"
)

// The tests in models_*.go run the conformance suite on every kind of model. They share this package, because each test
// binary that includes the server takes seconds to link.

// petals are rows for the models of inBothTasks, with a length and a width.
var petals = []ml.Row{
	{ml.Number(1), ml.Number(2)},
	{ml.Number(8), ml.Number(1)},
	{ml.Number(5), ml.Number(3)},
	{ml.Number(2), ml.Number(4)},
}

var petalSizes = []string{"small", "medium", "large"}

func sizeOf(length float64) string { return petalSizes[max(0, min(int(length/3), 2))] }

func massOf(length float64) float64 { return 2*length + 0.25 }

// inBothTasks runs test with a table whose target is sizeOf, and with one whose target is massOf.
func inBothTasks(t *testing.T, test func(*testing.T, *dataset.Dataset)) {
	sizes := "length,width,size\n"
	masses := "length,width,mass\n"
	for i := range 60 {
		length := float64(i*7%45) / 5
		sizes += fmt.Sprintf("%v,%d,%s\n", length, 1+i%4, sizeOf(length))
		masses += fmt.Sprintf("%v,%d,%.2f\n", length, 1+i%4, massOf(length))
	}
	t.Run("classification", func(t *testing.T) {
		test(t, must.Value(dataset.Read(strings.NewReader(sizes), dataset.Options{Label: "size"})))
	})
	t.Run("regression", func(t *testing.T) {
		test(t, must.Value(dataset.Read(strings.NewReader(masses), dataset.Options{Label: "mass", As: dataset.Regression})))
	})
}

func checkModel(t *testing.T, m ml.Model, rows []ml.Row, want ml.Properties) {
	modeltest.Suite{Open: func(*testing.T) ml.Model { return m }, Rows: rows, Properties: want}.Run(t)
}

func TestBuiltInModelsConform(t *testing.T) {
	t.Parallel()
	inBothTasks(t, func(t *testing.T, data *dataset.Dataset) {
		for _, kind := range train.Kinds() {
			if kind == "bayes" && data.Numbers != nil { // naive Bayes only classifies
				continue
			}
			t.Run(kind, func(t *testing.T) {
				want := ml.Properties{InProcess: true, Fast: true, Small: true, PublicReasons: true, Lendable: kind != "knn"}
				checkModel(t, must.Value(train.New(t.Context(), data, train.Options{Kind: kind})), petals, want)
			})
		}
	})
}

func TestONNXAndXGBoostFilesConform(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		archive, index, key, file string
		isLendable                bool
	}{
		{"models.zip", "expected.json", "iris_forest", "iris_forest.onnx", true},
		{"models.zip", "expected.json", "wine_mlp", "wine_mlp.onnx", true},
		{"models.zip", "expected.json", "passengers_logistic", "passengers_logistic.onnx", true},
		{"models.zip", "expected.json", "iris_svc_rbf", "iris_svc_rbf.onnx", false},
		{"models.zip", "expected.json", "xgboost_wine", "xgboost_wine.json", true},
		{"models.zip", "expected.json", "xgboost_passengers", "xgboost_passengers.json", true},
		{"numbers.zip", "numbers.json", "houses_ridge.onnx", "houses_ridge.onnx", true},
		{"numbers.zip", "numbers.json", "diabetes_scaled_svr.onnx", "diabetes_scaled_svr.onnx", false},
	} {
		t.Run(c.file, func(t *testing.T) {
			archive := must.Value(zip.OpenReader("ml/onnx/testdata/" + c.archive))
			defer archive.Close()
			var index map[string]json.RawMessage
			var example struct{ Rows []ml.Row }
			must.NoError(t, json.Unmarshal(must.Value(fs.ReadFile(archive, c.index)), &index))
			must.NoError(t, json.Unmarshal(index[c.key], &example))
			m := must.Value(onnx.Load(must.Value(fs.ReadFile(archive, c.file)), onnx.Options{}))
			checkModel(t, m, example.Rows, ml.Properties{InProcess: true, Imported: true, Lendable: c.isLendable})
		})
	}
}

func TestPacksConform(t *testing.T) {
	t.Parallel()
	inBothTasks(t, func(t *testing.T, data *dataset.Dataset) {
		own := must.Value(train.New(t.Context(), data, train.Options{Kind: "linear"}))
		other := must.Value(train.New(t.Context(), data, train.Options{Kind: "tree"}))
		view := team.Build(team.Facts{
			Self: cluster.Member{ID: "ana", Name: "ana", Online: true},
			Cards: map[identity.ID]*team.Profile{
				"ana": team.NewProfile(team.Card{Card: own.Card()}, 0, own),
				"bo":  team.NewProfile(team.Card{Card: other.Card(), Lends: true}, 0, other),
			},
			LentModels: map[identity.ID]*team.LentModel{"bo": {Name: "bo", File: must.Value(lent.Encode(other, "")), Model: other}},
			Learned:    team.LearnedWeights{Power: 1},
		})
		packed := must.Value(pack.Write(view, pack.Own{}, export.Policy{}))
		if packed.Missing != nil || len(packed.Members) != 2 {
			t.Fatalf("the pack has %v, and lacks %v", packed.Members, packed.Missing)
		}
		checkModel(t, must.Value(pack.Read(packed.File)), petals, ml.Properties{InProcess: true, Packed: true})
	})
}

func TestLentPredictionsConform(t *testing.T) {
	t.Parallel()
	inBothTasks(t, func(t *testing.T, data *dataset.Dataset) {
		original := must.Value(train.New(t.Context(), data, train.Options{Kind: "linear"}))
		card := original.Card()
		w := lentpredictions.NewWriter(original, card, nil)
		must.NoError(t, w.Add(t.Context(), input.Rows{Names: input.NamesOf(card.Columns), Values: petals}))
		centroids := centroids.FromDataset(data, 5, card)
		w.AddCentroids(t.Context(), centroids)
		m := must.Value(lentpredictions.Read(must.Value(w.File()), card))
		t.Run("by row", func(t *testing.T) {
			checkModel(t, m, petals, ml.Properties{InProcess: true, Fast: true, Lendable: true})
		})
		t.Run("by nearest centroid", func(t *testing.T) {
			checkModel(t, m.ByNearestCentroid(centroids), petals, ml.Properties{InProcess: true, Fast: true})
		})
	})
}

func TestModelPropertiesAreNotInferredFromModelCard(t *testing.T) {
	t.Parallel()
	undeclared := struct{ ml.Model }{must.Value(train.New(t.Context(), dataset.Iris(), train.Options{Kind: "tree"}))}
	if got := ml.PropertiesOf(undeclared); got != (ml.Properties{}) || ml.IsBuiltIn(undeclared) {
		t.Errorf("a model with the card of a tree has %+v, or counts as built in", got)
	}
	if _, err := lent.Encode(undeclared, "go.mod"); err == nil {
		t.Error("it is lent")
	}
	if !(node.Config{Model: undeclared}).PrivacyFacts().Server {
		t.Error("the privacy report says that it sends no row to another program")
	}
}

// declaring gives a model other properties.
type declaring struct {
	ml.Model
	properties ml.Properties
}

func (m declaring) Properties() ml.Properties { return m.properties }

func TestPackSaysWhyAModelIsLeftOut(t *testing.T) {
	t.Parallel()
	knn := must.Value(train.New(t.Context(), dataset.Iris(), train.Options{Kind: "knn"}))
	for want, m := range map[string]ml.Model{
		"knn stores training rows": knn,
		"runs in another program":  declaring{knn, ml.Properties{}},
		"add --lend":               declaring{knn, ml.Properties{InProcess: true, Imported: true, Lendable: true}},
		"support vectors":          declaring{knn, ml.Properties{InProcess: true, Imported: true}},
		"belong to others":         declaring{knn, ml.Properties{InProcess: true, Packed: true}},
		"this kind of model":       declaring{knn, ml.Properties{InProcess: true}},
	} {
		t.Run(want, func(t *testing.T) {
			view := team.Build(team.Facts{
				Self:  cluster.Member{ID: "ana", Name: "ana", Online: true},
				Cards: map[identity.ID]*team.Profile{"ana": team.NewProfile(team.Card{Card: m.Card()}, 0, m)},
			})
			if _, err := pack.Write(view, pack.Own{}, export.Policy{}); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v", err)
			}
		})
	}
}
