package ml_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"caucus/ml"
	"caucus/ml/dataset"
)

func TestYearAndPeriodColumnsFormADate(t *testing.T) {
	numbers := func(i int) string { return fmt.Sprint(2020+i/12, ",", 1+i%12) }
	for _, c := range []struct {
		names string
		cells func(month int) string
		want  string
	}{
		{"year,month", numbers, "year and month"},
		{"YrSold,MoSold", numbers, "YrSold and MoSold"},
		{"Jahr,Monat", numbers, "Jahr and Monat"},
		{"yr,mnth", func(i int) string { return fmt.Sprint(i/12, ",", 1+i%12) }, "yr and mnth"},
		{"month,year", func(i int) string { return fmt.Sprint(time.Month(1+i%12), ",", 2020+i/12) }, "year and month"},
		{"year,weekofyear", func(i int) string { return fmt.Sprint(2020+i/12, ",", 1+i%12*4) }, "year and weekofyear"},
		{"year,quarter", func(i int) string { return fmt.Sprint(2020+i/12, ",Q", 1+i%12/3) }, "year and quarter"},
		{"year,month", func(i int) string { return fmt.Sprint("2024,", 1+i/6) }, "year and month"},
		{"arrival", func(i int) string { return fmt.Sprintf("14:%02d:00", i) }, ""},
		{"arrival,day", func(i int) string { return fmt.Sprintf("14:%02d:00,%d-03-01", i, 1901+i) }, "day"},
		{"birth_year,birth_month", numbers, ""},
		{"YearBuilt,MoSold", numbers, ""},
		{"year,model", numbers, ""},
		{"year,month", func(i int) string { return fmt.Sprint(i/12, ",", i%12) }, ""},
	} {
		table := read(t, madeUp(c.names+",sales", 120, func(i int, r *rand.Rand) string {
			return fmt.Sprintf("%s,%.2f", c.cells(i/2), r.Float64())
		}), dataset.Options{Label: "sales"})
		rows, name, _ := table.Newest()
		if name != c.want || name != "" && (len(rows) != 24 || rows[0] != 96) {
			t.Errorf("%s: the date is %q, and the newest rows are %v", c.names, name, rows)
		}
	}
}

func TestLaterMonthsGetAWiderInterval(t *testing.T) {
	m := fitted(t, read(t, madeUp("year,month,sales", 192, func(i int, r *rand.Rand) string {
		return fmt.Sprintf("%d,%d,%.2f", 2020+i/48, 1+i/4%12, float64(i)+r.NormFloat64())
	}), dataset.Options{}), "boost")
	for _, card := range []ml.Card{m.Card(), m.Card().Redacted(0)} {
		last, later := ml.Row{ml.Number(2023), ml.Number(11)}, ml.Row{ml.Number(2024), ml.Number(6)}
		if most := card.ErrorBoundFor(last); most != card.Number.Most {
			t.Errorf("the last month of the trimmed range is off by at most %.1f, not %.1f", most, card.Number.Most)
		}
		if off, most := math.Abs(ask(t, m, later)[0].Number-213), card.ErrorBoundFor(later); most < 0.6*off {
			t.Errorf("half a year later it is off by %.1f, and says at most %.1f", off, most)
		}
	}
}

func TestMissingDatesCreateNoCalendarFeatures(t *testing.T) {
	table := read(t, madeUp("day,x,label", 200, func(i int, r *rand.Rand) string {
		if i%10 == 0 {
			return ",1,lost"
		}
		return fmt.Sprintf("%s,%d,%v", time.Date(2020, 1, 5*i, 0, 0, 0, 0, time.UTC).Format(time.DateOnly), r.IntN(3), r.IntN(2) == 0)
	}), dataset.Options{})
	if c := table.Columns[0]; c.Date == "" || c.Cycles != nil {
		t.Errorf("the column is %+v", c)
	}
}
