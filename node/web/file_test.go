package web_test

import (
	"fmt"
	"strings"
	"testing"

	"caucus/ml/dataset"
)

// The node reads the file for the page, so it may have a title, decimal commas and a total below it.
func TestAFileAsExcelSavesIt(t *testing.T) {
	var csv strings.Builder
	csv.WriteString("\ufeffFlowers of May;;\r\nplant;petal_length;petal_width\r\n")
	for i := range 40 {
		fmt.Fprintf(&csv, "no. %d;%d,5;0,%d\r\n", i, 1+i%5, 2+i%5)
	}
	csv.WriteString("Total;140;\r\n")
	p := open(t, startNodes(t, dataset.Iris(), 2)[0].PageLink())
	p.drop(csv.String())
	p.see("#scored .headline", "40 rows: ")
	if answers := p.download("#scored a", "rows-answers.csv"); !strings.HasPrefix(answers, "\ufeffplant;petal_length;petal_width;prediction;") || !strings.Contains(answers, "no. 0;1,5;0,2;setosa;") {
		t.Errorf("the answers are %.200s", answers)
	}
	p.clean()
}

func TestAFileSaysWhatItLacksAndWhichRowsToCheck(t *testing.T) {
	p := open(t, flowers(t)[0].PageLink())
	p.drop("plant,petal_length,petal_width\n" + strings.Repeat("small,1.4,0.2\n", 5001) + "between,4.9,1.65\n") // in the second question
	p.see("#scored .headline", "5,001 clear, 1 to check")
	p.see("#scored .warn", "--drop +sepal_length,sepal_width")
	p.holds(onScreen("#scored .warn"))
	p.holds(`/^5,002.* says .*between/.test(document.querySelector(".doubts tbody").textContent)`)
	p.clean()
}
