package upstream

import (
	"cmp"
	"encoding/json"
	"fmt"
	"image"
	"image/png"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/images"
	"caucus/node/model/upstream/detect"
	"caucus/tests/simulation"
)

// inspectTwice does what "caucus probe" does: it inspects an app, and again with the first suggestion.
func inspectTwice(t *testing.T, source string, o Options) (first, last detect.Report) {
	t.Helper()
	ctx := WaitOutRateLimits(t.Context(), t.Logf)
	o.Inspection = detect.NewInspection()
	inspect := func() detect.Report {
		s, err := Open(ctx, source, o)
		must.NoError(t, err)
		return s.Inspect(ctx)
	}
	if first = inspect(); len(first.Suggestions) > 0 {
		o.Reply = first.Suggestions[0].Settings
	}
	return first, inspect()
}

func isExact(r detect.Report) bool {
	const minReportRows = 8
	return r.Err == nil && len(r.Losses) >= minReportRows && slices.Max(r.Losses) == 0
}

// fieldApp replies to one field of a form, and refuses the request if that reply is empty.
func fieldApp(field string, requests *atomic.Int32, reply func(string) string) http.HandlerFunc {
	routes := http.NewServeMux()
	routes.HandleFunc("POST /predict", func(w http.ResponseWriter, r *http.Request) {
		if value := r.PostFormValue(field); value != "" && reply(value) != "" {
			fmt.Fprint(w, reply(value))
		} else {
			w.WriteHeader(http.StatusBadRequest)
		}
	})
	return func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		routes.ServeHTTP(w, r)
	}
}

func byWait(short, long string) func(string) string {
	return func(value string) string {
		if wait, _ := strconv.Atoi(value); wait > 50 {
			return long
		}
		return short
	}
}

func TestAnInspectionNeedsFewRequests(t *testing.T) {
	for name, reply := range map[string]func(string) string{
		"classes":            byWait("stays", "leaves"),
		"other values":       byWait(`{"prediction":"calm"}`, `{"prediction":"angry"}`),
		"a page":             byWait("<p>Mood: calm</p>", "<p>Mood: angry</p>"),
		"values with scores": byWait(`{"result":"calm (91.5%)"}`, `{"result":"angry (88.0%)"}`),
	} {
		t.Run(name, func(t *testing.T) {
			var requests atomic.Int32
			url := serve(t, fieldApp("wait", &requests, reply)).URL
			api := serve(t, func(w http.ResponseWriter, r *http.Request) {
				requests.Add(1)
				var row struct{ Wait json.Number }
				if json.NewDecoder(r.Body).Decode(&row) != nil || row.Wait == "" {
					w.WriteHeader(http.StatusBadRequest)
					return
				}
				fmt.Fprint(w, reply(row.Wait.String()))
			})
			limits := map[string]int32{url: 60, "curl " + url + "/predict -d wait={{wait}}": 30} // forms come late in the search
			if name != "a page" {
				limits[api.URL] = 30
			}
			for source, limit := range limits {
				_, r := inspectTwice(t, source, optionsFor(t, visits()))
				if n := requests.Swap(0); n > limit || !isExact(r) || strings.Contains(r.Answer.Label, "%") {
					t.Errorf("%s: after %d requests: %+v", source, n, r)
				}
			}
		})
	}
}

func TestARateLimitIsNoFaultOfTheApp(t *testing.T) {
	for name, c := range map[string]struct {
		field   string
		allowed int32
	}{
		"during the search":      {"wait", 9},
		"during the test rows":   {"wait", 44},
		"during the order check": {"feature1", 50},
	} {
		t.Run(name, func(t *testing.T) {
			o := optionsFor(t, visits())
			simulation.Run(t, func(t *simulation.T) {
				var requests atomic.Int32
				app := fieldApp(c.field, &requests, byWait("stays", "leaves"))
				start := time.Now()
				o.Machine = t.Local.Machine
				url := t.Local.Serve("127.0.0.1:0", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					if requests.Load() < c.allowed || time.Since(start) > time.Minute {
						app(w, r)
						return
					}
					w.Header().Set("Retry-After", "60")
					w.WriteHeader(http.StatusTooManyRequests)
				}))
				notes := fmt.Sprint(mustOpen(t.T, url, o).Notes())
				if strings.Contains(notes, "model server") || strings.Contains(notes, "far worse") {
					t.Error(notes)
				}
				requests.Store(0)
				if _, r := inspectTwice(t.T, url, o); !isExact(r) {
					t.Errorf("%+v", r)
				}
			})
		})
	}
}

func TestOnlyALocalAppGetsTheValuesOfAUniqueColumn(t *testing.T) {
	classify := func(host string) string { // it refuses made-up texts
		if class, _, ok := strings.Cut(host, "-private"); ok {
			return class
		}
		return ""
	}
	alone, beside := "host,target\n", "port,host,target\n"
	for i := range 60 {
		row := fmt.Sprintf("%s-private%d.example,%[1]s\n", leavesIf(i%3 == 0), i)
		alone += row
		beside += fmt.Sprint(i%7, ",", row)
	}
	for name, c := range map[string]struct{ csv, source string }{
		"alone":                 {alone, "%s"},
		"beside another column": {beside, "curl %s/predict -d host={{host}}"},
	} {
		t.Run(name, func(t *testing.T) {
			o := optionsFor(t, c.csv)
			if strings.Contains(fmt.Sprint(o.Columns), "private") {
				t.Errorf("the card has values: %v", o.Columns)
			}
			simulation.Run(t, func(t *simulation.T) {
				var requests, values atomic.Int32
				o.Machine = t.Local.Machine
				url := t.Local.Serve(":0", fieldApp("host", &requests, func(host string) string {
					values.Add(int32(strings.Count(host, "private")))
					return classify(host)
				}))
				port := url[strings.LastIndex(url, ":"):]
				inspectTwice(t.T, fmt.Sprintf(c.source, o.Machine.Address().String()+port), o)
				if requests.Load() == 0 || values.Load() > 0 {
					t.Errorf("a remote app got %d values in %d requests", values.Load(), requests.Load())
				}
				if _, r := inspectTwice(t.T, fmt.Sprintf(c.source, "127.0.0.1"+port), o); !isExact(r) {
					t.Errorf("%+v", r)
				}
			})
		})
	}
}

func TestSeveralPredictionFieldsAreOfferedAsAlternatives(t *testing.T) {
	for name, c := range map[string]struct {
		reply    string
		isChoice bool
	}{
		"on a page":            {"<p>Tree: %s</p><h2>Overall: %[1]s</h2>", true},
		"in JSON":              {`{"tree":"%s","vote":"%[1]s"}`, true},
		"one verdict":          {"<h2>Overall: %s</h2>", false},
		"a verdict and advice": {"<h2>Overall: %s</h2><p>Ask why-%[1]s-now</p>", false},
	} {
		t.Run(name, func(t *testing.T) {
			app := fieldApp("wait", new(atomic.Int32), byWait(fmt.Sprintf(c.reply, "stays"), fmt.Sprintf(c.reply, "leaves")))
			r, _ := inspectTwice(t, serve(t, app).URL, optionsFor(t, visits()))
			if isChoice := len(r.Suggestions) == 2 && r.Suggestions[1].IsRival; r.Suggestions == nil || isChoice != c.isChoice {
				t.Errorf("%+v", r.Suggestions)
			}
		})
	}
}

func TestProbabilitiesAreProposedUnderAnyName(t *testing.T) {
	for name, c := range map[string]struct{ field, want string }{
		"an object":     {`{"stays":0.%d,"leaves":0.%d}`, "[$.x]"},
		"percentages":   {`{"stays":"%d0%%","leaves":"%d0%%"}`, "[$.x]"},
		"a ranked list": {`[["stays",0.%d],["leaves",0.%d]]`, "[$.x]"},
		"two models":    {`{"a":{"stays":0.%d,"leaves":0.%d},"b":{"stays":0.%[1]d,"leaves":0.%[2]d}}`, "[$.x.a $.x.b]"},
		"priors":        {`{"a":{"stays":0.5,"leaves":0.5},"b":"%d%d"}`, "[]"},
		"counts":        {`{"stays":%d,"leaves":%d}`, "[]"},
		"contradicting": {`{"leaves":0.%d,"stays":0.%d}`, "[]"},
	} {
		t.Run(name, func(t *testing.T) {
			reply := `{"x":` + c.field + `,"prediction":%[3]q}`
			app := fieldApp("wait", new(atomic.Int32), byWait(fmt.Sprintf(reply, 8, 2, "stays"), fmt.Sprintf(reply, 3, 7, "leaves")))
			if _, r := inspectTwice(t, serve(t, app).URL, optionsFor(t, visits())); !isExact(r) || fmt.Sprint(r.Probabilities) != c.want {
				t.Errorf("%+v", r)
			}
		})
	}
}

func TestSelectorIsSuggestedForImageAppsHTMLReply(t *testing.T) {
	o := Options{Labels: []string{"tall", "wide"}, Columns: []ml.Column{ml.ImageColumn()}}
	folder := t.TempDir()
	for i := range 40 {
		file, err := os.Create(filepath.Join(folder, fmt.Sprint(i, ".png")))
		must.NoError(t, cmp.Or(err, png.Encode(file, image.NewGray(image.Rect(0, 0, 10+i, 29))), file.Close()))
		o.Images = append(o.Images, images.File{Path: file.Name(), Label: o.Labels[i/20]})
	}
	var requests atomic.Int32
	server := serve(t, func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		file, _, err := r.FormFile("image")
		io.WriteString(w, "<h1>Upload a photo</h1>")
		if err == nil {
			size, _, _ := image.DecodeConfig(file)
			fmt.Fprintf(w, "<p>It is a %s</p>", map[bool]string{false: "tower", true: "bridge"}[size.Width > size.Height])
		}
	})
	if _, r := inspectTwice(t, server.URL+"/upload", o); !isExact(r) || requests.Load() > 30 {
		t.Errorf("after %d requests: %v, losses %v", requests.Load(), r.Err, r.Losses)
	}
}
