package upstream

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"flag"
	"fmt"
	"image"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/model/upstream/contract"
	"caucus/tests/simulation"
)

var update = flag.Bool("update", false, "rewrite testdata/requests.golden")

// A requestLog is an app that records its requests. Each takes a millisecond, so that concurrent ones arrive together.
type requestLog struct {
	editedApp

	mu       sync.Mutex
	requests []loggedRequest
}

type loggedRequest struct {
	at   time.Time
	text string
}

func (l *requestLog) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	r.Body = io.NopCloser(bytes.NewReader(body))
	l.mu.Lock()
	l.requests = append(l.requests, loggedRequest{time.Now(), describeRequest(r, body)})
	l.mu.Unlock()
	time.Sleep(time.Millisecond)
	l.editedApp.ServeHTTP(w, r)
}

// lines returns the requests in their order, and concurrent ones sorted.
func (l *requestLog) lines() (lines []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	slices.SortFunc(l.requests, func(a, b loggedRequest) int {
		return cmp.Or(a.at.Compare(b.at), strings.Compare(a.text, b.text))
	})
	for _, r := range l.requests {
		lines = append(lines, r.text)
	}
	return lines
}

var base64Text = regexp.MustCompile(`[A-Za-z0-9+/]{60,}=*`)

// describeRequest returns the method, path, content type and body. The bytes of an image depend on Go's encoders.
func describeRequest(r *http.Request, body []byte) string {
	contentType, parameters, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	text := base64Text.ReplaceAllString(string(body), "(base64)")
	if boundary := parameters["boundary"]; boundary != "" {
		part, _ := multipart.NewReader(bytes.NewReader(body), boundary).NextPart()
		shown, _, _ := image.Decode(part)
		red, _, _, _ := shown.At(0, 0).RGBA()
		text = fmt.Sprintf("%s=(image of shade %d)", part.FormName(), (red>>8)/20)
	}
	return strings.TrimSpace(strings.Join([]string{r.Method, r.URL.RequestURI(), contentType, text}, " "))
}

// A recordedCase is an app, and how a node is told of it.
type recordedCase struct {
	name     string
	app      http.HandlerFunc
	options  Options
	source   string // with URL for the app's address; "" is the address alone
	isRemote bool
	then     func(t *testing.T, s *Server, app *editedApp) string // returns what the user sees
}

func asking(row string) func(*testing.T, *Server, *editedApp) string {
	return func(t *testing.T, s *Server, _ *editedApp) string {
		return says(t, s, row) + "; " + says(t, s, row)
	}
}

func restartingAs(next http.HandlerFunc) func(*testing.T, *Server, *editedApp) string {
	return func(t *testing.T, s *Server, app *editedApp) string {
		app.become(badGateway)
		says(t, s, "petal_length=6")
		app.become(next)
		return asking("petal_length=6")(t, s, app)
	}
}

func adopting(team Options) func(*testing.T, *Server, *editedApp) string {
	return func(t *testing.T, s *Server, _ *editedApp) string {
		mate := Teammate{Name: "ana", Card: ml.Card{Target: team.Target, Labels: team.Labels, Columns: team.Columns}}
		_, note := Adopt(t.Context(), s, []Teammate{mate})
		return note
	}
}

// recognising returns an app that predicts whether a request has a value, and refuses one that lacks a pattern.
func recognising(needed, value string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		request := r.URL.RawQuery + string(body)
		if !regexp.MustCompile(needed).MatchString(request) {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		fmt.Fprint(w, oneIf(strings.Contains(request, value)))
	}
}

func slowly(app http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		time.Sleep(time.Second)
		app(w, r)
	}
}

func recordedCases(t *testing.T) []recordedCase {
	loans := "owner,term,zip,kind,target\n"
	for i := range 90 {
		loans += fmt.Sprintf("%t,%d months,0%d,%c,%d\n", i%2 == 0, 36+i%3*12, 1067+i%5, 'a'+i%4, i%7%2)
	}
	flowers := Options{Labels: iris}
	named := Options{Labels: iris, Columns: dataset.Iris().Columns}
	table := optionsFor(t, visits())
	typed := optionsFor(t, loans)
	joining := typed
	joining.Table = nil
	stated := table
	stated.Reply = contract.Settings{Prediction: `Result: (\w+)`}
	people := Options{Labels: []string{"0", "1"}, Columns: []ml.Column{{Name: "Sex"}, {Name: "Age"}}}
	pictures := numberedFolders(t)

	inverted := func(wait float64) string { return leavesIf(wait <= 50) }
	page := waitApp("wait", func(wait float64) string { return "<p>Mood: " + mood(wait > 50) + "</p>" })
	moods := waitApp("wait", func(wait float64) string { return `{"prediction":"` + mood(wait > 50) + `"}` })
	shades := shadeApp(func(folder int) any { return folder - 1 })
	lengths := lengthApp("GET", "feature2")
	notebook := replyWith(`{"kind":"SVC","labels":["a","b"],"columns":[{"name":"x"}]}`)
	signature := func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusBadRequest)
		json.NewEncoder(w).Encode(map[string]string{"message": `with schema '['age': long, 'sex': string]'. Error: no`})
	}

	return []recordedCase{
		{name: "no route", app: http.NotFound, options: flowers, then: asking("feature2=6")},
		{name: "no route, at the root", app: http.NotFound, options: flowers, source: "URL/"},
		{name: "a query", app: get("f3", `[%d]`), options: flowers},
		{name: "a list", app: post("/predict", "data.0.2", `{"prediction":[%d]}`), options: flowers},
		{name: "MLflow", app: post("/invocations", "inputs.0.2", `{"predictions":[%d]}`), options: flowers},
		{name: "Azure", app: post("/score", "Inputs.data.0.petal_length", `{"Results":[%d]}`), options: flowers},
		{name: "pandas", app: tutorial, options: flowers},
		{name: "FastAPI without a schema", app: fastAPI("/predict", ""), options: flowers},
		{name: "FastAPI", app: fastAPI("/classify/", flowerAPI), options: flowers},
		{name: "Gradio", app: gradio3(post("/api/predict", "data.2", `{"data":["%d"]}`)), options: flowers},
		{name: "KServe", app: kserve, options: flowers},
		{name: "Triton", app: triton, options: flowers},
		{name: "a signature", app: signature, options: people, source: "URL/invocations"},
		{name: "a notebook", app: notebook},
		{name: "a fixed field", app: post("/predict", "features.2", `%d`), options: flowers, source: "URL/predict?m=2"},
		{name: "literal braces", app: get("feature2", `%d`), options: flowers, source: "URL/predict?t={{x}}"},
		{name: "a real row", app: recognising("Sex=female", "Age=3"), options: people, then: asking("Sex=female Age=3")},
		{name: "by name", app: waitApp("wait", soundModel), options: table},
		{name: "by position", app: waitApp("feature1", soundModel), options: table},
		{name: "by position, remote", app: waitApp("feature1", scoredModel(50, true)), options: table, isRemote: true},
		{name: "another order", app: waitApp("feature0", soundModel), options: table, then: asking("wait=5")},
		{name: "reversed classes", app: waitApp("wait", inverted), options: table},
		{name: "reversed probabilities", app: waitApp("wait", scoredModel(50, true)), options: table},
		{name: "an ignored row", app: waitApp("minutes", soundModel), options: table},
		{name: "a page", app: page, options: table},
		{name: "other values", app: moods, options: table},
		{name: "a list of features", app: listApp(replyWith("stays")), options: table},
		{name: "a field that the table lacks", app: schemaApp("/predict", true), options: table},
		{name: "an unusual route", app: schemaApp("/retrain", false), options: table},
		{name: "value types", app: recognising(`{"owner":`, `"zip":"01067"`), options: typed},
		{name: "value types, joining", app: recognising(`{"owner":`, `"term":"36 months"`), options: joining},
		{name: "value types, slow", app: slowly(recognising(`"owner":`, `"kind":"a"`)), options: typed},
		{name: "parsed values", app: recognising(`"zip":1`, `"kind":"a"`), options: typed},
		{name: "codes", app: recognising(`"kind":[01]`, `"owner":0`), options: typed},
		{name: "training rows only", app: recognising("term=48|zip=010(68|69|70)|kind=[bc]", "owner=true"), options: typed},
		{name: "a stated request", app: page, options: table, source: "curl 'URL/predict?wait={{wait}}'"},
		{name: "a pasted request", app: moods, source: "curl 'URL/predict?wait=80'"},
		{name: "a stated reply", app: new(sessionApp).ServeHTTP, options: stated, source: "curl -b id=PRIVATE URL -d wait={{wait}}"},
		{name: "a stated request that fails", app: http.NotFound, options: table, source: "curl URL -d wait=4", then: asking("wait=5")},
		{name: "images", app: shades, options: pictures},
		{name: "images, stated", app: shades, options: pictures, source: "curl URL -F file=@a.jpg"},
		{name: "images without a route", app: http.NotFound, options: pictures},
		{name: "images without options", app: shades},
		{name: "a teammate's names", app: waitApp("wait", soundModel), then: adopting(table)},
		{name: "a teammate's Iris", app: lengths, then: adopting(named)},
		{name: "a restart", app: lengths, options: named, then: restartingAs(lengths)},
		{name: "a restart, remote", app: lengths, options: named, isRemote: true, then: restartingAs(lengths)},
		{name: "a restart with a form", app: lengths, options: named, then: restartingAs(lengthApp("POST", "feature2"))},
		{name: "a restart with other fields", app: lengths, options: named, then: restartingAs(lengthApp("GET", "pl"))},
		{name: "a restart with other classes", app: lengths, options: named, then: restartingAs(replyWith("rose"))},
		{name: "a restart as a notebook", app: lengths, options: named, then: restartingAs(notebook)},
	}
}

// A recording has the requests of a node or of an inspection, and what the user is then told.
type recording struct {
	name     string
	requests []string
	outcome  string
}

func (c recordedCase) record(t *testing.T, isInspection bool, into *recording) {
	simulation.Run(t, func(t *simulation.T) {
		log := &requestLog{}
		log.become(c.app)
		c.options.Machine = t.Local.Machine
		t.Local.Serve(":5000", log)
		host := "127.0.0.1"
		if c.isRemote {
			host = c.options.Machine.Address().String()
		}
		source := strings.Replace(cmp.Or(c.source, "URL"), "URL", "http://"+host+":5000", 1)
		if isInspection {
			_, r := inspectTwice(t.T, source, c.options)
			into.outcome = fmt.Sprintf("%d tried, %d refused, error %v", r.Tried, len(r.Refused), r.Err)
		} else {
			s := mustOpen(t.T, source, c.options)
			if c.then != nil {
				into.outcome = c.then(t.T, s, &log.editedApp) + "; "
			}
			into.outcome += fmt.Sprintf("%s %v, notes %q", s.Card().Kind, ml.Names(s.Card().Columns), s.Notes())
		}
		into.requests = log.lines()
	})
}

// abridge omits the requests at the start that equal the earlier ones, and replaces the end of a long list by its hash.
func abridge(requests, earlier []string) (lines []string) {
	const maxLines = 60
	same := 0
	for same < min(len(requests), len(earlier)) && requests[same] == earlier[same] {
		same++
	}
	if same > 0 {
		lines = append(lines, fmt.Sprintf("(the first %d as above)", same))
	}
	end := min(same+maxLines, len(requests))
	lines = append(lines, requests[same:end]...)
	if rest := requests[end:]; len(rest) > 0 {
		lines = append(lines, fmt.Sprintf("(%d more: %.8x)", len(rest), sha256.Sum256([]byte(strings.Join(rest, "\n")))))
	}
	return lines
}

// An app may accept several requests and read them differently, so another order of test requests changes votes.
func TestDetectionSendsItsRequestsInTheRecordedOrder(t *testing.T) {
	var recordings []*recording
	t.Run("record", func(t *testing.T) { // it waits for its parallel subtests
		for _, c := range recordedCases(t) {
			for _, mode := range []string{"node", "inspection"} {
				r := &recording{name: c.name + ": " + mode}
				recordings = append(recordings, r)
				t.Run(r.name, func(t *testing.T) { c.record(t, mode == "inspection", r) })
			}
		}
	})
	var got, earlier []string
	for _, r := range recordings {
		got = append(got, "== "+r.name)
		got = append(got, abridge(r.requests, earlier)...)
		got = append(got, "-> "+r.outcome, "")
		earlier = r.requests
	}
	const file = "testdata/requests.golden"
	if *update {
		must.NoError(t, os.WriteFile(file, []byte(strings.Join(got, "\n")), 0o644))
	}
	text, err := os.ReadFile(file)
	must.NoError(t, err)
	want := strings.Split(string(text), "\n")
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			t.Fatalf("%s:%d:\ngot  %s\nwant %s\nIf that is intended, run this test with -update.", file, i+1, got[i], want[i])
		}
	}
	if len(got) != len(want) {
		t.Errorf("got %d lines, and %s has %d", len(got), file, len(want))
	}
}
