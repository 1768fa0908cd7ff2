//go:build full

package e2e

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/api"
)

// A generatedApp has replies whose meaning is known. Its model depends on the feature x, from 0 to 10.
type generatedApp struct {
	reply    string   // a template; see fill
	classes  []string // nil in regression
	target   string
	hasTable bool
}

func generateApp(seed uint64) generatedApp {
	random := rand.New(rand.NewPCG(seed, 1))
	pick := func(choices string) string {
		list := strings.Fields(choices)
		return list[random.IntN(len(list))]
	}
	a := generatedApp{target: pick("churn outcome"), hasTable: random.IntN(2) == 0}
	key := pick("prediction predictions result output label predicted_value churn churn_prediction is_churn y " + a.target)
	extras := `"status":"success" "success":true "version":2 "x":INPUT "took_ms":12 "result":1 "result":true "result":"ok" "error":null`
	var value string
	if random.IntN(4) == 0 {
		value = pick(`NUMBER NUMBER "NUMBER" [NUMBER] [[NUMBER]] "[NUMBER]"`)
		extras += ` "predicted_cost":COST "log_prediction":LOG "prediction":LOG "currency":"USD" "label":"cheap" "upper":COST`
	} else {
		a.classes = strings.Split(pick("0,1 no,yes churn,stay churn,stay 1,2 a,b,c"), ",")
		values := `"NAME" "NAME" INDEX INDEX "INDEX" INDEX.0 [INDEX] ["NAME"] "[INDEX]" LIST [LIST] MAP ["NAME",0.9] RANKED`
		if len(a.classes) == 2 {
			values += " BOOL SECOND [[SECOND]]"
			extras += ` "probability":SECOND "raw_prediction":SECOND`
		}
		if strings.Contains(key, "churn") && a.classes[0] == "churn" {
			values = `INDEX [INDEX] INDEX.0 FLAG FLAG.0 FIRST "NAME"`
		}
		value = pick(values)
		extras += ` "probabilities":LIST "probabilities":MAP "confidence":0.9 "label":"Group-INDEX" "class_name":"NAME"`
	}
	fields := fmt.Sprintf("%q:%s", key, value)
	for range random.IntN(3) {
		extra := pick(extras)
		if name, _, _ := strings.Cut(extra, ":"); !strings.Contains(fields, name) {
			fields += "," + extra
		}
	}
	envelope := pick(`{%} {%} {%} {%} {%} [{%}] {"data":{%}} {"result":0,"data":{%}} {"response":{%},"status":"ok"} VALUE`)
	a.reply = strings.NewReplacer("%", fields, "VALUE", value).Replace(envelope)
	return a
}

func (a generatedApp) index(x float64) int {
	if len(a.classes) == 3 && x > 8 {
		return 2
	}
	return min(int(x/5.5), 1)
}

func (a generatedApp) truth(x float64) string {
	if a.classes == nil {
		return fmt.Sprint(1 + math.Floor(x))
	}
	return a.classes[a.index(x)]
}

func (a generatedApp) fill(x float64) string {
	index, number := a.index(x), 1+math.Floor(x)
	var list, named, ranked []string
	for i, class := range a.classes {
		p := 0.25 / float64(len(a.classes)-1)
		if i == index {
			p = 0.75
		}
		list = append(list, fmt.Sprint(p))
		named = append(named, fmt.Sprintf("%q:%v", class, p))
		ranked = append(ranked, fmt.Sprintf(`{"label":%q,"score":%v}`, class, p))
	}
	second := 0.25 + 0.5*float64(index)
	return strings.NewReplacer(
		"INPUT", fmt.Sprint(x), "NUMBER", fmt.Sprint(number), "COST", fmt.Sprint(157.8*number), "LOG", fmt.Sprint(math.Log(number)),
		"NAME", a.truth(x), "INDEX", fmt.Sprint(index), "FLAG", fmt.Sprint(1-index), "BOOL", fmt.Sprint(index == 1),
		"FIRST", fmt.Sprint(1-second), "SECOND", fmt.Sprint(second),
		"LIST", "["+strings.Join(list, ",")+"]", "MAP", "{"+strings.Join(named, ",")+"}", "RANKED", "["+strings.Join(ranked, ",")+"]",
	).Replace(a.reply)
}

func (a generatedApp) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if x, err := strconv.ParseFloat(r.URL.Query().Get("x"), 64); err == nil {
		fmt.Fprint(w, a.fill(x))
	} else {
		w.WriteHeader(http.StatusBadRequest)
	}
}

// flags describes the app to a node. A tenth of the table's targets are noise.
func (a generatedApp) flags(t *testing.T) []string {
	task := []string{"--as", "number"}
	if a.classes != nil {
		task = []string{"--label-names", strings.Join(a.classes, ",")}
	}
	if !a.hasTable {
		return append(task, "--feature-names", "x,z")
	}
	table := fmt.Appendf(nil, "x,z,%s\n", a.target)
	for i := range 200 {
		x := float64(i*37%100) / 10
		target := a.truth(x)
		if i%10 == 0 {
			target = a.truth(9.9 - x)
		}
		table = fmt.Appendf(table, "%v,%d,%s\n", x, i%7, target)
	}
	file := filepath.Join(t.TempDir(), "table.csv")
	must.WriteFile(t, file, table)
	return append(task, "--data", file, "--label", a.target)
}

// A readingResult says how a node has read an app.
type readingResult struct {
	Wrong, Missing int
	Notes          []string
}

func (r readingResult) isCorrect() bool { return r.Wrong+r.Missing == 0 }

func (a generatedApp) read(t *testing.T, flags []string) (r readingResult) {
	m := &machine{t: t, name: "node", address: loopback, home: t.TempDir()}
	n := m.serve(flags...)
	defer n.stop(syscall.SIGKILL)
	for _, x := range []float64{0.5, 1.5, 4, 6, 7.5, 9.5} {
		c, err := n.Consensus(t.Context(), api.Features{List: ml.Row{ml.Number(x), ml.Number(3)}}, api.Options{Wait: "all", Timeout: "1m"})
		switch {
		case err != nil || c.Prediction == nil:
			r.Missing++
		case a.classes == nil && fmt.Sprint(*c.Prediction) != a.truth(x), a.classes != nil && c.Label != a.truth(x):
			r.Wrong++
		}
	}
	members, err := n.Members(t.Context())
	must.NoError(t, err)
	r.Notes = members.Members[0].Notes
	return r
}

// checkedApps is the number of seeds whose readings are known.
const checkedApps = 60

// ambiguousApps has those of them that get no vote, and a note that proposes a --reply flag.
var ambiguousApps = []uint64{1, 4, 13, 18}

// An app's replies are read correctly unless they are ambiguous, and never silently wrong if a table could tell.
// CAUCUS_SHAPES sets the number of apps.
func TestGeneratedRepliesAreRead(t *testing.T) {
	t.Parallel()
	count, _ := strconv.Atoi(os.Getenv("CAUCUS_SHAPES"))
	for seed := range uint64(cmp.Or(count, checkedApps)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			app := generateApp(seed)
			server := httptest.NewServer(app)
			defer server.Close()
			got := app.read(t, append(app.flags(t), "--upstream", server.URL+"/predict", "--listen", "127.0.0.1:0", "--nearby=false"))
			t.Logf("%+v: %+v", app, got)

			switch {
			case slices.Contains(ambiguousApps, seed):
				if got.Wrong > 0 || !strings.Contains(fmt.Sprint(got.Notes), "--reply") {
					t.Error("it should get no vote, and a note")
				}
			case seed < checkedApps && !got.isCorrect():
				t.Error("it is not read correctly")
			case got.Wrong > 0 && got.Notes == nil && app.hasTable:
				t.Error("it is silently wrong, although the table could tell")
			}
		})
	}
}
