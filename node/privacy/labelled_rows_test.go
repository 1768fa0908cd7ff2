package privacy_test

import (
	"fmt"
	"strings"
	"testing"

	"caucus/tests/simulation"
)

func TestLabelsForAnotherTargetAreIgnored(t *testing.T) {
	simulation.Run(t, testLabelsForAnotherTargetAreIgnored)
}

func testLabelsForAnotherTargetAreIgnored(t *simulation.T) {
	config := lab(t, "bo", patients(2, 60))
	config.LabelsFrom = []string{"members"}
	bo := start(t, config)

	config = lab(t, "ana", patients(1, 60))
	config.Model = learning(t, "ana", strings.Replace(header, "diagnosis", "mood", 1)+patients(1, 60), "mood").Model
	ana := start(t, config, bo)
	has(t, ana.asOwner(`POST /labels/table {"csv": "weight,mood\n61,ill\n99,well\n"}`), "200")
	has(t, ana.asOwner("POST /labels/share"), "200")

	cy := start(t, lab(t, "cy", patients(3, 60)), bo) // cy joins later, with the same task
	has(t, cy.asOwner(`POST /labels/table {"csv": "weight,diagnosis\n62,well\n"}`), "200")
	has(t, cy.asOwner("POST /labels/share"), "200")
	eventually(t, `"cy":1`, func() any { return bo.asOwner("GET /labels") })
	eventually(t, `"labels":1,`, func() any { return bo.asOwner("GET /weights") })
	lacks(t, bo.asOwner("GET /labels"), "ana")
}

func TestFewWideLabelledRowsDoNotDisableOthers(t *testing.T) {
	simulation.Run(t, testFewWideLabelledRowsDoNotDisableOthers)
}

func testFewWideLabelledRowsDoNotDisableOthers(t *simulation.T) {
	config := lab(t, "bo", patients(2, 60))
	config.LabelsFrom = []string{"ana"}
	bo := start(t, config)
	ana := start(t, lab(t, "ana", patients(1, 60)), bo)
	for row := range 3 {
		cells := ""
		for j := range 900 {
			cells += fmt.Sprintf(`, "c%d_%d": 1`, row, j)
		}
		has(t, ana.asOwner(`POST /labels [{"label": "ill", "features": {"weight": 99`+cells+`}}]`), "200")
	}
	has(t, ana.asOwner("POST /labels/share"), "200")
	has(t, bo.asOwner(fmt.Sprintf(`POST /labels/table {"csv": %q}`, header+patients(3, 1000))), "200")
	eventually(t, `"used":1003`, func() any { return bo.asOwner("GET /labels") })
	ana.Close() // ana's leaving makes bo run the exam again
	eventually(t, `"labels":100`, func() any { return bo.asOwner("GET /weights") })
}
