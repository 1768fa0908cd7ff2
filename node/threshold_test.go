package node_test

import (
	"fmt"
	"strings"
	"testing"

	"caucus/node/api"
	"caucus/tests/simulation"
)

func TestThresholdsInRequests(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		table := "threshold,late\n" // a third of the rows with the value 1 are late, and no others
		for i := range 240 {
			table += fmt.Sprintf("%d,%t\n", i%2, i%6 == 1)
		}
		ana := run(t, t.TempDir(), owner(t, "ana", table))
		password := clientOf(ana).Password
		const usual, rare = `200  {"prediction":0`, `200  {"prediction":1`
		for _, c := range []struct{ query, body, password, start, text string }{
			{"", `{"features": [1], "threshold": {"true": 0.1}}`, "", rare, "threshold overrules"},
			{"", `{"instances": [[1]], "threshold": {"true": 0.1}}`, "", "200", `"label":"true"`},
			{"", `{"features": [1], "threshold": "balanced"}`, password, rare, ""},
			{"", `{"features": [1], "threshold": "balanced"}`, "", "401", "needs the password"},
			{"", `{"features": [1], "threshold": 0.1}`, "", usual, "threshold is ignored"},
			{"", `{"features": [1], "threshold": {"low": 0.1}}`, "", usual, "has no class"},
			{"", `{"features": [1], "threshold": {"true": 10}}`, "", usual, "at most 1"},
			{"", `{"threshold": 1}`, "", usual, `"counted":1`},
			{"?threshold=1", "", "", usual, `"counted":1`},
		} {
			got := crowd(ana, 1, "/consensus"+c.query, c.body, c.password)[0]
			if !strings.HasPrefix(got, c.start) || !strings.Contains(got, c.text) {
				t.Errorf("%s%s: %s", c.query, c.body, got)
			}
		}
		e, err := clientOf(ana).Scoreboard(t.Context(), api.Options{Threshold: api.Threshold{IsBalanced: true}})
		if err != nil || !strings.Contains(fmt.Sprint(e.Notes), "balanced accuracy is 80%") || !strings.HasPrefix(e.Verdict, "A decision threshold") {
			t.Errorf("%v: %s %q", err, e.Verdict, e.Notes)
		}
	})
}
