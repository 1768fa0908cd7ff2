package tests

import (
	"bytes"
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/train"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// What 0.1.0 wrote is in testdata/0.1.0, and opens in every later release.

func TestStoredModels(t *testing.T) {
	files, _ := filepath.Glob("tests/testdata/0.1.0/models/*.caucus")
	if len(files) != 6 {
		t.Fatalf("there are %d model files, want one of each kind", len(files))
	}
	weight := []ml.Value{ml.Number(20), ml.Number(5.5), {}}
	colour := []ml.Value{ml.Text("white"), ml.Text("black"), ml.Text("brown")}
	born := []ml.Value{{}, ml.Text("2019-03-01"), ml.Text("2014-07-09")}
	for _, file := range files {
		b, err := os.ReadFile(file)
		must.NoError(t, err)
		model, err := train.Load(bytes.NewReader(b))
		if err != nil {
			t.Errorf("%s: %v", file, err)
			continue
		}
		var want api.Predictions
		if b, err = os.ReadFile(file[:len(file)-len("caucus")] + "json"); err != nil || json.Unmarshal(b, &want) != nil {
			t.Fatal("no expected answers: ", err)
		}
		rows := make([]ml.Row, 3)
		for i := range rows {
			rows[i] = ml.Row{weight[i], colour[i], born[i]}
		}
		got, err := model.Predict(t.Context(), rows)
		if err != nil {
			t.Errorf("%s: %v", file, err)
			continue
		}
		for i, p := range got {
			if float64(p.Label) != *want.Predictions[i] || math.Abs(p.Probabilities[1]-want.Probabilities[i][1]) > 1e-9 {
				t.Errorf("%s, row %d: got %v, want %v", file, i, p, want.Probabilities[i])
			}
		}
	}
}

func TestStoredFolder(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newOwner(t, "ana").restore("0.1.0/state/nodes/ana")
		for range 2 {
			ana.serve("--name", "ana", "--data", testdata("0.1.0/pets.csv"), "--label", "friendly")
			ana.has(ana.text("GET /members"), `"id":"dx4x52qni7svxtfrizue564cgjdc73zs","name":"ana","model":"tree"`)
			if got := get[api.Labels](ana, "/labels"); got.Used != 24 {
				t.Errorf("she has %+v, want 24 labelled rows", got)
			}
		}
	})
}
