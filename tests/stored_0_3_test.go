package tests

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/configs"
	"caucus/ml"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/pack"
)

// What 0.3.0 wrote and sent opens in every later release.
const third = "tests/testdata/0.3.0/"

// predictStored asks a node the question that a release was asked.
func predictStored(t *testing.T, release, url string) (got api.Predictions) {
	t.Helper()
	question := bytes.NewReader(must(os.ReadFile(release + "question.json")))
	reply := must(http.Post(url+"/predict", "application/json", question))
	defer reply.Body.Close()
	if err := json.NewDecoder(reply.Body).Decode(&got); err != nil {
		t.Fatal(err)
	}
	return got
}

func TestStoredModelsWithHours(t *testing.T) { checkStoredModels(t, third) }

func checkStoredModels(t *testing.T, release string) {
	files := must(filepath.Glob(release + "models/*.caucus"))
	if len(files) != 15 {
		t.Fatalf("there are %d model files, want 8 for labels and 7 for a number", len(files))
	}
	near := func(a, b float64) bool { return math.Abs(a-b) < 1e-9 }
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			got := predictStored(t, release, startWith(t, file, t.TempDir()).URL)
			want := stored[api.Predictions](strings.TrimSuffix(file, "caucus") + "json")
			if !slices.Equal(got.Labels, want.Labels) ||
				!slices.EqualFunc(got.Predictions, want.Predictions, func(a, b *float64) bool { return near(*a, *b) }) ||
				!slices.EqualFunc(slices.Concat(got.Probabilities...), slices.Concat(want.Probabilities...), near) {
				t.Errorf("got %s\nwant %s", must(json.Marshal(got)), must(json.Marshal(want)))
			}
		})
	}
}

func TestStoredPack(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	team := must(pack.Read(must(os.ReadFile(third + "team.caucus"))))
	n := must(node.Start(t.Context(), node.Config{Model: team, Listen: "127.0.0.1:0"}))
	defer n.Close()
	got, want := predictStored(t, third, n.URL()), stored[api.Predictions](third+"team.json")
	if !slices.Equal(got.Labels, want.Labels) || len(team.View().Voters) != 2 {
		t.Errorf("%d members say %q, want 2 that say %q", len(team.View().Voters), got.Labels, want.Labels)
	}

	// The file does not say which words are rare, so only its owner sees them.
	_, password, _ := strings.Cut(n.PageLink(), "#password=")
	for password, sees := range map[string]bool{"": false, password: true} {
		client := api.NewClient(n.URL(), password)
		typo := api.Features{ByName: map[string]ml.Value{"km": ml.Number(3), "bike": ml.Text("carg")}}
		card, answer := must(client.Card(t.Context())), must(client.Consensus(t.Context(), typo, api.Options{}))
		if text := fmt.Sprint(card.Columns, answer.Notes); strings.Contains(text, "cargo") != sees {
			t.Errorf("with the password %q: %s", password, text)
		}
	}
}

// contains reports whether JSON has all that the older one has.
func contains(now, old any) bool {
	switch old := old.(type) {
	case map[string]any:
		fields, _ := now.(map[string]any)
		for name, value := range old {
			if !contains(fields[name], value) {
				return false
			}
		}
		return true
	case []any:
		items, _ := now.([]any)
		return slices.EqualFunc(items, old, contains)
	}
	return reflect.DeepEqual(now, old)
}

func asJSON(value any) (plain any) {
	err := json.Unmarshal(must(json.Marshal(value)), &plain)
	return must(plain, err)
}

func TestStoredRepliesKeepTheirFields(t *testing.T) { checkStoredReplies(t, third) }

func checkStoredReplies(t *testing.T, release string) {
	replies := release + "replies/"
	for file, read := range map[string]any{
		"card.json":      stored[api.Card](replies + "card.json"),
		"consensus.json": stored[api.Consensus](replies + "consensus.json"),
		"labels.json":    stored[api.Labels](replies + "labels.json"),
		"members.json":   stored[api.Members](replies + "members.json"),
		"weights.json":   stored[api.Weights](replies + "weights.json"),
	} {
		if !contains(asJSON(read), stored[any](replies+file)) {
			t.Errorf("%s has lost a field: %s", file, must(json.Marshal(read)))
		}
	}
}

func TestStoredSettingsAndTask(t *testing.T) {
	l := configs.ReadLast(third + "state/nodes/ana")
	if l.Had["model"] != "linear" || l.Had["drop"] != "fare" || l.Task.Target != "zone" ||
		!l.Labelled || len(l.Teammates) != 1 {
		t.Errorf("got %+v", l)
	}
}

func TestStoredTeamAfterARemoval(t *testing.T) {
	root := t.TempDir()
	if err := os.CopyFS(root, os.DirFS(third+"state/nodes")); err != nil {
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
	ana := startWith(t, third+"models/zone-linear.caucus", root)

	card := stored[map[string]any](third + "replies/card.json")
	delete(card, "version")
	if got := must(ana.Card(t.Context())); !contains(asJSON(got), card) {
		t.Errorf("the card is %s", must(json.Marshal(got)))
	}
	_, token, _ := strings.Cut(stored[api.Members](third+"replies/members.json").JoinLink, "#join=")
	if link := must(ana.Members(t.Context())).JoinLink; !strings.HasSuffix(link, token) {
		t.Errorf("the link %s is not the one after the removal", link)
	}

	var row api.Features
	if err := json.Unmarshal([]byte(`[14, "10%", "2024-03-05 12:30", "city"]`), &row); err != nil {
		t.Fatal(err)
	}
	got := must(ana.Consensus(t.Context(), row, api.Options{Wait: "all"}))
	want := stored[api.Consensus](third + "replies/consensus.json")
	if got.Label != want.Label || !slices.EqualFunc(got.Votes, want.Votes, func(a, b api.Vote) bool {
		return a.Node == b.Node && a.Probabilities[want.Label] == b.Probabilities[want.Label]
	}) {
		t.Errorf("got %+v\nwant %+v", got, want)
	}

	var weights api.Weights
	anaIsRight := func(m api.MemberWeight) bool { return m.Name == "ana" && m.Correct == 22 }
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		weights = must(ana.Weights(t.Context()))
		if weights.Labels == 24 && slices.ContainsFunc(weights.Members, anaIsRight) {
			return
		}
	}
	t.Errorf("ana should be right on 22 of her 24 labelled rows: %+v", weights)
}
