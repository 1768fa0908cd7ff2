package server_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"

	"caucus/node"
	"caucus/node/api"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

func TestAnIgnoredOptionGetsANote(t *testing.T) { simulation.Run(t, testAnIgnoredOptionGetsANote) }

func testAnIgnoredOptionGetsANote(t *simulation.T) {
	n := start(t, node.Config{})
	const row = `{"features": {"Age": 29, "method": "air"}`
	for _, c := range []struct{ request, body, ignored string }{
		{"POST /consensus", row + `, "live": 1}`, "live"},
		{"POST /consensus", row + `, "weights": [1, 2]}`, "weights"},
		{"POST /consensus", row + `, "Patient": "no. 7"}`, "Patient"},
		{"POST /consensus", row + `, "quorom": 2}`, "quorom"},
		{"POST /consensus", `{"data": [[29, "air"]], "weights": "w.pt"}`, "weights"},
		{"POST /consensus", `{"Age": 29, "quorum": 2}`, "quorum"},
		{"POST /consensus?weights=b=0", row + `}`, "weights"},
		{"POST /predict", row + `, "live": 1}`, "live"},
		{"POST /consensus/table", `{"csv": "Age,method\n29,air", "live": 1}`, "live"},
		{"POST /consensus/table?sure=1", `{"csv": "Age,method\n29,air"}`, "sure"},
		{"POST /consensus/table", `{"csv": "Age,method\n29,air", "preview": 10}`, "preview"},
		{"POST /consensus/table", `{"csv": "Age,method\n29,air", "labels": [0, 1]}`, "labels"},
		{"POST /evaluate", `{"csv": "Age,Survived\n29,no", "for": 7}`, "for"},
		{"GET /consensus?Age=29&weights=b=0", "", "weights"},
		{"GET /consensus?features=29,air&quorom=2", "", "quorom"},
		{"GET /consensus?feature0=29&feature1=air&weights=b=0", "", "weights"},
		{"GET /consensus?feature0=29&feature1=air&feature2=1", "", "feature2"},

		{"GET /consensus?feature0=29&feature1=air&wait=all&here=true", "", ""},
		{"GET /consensus?features=29,air&for=me", "", ""},
		{"POST /consensus?quorum=1", row + `, "Live": true, "weights": null}`, ""},
		{"POST /consensus", `{"data": [[29, "air"]]}`, ""},
	} {
		method, path, _ := strings.Cut(c.request, " ")
		resp, text := ask(t, n, method, path, c.body, asOwner(n))
		var reply struct{ Notes []string }
		if err := json.Unmarshal([]byte(text), &reply); err != nil || resp.StatusCode != http.StatusOK {
			t.Errorf("%s %s: %s", c.request, c.body, text)
		}
		notes := strings.Join(reply.Notes, "\n")
		if strings.Contains(notes, c.ignored+`" was ignored`) != (c.ignored != "") {
			t.Errorf("%s %s: got the notes %q, want one about %q", c.request, c.body, notes, c.ignored)
		}
	}
	if resp, text := ask(t, n, "POST", "/consensus", row+`, "here": 1}`); resp.StatusCode != http.StatusBadRequest {
		t.Errorf("a mistake in here must not let the row leave: %s", text)
	}
}

func asOwner(n *node.Node) string {
	password := nodetest.Password(n)
	return "Authorization: Bearer " + password
}

// A new option passes this test by itself, unless it must join the strict ones.
func TestOnlyTheFirstAndThePrivacyOptionsRefuseAStrayValue(t *testing.T) {
	strict := []string{"csv", "members", "method", "quorum", "timeout", "wait", "here", "unlisted", "no_external"}
	simulation.Run(t, func(t *simulation.T) {
		n := start(t, node.Config{})
		for _, field := range reflect.VisibleFields(reflect.TypeFor[api.Table]()) {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			if name == "" || name == "-" {
				continue
			}
			want := http.StatusOK
			if slices.Contains(strict, name) {
				want = http.StatusBadRequest
			}
			for _, stray := range []string{"0.5", "[[1]]"} {
				body := fmt.Sprintf(`{"csv": "Age,method\n29,air", %q: %s}`, name, stray)
				if resp, text := ask(t, n, "POST", "/consensus/table", body); resp.StatusCode != want {
					t.Errorf("%s: got %s, want status %d", body, text, want)
				}
			}
		}
	})
}
