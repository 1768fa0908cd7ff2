package input_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/input"
)

func builtIn(layout string) ml.Column { return ml.Column{Name: "day", Date: layout} }

// notebook returns the column of a notebook whose training rows have these cells.
func notebook(cells ...string) ml.Column {
	var rows []ml.Row
	for _, cell := range cells {
		rows = append(rows, ml.Row{ml.Text(cell)})
	}
	return cardWith(ml.Column{Name: "day", Text: true}).WithDatesOf(rows).Columns[0]
}

func cardWith(c ml.Column) ml.Card {
	return ml.Card{Target: "sold", Labels: []string{"no", "yes"}, Columns: []ml.Column{c}}
}

// frontEnds has each way in which cells reach a node.
var frontEnds = map[string]func(own ml.Card, cells []string) (input.Rows, error){
	"JSON": func(own ml.Card, cells []string) (input.Rows, error) {
		var features []api.Features
		for _, cell := range cells {
			features = append(features, api.Features{ByName: map[string]ml.Value{"day": ml.Text(cell)}})
		}
		return input.Read(own, input.NamesOf(own.Columns), features)
	},
	"columns": func(own ml.Card, cells []string) (input.Rows, error) {
		var rows []ml.Row
		for _, cell := range cells {
			rows = append(rows, ml.Row{ml.Text(cell)})
		}
		return input.ReadColumns(own, input.NamesOf(own.Columns), []string{"day"}, rows)
	},
	"file": func(own ml.Card, cells []string) (input.Rows, error) {
		return readFile(own, "day\n"+strings.Join(cells, "\n"))
	},
}

func readFile(own ml.Card, text string) (input.Rows, error) {
	file, err := input.Open(own, text, nil)
	if err != nil {
		return input.Rows{}, err
	}
	chunk, err := file.Next()
	if err != nil {
		return input.Rows{}, err
	}
	return chunk.Rows, nil
}

// received returns the first date as a member's model gets it: a notebook's text, or the day that a built-in model reads.
func received(asked input.Rows, member ml.Column) string {
	card := cardWith(member)
	v := asked.For(card, input.NamesOf(card.Columns))[0][0]
	if member.Text {
		return v.Original()
	}
	days, _ := member.Read(v)
	return member.DateValue(days).String()
}

// monthsFromMarch would also be consecutive days of April.
var monthsFromMarch = []string{"04/03/2022", "04/04/2022", "04/05/2022", "04/06/2022", "04/07/2022", "04/08/2022", "04/09/2022"}

func TestGuessedOrderIsNotImposed(t *testing.T) {
	guess := builtIn("1/2/2006")
	guess.Form.IsOrderGuessed = true
	dayFirst := builtIn("2/1/2006")
	for name, c := range map[string]struct {
		own, member ml.Column
		want        string
	}{
		"by the asker's table":    {guess, dayFirst, "2022-03-04"},
		"by the asker's notebook": {notebook(monthsFromMarch...), dayFirst, "2022-03-04"},
		"by the rows":             {builtIn("2006-1-2"), dayFirst, "2022-03-04"},
		"by the rows, on text":    {builtIn("2006-1-2"), notebook("25/06/2021"), "04/03/2022"},
		"on a notebook":           {dayFirst, notebook(monthsFromMarch...), "04/03/2022"},
		"on a built-in model":     {dayFirst, guess, "2022-04-03"}, // as it has read its training rows
	} {
		for frontEnd, read := range frontEnds {
			t.Run(name+"/"+frontEnd, func(t *testing.T) {
				asked, err := read(cardWith(c.own), monthsFromMarch)
				must.NoError(t, err)
				if got := received(asked, c.member); got != c.want {
					t.Errorf("the member gets %q, want %q", got, c.want)
				}
			})
		}
	}
}

// firstsOfMonths returns two years of monthly dates in a layout, beginning with 1 March 2022.
func firstsOfMonths(layout string) (cells []string) {
	for i := range 24 {
		cells = append(cells, time.Date(2022, time.March+time.Month(i), 1, 0, 0, 0, 0, time.UTC).Format(layout))
	}
	return cells
}

func TestMonthlyDatesShowTheirOrder(t *testing.T) {
	dayFirst, monthFirst := firstsOfMonths("02/01/2006"), firstsOfMonths("01/02/2006")
	members := map[string]ml.Column{
		"2022-03-01": builtIn("1/2/2006"),
		"01/03/2022": notebook(dayFirst...),
		"03/01/2022": notebook(monthFirst...),
	}
	check := func(name string, asked input.Rows, err error) {
		must.NoError(t, err)
		for want, member := range members {
			if got := received(asked, member); got != want {
				t.Errorf("%s: a member gets %q, want %q", name, got, want)
			}
		}
	}
	for frontEnd, read := range frontEnds {
		asked, err := read(cardWith(builtIn("2006-1-2")), dayFirst)
		check("in the rows/"+frontEnd, asked, err)
		asked, err = read(cardWith(notebook(dayFirst...)), dayFirst[:1])
		check("in the asker's notebook/"+frontEnd, asked, err)
	}
	asked, err := frontEnds["file"](cardWith(builtIn("1/2/2006")), dayFirst)
	check("in a file, against the asker's table", asked, err)
}

func TestBatchOfJanuaryDatesKeepsTheAskersOrder(t *testing.T) {
	own := builtIn("1/2/2006")
	asked, err := frontEnds["columns"](cardWith(own), firstsOfMonths("02/01/2006"))
	must.NoError(t, err)
	if got := received(asked, own); got != "2022-01-03" {
		t.Errorf("the node reads %s", got)
	}
}

func TestAnotherColumnOfTheFileShowsItsOrder(t *testing.T) {
	own := builtIn("2/1/2006")
	asked, err := readFile(cardWith(own), "day,shipped\n03/04/2022,12/25/2022")
	must.NoError(t, err)
	if got := received(asked, own); got != "2022-03-04" {
		t.Errorf("the node reads %s", got)
	}
}

func TestListedDateIsNoUnknownCategory(t *testing.T) {
	own := notebook("25/03/2022", "04/03/2022")
	own.Values = []string{"25/03/2022", "04/03/2022"}
	for frontEnd, read := range frontEnds {
		for cell, isKnown := range map[string]bool{"25/03/2022": true, "04/03/2022": true, "2022-03-04": true, "26/03/2022": false} {
			asked, err := read(cardWith(own), []string{cell})
			must.NoError(t, err)
			checker := ml.Checker{Column: &own}
			if warning := checker.Check(asked.Values[0][0]); (warning == "") != isKnown {
				t.Errorf("%s, %s: the warning is %q", frontEnd, cell, warning)
			}
		}
	}
}

func TestAllMembersReadTheAskersDay(t *testing.T) {
	questions := map[string]struct {
		own   ml.Column
		cells []string // the first is 4 March 2022
	}{
		"day first":                {builtIn("2/1/2006"), []string{"04/03/2022"}},
		"month first":              {builtIn("1/2/2006"), []string{"3/4/2022"}},
		"dashes and a short year":  {builtIn("2-1-06"), []string{"04-03-22"}},
		"dots and a short year":    {builtIn("2.1.06"), []string{"04.03.22"}},
		"twelve months in order":   {builtIn("2/1/2006"), monthsFromMarch},
		"the same at a notebook":   {notebook("25/06/2021"), monthsFromMarch},
		"ISO":                      {builtIn("2006-1-2"), []string{"2022-03-04"}},
		"a day-first notebook":     {notebook("25/06/2021", "01/02/2021"), []string{"04/03/2022"}},
		"a month-first notebook":   {notebook("6/25/2021", "2/1/2021"), []string{"3/4/2022"}},
		"another row has a 25":     {builtIn("2006-1-2"), []string{"04/03/2022", "25/06/2022"}},
		"the rows contradict mine": {notebook("6/25/2021"), []string{"04/03/2022", "25/06/2022"}},
	}
	members := []struct {
		column ml.Column
		want   string
	}{
		{builtIn("2/1/2006"), "2022-03-04"},
		{builtIn("1/2/2006"), "2022-03-04"},
		{builtIn("2006-1-2"), "2022-03-04"},
		{notebook("25/06/2021", "?"), "04/03/2022"},
		{notebook("6/25/2021"), "3/4/2022"},
		{notebook("June 5, 2021"), "March 4, 2022"},
		{notebook("2021-06-25"), "2022-03-04"},
		{notebook("2021-06-25 08:21:00.250000"), "2022-03-04 00:00:00.000000"},
		{notebook("2021-06-25 08:21:00-04:00"), "2022-03-04 00:00:00"}, // local time
	}
	for name, q := range questions {
		for frontEnd, read := range frontEnds {
			t.Run(name+"/"+frontEnd, func(t *testing.T) {
				asked, err := read(cardWith(q.own), q.cells)
				must.NoError(t, err)
				for _, m := range members {
					if got := received(asked, m.column); got != m.want {
						t.Errorf("a member with %q gets %q, want %q", m.column.DateForm().Date, got, m.want)
					}
				}
			})
		}
	}
}

func TestNotebookGetsTheCellAsGivenWhereRewritingCouldChangeIt(t *testing.T) {
	for name, c := range map[string]struct {
		member ml.Column
		cell   string
	}{
		"its order is unknown":       {notebook("01/02/2021", "03/01/2021"), "04/03/2022"},
		"its layouts are mixed":      {notebook("25/06/2021", "2021-06-26"), "4/3/2022"},
		"it has no dates":            {notebook("early", "late"), "04/03/2022"},
		"the cell has an offset":     {notebook("2021-06-25 08:21:00"), "2022-03-04T10:00:00+09:00"},
		"the cell has a fraction":    {notebook("2021-06-25T08:21:00"), "2022-03-04 10:00:00.25"},
		"the cell has a time of day": {notebook("2021-06-25"), "2022-03-04 10:00:00"},
		"the cell is a number":       {notebook("2021-06-25"), "20220304"},
		"the cell is no date":        {notebook("2021-06-25"), "31/31/2022"},
	} {
		for frontEnd, read := range frontEnds {
			t.Run(name+"/"+frontEnd, func(t *testing.T) {
				asked, err := read(cardWith(builtIn("2/1/2006")), []string{c.cell})
				must.NoError(t, err)
				card := cardWith(c.member)
				// Lent predictions are found by the parsed value.
				if got := asked.For(card, input.NamesOf(card.Columns))[0][0]; got.String() != c.cell || got.Original() != c.cell {
					t.Errorf("it gets %q with the original %q, want %q", got, got.Original(), c.cell)
				}
			})
		}
	}
}

func TestMadeUpDatesAreSpelledAsTheNotebooksOwn(t *testing.T) {
	const days = 19_055.375 // 4 March 2022, 9:00
	for _, c := range []struct{ askersLayout, example, want string }{
		{"2/1/2006", "25/06/2021", "04/03/2022"},
		{"2/1/2006", "2021-06-25 08:21:00", "2022-03-04 09:00:00"},
		{"2006-1-2", "06/25/2021 08:21 PM", "03/04/2022 09:00 AM"},
		{"2006-1-2 15:04:05", "2021-06-25 08:21:00.000", "2022-03-04 09:00:00.000"},
		{"2006-1-2T15:04:05Z07:00", "2021-06-25T08:21:00+00:00", "2022-03-04T09:00:00+00:00"},
		{"2006-1-2T15:04:05Z07:00", "2021-06-25T08:21:00Z", "2022-03-04T09:00:00Z"},
	} {
		own := builtIn(c.askersLayout)
		asked := input.Rows{Names: input.NewNames([]string{"day"}), Values: []ml.Row{{own.DateValue(days)}}}
		if got := received(asked, notebook(c.example)); got != c.want {
			t.Errorf("a notebook with %s gets %q, want %q", c.example, got, c.want)
		}
	}
}

func TestNotebooksBirthdaysAreInThePast(t *testing.T) {
	asked, err := frontEnds["JSON"](cardWith(notebook("25/06/62", "13/01/99", "01/02/01")), []string{"04/03/68"})
	must.NoError(t, err)
	if got := received(asked, builtIn("2006-1-2")); got != "1968-03-04" {
		t.Errorf("the teammate reads %s", got)
	}
}

func TestSettlingDatesLeavesTheCallersRows(t *testing.T) {
	own := cardWith(builtIn("2/1/2006"))
	given := ml.Row{ml.Text("04/03/2022")}
	if _, err := input.ReadColumns(own, input.NamesOf(own.Columns), []string{"day"}, []ml.Row{given}); err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(given, ml.Row{ml.Text("04/03/2022")}) {
		t.Errorf("the row has become %q", given)
	}
}

func TestOneYearOfMonthsNeedsAnOrderFromTheNode(t *testing.T) {
	for _, layout := range []string{"01/02/2006", "02/01/2006"} {
		cells := firstsOfMonths(layout)[:10] // March to December, or 3 to 12 January
		if _, err := frontEnds["file"](cardWith(builtIn("2006-1-2")), cells); err == nil || !strings.Contains(err.Error(), "January") {
			t.Errorf("%s: the error is %v", layout, err)
		}
		asked, err := frontEnds["file"](cardWith(builtIn(layout)), cells)
		must.NoError(t, err)
		if got := received(asked, builtIn(layout)); got != "2022-03-01" {
			t.Errorf("%s: the node reads %s", layout, got)
		}
	}
}
