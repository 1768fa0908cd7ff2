package compare_test

import (
	"fmt"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/input"
	"caucus/node/team/compare"
)

func numbers(name string, low, middle, high float64) ml.Column {
	return ml.Column{Name: name, Min: low, Typical: middle, Max: high}
}

func words(name, list string, hidden int) ml.Column {
	return ml.Column{Name: name, Text: true, Values: strings.Fields(list), Hidden: hidden}
}

func in(unit string, c ml.Column) ml.Column {
	c.Form = table.Form{Unit: unit, Percent: unit == ""}
	return c
}

// file has the labels no and yes, and a pulse before its other columns. Its column site is the same in all rows.
func file(name string, columns ...ml.Column) *compare.File {
	columns = append([]ml.Column{numbers("pulse", 50, 72, 110)}, columns...)
	return &compare.File{
		Card: ml.Card{Target: "ill", Labels: []string{"no", "yes"}, Columns: columns, Rows: 80},
		Name: name, Names: input.NamesOf(columns), IsConstant: func(column string) bool { return column == "site" },
	}
}

func reported(files ...*compare.File) string {
	var texts []string
	for _, d := range compare.Differences(files) {
		texts = append(texts, d.Text)
	}
	return strings.Join(texts, "\n")
}

func TestFindingsInOneColumn(t *testing.T) {
	const unit, name, same = "If the units differ", "use one name", "If these categories mean the same"
	dates := numbers("day", 19000, 19400, 19800)
	dates.Date = "2.1.2006"
	monthly := words("day", "02/01/2024 03/01/2024", 0)
	monthly.TextDate = "01/02/2006"
	for _, c := range []struct {
		name, want string
		ana, bo    ml.Column
	}{
		{"micromoles", "c: 0.5 to 4.2 here, 44 to 370 at bo. " + unit, numbers("c", 0.5, 1.1, 4.2), numbers("c", 44, 95, 370)},
		{"inches", unit, numbers("height", 150, 171, 198), numbers("Height", 60, 67, 76)},
		{"pounds", unit, numbers("weight", 45, 75, 120), numbers("weight", 104, 160, 270)},
		{"Fahrenheit", unit, numbers("fever", 36, 37.4, 40.2), numbers("fever", 97, 99, 104)},
		{"months", unit, numbers("age", 18, 45, 80), numbers("age", 230, 560, 940)},
		{"cents, from 0", unit, numbers("fare", 0, 14, 510), numbers("fare", 0, 1500, 26000)},
		{"named units", "1 to 90 km here, 1 to 50 mi", in("km", numbers("way", 1, 30, 90)), in("mi", numbers("way", 1, 19, 50))},
		{"the same named unit", "", in("kg", numbers("w", 2, 4, 7)), in("kg", numbers("w", 40, 75, 130))},
		{"percent and fractions", "", in("", numbers("fat", 5, 20, 40)), numbers("fat", 0.05, 0.2, 0.4)},
		{"young and old", "", numbers("age", 18, 28, 40), numbers("age", 50, 72, 98)},
		{"small and large", "", numbers("area", 30, 50, 70), numbers("area", 120, 140, 165)},
		{"mostly 0", "", numbers("gain", 0, 0, 1500), numbers("gain", 0, 0, 100000)},
		{"no range is known", "", numbers("c", 0.5, 1.1, 4.2), numbers("c", 0, 0, 0)},

		{"another name", "bo has BP, and you have pressure, with", numbers("pressure", 95, 135, 180), numbers("BP", 99, 138, 175)},
		{"another name for words", name, words("port", "S C Q", 0), words("embarked", "s q c", 0)},
		{"another name for a flag", name, numbers("smoker", 0, 0, 1), numbers("smokes", 0, 0, 1)},
		{"another spelling", "", numbers("Resting BP", 95, 135, 180), numbers("resting_bp", 99, 138, 175)},
		{"another column", "", numbers("pressure", 95, 135, 180), numbers("sugar", 4, 6, 9)},
		{"two of a series", "", numbers("day_1", 0, 5, 9), numbers("day_2", 0, 5, 9)},
		{"dummies", "", numbers("city_Rome", 0, 0, 1), numbers("city_Paris", 0, 0, 1)},
		{"it has that one, too", "", numbers("site", 1, 3, 6), numbers("ward", 1, 3, 6)},

		{"other words", "sex: male, female here, M, F at bo. " + same, words("sex", "male female", 0), words("sex", "M F", 0)},
		{"one other word", same, words("pain", "rest effort none", 0), words("pain", "rest effort no", 0)},
		{"words and numbers", "numeric in the other", words("sex", "male female", 0), numbers("sex", 0, 1, 1)},
		{"dates, as texts in a notebook", "", words("day", "", 200), dates},
		{"a few dates as texts", "", words("day", "1.2.2024 8.2.2024", 0), dates},
		{"dates as texts, and a word for a gap", "", words("day", "2024-02-01 unknown", 0), dates},
		{"dates in another format, as texts", "numeric in the other", words("day", "02/01/2024 02/08/2024", 0), dates},
		{"the same, where that format is known", "", monthly, dates},
		{"dates and quarters", "numeric in the other", words("day", "Q1 Q2", 0), dates},
		{"dates and days of the week", "numeric in the other", words("day", "Monday Friday", 0), dates},
		{"other codes", "0 to 1 here, 1 to 2 at bo", numbers("sex", 0, 1, 1), numbers("sex", 1, 1, 2)},
		{"capital letters", "", words("sex", "male female", 0), words("sex", "Female Male", 0)},
		{"one word more", "", words("pain", "rest effort", 0), words("pain", "rest effort none", 0)},
		{"two kinds each", "", words("kind", "pear apple", 0), words("kind", "pear plum", 0)},
		{"they may be hidden", "", words("pain", "rest effort", 2), words("pain", "none night", 2)},
		{"a word that looks like a number", "", words("type", "1Fam Duplex", 0), in("Fam", numbers("type", 1, 1, 1))},
	} {
		ana, bo := file("ana", c.ana), file("bo", c.bo)
		got, back := reported(ana, bo), reported(bo, ana)
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") || strings.Contains(got, "\n") {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
		if (back == "") != (got == "") {
			t.Errorf("%s: ana hears %q, and bo %q", c.name, got, back)
		}
	}
}

func TestSingleUnmatchedColumnPairIsOnlyShownInTable(t *testing.T) {
	sex, gender, age := words("sex", "male female", 0), words("gender", "M F", 0), numbers("age", 18, 45, 80)
	for _, c := range []struct {
		name, want string
		told       int
		bo         *compare.File
	}{
		{"other words", "bo has gender (M, F), and you have sex (male, female). If they are the same feature", 0, file("bo", gender)},
		{"numbers", "bo has gender (0 to 1), and you have sex", 0, file("bo", numbers("gender", 0, 1, 1))},
		{"the same words", "with similar values", 1, file("bo", words("gender", "male female", 0))},
		{"two odd ones", "", 0, file("bo", gender, age)},
		{"one more", "", 0, file("bo", sex, age)},
	} {
		files := []*compare.File{file("ana", sex), c.bo}
		told := compare.Differences(files)
		shown := compare.Table(files, told).Differences
		if len(told) != c.told || len(shown) != min(len(c.want), 1) || !strings.Contains(fmt.Sprint(shown), c.want) {
			t.Errorf("%s: told %v, shown %v, want %q", c.name, told, shown, c.want)
		}
	}
}

func TestFindingsInATeam(t *testing.T) {
	kg, lb := numbers("weight", 45, 75, 120), numbers("weight", 104, 160, 270)
	with := func(f *compare.File, labels, task, doubt string) *compare.File {
		f.Labels, f.OtherTask, f.Doubt.Text = strings.Fields(labels), task, doubt
		return f
	}
	for _, c := range []struct {
		name, want string
		others     []*compare.File
	}{
		{"one line for all", "weight: 45 to 120 here, 104 to 270 at bo (like cy). If the units", []*compare.File{file("bo", lb), file("cy", lb)}},
		{"one lies between", "", []*compare.File{file("bo", lb), file("cy", numbers("weight", 70, 110, 170))}},
		{"other rows", "", []*compare.File{file("bo", lb, numbers("height", 200, 220, 240))}},
		{"one label more", "", []*compare.File{with(file("bo", lb), "no yes very", "", "")}},
		{"other labels", "bo has the classes ja, nein, and you have no, yes.", []*compare.File{with(file("bo"), "ja nein", "", "")}},
		{"initials, said once", "bo has the classes N, Y,", []*compare.File{with(file("bo"), "N Y", "", "")}},
		{"labels are shared out", "", []*compare.File{with(file("bo"), "a b", "", ""), with(file("cy"), "c d", "", "")}},
		{"the exam knows more", "bo has other codes", []*compare.File{with(file("bo"), "ja nein", "", "has other codes")}},
		{"no vote", "bo does not vote here: grams", []*compare.File{with(file("bo", lb), "no yes", "grams", "")}},
	} {
		got := reported(append([]*compare.File{file("ana", kg, numbers("height", 150, 170, 190))}, c.others...)...)
		if !strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") || strings.Contains(got, "\n") {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// largeTeam has 100 members with 200 columns, of which every fourth has words. m42 has another unit in c101.
func largeTeam() (files []*compare.File) {
	for i := range 100 {
		var columns []ml.Column
		for j := range 199 {
			c := numbers(fmt.Sprint("c", j), float64(10+i%3), float64(50+i%5), float64(90+i%7))
			if j%4 == 0 {
				c = words(c.Name, "north south east west", 0)
			} else if i == 42 && j == 101 {
				c = numbers(c.Name, 1000, 5000, 9000)
			}
			columns = append(columns, c)
		}
		files = append(files, file(fmt.Sprint("m", i), columns...))
	}
	return files
}

func TestALargeTeamShowsWhatDiffers(t *testing.T) {
	files, got := largeTeam(), ""
	table := compare.Table(files, compare.Differences(files))
	for _, c := range table.Columns {
		for _, v := range c.Values {
			if c.Notable {
				got += fmt.Sprintf("%s | %s | %s\n", c.Name, v.Who, v.Text)
			}
		}
	}
	const want = `(rows) | m0, m1, m2 and 97 more | 80
ill | m0, m1, m2 and 97 more | no, yes
c101 | m0, m1, m2 and 96 more | 10 to 96, median 52
c101 | m42 | 1000 to 9000, median 5000
`
	if got != want || len(table.Columns) != 202 || len(table.Differences) != 1 {
		t.Errorf("%d columns, %v, and\n%s", len(table.Columns), table.Differences, got)
	}
}

func BenchmarkDifferences(b *testing.B) {
	for files := largeTeam(); b.Loop(); {
		compare.Differences(files)
	}
}

func BenchmarkTable(b *testing.B) {
	for files := largeTeam(); b.Loop(); {
		compare.Table(files, nil)
	}
}

func TestSimilarClassNamesAreReported(t *testing.T) {
	for _, c := range []struct{ ana, bo, want string }{
		{"paper,rock,scissors", "Paper,Rock,Scissor", `bo has the class "Scissor", and you have "scissors". They count as two classes.`},
		{"bean,tomato", "bean,Tomatoes", `"Tomatoes", and you have "tomato"`},
		{"fist,thumbs_up", "fist,Thumbs up", `"Thumbs up", and you have "thumbs_up"`},
		{"cup,glass,glasses", "cup,glasses", ""},
		{"cup,glass", "cup,glass,glasses", ""},
		{"none,typical,Austria,stage II,A,-100", "none,atypical,Australia,stage III,AS,100", ""},
	} {
		ana, bo := file("ana"), file("bo")
		ana.Labels, bo.Labels = strings.Split(c.ana, ","), strings.Split(c.bo, ",")
		if got := reported(ana, bo); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
