package upstream

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/tests/simulation"
)

// A sessionApp has a form behind a login. It keeps the latest result, and redirects to a page that shows it.
type sessionApp struct {
	requests atomic.Int32
	result   atomic.Value
	failure  atomic.Pointer[http.HandlerFunc]
}

func (a *sessionApp) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	a.requests.Add(1)
	wait, err := strconv.ParseFloat(r.PostFormValue("wait"), 64)
	switch cookies := r.Header.Get("Cookie"); {
	case a.failure.Load() != nil:
		(*a.failure.Load())(w, r)
	case r.URL.Path == "/login":
		fmt.Fprint(w, "<form>PRIVATE</form>")
	case !strings.Contains(cookies, "id=PRIVATE"):
		http.Redirect(w, r, "/login", http.StatusFound)
	case r.URL.Path == "/result" && strings.Contains(cookies, "done=1"):
		fmt.Fprintf(w, "<p>Hello PRIVATE</p><p>Result: %s</p>", a.result.Load())
	case err != nil:
		http.Error(w, "PRIVATE", http.StatusBadRequest)
	default:
		a.result.Store(soundModel(wait))
		w.Header().Set("Set-Cookie", "done=1; Path=/")
		http.Redirect(w, r, "/result", http.StatusFound)
	}
}

func openSessionApp(t *testing.T, app *sessionApp, arguments string) (*Server, error) {
	o := optionsFor(t, visits())
	o.Reply = contract.Settings{Prediction: `Result: (\w+)`}
	return Open(t.Context(), "curl -b id=PRIVATE "+serve(t, app.ServeHTTP).URL+" "+arguments, o)
}

func TestCurlAppNeedsFewProbesAndRowsDoNotMix(t *testing.T) {
	app := &sessionApp{}
	m, err := openSessionApp(t, app, "-d wait={{wait}}")
	if err != nil || m.Notes() != nil || app.requests.Load() > 5 {
		t.Fatalf("%v after %d requests", err, app.requests.Load())
	}
	var rows []ml.Row
	for i := range 60 {
		rows = append(rows, numbers(float64(90-80*(i%2))))
	}
	votes, err := m.Predict(t.Context(), rows)
	for i := range rows {
		if err != nil || votes[i].Abstain != "" || votes[i].Label != i%2 {
			t.Fatalf("row %d of %+v, %v", i, votes, err)
		}
	}
}

func TestOthersSeeOnlyStatusOfFailedCurlRequest(t *testing.T) {
	other := serve(t, func(http.ResponseWriter, *http.Request) { t.Error("the request left its origin") })
	for want, failure := range map[string]http.HandlerFunc{
		"403 Forbidden":     func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "PRIVATE", http.StatusForbidden) },
		"no prediction":     replyWith("PRIVATE"),
		"not with a valid":  replyWith("Result: PRIVATE"),
		"with success":      replyWith(`{"error":"PRIVATE"}`),
		"another origin":    http.RedirectHandler(other.URL+"/PRIVATE", http.StatusTemporaryRedirect).ServeHTTP,
		"more than 5 times": http.RedirectHandler("/PRIVATE", http.StatusFound).ServeHTTP,
	} {
		t.Run(want, func(t *testing.T) {
			app := &sessionApp{}
			running, _ := openSessionApp(t, app, "-d wait={{wait}}")
			app.failure.Store(&failure)
			starting, _ := openSessionApp(t, app, "-d wait={{wait}}")
			for _, m := range []*Server{running, starting} {
				if got := fmt.Sprint(m.Notes(), says(t, m, "wait=5"), m.Card()); !strings.Contains(got, want) || strings.Contains(got, "PRIVATE") {
					t.Error(got)
				}
				if report := fmt.Sprint(m.Inspect(t.Context())); strings.Contains(report, "PRIVATE") {
					t.Errorf("the owner is shown the cookie: %s", report)
				}
			}
			app.failure.Store(nil)
			if got := says(t, starting, "wait=5"); got != "stays" || starting.Notes() != nil {
				t.Errorf("the repaired app gives %s, with the notes %q", got, starting.Notes())
			}
		})
	}
}

func TestAnExpiredLoginIsANoteUntilItWorksAgain(t *testing.T) {
	app := &sessionApp{}
	m, _ := openSessionApp(t, app, "-d wait={{wait}}")
	app.failure.Store(new(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) })))
	if got := says(t, m, "wait=5"); !strings.Contains(fmt.Sprint(m.Notes()), "copy the request again") {
		t.Errorf("%s, with the notes %q", got, m.Notes())
	}
	app.failure.Store(nil)
	if got := says(t, m, "wait=5"); got != "stays" || m.Notes() != nil {
		t.Errorf("%s, with the notes %q", got, m.Notes())
	}
}

func TestAFailingAppWithoutATableGetsFiveRequests(t *testing.T) {
	app := &sessionApp{}
	app.failure.Store(new(replyWith("no result")))
	m := mustOpen(t, "curl "+serve(t, app.ServeHTTP).URL+" -d wait={{wait}}", Options{Reply: contract.Settings{Prediction: `Result: (\w+)`}})
	m.Named(ml.Card{Labels: []string{"leaves", "stays"}}).(*Server).Probe(t.Context(), time.Minute)
	if n := app.requests.Load(); n > 5 {
		t.Error(n, "requests")
	}
}

func TestEchoedKeyIsRedactedFromPrediction(t *testing.T) {
	app := serve(t, func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, "Invalid:", r.Header.Get("X-Key")) })
	a, err := mustOpen(t, "curl -H X-Key:PRIVATE "+app.URL+" -d a={{a}}", Options{}).RawPrediction(t.Context(), numbers(1))
	if got := fmt.Sprint(a, err); strings.Contains(got, "PRIVATE") || !strings.Contains(got, "[key]") {
		t.Error(got)
	}
}

func TestAFieldThatIsTakenForATokenIsNamed(t *testing.T) {
	m := mustOpen(t, "curl "+serve(t, replyWith("1")).URL+" -d 'key=2&tempo=120'", Options{})
	if note := m.Detected().Withheld(); !strings.HasSuffix(note, "for every row: key") {
		t.Error(note)
	}
}

func TestAPastedValueNeverSilentlyStandsForAFeature(t *testing.T) {
	for body, want := range map[string]string{
		"Items=1&wait=2&spend=3&go=Send": "leaves[]",
		"wait=2&csrf_token=abc":          "leaves[]",
		"count=1&wait=2&spend=3":         "fields count match no column, and the columns items match no field",
		"items=1&wait={{wait}}":          "the same items for every row",
		"items=few&wait=2&spend=3":       "pasted values of items are unlike",
		"wait={{minutes}}":               "{{minutes}} is not a feature",
	} {
		t.Run(body, func(t *testing.T) {
			m, err := openSessionApp(t, &sessionApp{}, "-d '"+body+"'")
			got := fmt.Sprint(err)
			if err == nil {
				got = fmt.Sprint(says(t, m, "wait=90"), m.Notes())
			}
			if !strings.Contains(got, want) {
				t.Error(got)
			}
		})
	}
}

func TestALoginPageIsNotRecommendedAsTheURL(t *testing.T) {
	notes := fmt.Sprint(mustOpen(t, serve(t, new(sessionApp).ServeHTTP).URL, Options{}).Notes())
	if !strings.Contains(notes, "Copy as cURL") || strings.Contains(notes, "use that URL") {
		t.Error(notes)
	}
}

func TestPercentagesStayRefusedAfterARowThatScoresOne(t *testing.T) {
	app := serve(t, waitApp("wait", func(wait float64) string { return fmt.Sprintf(`{"prediction":"%.1f"}`, wait) }))
	if got := says(t, mustOpen(t, app.URL, optionsFor(t, visits())), "wait=1"); !strings.Contains(got, "--reply-values percent") {
		t.Error(got)
	}
}

func TestADummyColumnInAStringFieldGetsALastingNote(t *testing.T) {
	o := optionsFor(t, "is_diesel,age,target\n"+strings.Repeat("0,1,a\n1,2,b\n0,3,b\n1,4,a\n", 10))
	o.Ordered = true
	m := mustOpen(t, standIn(t, `"type":"textbox","props":{"label":"fuel"}`, numberInput("age"), func(any, any) any { return "a" }), o)
	if got := fmt.Sprint(says(t, m, "is_diesel=1 age=2"), m.Notes()); !strings.Contains(got, `the numbers of is_diesel as "fuel"`) {
		t.Error(got)
	}
}

func TestTheRateLimitOfNgrokIsWaitedOut(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		app, m := openEditedApp(t, true, lengthApp("GET", "feature2"))
		var perMinute [60]atomic.Int32
		app.become(func(w http.ResponseWriter, r *http.Request) {
			if perMinute[time.Now().Minute()].Add(1) > 50 {
				w.Header().Set("Ngrok-Error-Code", "ERR_NGROK_734")
				w.WriteHeader(http.StatusTooManyRequests)
				return
			}
			time.Sleep(10 * time.Millisecond) // in no time, one worker could use up a minute's quota before another's last retry
			lengthApp("GET", "feature2")(w, r)
		})
		votes, err := m.Predict(t.Context(), slices.Repeat(flowers[2:], 200))
		isMissing := func(p ml.Prediction) bool { return p.Label != 2 }
		if err != nil || slices.ContainsFunc(votes, isMissing) || m.app.Outages() > 0 {
			t.Errorf("%v after %d outages: %v", err, m.app.Outages(), votes)
		}
	})
}
