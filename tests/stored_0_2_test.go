package tests

import (
	"bytes"
	"encoding/json"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/configs"
	"caucus/ml"
	"caucus/ml/fit"
	"caucus/node"
	"caucus/node/api"
)

// What 0.2.0 wrote and sent opens in every later release.
const second = "tests/testdata/0.2.0/"

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func stored[T any](file string) (value T) {
	err := json.Unmarshal(must(os.ReadFile(file)), &value)
	return must(value, err)
}

// startWith starts ana with a model file. root has her state folder.
func startWith(t *testing.T, file, root string) *api.Client {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	model := must(fit.Load(bytes.NewReader(must(os.ReadFile(file)))))
	n := must(node.Start(t.Context(), node.Config{Name: "ana", Model: model, StateRoot: root, Listen: "127.0.0.1:0", For: api.ForAnyone}))
	t.Cleanup(func() { n.Close() })
	_, password, _ := strings.Cut(n.PageLink(), "#password=")
	return api.NewClient(n.URL(), password)
}

func TestStoredModelsWithForms(t *testing.T) {
	files := must(filepath.Glob(second + "models/*.caucus"))
	if len(files) != 11 {
		t.Fatalf("there are %d model files, want 6 for labels and 5 for a number", len(files))
	}
	near := func(a, b float64) bool { return math.Abs(a-b) < 1e-9 }
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			question := bytes.NewReader(must(os.ReadFile(second + "question.json")))
			reply := must(http.Post(startWith(t, file, t.TempDir()).URL+"/predict", "application/json", question))
			defer reply.Body.Close()
			var got api.Predictions
			err := json.NewDecoder(reply.Body).Decode(&got)
			want := stored[api.Predictions](strings.TrimSuffix(file, "caucus") + "json")
			if err != nil || !slices.Equal(got.Labels, want.Labels) ||
				!slices.EqualFunc(got.Predictions, want.Predictions, func(a, b *float64) bool { return near(*a, *b) }) ||
				!slices.EqualFunc(slices.Concat(got.Probabilities...), slices.Concat(want.Probabilities...), near) {
				t.Errorf("got %s, %v\nwant %s", must(json.Marshal(got)), err, must(json.Marshal(want)))
			}
		})
	}
}

func TestStoredCard(t *testing.T) {
	got := must(startWith(t, second+"models/depot-knn.caucus", t.TempDir()).Card(t.Context()))
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(must(json.Marshal(got)), &fields); err != nil {
		t.Fatal(err)
	}
	for name, want := range stored[map[string]json.RawMessage](second + "card.json") {
		if name != "version" && !bytes.Equal(fields[name], want) {
			t.Errorf("%s is %s, want %s", name, fields[name], want)
		}
	}
}

func TestStoredSettings(t *testing.T) {
	l := configs.ReadLast(second + "state/nodes/ana")
	if l.Had["model"] != "knn" || l.Had["drop"] != "price" || l.Task.Target != "depot" || !l.Labelled || len(l.Teammates) != 1 || len(l.TeamTasks()) != 1 {
		t.Errorf("got %+v", l)
	}
}

func TestStoredTeam(t *testing.T) {
	root := t.TempDir()
	if err := os.CopyFS(root, os.DirFS(second+"state/nodes")); err != nil {
		t.Fatal(err)
	}
	// It all happened today. No node is at ben's address.
	away := httptest.NewServer(http.NotFoundHandler())
	defer away.Close()
	today := strings.NewReplacer("2026-12-25", time.Now().Format(time.DateOnly), "http://127.0.0.1:5742", away.URL)
	for _, file := range append(must(filepath.Glob(root+"/ana/lent/*")), root+"/ana/members.json") {
		if err := os.WriteFile(file, []byte(today.Replace(string(must(os.ReadFile(file))))), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	ana := startWith(t, second+"models/depot-knn.caucus", root)
	row := api.Features{ByName: map[string]ml.Value{"weight": ml.Number(14), "discount": ml.Number(10), "wrap": ml.Text("box")}}
	got, want := must(ana.Consensus(t.Context(), row, api.Options{Wait: "all"})), stored[api.Consensus](second+"consensus.json")
	if got.Label != want.Label || !slices.EqualFunc(got.Votes, want.Votes, func(a, b api.Vote) bool {
		return a.Node == b.Node && a.Probabilities[want.Label] == b.Probabilities[want.Label]
	}) {
		t.Errorf("got %+v\nwant %+v", got, want)
	}
	var weights api.Weights
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		weights = must(ana.Weights(t.Context()))
		if weights.Labels == 24 && slices.ContainsFunc(weights.Members, func(m api.MemberWeight) bool { return m.Name == "ana" && m.Correct == 22 }) {
			return
		}
	}
	t.Errorf("ana should be right on 22 of her 24 labelled rows: %+v", weights)
}
