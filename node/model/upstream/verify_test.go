package upstream

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/wire"
	"caucus/tests/simulation"
)

func optionsFor(t testing.TB, csv string) Options {
	t.Helper()
	data, err := dataset.Read(strings.NewReader(csv), dataset.Options{Label: "target", ForApp: true})
	must.NoError(t, err)
	return Options{Target: data.Target, Labels: data.Labels, Number: data.NumberCard(), Columns: data.Columns, Table: data}
}

// visits is a table in which customers leave if they wait longer than 50.
func visits() string {
	csv := "items,wait,spend,target\n"
	for i := range 200 {
		csv += fmt.Sprintf("%d,%d,%d,%s\n", i*59%71, i*37%101, i*11%97, leavesIf(i*37%101 > 50))
	}
	return csv
}

func leavesIf(leaves bool) string { return map[bool]string{true: "leaves", false: "stays"}[leaves] }

// waitApp reads one field, which is 0 by default, and refuses a value that is not a number.
func waitApp(field string, predict func(wait float64) string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		wait, err := strconv.ParseFloat("0"+r.URL.Query().Get(field), 64)
		if err != nil || r.URL.Path != "/predict" || r.Method != http.MethodGet {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		fmt.Fprint(w, predict(wait))
	}
}

func soundModel(wait float64) string { return leavesIf(wait > 50) }

func scoredModel(threshold float64, reversed bool) func(float64) string {
	return func(wait float64) string {
		p := []float64{wait / 100, 1 - wait/100}
		if reversed {
			slices.Reverse(p)
		}
		return fmt.Sprintf(`{"prediction":%q,"probabilities":%s}`, leavesIf(wait > threshold), wire.ToJSON(p))
	}
}

func TestVerification(t *testing.T) {
	majority := func(float64) string { return "stays" }
	middle := func(wait float64) string { return leavesIf(wait > 30 && wait < 80) }
	inverted := func(wait float64) string { return leavesIf(wait <= 50) }
	for name, c := range map[string]struct {
		app                  http.HandlerFunc
		query, want, warning string
	}{
		"by name":                         {waitApp("wait", soundModel), "", "leaves []", ""},
		"by position":                     {waitApp("feature1", soundModel), "", "leaves []", ""},
		"always one of two equal classes": {waitApp("wait", majority), "", "stays []", "rows of every class"},
		"one class at both extremes":      {waitApp("wait", middle), "", "leaves []", ""},
		"a decision threshold":            {waitApp("wait", scoredModel(90, false)), "", "stays [0.75 0.25]", ""},
		"an example row in the URL":       {waitApp("wait", soundModel), "?items=1&wait=2&spend=3", "leaves []", ""},
		"a value in the URL":              {waitApp("wait", soundModel), "?items=1", "leaves []", "the URL sets items"},
		"other field names":               {waitApp("minutes", soundModel), "", "stays []", "ignore its input"},
		"another column order":            {waitApp("feature0", soundModel), "", "abstains", `--feature-names "wait,items,spend"`},
		"no order helps":                  {waitApp("feature1", inverted), "", "stays []", "worse than a single feature"},
		"reversed classes":                {waitApp("wait", inverted), "", "stays []", `--label-names "stays,leaves"`},
		"another class order":             {waitApp("wait", scoredModel(50, true)), "", "leaves []", `--label-names "stays,leaves"`},
		"and a threshold":                 {waitApp("wait", scoredModel(20, true)), "", "leaves []", "--label-names"},
	} {
		t.Run(name, func(t *testing.T) {
			o := optionsFor(t, visits())
			simulation.Run(t, func(t *simulation.T) {
				o.Machine = t.Local.Machine
				m := mustOpen(t.T, t.Local.Serve("127.0.0.1:0", c.app)+c.query, o)
				if notes := strings.Join(m.Notes(), "\n"); !strings.Contains(notes, c.warning) || c.warning == "" && notes != "" {
					t.Errorf("notes %q, want %q", notes, c.warning)
				}
				p, err := m.Predict(t.Context(), []ml.Row{numbers(5, 75, 5)})
				must.NoError(t, err)
				got := "abstains"
				if p[0].Abstain == "" {
					got = fmt.Sprint(o.Labels[p[0].Label], " ", p[0].Probabilities)
				}
				if got != c.want {
					t.Errorf("%+v; want %s", p, c.want)
				}
			})
		})
	}
}

func TestClassIndexes(t *testing.T) {
	for name, c := range map[string]struct {
		classes       []string
		want, warning string
	}{
		"in alphabetical order":   {[]string{"a", "b", "c"}, "a b c", ""},
		"of numbers":              {[]string{"1", "2", "3"}, "1 2 3", ""},
		"of numbers with a gap":   {[]string{"2", "5", "10"}, "2 5 10", ""},
		"in the app's own order":  {[]string{"low", "medium", "high"}, "high low medium", `--label-names "low,medium,high"`},
		"with only two misplaced": {[]string{"a", "c", "b"}, "a b c", `--label-names "a,c,b"`},
	} {
		csv := "wait,items,target\n"
		for i := range 200 {
			csv += fmt.Sprintf("%d,%d,%s\n", i*37%99, i*59%71, c.classes[i*37%99/33])
		}
		o := optionsFor(t, csv)
		m := mustOpen(t, serve(t, waitApp("wait", func(wait float64) string { return fmt.Sprint(int(wait) / 33) })).URL, o)
		got := strings.Join([]string{says(t, m, "wait=5"), says(t, m, "wait=50"), says(t, m, "wait=90")}, " ")
		if notes := strings.Join(m.Notes(), "\n"); got != c.want || !strings.Contains(notes, c.warning) || c.warning == "" && notes != "" {
			t.Errorf("%s: it predicts %s, with the notes %q", name, got, notes)
		}
	}
}

func TestAnAppThatCountsFromOneDoesNotVote(t *testing.T) {
	for name, isSecond := range map[string]func(float64) bool{
		"at an extreme": func(wait float64) bool { return wait > 50 },
		"in between":    func(wait float64) bool { return wait > 20 && wait < 80 },
	} {
		app := waitApp("wait", func(wait float64) string { return map[bool]string{false: "1", true: "2"}[isSecond(wait)] })
		m := mustOpen(t, serve(t, app).URL, optionsFor(t, visits()))
		p, err := m.Predict(t.Context(), []ml.Row{numbers(5, 5, 5)})
		if err == nil && p[0].Abstain == "" || !strings.Contains(fmt.Sprint(m.Notes()), "Count them from 0") {
			t.Errorf("%s: it predicts %+v, with the notes %q", name, p, m.Notes())
		}
	}
}

func TestUncheckedClassIndexesAreSpelledOut(t *testing.T) {
	indexes := serve(t, waitApp("wait", func(wait float64) string { return fmt.Sprint(1 - int(wait)/51) })).URL
	names := serve(t, waitApp("wait", soundModel)).URL
	withTable := optionsFor(t, visits())
	withoutTable := withTable
	withoutTable.Table = nil
	if note := mustOpen(t, indexes, withoutTable).Detected().ClassNote(); !strings.Contains(note, "0 as leaves, 1 as stays") {
		t.Errorf("without training rows: %q", note)
	}
	if note := mustOpen(t, indexes, withTable).Detected().ClassNote() + mustOpen(t, names, withoutTable).Detected().ClassNote(); note != "" {
		t.Errorf("with training rows, or class names: %q", note)
	}
	team := Teammate{Name: "ana", Card: ml.Card{Labels: withTable.Labels, Columns: withTable.Columns}}
	if _, note := Adopt(t.Context(), mustOpen(t, indexes, Options{Columns: withTable.Columns}), []Teammate{team}); !strings.Contains(note, "0 as leaves") {
		t.Errorf("with a teammate's classes: %q", note)
	}
}

func TestASlowServerDoesNotPassUnfinishedChecks(t *testing.T) {
	csv := "wait,a,b,c,d,e,f,target\n"
	for i := range 200 {
		csv += fmt.Sprintf("%d%s,%s\n", i*37%101, strings.Repeat(fmt.Sprintf(",00%d", i%4), 6), leavesIf(i*37%101 > 50))
	}
	for name, c := range map[string]struct {
		field, want string
		delay       time.Duration
	}{
		"it ignores the row":     {"minutes", "ignore its input", 300 * time.Millisecond},
		"it reads the row":       {"wait", "unfinished: the server was too slow or busy to test which value types", 300 * time.Millisecond},
		"the first check is cut": {"minutes", "to test whether the server reads its input", 16 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			o := optionsFor(t, csv)
			simulation.Run(t, func(t *simulation.T) {
				o.Machine = t.Local.Machine
				m := mustOpen(t.T, t.Local.Serve("127.0.0.1:0", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					if !r.URL.Query().Has("wait") {
						http.NotFound(w, r)
						return
					}
					select {
					case <-time.After(c.delay):
						waitApp(c.field, soundModel)(w, r)
					case <-r.Context().Done():
					}
				})), o)
				m.Probe(t.Context(), time.Minute)
				if notes := strings.Join(m.Notes(), "\n"); !strings.Contains(notes, c.want) {
					t.Errorf("notes %q, want %q", notes, c.want)
				}
			})
		})
	}
}

func TestASlowAppGetsParsedValuesIfItAcceptsThem(t *testing.T) {
	csv := "vip,zip,target\n"
	for i := range 90 {
		csv += fmt.Sprintf("%t,0%d,%d\n", i%2 == 0, 1067+i%5, i%7%2)
	}
	for accepts, want := range map[string]string{`{"vip":`: `{"vip":"false","zip":1067}`, `"zip":"0`: `{"vip":false,"zip":"01067"}`} {
		t.Run(accepts, func(t *testing.T) {
			o := optionsFor(t, csv)
			simulation.Run(t, func(t *simulation.T) {
				var last atomic.Value
				o.Machine = t.Local.Machine
				m := mustOpen(t.T, t.Local.Serve("127.0.0.1:0", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					body, _ := io.ReadAll(r.Body)
					if !strings.Contains(string(body), accepts) {
						w.WriteHeader(http.StatusBadRequest)
						return
					}
					last.Store(string(body))
					time.Sleep(time.Second) // from here on, a server counts as slow
					fmt.Fprint(w, strings.Count(string(body), "true"))
				})), o)
				notes := strings.Join(m.Notes(), "\n")
				_, err := m.Predict(t.Context(), []ml.Row{{ml.ParseCell("false"), ml.ParseCell("01067")}})
				if err != nil || last.Load() != want || !strings.Contains(notes, "which value types") {
					t.Errorf("the app gets %v, want %s; error %v, notes %q", last.Load(), want, err, notes)
				}
			})
		})
	}
}

func TestAClosedPortDoesNotRespond(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		notes := mustOpen(t.T, "127.0.0.1:8000/api", Options{Machine: t.Local.Machine}).Notes()
		if len(notes) != 1 || !strings.HasPrefix(notes[0], "127.0.0.1:8000 does not answer") {
			t.Errorf("notes %q", notes)
		}
	})
}

func TestAnAppWithDefaultsAdoptsTheFeaturesOfItsTeam(t *testing.T) {
	for _, names := range []string{"a wait", "a wait b c", "a wait b c d e"} {
		team := ml.Card{Labels: []string{"leaves", "stays"}, Columns: naming.Columns(strings.Fields(names))}
		team.Columns[1].Max = 100
		own := mustOpen(t, serve(t, waitApp("wait", soundModel)).URL, Options{})
		m, note := Adopt(t.Context(), own, []Teammate{{Name: "ana", Card: team}})
		if m == nil || says(t, m, "wait=75") != "leaves" || says(t, m, "wait=5") != "stays" {
			t.Errorf("%s: it does not read wait; note %q", names, note)
		}
	}
}

func TestARemoteServerIsVerifiedWithoutTrainingRows(t *testing.T) {
	o := optionsFor(t, visits())
	wait := o.Columns[1]
	simulation.Run(t, func(t *simulation.T) {
		var rows atomic.Int32
		url := t.Local.Serve(":0", waitApp("feature1", func(x float64) string {
			rows.Add(1)
			if x != wait.Min && x != wait.Max && x != (wait.Min+wait.Max)/2 {
				t.Errorf("the server got the value %v of a training row", x)
			}
			return scoredModel(50, true)(x)
		}))
		o.Machine = t.Local.Machine
		port := url[strings.LastIndex(url, ":"):]
		notes := strings.Join(mustOpen(t.T, o.Machine.Address().String()+port, o).Notes(), "\n")
		if rows.Load() > 15 || !strings.Contains(notes, "not verified") || !strings.Contains(notes, "--label-names") {
			t.Errorf("%d rows, notes %q", rows.Load(), notes)
		}
	})
}
