package upstream

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/model/upstream/naming"
	"caucus/tests/simulation"
)

func TestAServerThatIsNotUnderstoodGetsFewRequests(t *testing.T) {
	simulation.Run(t, testAServerThatIsNotUnderstoodGetsFewRequests)
}

func testAServerThatIsNotUnderstoodGetsFewRequests(t *simulation.T) {
	var requests, withRow atomic.Int32
	var mended atomic.Bool
	url := t.Local.Serve("127.0.0.1:0", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if mended.Load() {
			get("feature2", `%d`)(w, r)
			return
		}
		requests.Add(1)
		if body, _ := io.ReadAll(r.Body); strings.Contains(r.URL.RawQuery+string(body), "7.77") {
			withRow.Add(1)
		}
		http.NotFound(w, r)
	}))
	m, err := Open(t.Context(), url, Options{Labels: iris, Machine: t.Local.Machine})
	must.NoError(t, err)
	search, row := requests.Swap(0), []ml.Row{numbers(7.77, 3, 6, 2)}
	for range 20 {
		if _, err := m.Predict(t.Context(), row); err == nil || !strings.Contains(err.Error(), "Add your app's route") {
			t.Fatal(err)
		}
	}
	if requests.Load() > search || withRow.Load() > 0 {
		t.Errorf("20 questions took %d requests, %d with the row. A search has %d", requests.Load(), withRow.Load(), search)
	}
	mended.Store(true)
	for end := time.Now().Add(2 * time.Minute); err != nil || m.Notes() != nil; time.Sleep(time.Second) {
		if _, err = m.Predict(t.Context(), row); time.Now().After(end) {
			t.Fatal("the mended server does not vote:", err)
		}
	}
}

func TestAServerThatRefusesMadeUpValuesGetsARealRow(t *testing.T) {
	server := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("Sex") != "female" {
			http.Error(w, "unknown sex", http.StatusBadRequest)
			return
		}
		fmt.Fprint(w, 1)
	})
	m, err := Open(t.Context(), server.URL, Options{Labels: []string{"0", "1"}, Columns: naming.Columns([]string{"Sex", "Age"})})
	if got := says(t, m, "Sex=female Age=3"); err != nil || got != "1" {
		t.Errorf("%s, %v", got, err)
	}
}

func TestBisectingKeepsPredictionsDespiteServerCrash(t *testing.T) {
	server := serve(t, func(w http.ResponseWriter, r *http.Request) {
		var q struct{ Inputs [][]float64 }
		has := func(x float64) bool {
			return slices.ContainsFunc(q.Inputs, func(row []float64) bool { return row[2] == x })
		}
		switch {
		case json.NewDecoder(r.Body).Decode(&q) != nil || q.Inputs == nil:
			http.NotFound(w, r)
		case has(-1):
			http.Error(w, "a length below 0", http.StatusBadRequest)
		case has(99):
			panic(http.ErrAbortHandler)
		default:
			var labels []int
			for _, row := range q.Inputs {
				labels = append(labels, classify(row[2]))
			}
			json.NewEncoder(w).Encode(labels)
		}
	})
	m := mustOpen(t, server.URL, Options{Labels: iris})
	p, err := m.Predict(t.Context(), []ml.Row{flowers[2], numbers(1, 1, -1, 1), flowers[1], numbers(1, 1, 99, 1)})
	if err != nil || p[0].Abstain != "" || p[0].Label != 2 || p[1].Abstain == "" || p[3].Abstain == "" {
		t.Errorf("%+v, %v", p, err)
	}
}

// says returns the label for a row such as "Sex=male Age=3", or why there is none.
func says(t *testing.T, m ml.Model, values string) string {
	card := m.Card()
	row := make(ml.Row, len(card.Columns))
	for pair := range strings.FieldsSeq(values) {
		name, value, _ := strings.Cut(pair, "=")
		if card.Find(name) < 0 {
			return "its columns are " + strings.Join(ml.Names(card.Columns), ", ")
		}
		row[card.Find(name)] = ml.Parse(value)
	}
	p, err := m.Predict(t.Context(), []ml.Row{row})
	if err != nil {
		return err.Error()
	}
	return cmp.Or(p[0].Abstain, card.Labels[p[0].Label])
}
