package ml_test

import (
	"fmt"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/ml/dataset"
)

func TestNumbersAreRoundedToTheirErrorForDisplay(t *testing.T) {
	for _, c := range []struct {
		x, off float64
		want   string
	}{
		{182034.27, 18400, "182,000"},
		{182034.27, 950, "182,030"},
		{-1234.567, 5, "-1,234.6"},
		{-999.4, 20, "-999"},
		{5.678, 0.4, "5.68"},
		{0.0012345, 0.0001, "0.00123"},
		{1234567.891, 0, "1,234,570"},
		{-0.2, 30, "0"},
		{0, 0, "0"},
	} {
		if got := ml.Thousands(ml.Round(c.x, c.off)); got != c.want {
			t.Errorf("%v ± %v: got %s, want %s", c.x, c.off, got, c.want)
		}
	}
}

// What 0.1.0 took as labels stays so, and what it refused is a number.
func TestTaskIsInferredAsRegressionOrClassification(t *testing.T) {
	column := func(value func(i int) string) string {
		csv := "a,b,y\n"
		for i := range 200 {
			csv += fmt.Sprintf("%d.5,%d,%s\n", i*7%97, i%13, value(i))
		}
		return csv
	}
	grades := column(func(i int) string { return fmt.Sprint(1 + i%6) })
	prices := column(func(i int) string { return fmt.Sprintf(`"$%d,%03d"`, 100+i, i) })
	tiny := strings.Join(strings.SplitAfter(column(func(i int) string { return fmt.Sprint(i % 14) }), "\n")[:27], "")
	for _, c := range []struct {
		name, csv, as string
		number        bool
		want          string // text expected in the notes or the error
	}{
		{"grades", grades, "", false, "The 6 distinct numbers in y are treated as classes. For regression: --as number"},
		{"grades", grades, dataset.Regression, true, ""},
		{"prices", prices, "", true, ""},
		{"14 in 26 rows", tiny, "", true, ""},
		{"14 in 26 rows", tiny, dataset.Classification, false, ""},
		{"prices", prices, dataset.Classification, false, "y has too many distinct numbers for classification"},
		{"words", column(func(i int) string { return []string{"low", "high"}[i%2] }), dataset.Regression, false, "y cannot be a regression target: it holds text"},
		{"the same price", column(func(int) string { return "5" }), dataset.Regression, false, "at least two distinct values"},
		{"a wrong word", grades, "price", false, `choose number (regression) or labels (classification)`},
	} {
		table, err := dataset.Read(strings.NewReader(c.csv), dataset.Options{Label: "y", As: c.as})
		text := fmt.Sprint(err)
		if err == nil {
			text = strings.Join(table.Notes, "\n")
		}
		if !strings.Contains(text, c.want) || err == nil && (table.Numbers != nil) != c.number {
			t.Errorf("%s as %q: %s", c.name, c.as, text)
		}
		if err == nil && c.number && table.TargetText(3) == "" {
			t.Errorf("%s: no answer", c.name)
		}
	}
}
