package report_test

import (
	"fmt"
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node/api"
	"caucus/node/scoring/metrics"
	"caucus/node/scoring/report"
	"caucus/node/vote"
)

// pageOf returns the report on a confusion matrix, with counts below 5 hidden. unknown rows have a class that no model knows.
func pageOf(t *testing.T, confusion [][]int, unknown int) string {
	t.Helper()
	e := api.Evaluation{Classes: []string{"a", "b", "c"}[:len(confusion)], Confusion: confusion, MinRows: 5}
	e.Joint.Counted = unknown
	for class, counts := range confusion {
		rows := 0
		for _, count := range counts {
			rows += count
		}
		e.Joint.Counted, e.Joint.Correct = e.Joint.Counted+rows, e.Joint.Correct+counts[class]
		e.Always.Correct = max(e.Always.Correct, rows)
	}
	e.Joint.Accuracy = float64(e.Joint.Correct) / float64(e.Joint.Counted)
	e.Always.Name, e.Always.Counted, e.Always.Accuracy = "always", e.Joint.Counted, float64(e.Always.Correct)/float64(e.Joint.Counted)
	e.Members = []api.Score{e.Joint}
	page, err := report.Page(e, report.Columns{}, "", time.Time{})
	must.NoError(t, err)
	return string(page)
}

func TestConfusionMatrixAndRates(t *testing.T) {
	tags := regexp.MustCompile(`(\s*<[^>]*>\s*)+`)
	for _, c := range []struct {
		confusion [][]int
		unknown   int
		want      string
	}{
		{[][]int{{90, 10}, {5, 15}}, 0, "|a|90|10|90.0%|75.0%|b|5|15|75.0%|90.0%|"},
		{[][]int{{90, 10}, {0, 20}}, 0, "|b|0|20|100.0%|90.0%|"},
		{[][]int{{90, 10}, {0, 0}}, 0, "|b|0|0|-|90.0%|"},
		{[][]int{{88, 12}, {3, 17}}, 0, "|a|86 to 89|11 to 14|86.0 to 89.0%|80.0 to 95.0%|b|< 5|16 to 19|80.0 to 95.0%|86.0 to 89.0%|"},
		{[][]int{{40, 10, 0}, {5, 20, 0}, {0, 5, 20}}, 0, "|b|5|20|0|80.0%|80.0%|"},
		{[][]int{{41, 11, 0}, {2, 20, 0}, {0, 5, 20}}, 0, "|b|< 5|20 to 24|< 5|withheld|"},
		{[][]int{{20, 6}, {3, 4}}, 0, "|withheld|withheld|"},
		{[][]int{{90, 10}, {1, 2}}, 0, "Left out"},
		{[][]int{{90, 10}, {5, 15}}, 2, "Left out"},
	} {
		if text := html.UnescapeString(tags.ReplaceAllString(pageOf(t, c.confusion, c.unknown), "|")); !strings.Contains(text, c.want) {
			t.Errorf("%v: the report lacks %q:\n%s", c.confusion, c.want, text)
		}
	}
}

// A small count is private if a matrix with another count in that cell gives the very same page.
func TestNoSmallCountFollowsFromTheReport(t *testing.T) {
	var binary, threeClasses [][][]int
	for _, sizes := range [][2]int{{22, 7}, {12, 12}} {
		for x := range sizes[0] + 1 {
			for y := range sizes[1] + 1 {
				binary = append(binary, [][]int{{sizes[0] - x, x}, {y, sizes[1] - y}})
			}
		}
	}
	for digits := range 100_000 { // every way to spread 9 errors over the 6 cells
		ab, ac, ba, bc, ca := digits%10, digits/10%10, digits/100%10, digits/1000%10, digits/10_000
		if cb := 9 - ab - ac - ba - bc - ca; cb >= 0 {
			threeClasses = append(threeClasses, [][]int{{40 - ab - ac, ab, ac}, {ba, 22 - ba - bc, bc}, {ca, cb, 20 - ca - cb}})
		}
	}
	for _, matrices := range [][][][]int{binary, threeClasses} {
		byPage := map[string][][]int{}
		for _, m := range matrices {
			page := pageOf(t, m, 0)
			byPage[page] = append(byPage[page], slices.Concat(m...))
		}
		for page, alike := range byPage {
			for cell, count := range alike[0] {
				differs := func(other []int) bool { return other[cell] != count }
				if count > 0 && count < 5 && !slices.ContainsFunc(alike, differs) && strings.Contains(page, "TRUE CLASS") {
					t.Errorf("cell %d of %v follows from the report", cell, alike[0])
				}
			}
		}
	}
}

// The size of a rare class is private if every size gives the very same page.
func TestTheReportDoesNotDependOnTheSizeOfARareClass(t *testing.T) {
	for name, c := range map[string]struct {
		classes []string
		rare    string
		misses  int // errors outside the rare class
	}{
		"two classes":          {[]string{"a", "b"}, "b", 0},
		"three classes":        {[]string{"a", "b", "c"}, "c", 0},
		"an unknown class":     {[]string{"a", "b", "c"}, "d", 0},
		"a model that is poor": {[]string{"a", "b"}, "b", 30},
	} {
		pages := map[string]bool{}
		for size := 1; size < 20; size++ {
			soft := func(votes []vote.Ballot) vote.Result { return vote.Soft(votes, len(c.classes)) }
			board := metrics.New([]string{"ana"}, c.classes, metrics.Ensembles{Joint: soft})
			for row := range 200 { // the model misses the rare class
				label := row % (len(c.classes) - 1)
				answer := c.classes[label]
				if row < size {
					answer = c.rare
				} else if row < c.misses {
					label = 1
				}
				p := make([]float64, len(c.classes))
				p[label] = 1
				board.Add(answer, []vote.Ballot{{Label: label, Probabilities: p, Weight: 1}})
			}
			e := board.Evaluation()
			e.MinRows = 20
			page, err := report.Page(e, report.Columns{AUC: true, LogLoss: true}, "", time.Time{})
			if err != nil || strings.Contains(string(page), "<td>85%</td>") != (c.misses > 0) {
				t.Fatalf("%s: %v\n%s", name, err, page)
			}
			pages[string(page)] = true
		}
		if len(pages) != 1 {
			t.Errorf("%s: 19 sizes give %d pages", name, len(pages))
		}
	}
}

func TestNeitherTheAUCNorTheBaselineRevealsASmallCount(t *testing.T) {
	if page := pageOf(t, [][]int{{40, 0}, {0, 3}}, 0); strings.Contains(page, "93%") {
		t.Errorf("43 rows, of which 93%% have one class:\n%s", page)
	}
	const ofHardVotes = (88.0/100 + 17.0/20) / 2
	for auc, isShown := range map[float64]bool{ofHardVotes: false, 0.912: true} {
		score := api.Score{Counted: 120, AUC: &auc, AUCRange: []float64{0.7, 0.99}}
		e := api.Evaluation{Classes: []string{"a", "b"}, Confusion: [][]int{{88, 12}, {3, 17}}, Joint: score, Members: []api.Score{score}}
		page, err := report.Page(e, report.Columns{AUC: true}, "", time.Time{})
		if err != nil || strings.Contains(string(page), fmt.Sprintf("%.3f", auc)) != isShown {
			t.Errorf("an AUC of %.3f: %v\n%s", auc, err, page)
		}
	}
}
