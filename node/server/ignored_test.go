package server_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"caucus/node"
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
		resp, text := ask(t, n, method, path, c.body)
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
