package privacy_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"caucus/cluster"
	"caucus/cluster/state"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/modeltest"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/model/lent"
	"caucus/node/privacy"
	"caucus/node/team"
	"caucus/tests/simulation"
)

// A witness is a member that asks for all that it can, and writes down all that it gets.
type witness struct {
	ml.Model
	team *team.Team
	t    *simulation.T
	gate atomic.Pointer[cluster.Gate] // if it has one

	mu     sync.Mutex
	text   strings.Builder
	counts map[string]int
}

const askedRows = "rows that it is asked" // a member cannot tell what they are

func newWitness(t *simulation.T, n running) *witness {
	return witnessOf(t, lab(t, "bo", patients(2, 150)), n)
}

func witnessOf(t *simulation.T, bo node.Config, n running) *witness {
	w := &witness{Model: bo.Model, t: t, counts: map[string]int{}}
	folder, err := state.OpenFolder(bo.StateRoot, "bo")
	must.NoError(t, err)
	t.Cleanup(func() { folder.Close() })
	nowhere := func() string { return "" }
	rounds := cluster.RecordsConfig{Validate: func(round []byte) error {
		w.note(api.SentAnswers, 1, round)
		return nil
	}}
	c, err := cluster.New(cluster.Config{Machine: t.Local.Machine, Folder: folder, Local: nowhere, Public: nowhere, Log: bo.Log, Records: rounds})
	must.NoError(t, err)
	t.Cleanup(func() { c.Close() })
	c.SetGate(func(m cluster.Message) ([]byte, error) {
		if gate := w.gate.Load(); gate != nil {
			return (*gate)(m)
		}
		if m.Topic == "card" && !m.IsReply {
			w.note(api.SentCards, 1, nil)
		}
		return m.Body, nil
	})
	w.team = team.New(c, folder, bo.Log, w, team.Card{Groups: bo.Groups})
	t.Cleanup(func() { w.team.Close() })
	must.NoError(t, cmp.Or(c.Start(t.Context()), c.Joiner.Join(t.Context(), n.link())))
	w.team.AwaitCards(t.Context())
	return w
}

func (w *witness) note(what string, n int, got any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if n > 0 {
		w.counts[what] += n
	}
	fmt.Fprintf(&w.text, "%s: %s\n", what, got)
}

func (w *witness) Predict(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	w.note(askedRows, len(rows), fmt.Sprint(rows))
	return w.Model.Predict(ctx, rows)
}

// askAll asks the other member about every topic, and returns all that has come so far.
func (w *witness) askAll() string {
	ctx, c, other := w.t.Context(), w.team.Cluster, w.team.Refresh().Members[1]
	w.note("member", 0, fmt.Sprint(other.Member))
	for _, topic := range []string{"card", "met"} {
		answer, err := c.Ask(ctx, other.ID, cluster.Topic{Name: topic}, nil)
		must.NoError(w.t, err)
		w.note(api.SentLabelled, strings.Count(string(answer), `"features"`), answer)
	}
	for _, topic := range []string{"labels", "copy"} {
		stream, err := c.Fetch(ctx, other.ID, cluster.Topic{Name: topic}, nil)
		must.NoError(w.t, err)
		answer, _ := io.ReadAll(stream) // who does not lend breaks off
		stream.Close()
		if topic == "copy" {
			w.note(api.SentCopies, min(1, len(answer)), "")
		} else {
			w.note(api.SentLabelled, strings.Count(string(answer), `"features"`), answer)
		}
	}
	odd := []ml.Row{row("1e9", "1980-01-01", "Dr Adams", "70").List, row("70", "soon", "7", "fast").List}
	for i := range odd {
		odd[i] = odd[i][:len(other.Columns)]
	}
	votes, err := other.Vote(ctx, odd, 0)
	must.NoError(w.t, err)
	w.note(api.SentVotes, len(votes), fmt.Sprint(votes))
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.text.String()
}

// agreesWith waits until the sheet of n counts what the witness has got, and nothing else.
func (w *witness) agreesWith(n running, exam map[string]int) {
	w.t.Helper()
	eventually(w.t, "the same", func() any {
		sheet := n.sent("bo")
		w.mu.Lock()
		got := maps.Clone(w.counts)
		w.mu.Unlock()
		for what, rows := range exam {
			got[what], got[askedRows] = got[what]+rows, got[askedRows]-rows
		}
		got[api.SentMadeUp] = got[askedRows]
		delete(got, askedRows)
		maps.DeleteFunc(got, func(_ string, n int) bool { return n == 0 })
		if maps.Equal(sheet, got) {
			return "the same"
		}
		return fmt.Sprint("the sheet has ", sheet, ", and the member got ", got)
	})
}

// probe asks all routes without the password, also with values that make a node explain itself.
func probe(n running) (all string) {
	n.t.Helper()
	var document struct{ Paths map[string]map[string]any }
	_, text, _ := strings.Cut(n.asOwner("GET /openapi.json"), " ")
	must.NoError(n.t, json.Unmarshal([]byte(text), &document))
	members, err := n.owner.Members(n.t.Context())
	must.NoError(n.t, err)
	requests := []string{
		"GET /", "GET /docs", "GET /openapi.json", "GET /events", "GET /metrics", "GET /v2", "GET /nothing",
		"GET /v2/models/consensus", `POST /consensus/table {"csv": "weight,doctor\n1e9,Dr Quillfether\n"}`,
	}
	for path, methods := range document.Paths {
		for method := range methods {
			requests = append(requests, strings.ToUpper(method)+" "+strings.ReplaceAll(path, "{id}", members.Self))
		}
	}
	for _, values := range []string{`1e9, "1980-01-01", "Dr Adams", 70`, `70, "soon", "Dr Quillfether", "ask"`, `70, 5, "x", 70`} {
		for _, path := range []string{"/predict", "/consensus", "/via/" + members.Self + "/predict"} {
			requests = append(requests, "POST "+path+` {"why": true, "wait": "all", "features": [`+values+`]}`)
		}
		requests = append(requests, `POST /v2/models/consensus/infer {"inputs": [{"shape": [4], "data": [`+values+`]}]}`)
	}
	for _, request := range requests {
		all += n.stranger(request) + "\n"
	}
	return all
}

func TestNoValueOfASingleRowLeaves(t *testing.T) { simulation.Run(t, testNoValueOfASingleRowLeaves) }

func testNoValueOfASingleRowLeaves(t *simulation.T) {
	ana := start(t, lab(t, "ana", patients(1, 210)+planted))
	bo := newWitness(t, ana)
	ana.waitUntilMeasured()
	strangers := probe(ana)
	has(t, strangers, "far outside the training data (50 to 110)", "Dr Baker", `"hidden":1`)
	lacks(t, strangers, secrets)
	member := bo.askAll()
	has(t, member, `"summary"`, "Dr Baker", "is not a date such as", askedRows)
	lacks(t, member, secrets)

	has(t, ana.asOwner("GET /card"), "Dr Quillfeather", "ask Zebulon")
	lacks(t, ana.asOwner("GET /privacy"), secrets) // the owner hands the privacy sheet to others
}

func TestPrivacyReportCountsWhatWasSent(t *testing.T) {
	simulation.Run(t, testPrivacyReportCountsWhatWasSent)
}

func testPrivacyReportCountsWhatWasSent(t *simulation.T) {
	config := lab(t, "ana", patients(1, 210)+planted)
	config.LentFile, _ = lent.Encode(config.Model, "")
	ana := start(t, config)
	bo := newWitness(t, ana)
	ana.waitUntilMeasured()
	has(t, ana.stranger(`POST /consensus {"wait": "all", "instances": [{"weight": 60}, {"weight": 70}, {"weight": 80}]}`), "200")
	has(t, ana.stranger("GET /consensus?weight=90&wait=all"), "200")
	has(t, ana.stranger("GET /predict?weight=90"), "200")
	has(t, ana.stranger("GET /card"), "200")
	has(t, ana.asOwner("GET /consensus?weight=100&wait=all"), "200")
	has(t, ana.asOwner(`POST /labels/table {"csv": "weight,diagnosis\n61,well\n99,ill\n"}`), "200")
	eventually(t, `"labels":2`, func() any { return ana.asOwner("GET /weights") })
	bo.askAll()
	bo.agreesWith(ana, map[string]int{api.SentQuestions: 5, api.SentLabelled: 2})
	const want = "map[cards:1 votes:5]"
	has(t, fmt.Sprint(ana.sent("")), want)

	must.NoError(t, ana.Close())
	nextDay := start(t, config)
	has(t, fmt.Sprint(nextDay.sent(""), nextDay.sent("bo")), want, "copies:1", "rows of questions:5")
}

func TestLocalInferenceSendsNoInputOrLabelledRow(t *testing.T) {
	simulation.Run(t, testLocalInferenceSendsNoInputOrLabelledRow)
}

func testLocalInferenceSendsNoInputOrLabelledRow(t *simulation.T) {
	config := lab(t, "ana", patients(1, 210))
	config.Switches = privacy.Switches{Here: true}
	ana := start(t, config)
	bo := newWitness(t, ana)
	const values, csv = `[187.6543, "1903-07-19", "Dr Quillfeather", 70]`, `"csv": "weight,diagnosis\n31.2468,well\n"`
	for _, request := range []string{
		"GET /consensus?weight=187.6543&here=false",
		`POST /consensus {"here": false, "why": true, "features": ` + values + `}`,
		`POST /consensus {"instances": [` + values + `]}`,
		`POST /consensus/table {` + csv + `}`,
		`POST /evaluate {` + csv + `}`,
		`POST /v2/models/consensus/infer {"inputs": [{"shape": [4], "data": ` + values + `}]}`,
		`POST /labels [{"features": ` + values + `, "label": "ill"}]`,
		`POST /labels/table {` + csv + `}`,
	} {
		has(t, ana.asOwner(request)[:3], "200")
	}
	via := "GET /via/" + string(bo.team.Cluster.Self().ID) + "/predict?weight=187.6543&here=false"
	has(t, ana.asOwner(via), "400", "it has not lent its model")
	eventually(t, `"labels":2`, func() any { return ana.asOwner("GET /weights") })
	ana.waitUntilMeasured()
	lacks(t, bo.askAll(), secrets)
	bo.agreesWith(ana, nil) // ana's model has still voted for bo
	if news := bo.team.Refresh().Members[1].LabelsDigest; news != (cluster.LabelsDigest{}) {
		t.Errorf("the member is told of labelled rows: %v", news)
	}
}

// elsewhere returns m as a model on another host, which must get no secret.
func elsewhere(t *simulation.T, m ml.Model) ml.Model {
	card := m.Card()
	card.Asks = "models.example"
	return modeltest.Fake(card, func(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
		lacks(t, fmt.Sprint(rows), secrets)
		return m.Predict(ctx, rows)
	})
}

func TestLocalInferenceBlocksRemoteModelOnEveryRoute(t *testing.T) {
	simulation.Run(t, testLocalInferenceBlocksRemoteModelOnEveryRoute)
}

func testLocalInferenceBlocksRemoteModelOnEveryRoute(t *simulation.T) {
	for _, here := range []string{"?here=true", ""} {
		config := lab(t, "ana", patients(1, 60))
		config.Model, config.Here = elsewhere(t, config.Model), here == ""
		ana := start(t, config)
		members, err := ana.owner.Members(t.Context())
		must.NoError(t, err)
		const (
			one    = ` {"weight": 187.6543}`
			tensor = ` {"inputs": [{"shape": [4], "data": [187.6543, 1, 1, 1]}]}`
			csv    = ` {"csv": "weight,diagnosis\n187.6543,ill\n"}`
		)
		for _, request := range []string{
			"/predict" + here + one, "/consensus" + here + one, "/via/" + members.Self + "/predict" + here + one,
			"/v2/models/ana/infer" + here + tensor, "/consensus/table" + here + csv, "/evaluate" + here + csv,
		} {
			has(t, ana.asOwner("POST "+request), "models.example")
		}
		ana.asOwner("POST /v2/models/consensus/infer" + here + tensor)
		ana.asOwner("POST /labels/table" + here + csv)
		ana.waitUntilMeasured()
	}
}
