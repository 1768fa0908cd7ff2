package ml_test

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/fit"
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

func TestWhatCellsMean(t *testing.T) {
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
		{inParts("%dh %dm", 10), "2h 50m", 170, "x is read as minutes: 2h 0m counts as 120."},
		{inParts("%d hours %d min", 10), "3h", 180, ""},
		{inParts(`%d'%d"`, 12), "5'10", 70, "inches"},
		{func(n int) string { return fmt.Sprintf("%d.5%c", n, "NS"[n%2]) }, "37.89° S", -37.89, "degrees"},
		{each(3, "30 - 40"), "50 - 61", 55.5, "30 - 40 counts as 35"},
		{like("R$ %d.650,00"), "R$ 34.650,00", 34650, ""},
		{like("%[1]d0-%[1]d8"), "300-400", 350, "200-208 counts as 204"},
		{like("$%dK-$99K"), "$50K-$60K", 55000, ""},
		{like("RM%d"), "US$ 40", 40, ""},
		{like("28jan20%d"), "02jan1970", 1, ""},
		{like("453%d"), "2024-02-01", 45323, ""},
		{like("1,00%d"), "1.003", 1.003, ""},
		{like("%d.5"), "25,000", 25000, ""},
		{each(2, "Keine Angabe"), "keine angabe", math.NaN(), `60 cells are none, such as "Keine Angabe"`},
		{each(5, "Prefer\u00a0not to say"), "40", 40, ""},
		{func(n int) string { return each(5, "Refused")(n / 4) }, "Refused", math.NaN(), ""},
		{each(7, "3 Sq. Meter"), "40", 40, "cells in sq. meter count as unknown"},
		{each(7, "45 years"), "30 years", 30, ""},
		{each(7, "inf"), "-Infinity", math.NaN(), "x has infinite values (inf)"},
	} {
		table := read(t, column(test.write), dataset.Options{})
		c, v := &table.Columns[0], ml.Parse(test.asked)
		if got, _ := c.Read(v); c.Text || c.IsOdd(v) || ml.Number(got) != ml.Number(test.want) {
			t.Errorf("%s is %v, want %v, in %+v", test.asked, got, test.want, c)
		}
		if !strings.Contains(fmt.Sprint(table.Notes), test.note) {
			t.Errorf("%s: no note says %q: %q", test.asked, test.note, table.Notes)
		}
	}
	if _, err := dataset.Read(strings.NewReader(column(func(int) string { return fmt.Sprint(100+rand.IntN(900), "/87") })), dataset.Options{}); !strings.Contains(fmt.Sprint(err), `/87" are not one number`) {
		t.Errorf("two numbers in a cell: %v", err)
	}
	if note := (&ml.Column{Name: "age"}).Check(ml.Parse("inf")); note != "age is infinite (inf), and counts as unknown" {
		t.Errorf("the note for inf is %q", note)
	}
}

func TestWhichColumnsAreTaken(t *testing.T) {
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

func TestABlankOfAWebPage(t *testing.T) {
	m := fitted(t, read(t, column(func(n int) string { return []string{"Old Mill", "New\u00a0Town"}[n/50] }), dataset.Options{}), "tree")
	if a := ask(t, m, ml.Row{ml.Text("New Town")}, ml.Row{ml.Text("Old\u00a0Mill")}); a[0].Abstain+a[1].Abstain != "" || a[0].Label != 0 || a[1].Label != 1 {
		t.Errorf("got %+v", a)
	}
}

func TestFewRowsWithManySkewedColumns(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	skewed := func(rows int) *dataset.Table {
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

func TestHourWeekdayAndMonth(t *testing.T) {
	for _, test := range []struct {
		want string
		days int
		busy func(at time.Time, x int) bool
	}{
		{"[hour]", 700, func(at time.Time, _ int) bool { return at.Hour()%12 >= 6 }},
		{"[weekday]", 700, func(at time.Time, _ int) bool { return at.Weekday()%6 == 0 }},
		{"[month]", 2000, func(at time.Time, _ int) bool { return at.Month()%11 < 3 }},
		{"[month]", 365, func(at time.Time, _ int) bool { return at.Month()%11 < 3 }},
		{"[]", 365, func(at time.Time, _ int) bool { return at.Month() > 6 }},
		{"[]", 700, func(_ time.Time, x int) bool { return x > 4 }},
	} {
		random, file := rand.New(rand.NewPCG(1, 1)), "when,x,label\n"
		for range 400 {
			at, x := time.Date(2020, 1, 1, random.IntN(24*test.days), 0, 0, 0, time.UTC), random.IntN(10)
			file += fmt.Sprintf("%s,%d,%v\n", at.Format(time.DateTime), x, test.busy(at, x))
		}
		table := read(t, file, dataset.Options{})
		if got := fmt.Sprint(table.Columns[0].Cycles); got != test.want {
			t.Errorf("%d days: it learns from %s, want %s", test.days, got, test.want)
		}
		for _, kind := range fit.Kinds() {
			if card := fitted(t, table, kind).Card(); card.Accuracy < 0.9 || card.NeedsFormat3() != (test.want != "[]") {
				t.Errorf("%s, %s: %.2f are right; format 3: %v", test.want, kind, card.Accuracy, card.NeedsFormat3())
			}
		}
	}
}

func TestWordsStayWordsAmongStrayNumbers(t *testing.T) {
	file := "size,label\n" + strings.Repeat("small,a\nlarge,b\n", 50)
	for n := range 12 {
		file += fmt.Sprintf("%d,a\n", 34+n)
	}
	if c := read(t, file, dataset.Options{}).Columns[0]; !c.Text {
		t.Errorf("small and large are lost: %+v", c)
	}
}

func TestHugeNumbersOpenInFormat3(t *testing.T) {
	file := "far;" + column(func(n int) string { return fmt.Sprintf("%de200;%dh %dm", n, n/10, n%10) })
	var saved bytes.Buffer
	if err := fitted(t, read(t, file, dataset.Options{}), "linear").Save(&saved); err != nil {
		t.Fatal(err)
	}
	if m, err := fit.Load(&saved); err != nil || !m.Card().NeedsFormat3() {
		t.Errorf("it does not open in format 3: %v", err)
	}
}

func TestCodesAreNoNumbers(t *testing.T) {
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
