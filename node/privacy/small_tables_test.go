package privacy_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/tests/simulation"
)

func TestMostlyEmptyColumnRevealsNoValue(t *testing.T) {
	simulation.Run(t, testMostlyEmptyColumnRevealsNoValue)
}

func testMostlyEmptyColumnRevealsNoValue(t *simulation.T) {
	rows := ""
	for row := range strings.Lines(patients(1, 200)) {
		cells := strings.Split(row, ",")
		cells[3] = ""
		rows += strings.Join(cells, ",")
	}
	for _, pulse := range []int{7300, 7700, 8100} {
		rows += fmt.Sprintf("70.5,1980-01-01,Dr Adams,%d,well\n", pulse)
	}
	ana := start(t, lab(t, "ana", rows))
	bo := newWitness(t, ana)
	ana.waitUntilMeasured()
	all := probe(ana) + ana.stranger("GET /predict?pulse=1e9") + bo.askAll() + ana.asOwner("GET /privacy")
	has(t, all, "pulse 1000000000 is far outside", "no range")
	lacks(t, all, `[^.\w:](7300|7700|8100)\b`)
}

func TestThreeRowTableRevealsNoValue(t *testing.T) {
	simulation.Run(t, testThreeRowTableRevealsNoValue)
}

func testThreeRowTableRevealsNoValue(t *simulation.T) {
	const rows = "7300,1931-01-01,Dr Xu,5100,ill\n7700,1932-01-01,Dr Xu,5500,well\n8100,1933-01-01,Dr Yew,5900,well\n"
	ana := start(t, lab(t, "ana", rows))
	bo := newWitness(t, ana)
	ana.waitUntilMeasured()
	all := probe(ana) + ana.stranger("GET /predict?born=soon&weight=7000") + bo.askAll() + ana.asOwner("GET /privacy")
	has(t, all, "is far outside", "must be a date, such as", `"rows":3`)
	lacks(t, all, `[^.\w:](7300|7700|8100|5100|5500|5900)\b|193[0-3]-|-1[34]\d\d\d\b|Dr Xu|Dr Yew`)
}

func TestLabelledRowsGoWithoutDroppedColumns(t *testing.T) {
	simulation.Run(t, testLabelledRowsGoWithoutDroppedColumns)
}

func testLabelledRowsGoWithoutDroppedColumns(t *simulation.T) {
	config := lab(t, "ana", patients(1, 60))
	yesterday := start(t, config)
	has(t, yesterday.asOwner(`POST /labels/table {"csv": "Full name,weight,diagnosis\nZebulon,61,well\n"}`), "200")
	must.NoError(t, yesterday.Close())

	config.Drop = []string{"full_name"}
	ana := start(t, config)
	has(t, ana.asOwner(`POST /labels/table {"csv": "Full name,weight,diagnosis\nQuillfeather,99,ill\n"}`), "200")
	has(t, ana.asOwner("POST /labels/share"), "200")
	member := newWitness(t, ana).askAll()
	has(t, member, `{"weight":61}`, `{"weight":99}`)
	lacks(t, member, secrets)
	kept, err := os.ReadFile(filepath.Join(config.StateRoot, "ana", "labels.jsonl"))
	must.NoError(t, err)
	has(t, string(kept), "Zebulon") // what was stored stays whole
	lacks(t, string(kept), "Quillfeather")
}

func TestEvaluationIncludesMinimumReportableCount(t *testing.T) {
	simulation.Run(t, testEvaluationIncludesMinimumReportableCount)
}

func testEvaluationIncludesMinimumReportableCount(t *simulation.T) {
	config := lab(t, "ana", patients(1, 60))
	config.MinRows, config.Groups = 20, nil
	ana := start(t, config)
	has(t, ana.asOwner("GET /evaluate"), `"least":20`)
	has(t, ana.asOwner(`POST /evaluate {"csv": "weight,diagnosis\n61,well\n"}`), `"least":20`)
}
