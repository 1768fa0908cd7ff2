package server_test

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/node"
	"caucus/tests/simulation"
)

func TestOpenAPIDescribesEverything(t *testing.T) { simulation.Run(t, testOpenAPIDescribesEverything) }

func testOpenAPIDescribesEverything(t *simulation.T) {
	_, text := ask(t, start(t, node.Config{}), "GET", "/openapi.json", "")
	type described struct{ Name, Description string }
	var document struct {
		Paths map[string]map[string]struct {
			OperationID string
			Tags        []string
			Parameters  []described
			RequestBody json.RawMessage
		}
		Components struct {
			Schemas map[string]struct{ Properties map[string]described }
		}
	}
	must.NoError(t, json.Unmarshal([]byte(text), &document))
	if _, ok := document.Components.Schemas["ApiVote"].Properties["knows"]; !ok || document.Paths["/labels"] == nil {
		t.Fatalf("the document lacks a known field or an add-on's route: %.500s", text)
	}
	for name, schema := range document.Components.Schemas {
		for field, property := range schema.Properties {
			if property.Description == "" {
				t.Errorf("%s.%s has no description tag", name, field)
			}
		}
	}
	isTaken := map[string]bool{"": true}
	for path, operations := range document.Paths {
		for method, operation := range operations {
			if isTaken[operation.OperationID] || len(operation.Tags) != 1 {
				t.Errorf("%s %s has the id %q and the tags %q", method, path, operation.OperationID, operation.Tags)
			}
			isTaken[operation.OperationID] = true
			for _, p := range operation.Parameters {
				if p.Description == "" {
					t.Errorf("%s %s: the parameter %s has no description", method, path, p.Name)
				}
			}
		}
	}
	for _, path := range []string{"/predict", "/consensus"} {
		if body := string(document.Paths[path]["post"].RequestBody); !strings.Contains(body, `{"Age":29,"method":"air"}`) {
			t.Errorf("the example of POST %s lacks the model's own features: %s", path, body)
		}
	}
}

// A route without Doc is missing from the document, so this test looks at the source.
func TestEveryRouteIsDocumented(t *testing.T) {
	unlisted := []string{"/docs", "/docs/*file", "/openapi.json", "/metrics", "/events", "/events/public", "/batch/:name", "/sheets/:name", "/privacy/page", "/gossip", "/hand-out"}
	route := regexp.MustCompile(`\.Route\("\w+ (\S+)".*`)
	err := filepath.WalkDir("..", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		for _, match := range route.FindAllStringSubmatch(string(source), -1) {
			if !strings.Contains(match[0], ".Doc(") && !slices.Contains(unlisted, match[1]) {
				t.Errorf("%s: the route %s has no Doc", path, match[1])
			}
		}
		return err
	})
	must.NoError(t, err)
}

func TestJSONIsReadableInATerminal(t *testing.T) { simulation.Run(t, testJSONIsReadableInATerminal) }

func testJSONIsReadableInATerminal(t *simulation.T) {
	n := start(t, node.Config{})
	for _, c := range []struct{ method, path, body, accept, contentType, want string }{
		{"GET", "/predict", "", "", "application/problem+json", "try ?Age=29&method=air"},
		{"GET", "/<b>", "", "", "application/problem+json", "/<b>"},
		{"GET", "/v2/models/<b>", "", "", "application/json", "<b>"},
		{"POST", "/consensus", `{"features":{"Age":60,"method":"<R&D>"},"why":true}`, "", "application/json", `"value":"<R&D>"`},
		{"POST", "/consensus", `{"features":{"Age":60,"method":"<R&D>"},"why":true}`, "text/event-stream", "text/event-stream", `"value":"<R&D>"`},
	} {
		resp, got := ask(t, n, c.method, c.path, c.body, "Accept: "+c.accept)
		if !strings.Contains(got, c.want) || !strings.HasSuffix(got, "\n") {
			t.Errorf("%s %s: got %q, want %s and a final newline", c.method, c.path, got, c.want)
		}
		if h := resp.Header; !strings.HasPrefix(h.Get("Content-Type"), c.contentType) || h.Get("X-Content-Type-Options") != "nosniff" {
			t.Errorf("%s %s: a browser could take the reply for HTML: %v", c.method, c.path, h)
		}
	}
}
