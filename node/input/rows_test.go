package input_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/table"
	_ "caucus/ml/tablefile/xlsxfile"
	"caucus/node/api"
	"caucus/node/input"
)

func card(columns ...ml.Column) ml.Card {
	return ml.Card{Kind: "knn", Target: "label", Labels: []string{"7", "yes"}, Columns: columns}
}

// learnt returns the card of a node that has this file.
func learnt(file string) ml.Card {
	t := must.Value(dataset.Read(strings.NewReader(file), dataset.Options{}))
	return ml.Card{Kind: "knn", Target: t.Target, Labels: t.Labels, Number: t.NumberCard(), Columns: t.Columns}
}

// read reads rows in JSON, or a file if there are several lines.
func read(own ml.Card, body string) (input.Rows, error) {
	if strings.Contains(body, "\n") {
		return must.Value(must.Value(input.Open(own, body, nil)).Next()).Rows, nil
	}
	var features []api.Features
	if err := json.Unmarshal([]byte("["+body+"]"), &features); err != nil {
		return input.Rows{}, err
	}
	return input.Read(own, input.NamesOf(own.Columns), features)
}

// workbook has percentages from 0% to 59% in both of its columns.
func workbook() string {
	f := excelize.NewFile()
	_ = f.SetSheetRow("Sheet1", "A1", &[]any{"rebate", "gain"})
	for i := range 120 {
		_ = f.SetSheetRow("Sheet1", fmt.Sprint("A", i+2), &[]any{float64(i%60) / 100, float64(i%60) / 100})
	}
	_ = f.SetColStyle("Sheet1", "A:B", must.Value(f.NewStyle(&excelize.Style{NumFmt: 9})))
	return must.Value(f.WriteToBuffer()).String()
}

func TestRowsAreConvertedToEachMembersFeatures(t *testing.T) {
	age := ml.Column{Name: "age", Min: 20, Max: 60, Unknown: []string{"Refused"}}
	people := card(ml.Column{Name: "sex", Text: true, Values: []string{"male", "female"}}, age)
	people.LeftOut = []int{0}
	dummies := card(ml.Column{Name: "sex_female", Max: 1}, ml.Column{Name: "sex_male", Text: true, Values: []string{"False", "True"}}, ml.Column{Name: "age_missing", Max: 1})
	kg, categories := card(ml.Column{Name: "w", Form: table.Form{Unit: "kg"}}), card(ml.Column{Name: "w", Text: true}, ml.Column{Name: "label", Text: true})
	sheet, text := learnt(workbook()), learnt("rebate,label\n0%,a\n30.5%,b\n59%,b\n")
	oldSheet, oldText := card(ml.Column{Name: "rebate", Max: 0.59}), card(ml.Column{Name: "rebate", Max: 59})
	pandas, unnamed := card(ml.Column{Name: "Unnamed: 0"}, age), card(ml.Column{Name: "column1"}, age)
	times := card(ml.Column{Name: "w", Form: table.Form{Notation: "minutes"}})
	for name, test := range map[string]struct {
		own, member ml.Card
		asked, want string
	}{
		"lists and names": {people, people, `["male",30],{"age":40},[17,"male",50]`, `["male",30],[null,40],["male",50]`},
		"other spellings": {people, card(age), `{"Age":30},{"AGE":40,"town":"Lund"}`, `[30],[40]`},
		"to pandas":       {people, pandas, ",age\n7,30\n", `[7,30]`},
		"from pandas":     {pandas, unnamed, `{"Unnamed: 0":7,"age":30}`, `[7,30]`},
		"a real column1":  {people, unnamed, "Unnamed: 0,Column_1,age\n0,7,30\n", `[7,30]`},
		"saved twice":     {people, pandas, ",Unnamed: 0,age\n0,7,30\n", `[7,30]`},
		"no header":       {pandas, pandas, "7,30\n8,40\n", `[7,30],[8,40]`},
		"the old apps":    {people, people, `{"feature0":"male","feature1":30}`, `["male",30]`},
		"unknown words":   {people, card(age), "age,x\nRefused,1\ninf,1\n30,1\n", `[null],[null],[30]`},
		"to dummies":      {people, dummies, `["Female",30],["male",30],["other",30],[null,30]`, `[1,"False",null],[0,"True",null],[0,"False",null],[null,null,null]`},
		"from dummies":    {dummies, people, `[1,false,0],[0,true,0]`, `["female",null],["male",null]`},
		"a unit":          {kg, kg, "w,label\n5 kg,yes\n", `[5]`},
		"a cell as it was written, but not the answer": {kg, categories, "w,label\n5 kg,yes\n", `["5 kg",null]`},
		"only whole hours in a file":                   {times, times, "w,x\n2h,1\n", `[120]`},
		"a script at a workbook":                       {sheet, text, `[0.12],[12],["12%"],["0.5%"]`, `[12],[12],[12],[0.5]`},
		"a file with fractions":                        {sheet, text, "rebate,x\n0.12,1\n0.5,1\n", `[12],[50]`},
		"a file without signs":                         {sheet, text, "rebate,x\n12,1\n0.5,1\n", `[12],[0.5]`},
		"a small percentage for a workbook":            {text, sheet, `[12],[0.5]`, `[12],["0.5%"]`},
		"a workbook of 0.2.0":                          {sheet, oldSheet, `[12],[0.3],["0.5%"]`, `[0.12],[0.3],[0.005]`},
		"a model file of 0.2.0":                        {oldSheet, oldSheet, "rebate,x\n12%,1\n", `[0.12]`},
		"a CSV file of 0.2.0":                          {sheet, oldText, `[0.12],[90]`, `[12],[90]`},
		"a server that has learnt from the workbook":   {text, card(ml.AsStored(sheet.Columns)...), `[0.5]`, `[0.005]`},
	} {
		asked, names := must.Value(read(test.own, test.asked)), input.NamesOf(test.member.Columns)
		if got := string(must.Value(json.Marshal(asked.For(test.member, names)))); got != "["+test.want+"]" {
			t.Errorf("%s: got %s, want [%s]", name, got, test.want)
		}
		if !input.NamesOf(test.own.Columns).Overlaps(names) {
			t.Errorf("%s: they share no column", name)
		}
	}
}

func TestOpenTestNormalizesTargetsToModelFormat(t *testing.T) {
	for _, test := range []struct {
		own         ml.Card
		cells, want string
	}{
		{card(), "007 Yes no ?", "[7 yes no ]"},
		{ml.Card{Labels: []string{"1.1", "1.10"}}, "1.10 1.1", "[1.10 1.1]"},
		{ml.Card{Labels: []string{"10%", "20%"}}, "10 0.2", "[10% 20%]"},
		{learnt(workbook()), "12% 0.12 0.5% ?", "[12 12 0.5% ]"},
		{ml.Card{Number: &ml.NumberCard{Max: 0.59}}, "12% 0.12", "[0.12 0.12]"},
	} {
		file := "x,label\n1," + strings.ReplaceAll(test.cells, " ", "\n1,")
		if got := fmt.Sprint(must.Value(must.Value(input.OpenTest(test.own, api.TestTable{CSV: file})).Next()).Truth); got != test.want {
			t.Errorf("%s are read as %s, want %s", test.cells, got, test.want)
		}
	}
}

func TestKnownKeepsUnitsOfModelFeatures(t *testing.T) {
	own := card(ml.Column{Name: "w", Form: table.Form{Unit: "kg"}}, ml.Column{Name: "h"})
	if got := fmt.Sprint(must.Value(must.Value(input.Open(own, "w,h\n5 kg,7 cm\n", nil)).Next()).ValuesByName(0)); got != "map[h:7 w:5 kg]" {
		t.Errorf("got %s", got)
	}
}

func TestMissingFeatureNoteStatesItsImportance(t *testing.T) {
	file := "wind,all guests,rides\n"
	for i := range 200 {
		file += fmt.Sprintf("%d,%d,%d\n", i%2, i/2, 3*(i/2))
	}
	for names, want := range map[string]string{
		"wind,x":          `^your model needs all guests, which is missing\. Predictions can be much worse`,
		"AllGuests,x":     `^your model needs wind, which is missing$`,
		"wind,all_guests": `^$`,
	} {
		if got := strings.Join(must.Value(input.Open(learnt(file), names+"\n1,2\n", nil)).MissingNotes(), ""); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%s: the note is %q", names, got)
		}
	}
}

func TestSparseRequestCannotExpandToHugeTable(t *testing.T) {
	wide, different := card(), ""
	for i := range 2000 {
		wide.Columns = append(wide.Columns, ml.Column{Name: fmt.Sprint("x", i)})
		different += fmt.Sprintf(`,{"y%d":1}`, i)
	}
	if _, err := read(wide, strings.Repeat(`,{"x1":1}`, 1000)[1:]); !strings.Contains(fmt.Sprint(err), "at most 500 such rows") {
		t.Errorf("few of many columns: %v", err)
	}
	if _, err := read(card(wide.Columns[0]), different[1:]); !strings.Contains(fmt.Sprint(err), "too many different features") {
		t.Errorf("another column in each row: %v", err)
	}
	if n := must.Value(read(wide, "x1\n"+strings.Repeat("1\n", 1000))).Len(); n > 30 {
		t.Errorf("a part has %d rows of 2,000 columns", n)
	}
}

func TestOrdinaryInputRowIsNotCopied(t *testing.T) {
	own := card(dataset.Iris().Columns...)
	names, features := input.NamesOf(own.Columns), []api.Features{{ByName: map[string]ml.Value{"petal_width": ml.Number(1)}}}
	if n := testing.AllocsPerRun(10, func() { must.Value(input.Read(own, names, features)).For(own, names) }); n > 2 {
		t.Errorf("%v allocations, want the list of rows and the row", n)
	}
}

// The result of a batch is never gossiped.
func TestAFileWithOneRowIsABatch(t *testing.T) {
	for _, column := range []ml.Column{{Name: "x"}, ml.ImageColumn()} {
		file, err := input.OpenTable(card(column), api.Table{CSV: column.Name + "\n1\n", Pictures: []string{""}})
		must.NoError(t, err)
		if chunk, err := file.Next(); err != nil || !chunk.IsBatch() {
			t.Errorf("%s: got %+v and the error %v", column.Name, chunk, err)
		}
	}
}
