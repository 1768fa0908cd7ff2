package learn_test

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"math/rand/v2"
	"os"
	"reflect"
	"strconv"
	"strings"
	"testing"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/learn"
	"caucus/node/team"
	"caucus/node/vote"
)

// open starts the learner of a node, with the same state folder each time.
func open(t *testing.T, root string, from ...string) (*learn.Learner, *identity.Folder) {
	t.Helper()
	folder, err := identity.OpenFolder(root, "bo")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { folder.Close() })
	l, err := learn.New(folder, from, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return l, folder
}

func row(x int, label string) learn.Row {
	return learn.Row{Features: map[string]ml.Value{"x": ml.Number(float64(x))}, Label: label}
}

func rows(from, to int) (rows []learn.Row) {
	for x := from; x < to; x++ {
		rows = append(rows, row(x, "yes"))
	}
	return rows
}

func TestLabelsAreKept(t *testing.T) {
	root := t.TempDir()
	l, folder := open(t, root)
	if err := errors.Join(l.Add(rows(0, 999)), l.Add([]learn.Row{row(5, "no"), row(2000, "no"), row(2001, "no")})); err != nil {
		t.Fatal(err)
	}
	folder.Close()
	text, err := os.ReadFile(folder.Path("labels.jsonl"))
	if err != nil {
		t.Fatal(err)
	}
	damaged := strings.Replace(string(text), `{"features":{"x":7}`, `{"featu`, 1)
	if err := os.WriteFile(folder.Path("labels.jsonl"), []byte(damaged+`{"features":{"x":3`), 0o600); err != nil {
		t.Fatal(err)
	}

	l, _ = open(t, root)
	got := l.Rows()
	// Of 1,001 rows, only the damaged one is gone. Row 5 was labelled again.
	if len(got) != 1000 || !reflect.DeepEqual(got[0], row(0, "yes")) || !reflect.DeepEqual(got[997:], []learn.Row{row(5, "no"), row(2000, "no"), row(2001, "no")}) {
		t.Errorf("%d rows, the first is %v, the last are %v", len(got), got[0], got[len(got)-3:])
	}
}

func TestYouDecideWhoseLabelsCount(t *testing.T) {
	for _, c := range []struct {
		from []string
		want api.Labels
	}{
		{nil, api.Labels{Node: "bo", From: "me", Note: "to learn from the 60 labelled rows of ana, add --labels-from ana"}},
		{[]string{"members"}, api.Labels{Node: "bo", From: "me, members", Used: 79}},
		{[]string{"ana"}, api.Labels{Node: "bo", From: "me, ana", Used: 60}},
		{[]string{"idofcy"}, api.Labels{Node: "bo", From: "me, idofcy", Used: 19}},
	} {
		root := t.TempDir()
		for range 2 { // the second time after a restart
			l, folder := open(t, root, c.from...)
			for _, other := range []struct {
				id   identity.ID
				name string
				rows []learn.Row
			}{{"idofana", "ana", rows(0, 60)}, {"idofcy", "me", rows(60, 79)}} {
				news := cluster.News{Labels: len(other.rows), Version: 1}
				if l.Hear(other.id, other.name, news) {
					l.Take(other.id, news, other.rows)
				}
				if l.Hear(other.id, other.name, news) {
					t.Error("it wants the same labels twice")
				}
			}
			c.want.Given = map[string]int{"ana": 60, "me": 19}
			if got := l.Labels(); !reflect.DeepEqual(got, c.want) {
				t.Errorf("%v: got %+v, want %+v", c.from, got, c.want)
			}
			folder.Close()
		}
		// Somebody else calls their node ana.
		l, _ := open(t, root, c.from...)
		if l.Hear("another", "ana", cluster.News{Labels: 19}) != (c.want.From == "me, members") {
			t.Errorf("%v: the wrong answer to another ana", c.from)
		}
	}
}

// A model is made up: it says how likely a row is "yes".
type model struct {
	name    string
	says    func(x int) float64
	byHeart bool // it has learnt from every row
	version uint32
	maxRows int
	asked   int // rows
}

func (m *model) Card() ml.Card {
	return ml.Card{Labels: []string{"no", "yes"}, Columns: []ml.Column{{Name: "x"}}, MaxRows: m.maxRows}
}

func (m *model) Predict(_ context.Context, rows []ml.Row) (answers []ml.Prediction, err error) {
	for _, r := range rows {
		x, _ := r[0].Number()
		p := m.says(int(x))
		answers = append(answers, ml.Prediction{Label: int(p + 0.5), Probabilities: []float64{1 - p, p}, Trained: m.byHeart})
	}
	m.asked += len(rows)
	return answers, nil
}

func teamOf(models ...*model) *team.View {
	f := team.Facts{Cards: map[identity.ID]*team.Profile{}}
	for i, m := range models {
		id := identity.ID(strconv.Itoa(i))
		f.Others = append(f.Others, cluster.Member{ID: id, Name: m.name, Version: m.version, Online: true})
		f.Cards[id] = team.NewProfile(team.Card{Card: m.Card()}, m.version, m)
	}
	f.Self, f.Others = f.Others[0], f.Others[1:]
	return team.Build(f)
}

// TestLearntWeights has one good model and two weak ones that make the same mistakes.
func TestLearntWeights(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	const all = 3000
	truth, good, weak := make([]string, all), make([]float64, all), make([]float64, all)
	for x := range all {
		// A model that says 0.9 is right nine times in ten.
		y := float64(r.IntN(2))
		truth[x] = []string{"no", "yes"}[int(y)]
		good[x], weak[x] = 0.1+0.8*y, 0.3+0.4*y
		if r.Float64() < 0.1 {
			good[x] = 1 - good[x]
		}
		if r.Float64() < 0.3 {
			weak[x] = 1 - weak[x]
		}
	}
	models := []*model{
		{name: "knn", says: func(x int) float64 { return weak[x] }},
		{name: "randforest", says: func(x int) float64 { return good[x] }},
		{name: "svm", says: func(x int) float64 { return weak[x] }},
	}
	asked := func() []int { return []int{models[0].asked, models[1].asked, models[2].asked} }

	l, _ := open(t, t.TempDir())
	given := 0
	for _, c := range []struct {
		labels int
		reason string
		least  float64 // accuracy on the other rows; the majority has 0.7
	}{
		{0, "whoever knows rows like yours counts more", 0.68},
		{60, "randforest did best on your 60 labelled rows", 0.88},
		{200, "randforest did best on your 200 labelled rows", 0.88},
	} {
		var news []learn.Row
		for ; given < c.labels; given++ {
			news = append(news, row(given, truth[given]))
		}
		if err := l.Add(news); err != nil {
			t.Fatal(err)
		}
		l.Learn(t.Context(), teamOf(models...))
		weights := l.Weights()
		if weights.Reason != c.reason {
			t.Errorf("got %q, want %q", weights.Reason, c.reason)
		}
		right := 0
		var off [11]float64 // for answers that are up to 10 % sure, up to 20 %, and so on: their shares, minus how many are right
		for x := 1000; x < all; x++ {
			var ballots []vote.Ballot
			for i, m := range weights.Members {
				p := models[i].says(x)
				ballots = append(ballots, vote.Ballot{Label: int(p + 0.5), Probabilities: []float64{1 - p, p}, Weight: m.Weight})
			}
			joint := vote.Joint(ballots, 2)
			share := vote.Sharpen(joint.Shares, weights.Power)[joint.Label]
			off[int(10*share)] += share
			if []string{"no", "yes"}[joint.Label] == truth[x] {
				right++
				off[int(10*share)]--
			}
		}
		if accuracy := float64(right) / (all - 1000); accuracy < c.least {
			t.Errorf("%d labels: accuracy %.3f, want at least %.2f", c.labels, accuracy, c.least)
		}
		wrong := 0.0
		for _, x := range off {
			wrong += math.Abs(x) / (all - 1000)
		}
		if weights.Method == api.Learnt && wrong > 0.05 {
			t.Errorf("%d labels: how sure the answers are differs by %.3f from how often they are right", c.labels, wrong)
		}
	}
	if !reflect.DeepEqual(asked(), []int{200, 200, 200}) {
		t.Errorf("the members were asked about %v rows: only new ones are needed", asked())
	}

	// A new model is asked again; one with a limit gets a few rows at a time.
	models[0].version, models[1].version, models[1].maxRows = 2, 2, 40
	l.Learn(t.Context(), teamOf(models...))
	if !reflect.DeepEqual(asked(), []int{400, 210, 200}) {
		t.Errorf("after a change, the members were asked about %v rows in all", asked())
	}
}

func TestWrongLabelsAreNoticed(t *testing.T) {
	l, _ := open(t, t.TempDir())
	if err := l.Add(rows(0, 30)); err != nil {
		t.Fatal(err)
	}
	l.Learn(t.Context(), teamOf(&model{name: "knn", says: func(int) float64 { return 0.2 }}))
	if got := l.Weights().Reason; got != "No model is right on any labelled row: are these the right answers?" {
		t.Error(got)
	}
}

func TestRowsOfTheTrainingProveNothing(t *testing.T) {
	honest := &model{name: "honest", says: func(int) float64 { return 0.8 }}
	byHeart := &model{name: "learnt by heart", says: func(int) float64 { return 1 }, byHeart: true}
	l, _ := open(t, t.TempDir())
	if err := l.Add(rows(0, 30)); err != nil {
		t.Fatal(err)
	}
	l.Learn(t.Context(), teamOf(honest, byHeart))
	want := []api.MemberWeight{{Node: "0", Name: "honest", Weight: 0.5, Counts: 1, Correct: 30, Counted: 30}, {Node: "1", Name: "learnt by heart", Weight: 0.5}}
	got := l.Weights()
	for i := range got.Members {
		got.Members[i].Weight = float64(int(got.Members[i].Weight*1000+0.5)) / 1000
	}
	if !reflect.DeepEqual(got.Members, want) {
		t.Errorf("got %+v, want %+v", got.Members, want)
	}
}

func TestManyLabelsAreAllKept(t *testing.T) {
	root := t.TempDir()
	l, folder := open(t, root)
	var sorted []learn.Row
	for x := range 3000 {
		sorted = append(sorted, row(x, strconv.Itoa(x/1000)))
	}
	if err := errors.Join(l.Add([]learn.Row{row(-1, "typed")}), l.Add(sorted)); err != nil {
		t.Fatal(err)
	}
	if err := l.Add(rows(5000, 23_000)); err == nil || !strings.Contains(err.Error(), "keeps 20000 labelled rows") {
		t.Errorf("too many rows: %v", err)
	}
	folder.Close()
	l, _ = open(t, root)
	count := map[string]int{}
	for _, r := range l.Rows() {
		count[r.Label]++
	}
	if kept := l.Labels().Given["bo"]; kept != 3001 || count["typed"] != 1 || min(count["0"], count["1"], count["2"]) < 280 {
		t.Errorf("it keeps %d rows, and learns from %v", kept, count)
	}
}

// Who is sure and mostly right earns most trust. But people see that another one is right more often.
func TestOnlyTheBestIsPraised(t *testing.T) {
	shy := &model{name: "shy", says: func(int) float64 { return 0.55 }}
	bold := &model{name: "bold", says: func(x int) float64 { return min(0.4+float64(x), 1) }}
	l, _ := open(t, t.TempDir())
	if err := l.Add(append(rows(0, 29), row(29, "YES"))); err != nil {
		t.Fatal(err)
	}
	l.Learn(t.Context(), teamOf(shy, bold))
	if w := l.Weights(); w.Method != api.Learnt || w.Members[0].Correct != 30 || strings.Contains(w.Reason, "bold") {
		t.Errorf("%+v", w)
	}
}
