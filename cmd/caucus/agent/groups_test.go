package agent_test

import (
	"fmt"
	"strings"
	"testing"

	"caucus/node/api"
	"caucus/tests/simulation"
)

// flats has a price that follows from the area. Ten flats have a rare agent, and are the largest.
func flats() []string {
	lines := []string{"area,floor,agent,price"}
	for i := range 300 {
		area, agent := 30+i*37%70, []string{"Adams", "Brown"}[i%2]
		if i%30 == 7 {
			area, agent = 200+i/30, "Zyxwell"
		}
		lines = append(lines, fmt.Sprintf("%d,%d,%s,%d", area, i*13%9, agent, 1000*area+i*7919%5000))
	}
	return lines
}

func TestStricterGroupsHoldAtOnce(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newPerson(t, "ana")
		table := ana.write("flats.csv", flats())
		ana.serve(table, "--model=linear", "--lend")
		ana.has(ana.send("GET /card?told", ""), "Zyxwell", `"max":210,`)
		ana.want(200, "", "GET /export", "")

		ana.want(200, "Retrain it", "PATCH /settings", `{"groups":20}`)
		told := ana.send("GET /card?told", "") + ana.send("GET /consensus?area=1e9&floor=1&agent=Adams", "")
		if strings.Contains(told, "Zyxwell") || strings.Contains(told, `"max":210,`) || strings.Contains(told, "to 210") {
			t.Errorf("others still see ten rows: %s", told)
		}
		for _, request := range []string{"GET /export", "GET /pack"} {
			if reply := ana.send(request, ""); strings.HasPrefix(reply, "200") || !strings.Contains(reply, "Retrain it") {
				t.Errorf("%s: %.300s", request, reply)
			}
		}

		ana.Stop()
		ana.serve()
		ana.want(200, "", "GET /export", "")
		if card := ana.send("GET /card", ""); strings.Contains(card, "Zyxwell") {
			t.Errorf("the new model knows the rare agent: %s", card)
		}
	})
}

func TestNoIntervalWithoutKeyFeature(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newPerson(t, "ana")
		ana.serve(ana.write("flats.csv", flats()), "--model=linear")
		for row, isMeasured := range map[string]bool{
			"area=50&floor=2&agent=Adams": true,
			"area=50&agent=Adams":         true,
			"floor=2&agent=Adams":         false,
		} {
			for _, route := range []string{"/predict", "/consensus"} {
				if reply := ana.want(200, "", "GET "+route+"?"+row, ""); strings.Contains(reply, `"interval"`) != isMeasured {
					t.Errorf("%s?%s: %s", route, row, reply)
				}
			}
		}
		const rows = `{"instances": [[50, 2, "Adams"], [60, 1, "Brown"], [null, 2, "Adams"]]}`
		results := replyOf[api.Batch](ana, "POST /consensus", rows).Results
		if results[0].Interval == nil || results[2].Interval != nil || results[2].Clear {
			t.Errorf("a batch with one gap gives %+v", results)
		}
	})
}
