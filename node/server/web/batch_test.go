//go:build full

package web_test

import (
	"encoding/csv"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"caucus"
	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/node"
)

// predictedByCLI returns the output of "caucus consensus FILE", for a client without the password.
func predictedByCLI(t *testing.T, n *node.Node, path string) string {
	t.Helper()
	programs, err := programFolder()
	must.NoError(t, err)
	cmd := exec.CommandContext(t.Context(), filepath.Join(programs, "caucus"), "consensus", path, "--node", n.URL())
	cmd.Env = append(os.Environ(), "CAUCUS_STATE_DIR="+t.TempDir())
	var notes strings.Builder
	cmd.Stderr = &notes
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err, &notes)
	}
	return string(out)
}

func TestGuestGetsTheOutputOfTheCLI(t *testing.T) {
	var rows strings.Builder
	for i := range 13_000 {
		fmt.Fprintf(&rows, "%.1f,3,%.1f,%.1f\n", 4.5+float64(i%31)/10, 1+float64(i%60)/10, 0.1+float64(i%25)/10)
	}
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	n := startNode(t, node.Config{Name: "ana", Version: caucus.Version, Model: trained(t, dataset.Iris(), "tree")}, nil)
	startNode(t, node.Config{Name: "bo", Model: trained(t, dataset.Iris(), "linear")}, []*node.Node{n})
	p := open(t, n.URL())
	p.see("#node", "Team of 2")
	for name, text := range map[string]string{
		"headerless": rows.String(),
		"titled":     "Flowers of May\n\nsepal_length,sepal_width,petal_length,petal_width\n" + rows.String(),
	} {
		path := write(t, filepath.Join(t.TempDir(), name+".csv"), text)
		p.sendFile(path, "#file-predict")
		p.see("#scored .headline", "13,000 rows")
		if got, want := p.download("#download-plain", name+"-answers.csv"), predictedByCLI(t, n, path); got != want {
			t.Errorf("the download for %s.csv has %d bytes, and the CLI's output %d:\n%.200s\n%.200s", name, len(got), len(want), got, want)
		}
	}
	p.clean()
}

// downloadedColumns returns the cells of the tab's download by the names of their columns.
func (p *page) downloadedColumns() map[string][]string {
	p.t.Helper()
	lines, err := csv.NewReader(strings.NewReader(p.download("#download", "rows-answers.csv"))).ReadAll()
	must.NoError(p.t, err)
	columns := map[string][]string{}
	for _, line := range lines[1:] {
		for i, name := range lines[0] {
			columns[name] = append(columns[name], line[i])
		}
	}
	return columns
}

func TestDownloadHasWhatTheTabShows(t *testing.T) {
	p := open(t, flowers(t)[0].WebUILink())
	p.see("#node", "Team of 3")
	p.predictFile("plant,sepal_length,sepal_width,petal_length,petal_width\n\"small,\n\"\"blue\"\"\",,,1.4,0.2\nbetween,,,4.9,1.65\n")
	p.see("#scored .headline", "1 with low confidence")
	p.look("batch")
	got := p.downloadedColumns()
	for i, cell := range got["probability"] {
		probability, _ := strconv.ParseFloat(cell, 64)
		shown := fmt.Sprintf("#first-rows tbody tr:nth-child(%d)", i+1)
		p.wait(fmt.Sprintf(`Math.abs(parseInt(document.querySelector("%s td:nth-child(3)").textContent) - %v) <= 0.55`, shown, 100*probability))
		p.wait(fmt.Sprintf(`document.querySelector("%s td:nth-child(4)").textContent === %q`, shown, got["check"][i]))
	}
	if !slices.Equal(got["plant"], []string{"small,\n\"blue\"", "between"}) || got["check"][0] != "" || got["check"][1] == "" {
		t.Errorf("the download has %q", got)
	}

	p = open(t, startNodes(t, houses(t), 1)[0].WebUILink())
	p.predictFile("area,year\n100,1960\n")
	p.see("#scored .headline", "1 row")
	got = p.downloadedColumns()
	var numbers []float64
	for _, name := range []string{"interval_low", "prediction", "interval_high"} {
		x, err := strconv.ParseFloat(got[name][0], 64)
		if err != nil {
			t.Fatalf("the download has %q", got)
		}
		numbers = append(numbers, x)
	}
	if !slices.IsSorted(numbers) || numbers[0] == numbers[2] {
		t.Errorf("the interval and the prediction are %v", numbers)
	}
}

func TestBatchOffersSheetsAndTellsAGuestOfThePassword(t *testing.T) {
	book := excelize.NewFile()
	book.SetSheetName("Sheet1", "May")
	book.NewSheet("June")
	for sheet, petal := range map[string]float64{"May": 1.4, "June": 6} {
		book.SetSheetRow(sheet, "A1", &[]any{"sepal_length", "sepal_width", "petal_length", "petal_width"})
		for row := 2; row < 9; row++ {
			book.SetSheetRow(sheet, fmt.Sprint("A", row), &[]any{4.6 + petal/3, 3.2, petal, petal/2.2 - 0.4})
		}
	}
	path := filepath.Join(t.TempDir(), "garden.xlsx")
	must.NoError(t, book.SaveAs(path))
	n := startNodes(t, dataset.Iris(), 1)[0]
	p := open(t, n.WebUILink())
	p.dropPath(path)
	p.wait(texts("#file-sheet option") + ` === "June,May" && document.getElementById("file-sheet").value === "May"`)
	p.pick("#file-sheet", "June")
	p.click("#file-predict")
	p.see("#first-rows", "virginica")
	p.look("sheets")
	p.pick("#file-sheet", "May")
	p.click("#file-predict")
	p.see("#first-rows", "setosa")
	p.clean()

	guest := open(t, n.URL())
	guest.sendFile(path, "#file-predict")
	guest.see("#scored", "needs the node's password")
	guest.drop(strings.Repeat("1,2,3,4\n", 4<<20+1))
	guest.see("#file-tab", "A file over 32 MB needs the node’s password.")
	guest.holds(`document.getElementById("file-predict").disabled`)
}

func TestFileThatHasChangedIsNotSent(t *testing.T) {
	p := open(t, startNodes(t, dataset.Iris(), 1)[0].WebUILink())
	path := p.file("sepal_length,sepal_width,petal_length,petal_width\n,,1.4,0.2\n")
	p.sendFile(path, "#file-predict")
	p.see("#scored .headline", "1 row")
	must.NoError(t, os.Remove(path))
	p.click("#file-predict")
	p.see("#scored", "Choose it again")
}
