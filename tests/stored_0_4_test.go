package tests

import (
	"encoding/json"
	"fmt"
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
	"caucus/node"
	"caucus/node/api"
	"caucus/node/pack"
)

// What 0.4.0 wrote and sent opens in every later release.
const fourth = "tests/testdata/0.4.0/"

func TestStoredModelsWithRareWords(t *testing.T) { checkStoredModels(t, fourth) }

func TestStoredRepliesWithWorth(t *testing.T) { checkStoredReplies(t, fourth) }

func TestStoredPackWithHiddenWords(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	team := must(pack.Read(must(os.ReadFile(fourth + "team.caucus"))))
	n := must(node.Start(t.Context(), node.Config{Model: team, Listen: "127.0.0.1:0"}))
	defer n.Close()
	got, want := predictStored(t, fourth, n.URL()), stored[api.Predictions](fourth+"team.json")
	if !slices.Equal(got.Labels, want.Labels) || len(team.View().Voters) != 2 {
		t.Errorf("%d members say %q, want 2 that say %q", len(team.View().Voters), got.Labels, want.Labels)
	}
	if card := fmt.Sprint(must(api.NewClient(n.URL(), "").Card(t.Context()))); !strings.Contains(card, "wheat") || strings.Contains(card, "einkorn") {
		t.Errorf("a stranger should see only the common words: %s", card)
	}
}

func TestStoredSwitches(t *testing.T) {
	l := configs.ReadLast(fourth + "state/nodes/ana")
	if l.Had["here"] != "true" || l.Had["groups"] != "6" || l.Had["drop"] != "minutes" || l.Task.Target != "shape" ||
		!l.Labelled || len(l.Teammates) != 1 {
		t.Errorf("got %+v", l)
	}
}

// storedTeam copies the state folder of ana. She has last seen ben, who has lent his model, on one day, and further
// members on other days. No node is at their address.
func storedTeam(t *testing.T, ben string, others map[string]string) (root string) {
	root = t.TempDir()
	if err := os.CopyFS(root, os.DirFS(fourth+"state/nodes")); err != nil {
		t.Fatal(err)
	}
	away := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(away.Close)
	contacts := stored[[]map[string]any](root + "/ana/members.json")
	contacts[0]["seen"], contacts[0]["urls"] = ben, []string{away.URL}
	for name, seen := range others {
		contacts = append(contacts, map[string]any{"id": strings.Repeat(name[:1], 32), "name": name, "seen": seen})
	}
	if err := os.WriteFile(root+"/ana/members.json", must(json.Marshal(contacts)), 0o600); err != nil {
		t.Fatal(err)
	}
	return root
}

func askAboutBread(t *testing.T, ana *api.Client) {
	t.Helper()
	row := api.Features{ByName: map[string]ml.Value{"grams": ml.Number(610), "flour": ml.Text("rye"), "baked": ml.Text("2025-09-30")}}
	got := must(ana.Consensus(t.Context(), row, api.Options{Wait: "all"}))
	want := stored[api.Consensus](fourth + "replies/consensus.json")
	if got.Label != want.Label || !slices.EqualFunc(got.Votes, want.Votes, func(a, b api.Vote) bool {
		return a.Node == b.Node && a.Probabilities[want.Label] == b.Probabilities[want.Label]
	}) {
		t.Errorf("got %+v\nwant %+v", got, want)
	}
}

func TestStoredTeamWithLabelledRows(t *testing.T) {
	ana := startWith(t, fourth+"models/shape-linear.caucus", storedTeam(t, time.Now().Format(time.DateOnly), nil))
	askAboutBread(t, ana)
	_, token, _ := strings.Cut(stored[api.Members](fourth+"replies/members.json").JoinLink, "#join=")
	if link := must(ana.Members(t.Context())).JoinLink; !strings.HasSuffix(link, token) {
		t.Errorf("the link is %s now", link)
	}
	var weights api.Weights
	want := stored[api.Weights](fourth + "replies/weights.json")
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		weights = must(ana.Weights(t.Context()))
		if weights.Labels == 24 && slices.EqualFunc(weights.Members, want.Members, func(a, b api.MemberWeight) bool { return a.Correct == b.Correct }) {
			return
		}
	}
	t.Errorf("got %+v\nwant %+v", weights, want)
}

// For this node, years have passed, or its clock is wrong.
func TestALentCopyOutlastsAnyTime(t *testing.T) {
	root := storedTeam(t, "2019-01-01", map[string]string{"cy": "2020-06-30", "di": "2020-06-10", "eve": "2020-05-01"})
	for _, start := range []string{"first start", "second start"} {
		t.Run(start, func(t *testing.T) { askAboutBread(t, startWith(t, fourth+"models/shape-linear.caucus", root)) })
	}
	if copies := must(filepath.Glob(root + "/ana/lent/*")); len(copies) != 1 {
		t.Errorf("the copies on the disk are %q", copies)
	}
	var names []string
	for _, contact := range stored[[]struct{ Name string }](root + "/ana/members.json") {
		names = append(names, contact.Name)
	}
	if !slices.Equal(names, []string{"ben", "cy", "di"}) {
		t.Errorf("ana knows %q. She should forget only eve, who has lent nothing, and was gone a month before the others", names)
	}
}
