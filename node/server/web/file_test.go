//go:build full

package web_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"caucus/internal/must"
	"caucus/ml/dataset"
)

// The node reads the file for the page, so it may have a title, decimal commas and a total below it.
func TestExcelStyleCSVIsPredictedInItsFormat(t *testing.T) {
	var csv strings.Builder
	csv.WriteString("\ufeffFlowers of May;;;;\r\nplant;sepal_length;sepal_width;petal_length;petal_width\r\n")
	for i := range 40 {
		fmt.Fprintf(&csv, "no. %d;;;%d,5;0,%d\r\n", i, 1+i%5, 2+i%5)
	}
	csv.WriteString("Total;;;140;\r\n")
	p := open(t, startNodes(t, dataset.Iris(), 2)[0].WebUILink())
	p.predictFile(csv.String())
	p.see("#scored .headline", "40 rows: ")
	p.wait(`/^1setosa\d+%.*no. 01,50,2$/.test(document.querySelector("#first-rows tbody tr").textContent)`)
	if answers := p.download("#download", "rows-answers.csv"); !strings.HasPrefix(answers, "\ufeffplant;sepal_length;sepal_width;petal_length;petal_width;prediction;") || !strings.Contains(answers, "no. 0;;;1,5;0,2;setosa;") {
		t.Errorf("the answers are %.200s", answers)
	}
	p.clean()
}

func TestOtherEncodingIsRefusedForOwnerAndGuest(t *testing.T) {
	n := startNodes(t, dataset.Iris(), 1)[0]
	for name, link := range map[string]string{"owner": n.WebUILink(), "guest": n.URL()} {
		t.Run(name, func(t *testing.T) {
			p := open(t, link)
			p.predictFile("town,petal_length\nBonn,1.4\nK\xf6ln,4.5\n")
			p.see("#scored", `ine 3 is not UTF-8. In Excel, save the file as "CSV UTF-8"`)
		})
	}
}

func TestDownloadSpellsIrisAsTheOwnTable(t *testing.T) {
	own := dataset.Iris()
	own.Spelling.Classes = map[string]string{"setosa": "Iris-setosa"}
	p := open(t, startNodes(t, own, 1)[0].WebUILink())
	p.predictFile("sepal_length,sepal_width,petal_length,petal_width\n,,1.4,0.2\n")
	p.see("#first-rows tbody tr", "Iris-setosa")
	if answers := p.download("#download", "rows-answers.csv"); !strings.Contains(answers, "1.4,0.2,Iris-setosa,") {
		t.Errorf("the answers are %.200s", answers)
	}
	p.clean()
}

func TestBatchRefusesAbsentKeyFeatures(t *testing.T) {
	p := open(t, flowers(t)[0].WebUILink())
	p.predictFile("petal_length,petal_width\n1.4,0.2\n4.9,1.65\n")
	p.see("#scored", "lacks columns that the model needs: sepal_length, sepal_width")
	p.wait(onScreen("#scored"))
}

// The empty columns are missing on purpose.
func TestBatchShowsUncertainRows(t *testing.T) {
	p := open(t, flowers(t)[0].WebUILink())
	p.predictFile("plant,sepal_length,sepal_width,petal_length,petal_width\n" + strings.Repeat("small,,,1.4,0.2\n", 5001) + "between,,,4.9,1.65\n") // the last row goes into a second request
	p.see("#scored .headline", "5,001 confident, 1 with low confidence")
	p.seeNoFlag()
	p.wait(`/^5,002.* predicts .*between/.test(document.querySelector("#doubts tbody").textContent)`)
	p.wait(`document.querySelectorAll("#first-rows tbody tr").length === 10`)

	// These columns are named like the output's, and the least confident row comes after ten other doubts.
	p.predictFile("sepal_length,sepal_width,petal_length,petal_width,prediction,agreement\n" + strings.Repeat(",,4.9,1.65,old,0\n", 11) + ",,1e9,1e9,last,0\n")
	p.see("#scored .headline", "12 with low confidence")
	p.wait(`/^1v[a-z]+\d+%.*old0$/.test(document.querySelector("#first-rows tbody tr").textContent)`)
	p.see("#doubts tbody tr", "12no prediction–nobody voted")
	p.see("#scored", "did not vote on 1 row")
	p.clean()
}

func TestAnEditedFileCanBeChosenAgain(t *testing.T) {
	p := open(t, flowers(t)[0].WebUILink())
	p.ready()
	const header = "sepal_length,sepal_width,petal_length,petal_width,species\n"
	path := filepath.Join(t.TempDir(), "edited.csv")
	for field, result := range map[string]string{"file": "#scored", "test": "#tested"} {
		p.click("#to-" + field)
		if field == "test" {
			p.click("#test-title")
		}
		for _, rows := range []int{7, 3} {
			p.pressAndChoose("#"+field+"-table", write(t, path, header+strings.Repeat(",,1.45,,setosa\n", rows)))
			p.wait(fmt.Sprintf(`!document.querySelector(%q).textContent`, result))
			p.pressWhenReady(map[string]string{"file": "#file-predict", "test": "#test-evaluate"}[field], "edited.csv")
			p.see(result, fmt.Sprint(rows, " rows"))
		}
	}
	p.clean()
}

func TestParquetFileIsPredictedAndEvaluated(t *testing.T) {
	type flower struct {
		SepalLength float64 `parquet:"sepal_length"`
		SepalWidth  float64 `parquet:"sepal_width"`
		PetalLength float64 `parquet:"petal_length"`
		PetalWidth  float64 `parquet:"petal_width"`
		Species     string  `parquet:"species"`
	}
	var file strings.Builder
	must.NoError(t, parquet.Write(&file, []flower{{5, 3.4, 1.4, 0.2, "setosa"}, {7, 3, 6, 2.2, "virginica"}, {4.8, 3.2, 1.3, 0.2, "setosa"}}))
	p := open(t, flowers(t)[0].WebUILink())
	p.predictFile(file.String())
	p.see("#scored .headline", "3 rows: ")
	p.see("#first-rows tbody tr:nth-child(2) td", "virginica")
	p.evaluateFile(file.String())
	p.see("#tested", "3 rows")
	p.clean()
}

func TestImageFolderIsPredictedAndEvaluated(t *testing.T) {
	skies := func(lighter int) string {
		folder := filepath.Join(t.TempDir(), "sky")
		for i := range 20 { // more than one question takes
			path := filepath.Join(folder, []string{"night", "day"}[i/10], fmt.Sprint(i, ".png"))
			write(t, path, shade(t, uint8(lighter+i*5+i/10*120), 40))
		}
		return folder
	}
	folder := skies(2)
	table, err := dataset.Open(skies(0), dataset.Options{})
	must.NoError(t, err)
	p := open(t, startNodes(t, table, 2)[0].WebUILink())
	p.click("#to-file")
	p.sendFile(folder, "#file-predict")
	p.see("#scored .headline", "20 rows: ")
	p.wait(`/^1day\d+%.*10.png/.test(document.querySelector("#first-rows tbody tr").textContent)`)
	answers := filepath.ToSlash(p.download("#download", "sky-answers.csv"))
	if !strings.Contains(answers, "\nsky/day/10.png,day,") || !strings.Contains(answers, "\nsky/night/9.png,night,") {
		t.Errorf("the answers are %s", answers)
	}
	p.click("#to-test")
	p.sendFile(folder, "#test-evaluate")
	p.see("#tested .matrix", "night")
	p.clean()
}
