package upstream

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"caucus/ml"
	"caucus/node/model/upstream/naming"
)

// tests/interop has the real servers. These are hand-written apps, which declare no types.
func TestAnAppGetsTheTypesOfItsTableIfItNeedsThem(t *testing.T) {
	csv := "owner,term,zip,target\n"
	for i := range 90 {
		csv += fmt.Sprintf("%t,%d months,0%d,%d\n", i%2 == 0, 36+i%3*12, 1067+i%5, i%7%2)
	}
	for _, c := range []struct{ accepts, want string }{
		{`"zip":"0`, `{"owner":"false","term":"60 months","zip":"01067"}`},
		{`"owner":`, `{"owner":"false","term":"60 months","zip":1067}`}, // without evidence, as parsed
		{`zip=0`, `owner=false&term=60+months&zip=01067`},
		{`"zip":1`, `{"owner":"false","term":"60 months","zip":1067}`}, // this app needs the zip code parsed
	} {
		var last atomic.Value
		app := serve(t, func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			request := r.URL.RawQuery + string(body)
			if !strings.Contains(request, c.accepts) {
				w.WriteHeader(http.StatusBadRequest)
				return
			}
			last.Store(request)
			fmt.Fprint(w, strings.Count(request, "36 months")+strings.Count(request, "36+months"))
		})
		m := mustOpen(t, app.URL, optionsFor(t, csv))
		row := ml.Row{ml.ParseCell("false"), ml.ParseCell("60 months"), ml.ParseCell("01067")}
		if _, err := m.Predict(t.Context(), m.Card().ReadTexts([]ml.Row{row})); err != nil || last.Load() != c.want {
			t.Errorf("the app got %v, want %s; %v", last.Load(), c.want, err)
		}
	}
}

func TestEachColumnIsSentInTheTypeTheAppAccepts(t *testing.T) {
	csv := "owner,term,zip,target\n"
	for i := range 90 {
		csv += fmt.Sprintf("%t,%d months,0%d,%d\n", i%2 == 0, 36+i%3*12, 1067+i%5%2, i%4)
	}
	for _, c := range []struct {
		known   []string
		refuses string
	}{
		{[]string{`"owner":true`, `"term":"60 months"`, `"zip":"01067"`}, "null"},
		{[]string{`"owner":true`, `"term":"60 months"`, `"zip":1067`}, "null"}, // as pandas.read_csv reads the table
		{[]string{`"owner":"true"`, `"term":60`, `"zip":1067`}, "null"},        // as parsed
		{[]string{`"owner":true`, `"term":60`, `"zip":"01067"`}, "months"},
	} {
		app := serve(t, func(w http.ResponseWriter, r *http.Request) { // it predicts how many values it knows
			body, _ := io.ReadAll(r.Body)
			if !strings.HasPrefix(string(body), `{"owner":`) || strings.Contains(string(body), c.refuses) {
				w.WriteHeader(http.StatusBadRequest)
				return
			}
			known := 0
			for _, value := range c.known {
				known += strings.Count(string(body), value)
			}
			fmt.Fprint(w, known)
		})
		m := mustOpen(t, app.URL, optionsFor(t, csv))
		row := ml.Row{ml.ParseCell("true"), ml.ParseCell("60 months"), ml.ParseCell("01067")}
		if got, err := m.Predict(t.Context(), m.Card().ReadTexts([]ml.Row{row})); err != nil || got[0].Label != 3 {
			t.Errorf("%s: got %+v, %v; want all 3 values known", c.known, got, err)
		}
	}
}

func TestACategoryArrivesAsTheAppHasReadIt(t *testing.T) {
	for _, c := range []struct {
		cells, known []string // the table's cells, and the JSON that the app recognises
		isStrict     bool     // the app refuses other values
		isJoining    bool     // the node has a teammate's card, and no table
	}{
		{cells: []string{"01067", "80331"}, known: []string{`1067`, `80331`, `"80331"`}}, // get_dummies compares names
		{cells: []string{"NA", "EU", "AS"}, known: []string{`"NA"`, `"EU"`, `"AS"`}},
		{cells: []string{"NA", "EU", "AS"}, known: []string{`null`, `"EU"`, `"AS"`}},
		{cells: []string{"None", "EU", "AS"}, known: []string{`"None"`, `"EU"`, `"AS"`}},
		{cells: []string{"1", "2", ""}, known: []string{`1.0`, `2.0`}},
		{cells: []string{"1", "2"}, known: []string{`"1"`, `"2"`}},
		{cells: []string{"1", "2"}, known: []string{`"1"`, `"2"`}, isStrict: true},
		{cells: []string{" cook", " clerk"}, known: []string{`"cook"`, `"clerk"`}, isJoining: true},
		{cells: []string{" cook", " clerk"}, known: []string{`" cook"`, `" clerk"`}, isJoining: true},
	} {
		csv := "size,kind,target\n"
		for i := range 90 {
			csv += fmt.Sprintf("%d.5,%s,%d\n", i*7%31, c.cells[i%len(c.cells)], i%7%2)
		}
		app := serve(t, func(w http.ResponseWriter, r *http.Request) {
			var row struct{ Kind json.RawMessage }
			switch err := json.NewDecoder(r.Body).Decode(&row); {
			case slices.Contains(c.known, string(row.Kind)):
				fmt.Fprint(w, 1)
			case err != nil || row.Kind == nil || c.isStrict:
				w.WriteHeader(http.StatusBadRequest)
			default:
				fmt.Fprint(w, 0)
			}
		})
		o := optionsFor(t, csv)
		row := o.Table.Cells(0)
		if c.isJoining {
			o.Table = nil
		}
		if got, err := mustOpen(t, app.URL, o).Predict(t.Context(), []ml.Row{row}); err != nil || got[0].Label != 1 {
			t.Errorf("%+v: got %+v, %v; want a known value", c, got, err)
		}
	}
}

func TestTypeDetectionIgnoresOneErrorAndRoundingNoise(t *testing.T) {
	csv := "size,kind,target\n"
	for i := range 90 {
		csv += fmt.Sprintf("%d.5,%d,%d\n", i*7%31, 1+i%3, i%7%2)
	}
	for failing := range int32(20) {
		var requests atomic.Int32
		app := serve(t, func(w http.ResponseWriter, r *http.Request) {
			var row struct{ Kind json.RawMessage }
			if json.NewDecoder(r.Body).Decode(&row) != nil || row.Kind == nil || requests.Add(1) == 3+failing { // after detection
				w.WriteHeader(http.StatusInternalServerError)
				return
			}
			p := 0.1 + map[string]float64{"1": 0.8}[string(row.Kind)] + 1e-12*float64(requests.Load())
			fmt.Fprintf(w, `{"probabilities":[%v,%v]}`, 1-p, p)
		})
		o := optionsFor(t, csv)
		m := mustOpen(t, app.URL, o)
		requests.Store(1000)
		if got, err := m.Predict(t.Context(), []ml.Row{o.Table.Cells(0)}); err != nil || got[0].Label != 1 {
			t.Errorf("request %d fails: got %+v, %v", failing, got, err)
		}
	}
}

func TestAnAppGetsTheIrisNamesOfItsTable(t *testing.T) {
	csv := "sepal.length,sepal.width,petal.length,petal.width,target\n" + strings.Repeat("5,3,1,0.2,Setosa\n6,2,4,1,Versicolor\n7,4,6,2,Virginica\n", 9)
	m := mustOpen(t, serve(t, get("petal.length", "%d")).URL, optionsFor(t, csv))
	if got := says(t, m, "petal_length=6"); got != "virginica" {
		t.Error(got)
	}
}

func TestUnnamedColumnsOfAnyCountAreNamedByATeammate(t *testing.T) {
	for n := 1; n <= 6; n++ {
		list := func(w http.ResponseWriter, r *http.Request) {
			var q struct{ Features []float64 }
			if json.NewDecoder(r.Body).Decode(&q) != nil || len(q.Features) != n {
				w.WriteHeader(http.StatusBadRequest)
				return
			}
			fmt.Fprint(w, classify(q.Features[n-1]))
		}
		query := func(w http.ResponseWriter, r *http.Request) { // unlike list, it ignores further values
			if r.URL.Query().Has("feature0") {
				get("feature"+strconv.Itoa(n-1), "%d")(w, r)
			} else {
				w.WriteHeader(http.StatusBadRequest)
			}
		}
		names := strings.Fields("a b c d e f")[:n]
		mate := Teammate{Name: "ana", Card: ml.Card{Labels: []string{"x", "y", "z"}, Columns: naming.Columns(names)}}
		for _, app := range []http.HandlerFunc{list, query} {
			m, note := Adopt(t.Context(), mustOpen(t, serve(t, app).URL, Options{}), []Teammate{mate})
			if m == nil || says(t, m, names[n-1]+"=3") != "y" {
				t.Errorf("%d columns: %s", n, note)
			}
		}
	}
}
