package tests

import (
	"bytes"
	"encoding/json"
	"fmt"
	"image"
	"image/png"
	"maps"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/cluster/ledger"
	"caucus/cluster/state"
	"caucus/cmd/caucus/migrate"
	"caucus/cmd/caucus/settings"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/images"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/addon/pack"
	"caucus/node/api"
	"caucus/node/nodetest"
	"caucus/node/team"
	"caucus/tests/program"
	"caucus/tests/simulation"
)

// A release has its files in testdata. What it wrote and sent opens in every later one.
type release struct {
	version string
	models  int // files

	// The next fields describe ana, the node whose state folder is stored.
	model         string
	settings      map[settings.Key]string
	row           string // the row that she was asked about, in JSON
	labelled      int    // rows
	tested, right int    // labelled rows that her model file is tested on, and how many it gets right

	// Only if there is a packed team.
	hidden string // a word that strangers don't see
	told   string // one that they see
}

var releases = []release{
	{
		version: "0.2.0", models: 11, model: "depot-knn", settings: map[settings.Key]string{"model": "knn", "drop": "price"},
		row: `{"weight": 14, "discount": 10, "wrap": "box"}`, labelled: 24, tested: 24, right: 22,
	},
	{
		version: "0.3.0", models: 15, model: "zone-linear", settings: map[settings.Key]string{"model": "linear", "drop": "fare"},
		row: `[14, "10%", "2024-03-05 12:30", "city"]`, labelled: 24, tested: 24, right: 22,
		hidden: "cargo", // the file does not say which words are rare
	},
	{
		version: "0.4.0", models: 15, model: "shape-linear", settings: map[settings.Key]string{"here": "true", "groups": "6", "drop": "minutes"},
		row: `{"grams": 610, "flour": "rye", "baked": "2025-09-30"}`, labelled: 24, tested: 24, right: 21, hidden: "einkorn", told: "wheat",
	},
	{
		version: "0.5.0", models: 15, model: "taste-linear", settings: map[settings.Key]string{"groups": "6", "drop": "taster,minutes"},
		row: `{"heat": 83, "leaf": "green"}`, labelled: 20, tested: 20, right: 17, // ten are equal to rows of its table, by chance
		hidden: "jasmine", told: "green",
	},
	{
		version: "0.6.0", models: 15, model: "queen-linear", settings: map[settings.Key]string{"groups": "6", "drop": "keeper,frames"},
		row: `{"mass": 45, "site": "forest"}`, labelled: 24, tested: 24, right: 24, hidden: "rooftop", told: "meadow",
	},
	{
		version: "0.7.0", models: 15, model: "queen-linear", settings: map[settings.Key]string{"groups": "6", "drop": "keeper,frames"},
		row: `{"mass": 36, "site": "forest"}`, labelled: 24, tested: 24, right: 21, hidden: "rooftop", told: "meadow",
	},
	{
		version: "0.8.0", models: 15, model: "queen-linear", settings: map[settings.Key]string{"groups": "6", "drop": "keeper,frames"},
		row: `{"mass": 36, "site": "forest"}`, labelled: 24, tested: 24, right: 21, hidden: "rooftop", told: "meadow",
	},
	{
		version: "0.9.0", models: 15, model: "queen-linear", settings: map[settings.Key]string{"groups": "6", "drop": "keeper,frames"},
		row: `{"mass": 36, "site": "forest"}`, labelled: 24, tested: 24, right: 21, hidden: "rooftop", told: "meadow",
	},
	{
		version: "0.10.0", models: 15, model: "queen-linear", settings: map[settings.Key]string{"groups": "6", "drop": "keeper,frames"},
		row: `{"mass": 36, "site": "forest"}`, labelled: 24, tested: 24, right: 21, hidden: "rooftop", told: "meadow",
	},
	{
		version: "0.11.0", models: 15, model: "queen-linear", settings: map[settings.Key]string{"groups": "6", "drop": "keeper,frames"},
		row: `{"mass": 36, "site": "forest"}`, labelled: 24, tested: 24, right: 21, hidden: "rooftop", told: "meadow",
	},
}

func (r release) path(file string) string { return "tests/testdata/" + r.version + "/" + file }

func (r release) features() (row api.Features) {
	err := json.Unmarshal([]byte(r.row), &row)
	return must.Value(row, err)
}

func TestFilesOfEarlierReleasesStillWork(t *testing.T) {
	for _, r := range releases {
		t.Run(r.version+" models", r.checkModels)
		t.Run(r.version+" settings", r.checkSettings)
		simulation.RunCase(t, r.version+" team", r.checkTeam)
		if r.hidden != "" {
			t.Run(r.version+" pack", r.checkPack)
		}
	}
}

func (r release) checkModels(t *testing.T) {
	files := must.Value(filepath.Glob(r.path("models/*.caucus")))
	if len(files) != r.models {
		t.Fatalf("there are %d model files, want %d", len(files), r.models)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			got := r.predict(t, startWith(t, file).URL)
			want := stored[api.Predictions](strings.TrimSuffix(file, "caucus") + "json")
			if !slices.Equal(got.Labels, want.Labels) ||
				!slices.EqualFunc(got.Predictions, want.Predictions, func(a, b *float64) bool { return near(*a, *b) }) ||
				!slices.EqualFunc(slices.Concat(got.Probabilities...), slices.Concat(want.Probabilities...), near) {
				t.Errorf("got %s\nwant %s", must.Value(json.Marshal(got)), must.Value(json.Marshal(want)))
			}
		})
	}
}

func (r release) checkSettings(t *testing.T) {
	l := settings.ReadLast(migrate.Peek(r.path("state/nodes/ana")))
	target, _, _ := strings.Cut(r.model, "-")
	for k, want := range r.settings {
		if got := l.Effective.Text(k); got != want {
			t.Errorf("--%s is %q, want %q", k, got, want)
		}
	}
	if l.Task.Target != target || !l.Labelled || len(l.Teammates) != 1 || len(l.TeamTasks()) != 1 {
		t.Errorf("got %+v", l)
	}
}

func (r release) checkTeam(t *simulation.T) {
	o := r.restoreAna(t, upgradeDay.Format(time.DateOnly), nil)
	r.startAna(o) // the checks are of the second start, which reads what the first has written
	ana := r.startAna(o)
	card := stored[map[string]any](r.path("replies/card.json"))
	for _, other := range []string{"version", "here", "choice"} { // these are of the node, and not of its model
		delete(card, other)
	}
	if r.version == "0.4.0" { // 0.4.0 rounded the last date for the owner, too
		delete(card, "columns")
	}
	if got := must.Value(ana.Card(t.Context())); !contains(asJSON(got), card) {
		t.Errorf("the card is %s", must.Value(json.Marshal(got)))
	}
	if r.version != "0.2.0" { // no members.json is stored for 0.2.0
		_, token, _ := strings.Cut(stored[api.Members](r.path("replies/members.json")).JoinLink, "#join=")
		if link := must.Value(ana.Members(t.Context())).JoinLink; !strings.HasSuffix(link, token) {
			t.Errorf("the link is %s now", link)
		}
	}
	r.checkAnswer(t.T, ana)
	o.awaitRight("ana", r.right, r.tested)
	own := must.Value(ana.Card(t.Context()))
	fresh := api.Features{ByName: map[string]ml.Value{own.Columns[0].Name: ml.Number(70)}}
	one := []api.Labelled{{Features: &fresh, Label: own.Labels[0]}}
	if got := must.Value(ana.AddLabels(t.Context(), one)); got.Used != r.labelled+1 || got.Given["ana"] != r.labelled+1 {
		t.Errorf("with one more she has %+v, and had %d labelled rows", got, r.labelled)
	}
}

func (r release) checkPack(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	packed := must.Value(pack.Read(must.Value(os.ReadFile(r.path("team.caucus")))))
	n := nodetest.Start(t, node.Config{Model: packed})
	got, want := r.predict(t, n.URL()), stored[api.Predictions](r.path("team.json"))
	if !slices.Equal(got.Labels, want.Labels) || len(packed.View().Voters) != 2 {
		t.Errorf("%d members say %q, want 2 that say %q", len(packed.View().Voters), got.Labels, want.Labels)
	}
	if card := fmt.Sprint(must.Value(api.NewClient(n.URL(), "").Card(t.Context()))); !strings.Contains(card, r.told) || strings.Contains(card, r.hidden) {
		t.Errorf("a stranger should see only the common words: %s", card)
	}
}

func TestStoredPackWithFixedWeights(t *testing.T) {
	for _, r := range []release{{version: "0.9.0"}, {version: "0.10.0"}, {version: "0.11.0"}} {
		t.Run(r.version, r.checkFixedWeights)
	}
}

func (r release) checkFixedWeights(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	packed := must.Value(pack.Read(must.Value(os.ReadFile(r.path("weighted.caucus")))))
	n := nodetest.Start(t, node.Config{Model: packed})
	got, want := r.predict(t, n.URL()), stored[api.Predictions](r.path("weighted.json"))
	if !slices.EqualFunc(slices.Concat(got.Probabilities...), slices.Concat(want.Probabilities...), near) {
		t.Errorf("got %v, want %v", got.Probabilities, want.Probabilities)
	}
}

// format10 is the first release with the files and fields of that format.
var format10 = release{version: "0.10.0"}

func TestStoredSettingsKeepTheirSources(t *testing.T) {
	for _, c := range []struct {
		node   string
		source settings.Source
		values map[settings.Key]string
	}{
		{"dana", settings.FromFlag, map[settings.Key]string{"drop": "frames", "model": "linear"}},
		{"dana", settings.FromSet, map[settings.Key]string{"person": "keeper", "here": "true", "weights": "dana=1,eli=3"}},
		{"jo", settings.FromInvitation, map[settings.Key]string{"members-only": "true"}},
		{"nora", settings.FromShare, map[settings.Key]string{"drop": "keeper", "groups": "8", "here": "true", "members-only": "true"}},
	} {
		t.Run(c.node+" "+string(c.source), func(t *testing.T) {
			last := settings.ReadLast(migrate.Peek(format10.path("state/nodes/" + c.node)))
			for k, want := range c.values {
				if got, source := last.Effective.Text(k), last.Effective.Source(k); got != want || source != c.source {
					t.Errorf("--%s is %q from %q, want %q", k, got, source, want)
				}
			}
			if isNotebook := c.source == settings.FromShare; last.WasServed() == isNotebook {
				t.Errorf("WasServed is %t", last.WasServed())
			}
		})
	}
}

func TestStoredJoinIsStillPending(t *testing.T) {
	folder := format10.path("state/nodes/jo")
	if links := settings.ReadLast(migrate.Peek(folder)).Joining; len(links) != 1 || !strings.Contains(links[0], ":5746/#join=") {
		t.Errorf("she is joining %q", links)
	}
	if before := settings.ReadBeforeJoin(migrate.Peek(folder)); before.Joining != nil || before.Effective.MembersOnly {
		t.Errorf("before the join, she had %+v", before.Record)
	}
}

func TestStoredMembershipRecords(t *testing.T) {
	records := stored[struct {
		Rotations  ledger.Chain
		Departures ledger.Departures
	}](format10.path("state/nodes/dana/membership.json"))
	dana := must.Value(state.Peek(format10.path("state/nodes/dana")))
	ida := must.Value(state.Peek(format10.path("state/nodes/ida")))
	removal := records.Rotations.Head()
	if !records.Rotations.IsValid() || removal.Author != dana.Key.ID() || len(removal.Removed) != 1 {
		t.Errorf("dana should have removed one member: %+v", removal.Terms)
	}
	if removal.Replaces != ledger.IDOf(ida.Token) || removal.Token != ledger.IDOf(dana.Token) || removal.Number != 1 {
		t.Errorf("dana's token should replace ida's: %+v", removal.Terms)
	}
	names := removal.Stays
	if got := slices.Sorted(maps.Values(names)); !slices.Equal(got, []string{"dana", "eli", "gus", "hal", "ida"}) {
		t.Errorf("the removal keeps %q", got)
	}
	var got []string
	for _, d := range records.Departures {
		got = append(got, fmt.Sprintf("%d: %s by %s", d.Serial, names[d.Member], names[d.Author]))
		if d.Team == "" || d.Team != removal.Seal || !records.Departures.IsGone(d.Member) {
			t.Errorf("%+v should be a departure from the team %q", d.Status, removal.Seal)
		}
	}
	if want := []string{"1: gus by gus", "2: hal by dana"}; !slices.Equal(got, want) {
		t.Errorf("the departures are %q, want %q", got, want)
	}
}

func TestStoredAuditVerdict(t *testing.T) {
	file := format10.path("state/nodes/ida/worth.json")
	learned := stored[struct{ Trust team.LearnedWeights }](file).Trust
	if len(learned.Verdicts) != 1 || !contains(asJSON(learned), stored[map[string]any](file)["trust"]) {
		t.Errorf("%s has lost a field: %+v", file, learned)
	}
}

func TestStoredCardOfAnUnfitModel(t *testing.T) {
	var unfit []string
	for _, saved := range stored[map[string]struct{ Card team.Card }](format10.path("state/nodes/ola/cards.json")) {
		if saved.Card.LeakCheck.IsUnfit {
			unfit = append(unfit, saved.Card.Kind)
		}
	}
	if !slices.Equal(unfit, []string{"LogisticRegression"}) {
		t.Errorf("the unfit models are %q", unfit)
	}
}

func TestStoredModelOfATimeSeriesHasRandomFolds(t *testing.T) {
	file := must.Value(os.ReadFile(format10.path("autocorrelated.caucus")))
	if card := must.Value(train.Load(bytes.NewReader(file))).Card(); card.ConsecutiveFolds || card.Tested == 0 {
		t.Errorf("its card is %+v", card)
	}
}

func TestStoredCardOfANotebookKeepsItsError(t *testing.T) {
	for _, saved := range stored[map[string]struct{ Card team.Card }](testdata("0.11.0/state/nodes/ola/cards.json")) {
		if isNotebook := saved.Card.Kind == "Ridge"; isNotebook != contains(asJSON(saved.Card.LeakCheck), map[string]any{"loss": 0.53}) {
			t.Errorf("%s has %+v", saved.Card.Kind, saved.Card.LeakCheck)
		}
	}
}

func TestPreviousReleaseHasStoredFiles(t *testing.T) {
	if newest := releases[len(releases)-1].version; newest != program.Previous {
		t.Errorf("the newest stored files are of %s, but the previous release is %s", newest, program.Previous)
	}
}

// A pack of 0.3.0 does not say which words are rare, so only its owner sees them.
func TestOldPackShowsCategoriesOnlyToOwner(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	packed := must.Value(pack.Read(must.Value(os.ReadFile("tests/testdata/0.3.0/team.caucus"))))
	n := nodetest.Start(t, node.Config{Model: packed})
	password := nodetest.Password(n)
	for password, sees := range map[string]bool{"": false, password: true} {
		client := api.NewClient(n.URL(), password)
		typo := api.Features{ByName: map[string]ml.Value{"km": ml.Number(3), "bike": ml.Text("carg")}}
		card, answer := must.Value(client.Card(t.Context())), must.Value(client.Consensus(t.Context(), typo, api.Options{}))
		if text := fmt.Sprint(card.Columns, answer.Notes); strings.Contains(text, "cargo") != sees {
			t.Errorf("with the password %q: %s", password, text)
		}
	}
}

func TestGuestsSeeNoExactRangeOfAnOldPack(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	packed := must.Value(pack.Read(must.Value(os.ReadFile("tests/testdata/0.11.0/team.caucus"))))
	n := nodetest.Start(t, node.Config{Model: packed})
	password := nodetest.Password(n)
	for password, sees := range map[string]bool{"": false, password: true} {
		card := must.Value(api.NewClient(n.URL(), password).Card(t.Context()))
		if mass := card.Columns[card.Find("mass")]; mass.HasRange() != sees {
			t.Errorf("with the password %q: %+v", password, mass)
		}
	}
}

func TestStoredImageModel(t *testing.T) {
	simulation.RunAlone(t, func(t *simulation.T) {
		cy := newOwner(t, "cy").restore("0.5.0/state/nodes/cy").serve("--name", "cy", "--model-file", testdata("0.5.0/cups.caucus"))
		dark := api.Features{List: ml.Row{ml.Text(images.Inline(must.Value(os.ReadFile(testdata("0.5.0/dark.png")))))}}
		if got := must.Value(cy.API().Consensus(t.Context(), dark, api.Options{})); got.Label != "dark" {
			t.Errorf("got %+v", got)
		}
		cy.awaitRight("cy", 2, 2)
	})
}

func TestStoredImageModelStillDetectsFineTexture(t *testing.T) {
	n := startWith(t, release{version: "0.5.0"}.path("grain.caucus"))
	stripes := image.NewGray(image.Rect(0, 0, 1536, 1536))
	for i := range stripes.Pix {
		if x := i % 8; x == 3 || x == 4 {
			stripes.Pix[i] = 255
		}
	}
	var file bytes.Buffer
	must.NoError(t, png.Encode(&file, stripes))
	asked := api.Features{List: ml.Row{ml.Text(images.Inline(file.Bytes()))}}
	if got := must.Value(n.Consensus(t.Context(), asked, api.Options{})); got.Label != "stripes" {
		t.Errorf("got %+v", got)
	}
}

// For this node, years have passed, or its clock is wrong.
func TestLentModelNeverExpires(t *testing.T) { simulation.Run(t, testLentModelNeverExpires) }

func testLentModelNeverExpires(t *simulation.T) {
	r := releases[len(releases)-1]
	ana := r.restoreAna(t, "2019-01-01", map[string]string{"cy": "2020-06-30", "di": "2020-06-10", "eve": "2020-05-01"})
	for range 2 {
		r.checkAnswer(t.T, r.startAna(ana))
	}
	ana.Stop()
	if copies := must.Value(filepath.Glob(ana.folder("ana") + "/lent/*")); len(copies) != 1 {
		t.Errorf("the copies on the disk are %q", copies)
	}
	var names []string
	for _, contact := range stored[[]struct{ Name string }](ana.folder("ana") + "/members.json") {
		names = append(names, contact.Name)
	}
	if !slices.Equal(slices.Sorted(slices.Values(names)), []string{"ben", "cy", "di"}) {
		t.Errorf("ana knows %q. She should forget only eve, who has lent nothing, and was gone a month before the others", names)
	}
}

func TestFolderOfALaterRelease(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		o := restoreRestricted(t, "0.11.0", "mona")
		const file = "nodes/mona/secret.json"
		o.write(file, bytes.Replace(must.Value(os.ReadFile(o.path(file))), []byte(`"format":4`), []byte(`"format":99`), 1))
		for _, flag := range []string{"--name", "--node"} {
			o.has(fmt.Sprint(o.Serve(flag, "mona")), "was written by a newer Caucus")
		}
	})
}

// restoreAna copies the state folder of ana. She has last seen ben, who has lent his model, on one day, and further
// members on other days.
func (r release) restoreAna(t *simulation.T, ben string, others map[string]string) *owner {
	ana := newOwner(t, "ana").restore(r.version + "/state/nodes/ana")
	const file = "nodes/ana/members.json"
	contacts := stored[[]map[string]any](ana.path(file))
	contacts[0]["seen"] = ben
	for name, seen := range others {
		contacts = append(contacts, map[string]any{"id": strings.Repeat(name[:1], 32), "name": name, "seen": seen})
	}
	ana.write(file, must.Value(json.Marshal(contacts)))
	return ana
}

// startAna serves her model file, since not all tables are stored.
func (r release) startAna(ana *owner) *api.Client {
	return ana.serve("--name", "ana", "--model-file", r.path("models/"+r.model+".caucus"), "--for", "anyone").API()
}

// startWith starts a node with a model file.
func startWith(t *testing.T, file string) *api.Client {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	c := node.Config{StateRoot: t.TempDir(), For: api.ForAnyone}
	c.Model = must.Value(train.Load(bytes.NewReader(must.Value(os.ReadFile(file)))))
	c.DrainTimeout = time.Millisecond // no request is in flight when the test ends
	n := nodetest.Start(t, c)
	password := nodetest.Password(n)
	return api.NewClient(n.URL(), password)
}

// predict asks a node the question that the release was asked.
func (r release) predict(t *testing.T, url string) (got api.Predictions) {
	t.Helper()
	reply := must.Value(http.Post(url+"/predict", "application/json", bytes.NewReader(must.Value(os.ReadFile(r.path("question.json"))))))
	defer reply.Body.Close()
	must.NoError(t, json.NewDecoder(reply.Body).Decode(&got))
	return got
}

// checkAnswer compares the votes of ana, and of the copy that ben lent, with those of that day.
func (r release) checkAnswer(t *testing.T, ana *api.Client) {
	t.Helper()
	must.Value(ana.Weights(t.Context())) // waits for the weights, which a single row does not
	got, want := must.Value(ana.Consensus(t.Context(), r.features(), api.Options{Wait: "all"})), stored[api.Consensus](r.path("replies/consensus.json"))
	if got.Label != want.Label || !slices.EqualFunc(got.Votes, want.Votes, func(a, b api.Vote) bool {
		return a.Node == b.Node && a.Probabilities[want.Label] == b.Probabilities[want.Label]
	}) {
		t.Errorf("got %+v\nwant %+v", got, want)
	}
}

func near(a, b float64) bool { return math.Abs(a-b) < 1e-9 }

func stored[T any](file string) (value T) {
	err := json.Unmarshal(must.Value(os.ReadFile(file)), &value)
	return must.Value(value, err)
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
	err := json.Unmarshal(must.Value(json.Marshal(value)), &plain)
	return must.Value(plain, err)
}
