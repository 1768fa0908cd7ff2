package server_test

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"caucus/cluster/identity"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/modeltest"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

// survival says yes to everybody who is older than 50. It abstains where it does not know the age.
func survival() ml.Model {
	card := ml.Card{Kind: "test", Target: "Survived", Labels: []string{"no", "yes"}, Columns: []ml.Column{
		{Name: "Age", Min: 1, Max: 80, Typical: 29}, {Name: "method", Text: true, Values: []string{"air", "sea"}},
	}}
	return modeltest.Fake(card, modeltest.PerRow(func(row ml.Row) ml.Prediction {
		switch age, ok := row[0].Number(); {
		case !ok:
			return ml.Prediction{Abstain: "nobody knows the age"}
		case age > 50:
			return ml.Prediction{Label: 1, Probabilities: []float64{0.25, 0.75}}
		default:
			return ml.Prediction{Probabilities: []float64{1, 0}}
		}
	}))
}

func start(t *simulation.T, c node.Config) *node.Node {
	t.Helper()
	c.Model = survival()
	c.Machine = t.Local.Machine
	return nodetest.Start(t, c)
}

// ask sends a request with headers such as "Accept: text/html".
func ask(t *simulation.T, n *node.Node, method, path, body string, headers ...string) (*http.Response, string) {
	t.Helper()
	req, err := http.NewRequest(method, n.URL()+path, strings.NewReader(body))
	must.NoError(t, err)
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		req.Header.Set(name, value)
	}
	resp, err := t.Local.Client().Do(req)
	must.NoError(t, err)
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	must.NoError(t, err)
	return resp, string(text)
}

func TestRequestFormatsOfCommonClients(t *testing.T) {
	simulation.Run(t, testRequestFormatsOfCommonClients)
}

func testRequestFormatsOfCommonClients(t *simulation.T) {
	n := start(t, node.Config{Name: "ana"})
	const form, noQuotes = "application/x-www-form-urlencoded", "Keys and strings need double quotes"
	for _, c := range []struct{ about, method, path, kind, body, want string }{
		{"a row", "POST", "/predict", "", `{"Age":60,"method":"sea"}`, `"label":"yes"`},
		{"R", "POST", "/predict", "", `{"Age":[60],"method":["sea"]}`, `"label":"yes"`},
		{"R", "POST", "/predict", "", `{"features":{"Age":[60]}}`, `"label":"yes"`},
		{"R's columns", "POST", "/predict", "", `{"features":{"Age":[60,20]}}`, `has 2 values, but a row has one`},
		{"a form", "POST", "/predict", form, `Age=60&method=sea`, `is both a feature and an option`},
		{"a form", "POST", "/predict", form, `Age=60`, `"label":"yes"`},
		{"a form of a web page", "POST", "/predict", "multipart/form-data; boundary=x", "--x\r\nContent-Disposition: form-data; name=\"Age\"\r\n\r\n60\r\n--x--\r\n", `"label":"yes"`},
		{"curl -d", "POST", "/predict", form, `{"features":[60,"sea"]}`, `"label":"yes"`},
		{"a list in the URL", "GET", "/predict?features=60,sea", "", "", `"label":"yes"`},
		{"requests with a list", "GET", "/predict?features=60&features=sea", "", "", `"label":"yes"`},
		{"a list", "POST", "/predict", "", `[60,"sea"]`, `"label":"yes"`},
		{"a list of rows", "POST", "/predict", "", `[[60,"sea"],[20,"air"]]`, `"labels":["yes","no"]`},
		{"a list of objects", "POST", "/predict", "", `[{"Age":60},{"Age":20}]`, `"labels":["yes","no"]`},
		{"lists with names", "POST", "/predict", "", `{"columns":["method","Age"],"instances":[["sea",60],["air",20]]}`, `"labels":["yes","no"]`},
		{"one list with names", "POST", "/predict", "", `{"columns":["method","Age"],"features":["sea",60]}`, `"label":"yes"`},
		{"pandas' split", "POST", "/predict", "", `{"columns":["method","Age"],"index":[0],"data":[["sea",60]]}`, `"labels":["yes"]`},
		{"too few names", "POST", "/predict", "", `{"columns":["Age"],"instances":[[60,"sea"]]}`, `one value for each of the 1 columns`},
		{"a name twice", "POST", "/predict", "", `{"columns":["Age","Age"],"instances":[[60,20]]}`, `a name twice`},
		{"rows as features", "POST", "/predict", "", `{"features":[[60,"sea"]]}`, `"labels":["yes"]`},
		{"Windows", "POST", "/predict", "", `{features:{Age:60}}`, noQuotes},
		{"Windows", "POST", "/predict", form, `'{features:{Age:60}}'`, noQuotes},
		{"another program's names", "POST", "/predict", "", `{"table":[[60,"sea"]]}`, `a value must be a number, a string or null, not [[60`},
		{"a wrong type", "POST", "/consensus", "", `{"features":[60,"sea"],"quorum":"two"}`, `"detail":"quorum cannot be a JSON string"`},
		{"values in the URL", "POST", "/consensus?Age=60", "", "", `"label":"yes"`},
		{"a setting in the URL", "POST", "/consensus?quorum=2", "", `{"Age":60}`, `"error":"only 1 voted, but the quorum is 2`},
		{"a setting in the URL", "POST", "/consensus?method=soft", "", `{"Age":60}`, `"method":"soft"`},
		{"a column like a setting", "GET", "/consensus?Age=60&method=sea", "", "", `Send the values as JSON: {\"features\": {\"method\": ...}}`},
		{"infinity", "GET", "/predict?Age=inf", "", "", `"abstain":"nobody knows the age"`},
		{"infinity", "POST", "/predict", "", `{"Age": -Infinity}`, `"abstain":"nobody knows the age"`},
		{"a gap", "POST", "/predict", "", `[[60,"sea"],[null,"sea"],[20,"sea"]]`, `"probabilities":[[0.25,0.75],null,[1,0]]`},
		{"a gap", "POST", "/consensus", "", `[[60,"sea"],[null,"sea"]]`, `"status":"unsure"`},
	} {
		if _, got := ask(t, n, c.method, c.path, c.body, "Content-Type: "+c.kind); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s %s %s:\ngot  %s\nwant %s", c.about, c.method, c.path, c.body, got, c.want)
		}
	}
}

func TestOpenInference(t *testing.T) { simulation.Run(t, testOpenInference) }

func testOpenInference(t *simulation.T) {
	n := start(t, node.Config{Name: "ana"})
	const inputs = `"inputs":[{"name":"Age","shape":[2],"datatype":"FP64","data":[60,null]}]`
	for _, model := range []string{"ana", "consensus"} {
		_, got := ask(t, n, "POST", "/v2/models/"+model+"/infer", `{`+inputs+`}`)
		if !strings.Contains(got, `"data":["yes",""]`) || strings.Contains(got, "null") {
			t.Errorf("%s: %s", model, got)
		}
		_, got = ask(t, n, "POST", "/v2/models/"+model+"/infer", `{`+inputs+`,"outputs":[{"name":"predict"}]}`)
		if !strings.HasSuffix(got, `"outputs":[{"name":"predict","shape":[2,1],"datatype":"BYTES","data":["yes",""]}]}`+"\n") {
			t.Errorf("%s, one output: %s", model, got)
		}
	}
	_, got := ask(t, n, "POST", "/v2/models/ana/infer", `{`+inputs+`}`, "Inference-Header-Content-Length: 80")
	if !strings.Contains(got, "binary_data=False") {
		t.Errorf("tritonclient as it is: %s", got)
	}
}

func TestResponseStatusAndContentType(t *testing.T) {
	simulation.Run(t, testResponseStatusAndContentType)
}

func testResponseStatusAndContentType(t *simulation.T) {
	root := t.Local.Machine.Home
	ana := start(t, node.Config{Name: "ana"})
	link := nodetest.Link(t, ana)
	start(t, node.Config{Name: "bo", Join: []identity.Link{link}})
	must.NoError(t, os.Rename(filepath.Join(root, "nodes", "ana"), filepath.Join(root, "gone"))) // ana cannot write down the new token
	password := nodetest.Password(ana)
	for _, c := range []struct {
		method, path, accept string
		status               int
		kind                 string
	}{
		{"GET", "/predict?Age=60", "*/*", 200, "application/json"},
		{"GET", "/predict", "*/*", 400, "application/problem+json"},
		{"GET", "/predictions", "*/*", 404, "application/problem+json"},
		{"GET", "/predictions", "text/html,*/*", 404, "text/plain"},
		{"GET", "/", "*/*", 200, "text/html"},
		{"GET", "/style.css", "text/css", 200, "text/css"},
		{"POST", "/", "*/*", 404, "application/problem+json"},
		{"PUT", "/predict", "*/*", 405, "application/problem+json"},
		{"POST", "/members/nobody/remove", "*/*", 400, "application/problem+json"},
		{"POST", "/members/bo/remove", "*/*", 500, "application/problem+json"},
	} {
		resp, got := ask(t, ana, c.method, c.path, "", "Accept: "+c.accept, "Authorization: Bearer "+password)
		kind, _, _ := strings.Cut(resp.Header.Get("Content-Type"), ";")
		if resp.StatusCode != c.status || kind != c.kind {
			t.Errorf("%s %s: %s, %s: %.300s", c.method, c.path, resp.Status, kind, got)
		}
		var p api.Problem
		if kind == "application/problem+json" && (json.Unmarshal([]byte(got), &p) != nil || p.Detail == "" || p.Detail != p.Err || p.Status != c.status) {
			t.Errorf("%s %s: %s", c.method, c.path, got)
		}
	}
}

func TestCORSAllowsOnlyConfiguredOrigins(t *testing.T) {
	simulation.Run(t, testCORSAllowsOnlyConfiguredOrigins)
}

func testCORSAllowsOnlyConfiguredOrigins(t *simulation.T) {
	const site = "https://ana.github.io"
	for _, c := range []struct {
		allowed []string
		origin  string
		want    string
	}{{nil, site, ""}, {[]string{site + "/"}, site, site}, {[]string{site}, "https://evil.example", ""}, {[]string{"*"}, site, site}} {
		n := start(t, node.Config{Origins: c.allowed})
		before, _ := ask(t, n, "OPTIONS", "/consensus", "", "Origin: "+c.origin, "Access-Control-Request-Headers: content-type")
		resp, _ := ask(t, n, "POST", "/consensus", `{"Age":60}`, "Origin: "+c.origin)
		got := resp.Header.Get("Access-Control-Allow-Origin")
		if got != c.want || before.Header.Get("Access-Control-Allow-Origin") != c.want || (before.StatusCode == 204) != (c.want != "") {
			t.Errorf("%q asks, %q may: got %q, and before that %s", c.origin, c.allowed, got, before.Status)
		}
	}
}

func TestCORSAllowsNgrokSkipWarningHeader(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		n := start(t, node.Config{Origins: []string{"*"}})
		preflight, _ := ask(t, n, "OPTIONS", "/consensus", "", "Origin: https://ana.github.io")
		allowed := strings.ToLower(preflight.Header.Get("Access-Control-Allow-Headers"))
		if allowed != "content-type, ngrok-skip-browser-warning" { // and never the password
			t.Errorf("a page may send %q", allowed)
		}
	})
}
