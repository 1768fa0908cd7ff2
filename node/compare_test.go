package node_test

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"caucus/node/api"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

// flats makes up 80 flats. write gets their area, heating and rent, and returns a line.
func flats(seed uint64, names string, write func(area float64, heating int, rent float64) string) string {
	random, csv := rand.New(rand.NewPCG(seed, 1)), names+"\n"
	for range 80 {
		area, heating := float64(30+random.IntN(90)), random.IntN(3)
		rent := 200 + 9*area + 60*float64(heating) + 30*random.NormFloat64()
		csv += fmt.Sprintf("%d,%s\n", 1950+random.IntN(70), write(area, heating, rent))
	}
	return csv
}

func TestDataMismatchesAreReportedToBothNodes(t *testing.T) {
	t.Parallel()
	const names, whole = "built,area,heating,rent", "built=1990&area=70&heating=gas"
	usual := func(area float64, heating int, rent float64) string {
		return fmt.Sprintf("%.0f,%s,%.3f", area, []string{"gas", "oil", "wood"}[heating], rent)
	}
	for name, c := range map[string]struct {
		names, want, untouched string
		write                  func(float64, int, float64) string
	}{
		"nothing": {names, "", "", usual},
		"surely a unit": {
			names, "does not vote here: area is from", "",
			func(area float64, heating int, rent float64) string { return usual(10.76*area, heating, rent) },
		},
		"perhaps a unit": {
			names, "area: ", "built=1990&heating=gas",
			func(area float64, heating int, rent float64) string { return usual(2.2*area, heating, rent) },
		},
		"a name": {"built,size,heating,rent", "use one name", whole + "&size=70", usual},
		"words": {
			names, "use the same values", "built=1990&area=70",
			func(area float64, heating int, rent float64) string {
				return fmt.Sprintf("%.0f,%c,%.3f", area, "GOW"[heating], rent)
			},
		},
		"a logarithm": {
			names, "log-transformed", "",
			func(area float64, heating int, rent float64) string { return usual(area, heating, math.Log(rent)) },
		},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			nodes := runAll(t, t.TempDir(), owner(t, "ana", flats(1, names, usual)), owner(t, "bo", flats(2, c.names, c.write)))
			check := func(where, got, want string) {
				if want == "" && got != "" || want != "" && strings.Count(got, want) != 1 {
					t.Errorf("%s: got %q, want %q", where, got, want)
				}
			}
			for _, n := range nodes {
				comparison, err := clientOf(n).Compare(t.Context())
				found, doctor := "", ""
				for _, d := range comparison.Differences {
					found += d.Text
				}
				findings, _ := clientOf(n).Doctor(t.Context())
				for _, f := range findings {
					if strings.Contains(f.Do, "caucus compare") {
						doctor += f.What
					}
				}
				check(fmt.Sprint("compare ", err), found, c.want)
				check("doctor", doctor, c.want)
			}
			var answer api.Consensus
			_ = json.Unmarshal([]byte(get(nodes[0], "/consensus?wait=all&timeout=1m&for=anyone&"+whole, nodetest.Password(nodes[0].Node))), &answer)
			check("the answer", strings.Join(answer.Notes, " "), c.want)
			if c.untouched != "" {
				check("another answer", strings.Join(reply(t, nodes[0], c.untouched+"&for=anyone").Notes, " "), "")
			}
		})
	}
}

func TestMismatchNotesHideRareCategoriesAndExactValues(t *testing.T) {
	simulation.Run(t, testMismatchNotesHideRareCategoriesAndExactValues)
}

func testMismatchNotesHideRareCategoriesAndExactValues(t *simulation.T) {
	ana := flats(1, "built,area,heating,rent", func(area float64, heating int, rent float64) string {
		return fmt.Sprintf("%.0f,%s,%.0f", area, []string{"gas", "oil", "wood"}[heating], rent)
	}) + "1990,123.456,peat,1300\n"
	bo := flats(2, "built,area,heating,rent", func(area float64, heating int, rent float64) string {
		return fmt.Sprintf("%.0f,%d,%.0f", 3.28*area, heating, rent)
	})
	n := runAll(t, t.TempDir(), owner(t, "ana", ana), owner(t, "bo", bo))[0]
	got := get(n, "/consensus?area=70&heating=gas")
	if !strings.Contains(got, "If the units differ") || !strings.Contains(got, "numeric in the other") ||
		strings.Contains(got, "peat") || strings.Contains(got, "123.4") {
		t.Error(got)
	}
	if got := get(n, "/compare"); !strings.Contains(got, "needs the password") {
		t.Error(got)
	}
}
