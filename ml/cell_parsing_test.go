package ml_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/ml/dataset"
)

// column returns a table whose only column has a cell for each number from 20 to 79. From 50 on, the label is high.
func column(write func(n int) string) string {
	file := "x;label\n"
	for i := range 120 {
		n := 20 + i*7%60
		file += write(n) + ";" + []string{"low", "high"}[n/50] + "\n"
	}
	return file
}

func TestCellsWithUnitsRangesAndMarkersParseAsNumbers(t *testing.T) {
	like := func(format string) func(int) string { return func(n int) string { return fmt.Sprintf(format, n) } }
	inParts := func(format string, size int) func(int) string {
		return func(n int) string { return fmt.Sprintf(format, n/size, n%size) }
	}
	each := func(nth int, cell string) func(int) string {
		return func(n int) string { return []string{cell, fmt.Sprint(n)}[min(1, n%nth)] }
	}
	for _, test := range []struct {
		write func(int) string
		asked string
		want  float64
		note  string
	}{
		{inParts("%dh %dm", 10), "2h 50m", 170, "x is read as minutes: 2h 0m becomes 120."},
		{inParts("%d hours %d min", 10), "3h", 180, ""},
		{inParts(`%d'%d"`, 12), "5'10", 70, "inches"},
		{func(n int) string { return fmt.Sprintf("%d.5%c", n, "NS"[n%2]) }, "37.89° S", -37.89, "degrees"},
		{each(3, "30 - 40"), "50 - 61", 55.5, "30 - 40 becomes 35"},
		{like("R$ %d.650,00"), "R$ 34.650,00", 34650, ""},
		{like("%[1]d0-%[1]d8"), "300-400", 350, "200-208 becomes 204"},
		{like("$%dK-$99K"), "$50K-$60K", 55000, ""},
		{like("RM%d"), "US$ 40", 40, ""},
		{like("28jan20%d"), "02jan1970", 1, ""},
		{like("453%d"), "2024-02-01", 45323, ""},
		{like("1,00%d"), "1.003", 1.003, ""},
		{like("%d.5"), "25,000", 25000, ""},
		{like("0.%d"), "0.3%", 0.3, ""},
		{like("-0.%d"), "-0.3%", -0.003, ""},
		{like("0.%d%%"), "0.3%", 0.3, ""},
		{like("%d.5"), "0.3%", 0.3, ""},
		{each(2, "Keine Angabe"), "keine angabe", math.NaN(), `60 cells are something else, such as "Keine Angabe"`},
		{each(5, "Prefer\u00a0not to say"), "40", 40, ""},
		{func(n int) string { return each(5, "Refused")(n / 4) }, "Refused", math.NaN(), ""},
		{each(7, "3 Sq. Meter"), "40", 40, "cells in sq. meter are treated as missing"},
		{each(7, "45 years"), "30 years", 30, ""},
		{each(7, "inf"), "-Infinity", math.NaN(), "x has infinite values (inf)"},
	} {
		table := read(t, column(test.write), dataset.Options{})
		c, v := &table.Columns[0], ml.Parse(test.asked)
		if got, _ := c.Read(v); c.Text || c.IsUnparsable(v) || ml.Number(got) != ml.Number(test.want) {
			t.Errorf("%s is %v, want %v, in %+v", test.asked, got, test.want, c)
		}
		if !strings.Contains(fmt.Sprint(table.Notes), test.note) {
			t.Errorf("%s: no note says %q: %q", test.asked, test.note, table.Notes)
		}
	}
	if _, err := dataset.Read(strings.NewReader(column(func(int) string { return fmt.Sprint(100+rand.IntN(900), "/87") })), dataset.Options{}); !strings.Contains(fmt.Sprint(err), `/87" hold several numbers`) {
		t.Errorf("two numbers in a cell: %v", err)
	}
	if note := (&ml.Checker{Column: &ml.Column{Name: "age"}}).Check(ml.Parse("inf")); note != "age is infinite (inf), and is treated as missing" {
		t.Errorf("the note for inf is %q", note)
	}
}

func TestAColumnOfThreeDecimalsIsNotReadAsThousands(t *testing.T) {
	for want, column := range map[float64]ml.Column{1.887: {Min: 1, Max: 2}, 1887: {Min: 900, Max: 3000}} {
		rows := slices.Repeat([]ml.Row{{ml.Text("1,887")}}, 10)
		if got, _ := (ml.Card{Columns: []ml.Column{column}}).ReadTexts(rows)[0][0].Number(); got != want {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}

func TestSmallPercentageIsReadByNameAndRange(t *testing.T) {
	for name, c := range map[string]struct {
		column ml.Column
		asked  string
		want   float64
	}{
		"fractions down to 0.001":     {ml.Column{Name: "rate", Min: 0.001, Max: 0.3}, "0.3%", 0.003},
		"fractions, trimmed":          {ml.Column{Name: "rate", Min: 0.006, Max: 0.3}, "0.3%", 0.003},
		"the name says percent":       {ml.Column{Name: "carbon_pct", Max: 0.6}, "0.35%", 0.35},
		"the fraction is far below":   {ml.Column{Name: "carbon", Min: 0.02, Max: 0.6}, "0.35%", 0.35},
		"fractions despite the name":  {ml.Column{Name: "win_pct", Min: 0.1, Max: 0.9}, "55%", 0.55},
		"neither reading is in range": {ml.Column{Name: "share", Min: 0.2, Max: 0.6}, "2%", 0.02},
	} {
		t.Run(name, func(t *testing.T) {
			if got, _ := c.column.Read(ml.Parse(c.asked)); got != c.want {
				t.Errorf("%s is %v, want %v", c.asked, got, c.want)
			}
		})
	}
}

func TestReadSelectsFeaturesAndTarget(t *testing.T) {
	levels := "Position,Level,Salary\n"
	for i := range 10 {
		levels += fmt.Sprintf("job %c,%d,%d\n", 'a'+i, i+1, 30000+1000*i*i)
	}
	for _, test := range []struct{ file, label, drop, want string }{
		{levels, "", "", "Level: Salary []"},
		{"x,face\n1.5,1\n2,2\n9,3\n4,4\n7,5\n3,6\n", "", "", "x: face [1 2 3 4 5 6]"},
		{"Why,\"Why, if so?\",left\n1.5,a,no\n2,a,no\n3,b,yes\n", "", "Why, if so?", "Why: left [no yes]"},
		{"a,b,c,label\n1,1,1.5,x\n2,2,2,y\n", "", "a,a and b", "c: label"},
		{"petal_count,stem_cm,sick\n5,1.5,0\n6,2.5,1\n", "", "", "petal_count stem_cm: sick [0 1]"},
		{"petal length (cm),target\n1.5,0\n4.5,1\n", "", "", "petal_length: species [setosa versicolor]"},
		{"x,version\n1.5,1.1\n2.5,1.10\n", "", "", "x: version [1.1 1.10]"},
		{"gene,p1,p2\nill,no,yes\ng1,1,2\n", "ill", "", `"ill" is a row here`},
	} {
		drop := strings.FieldsFunc(test.drop, func(r rune) bool { return r == ',' })
		table, err := dataset.Read(strings.NewReader(test.file), dataset.Options{Label: test.label, Drop: drop})
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(names(table.Columns), ": ", table.Target, " ", table.Labels)
		}
		if !strings.HasPrefix(got, test.want) {
			t.Errorf("got %s, want %s", got, test.want)
		}
	}
}

func TestNonBreakingSpaceMatchesSpaceInCategories(t *testing.T) {
	m := fitted(t, read(t, column(func(n int) string { return []string{"Old Mill", "New\u00a0Town"}[n/50] }), dataset.Options{}), "tree")
	if a := ask(t, m, ml.Row{ml.Text("New Town")}, ml.Row{ml.Text("Old\u00a0Mill")}); a[0].Abstain+a[1].Abstain != "" || a[0].Label != 0 || a[1].Label != 1 {
		t.Errorf("got %+v", a)
	}
}

func TestSmallSkewedTableCausesNoAbstentions(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	skewed := func(rows int) *dataset.Dataset {
		file := strings.Repeat("x,", 80) + "label\n"
		for i := range rows {
			for range 80 {
				file += fmt.Sprintf("%.4f,", math.Exp(2*random.NormFloat64()))
			}
			file += fmt.Sprintln(i % 2)
		}
		return read(t, file, dataset.Options{})
	}
	for _, a := range ask(t, fitted(t, skewed(12), "knn"), rowsOf(skewed(50))...) {
		if a.Abstain != "" {
			t.Error(a.Abstain)
		}
	}
}

func TestColumnStaysCategoricalDespiteStrayNumbers(t *testing.T) {
	file := "size,label\n" + strings.Repeat("small,a\nlarge,b\n", 50)
	for n := range 12 {
		file += fmt.Sprintf("%d,a\n", 34+n)
	}
	if c := read(t, file, dataset.Options{}).Columns[0]; !c.Text {
		t.Errorf("small and large are lost: %+v", c)
	}
}

func TestModelWithHugeValuesReloads(t *testing.T) {
	file := "far;" + column(func(n int) string { return fmt.Sprintf("%de200;%dh %dm", n, n/10, n%10) })
	m := reloaded(t, fitted(t, read(t, file, dataset.Options{}), "linear"))
	if columns := m.Card().Columns; !slices.ContainsFunc(columns, func(c ml.Column) bool { return c.Form.Notation != "" }) {
		t.Errorf("the notation of the durations is lost: %+v", columns)
	}
}

func TestCodeLikeCellsAreNotParsedAsNumbers(t *testing.T) {
	for _, write := range []func(int) string{
		func(n int) string { return fmt.Sprintf("%d%c", 1+n%14, "NE"[n/50]) },
		func(n int) string { return fmt.Sprintf("%d%c", 1+n%6, "DH"[n/50]) },
		func(n int) string { return fmt.Sprintf("5%d-1234", n/2) },
		func(n int) string { return fmt.Sprintf("2023-50%d", n/2) },
	} {
		if c := read(t, column(write), dataset.Options{}).Columns[0]; !c.Text {
			t.Errorf("%s is read as %+v", write(20), c.Form)
		}
	}
}

func TestMissingValueSentinelsGetANote(t *testing.T) {
	for _, c := range []struct {
		code     string
		from, to int
		noted    bool
	}{
		{"999", 150, 190, true},
		{"888", 150, 190, true},
		{"999", 100, 420, true},
		{"-9", 0, 400, true},
		{"-999.9", -20, 30, true},
		{"99", 1, 5, true},
		{"-1", 18, 90, true},
		{"99", 18, 90, false},
		{"999", 10, 700, false},
		{"-9", -5, 30, false},
		{"-1", 0, 3, false},
	} {
		file := madeUp("x,label", 80, func(i int, r *rand.Rand) string {
			if i%8 == 0 {
				return c.code + ",a"
			}
			return fmt.Sprint(c.from+r.IntN(1+c.to-c.from), ",b")
		})
		if table := read(t, file, dataset.Options{}); hasNote(table, "x is "+c.code+" in 10 rows") != c.noted {
			t.Errorf("%+v: %q", c, table.Notes)
		}
	}
}

func TestStrayTextInNumericColumnBecomesMissing(t *testing.T) {
	for rows, odd := range map[int][]string{8: {"about 5.6"}, 36: {"about 5.6"}, 40: {"5.6 or 5.7"}, 60: {"ca. 5", "6?", "lost"}} {
		file := madeUp("ph,label", rows, func(i int, _ *rand.Rand) string {
			if i >= 3 && i-3 < len(odd) {
				return odd[i-3] + ",a"
			}
			return fmt.Sprintf("%d.5,%c", 4+i%5, 'a'+i%2)
		})
		if table := read(t, file, dataset.Options{}); table.Columns[0].Text || !hasNote(table, "are treated as missing") {
			t.Errorf("%q in %d rows: %+v, %q", odd, rows, table.Columns[0], table.Notes)
		}
	}
}

func TestUnparsedNumberLikeColumnGetsFormatHint(t *testing.T) {
	for form, shown := range map[string]bool{"%d yrs %d mos": true, "%dMAR2021:08:%02d:00": true, "%dfa8%df64": false, "%d Oak Road %d": false} {
		file := madeUp("cell,x,label", 28, func(i int, r *rand.Rand) string {
			return fmt.Sprintf(form+",%.2f,%d", i+1, i%12, r.Float64(), i%2)
		})
		if table := read(t, file, dataset.Options{}); hasNote(table, "write numbers like") != shown {
			t.Errorf("%s: %q", form, table.Notes)
		}
	}
}

func TestTSVHandlesLineBreaksInQuotes(t *testing.T) {
	rows := strings.Repeat("blue\t2.9\tno\nred\t1.5\tyes\n", 5)
	for file, want := range map[string]string{
		"colour\t\"weight\n(in kg)\"\tkept\n" + rows:                                      "colour weight (in kg), 10 rows",
		"colour\tweight\tkept\n" + rows + "\"dark\r\nred\"\t1\tno\n":                      "colour weight, 11 rows",
		"kept\ttext\n" + strings.Repeat("no\t\"so it begins\nyes\tand so it ends\"\n", 5): "text, 10 rows",
	} {
		table := read(t, file, dataset.Options{Label: "kept"})
		if got := fmt.Sprint(names(table.Columns), ", ", table.Len(), " rows"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
