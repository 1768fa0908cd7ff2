package dataset_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
)

// clinic has 320 rows with a random target. cells returns the first cells of a row, for the columns in header.
func clinic(t *testing.T, header string, o dataset.Options, cells func(row int) string) *dataset.Dataset {
	t.Helper()
	random, rows := rand.New(rand.NewPCG(4, 4)), header+",town,pulse,ill\n"
	for row := range 320 {
		town := []string{"Oslo", "Bergen"}[random.IntN(2)]
		if row < 8 {
			town = "Tinyville"
		}
		rows += fmt.Sprintf("%s,%s,%.2f,%d\n", cells(row), town, 60+40*random.Float64(), random.IntN(2))
	}
	table, err := dataset.Read(strings.NewReader(rows), o)
	must.NoError(t, err)
	return table
}

// eightVisits writes the number of a row's person into a format.
func eightVisits(format string) func(int) string {
	return func(row int) string { return fmt.Sprintf(format, 1000+row/8) }
}

func TestARecognisedPersonColumnActsAsAStatedOne(t *testing.T) {
	for name, format := range map[string]string{
		"patient_id": "P%d", "patientid": "%d", "E-Mail": "u%d@example.org", "phone number": "555-123-%d", "MRN": "9007199254740993%d",
		"pat_id": "%d", "member_id": "M%d", "nhs_number": "%d", "patient_identifier": "P%d", "last_name": "Berg%d",
	} {
		t.Run(name, func(t *testing.T) {
			guessed := clinic(t, name, dataset.Options{}, eightVisits(format))
			stated := clinic(t, name, dataset.Options{Person: name}, eightVisits(format))
			if !slices.Equal(guessed.Persons, stated.Persons) || !slices.Equal(guessed.Units, stated.Units) {
				t.Errorf("the persons are %v, and the folds' groups %v", guessed.Persons, guessed.Units)
			}
			if strings.Count(fmt.Sprint(guessed.Notes), name) != 1 {
				t.Errorf("the notes are %q", guessed.Notes)
			}
			card := ml.Card{Columns: guessed.Columns}.Redacted(5)
			if got := fmt.Sprint(ml.Names(card.Columns), len(card.Columns[0].Values)); got != "[town pulse] 2" {
				t.Errorf("the features and the number of listed towns are %s", got)
			}
		})
	}
}

func TestWhichColumnsWithAPersonsNameAreFeatures(t *testing.T) {
	for name, c := range map[string]struct {
		header, person string
		cells          func(row int) string
		want           string // the features before town
		hasPersons     bool
	}{
		"a second id of the person": {"patient,email", "", eightVisits("%d,u%[1]d@example.org"), "", true},
		"an id beside a stated one": {"case,email", "case", eightVisits("%d,u%[1]d@example.org"), "", true},
		"a subject that many take":  {"student,subject", "", func(i int) string { return fmt.Sprint(i/8, ",s", i%12) }, "subject", true},
		"a phone number per row":    {"phone", "", func(i int) string { return fmt.Sprint(5550000 + i*i) }, "", false},
		"a count":                   {"customers", "", eightVisits("%d"), "customers", false},
		"a height":                  {"child", "", eightVisits("%d.5"), "child", false},
		"yes or no":                 {"phone", "", func(i int) string { return fmt.Sprint(i % 2) }, "phone", false},
		"the text of an email":      {"email", "", eightVisits("you have won prize %d so call now"), "email", false},
		"nine addresses":            {"email", "", func(i int) string { return fmt.Sprint("u", i%9, "@example.org") }, "", true},
		"three addresses":           {"email", "", func(i int) string { return fmt.Sprint("u", i%3, "@example.org") }, "", false},
		"four patients":             {"patient_id", "", func(i int) string { return fmt.Sprint("P", i%4) }, "", false},
		"kinds of patients":         {"patient", "", func(i int) string { return fmt.Sprint("type", i%4) }, "patient", false},
		"none is stated":            {"patient", "none", eightVisits("P%d"), "patient", false},
	} {
		t.Run(name, func(t *testing.T) {
			table := clinic(t, c.header, dataset.Options{Person: c.person}, c.cells)
			names := ml.Names(table.Columns)
			if got := strings.Join(names[:len(names)-2], ","); got != c.want || (table.Persons != nil) != c.hasPersons {
				t.Errorf("the features are %v, and %d rows have a person", names, len(table.Persons))
			}
		})
	}
}

func TestNoneNamesAColumnOnlyIfThatCanIdentifyPersons(t *testing.T) {
	o := dataset.Options{Person: dataset.NoPersons}
	if table := clinic(t, "none", o, eightVisits("%d")); table.PersonColumn != "none" {
		t.Errorf("with 40 ids, the person column is %q", table.PersonColumn)
	}
	if table := clinic(t, "None", o, func(row int) string { return fmt.Sprint(row % 2) }); table.Persons != nil {
		t.Errorf("a checkbox gives the persons %v", table.Persons)
	}
}

func TestRowsWithoutARecognisedIDAreOnePerson(t *testing.T) {
	for _, missing := range []int{16, 200} {
		table := clinic(t, "patient", dataset.Options{}, func(row int) string {
			if row < missing {
				return ""
			}
			return fmt.Sprint("P", row/8)
		})
		if table.Individuals[0] != table.Individuals[missing-1] || table.HasPerson("") {
			t.Errorf("%d missing ids: the individuals are %v", missing, table.Individuals)
		}
		if shareFold := table.Units[0] == table.Units[missing-1]; shareFold != (missing == 16) {
			t.Errorf("%d missing ids: the folds' groups are %v", missing, table.Units)
		}
	}
}

func TestARecognisedPersonColumnStaysIfItIsTheOnlyFeature(t *testing.T) {
	rows := "user,rating\n"
	for i := range 100 {
		rows += fmt.Sprintf("u%d,%d\n", i/5, i%3)
	}
	table, err := dataset.Read(strings.NewReader(rows), dataset.Options{})
	if err != nil || len(table.Columns) != 1 || !slices.Equal(table.Identifying, []string{"user"}) {
		t.Errorf("got %+v, %v", table, err)
	}
}

func TestIDNames(t *testing.T) {
	for _, name := range []string{"id", "PassengerId", "patientid", "orderid", "order id", "USUBJID", "my_userid"} {
		if !dataset.IsIDName(name) {
			t.Errorf("%s is no id", name)
		}
	}
	for _, name := range []string{"lipid", "LIPID", "Acid", "price_paid", "humid", "fluid", "squid", "bid"} {
		if dataset.IsIDName(name) {
			t.Errorf("%s is an id", name)
		}
	}
}

func TestNoPersonIsProposedForAMeasurementOrAListOfAnswers(t *testing.T) {
	answers := []string{"bus", "car", "bike", "train", "walk", "taxi"}
	for name, cell := range map[string]func(group int) string{
		"cholesterol": func(group int) string { return fmt.Sprint(150 + 3*group) },
		"travels by": func(group int) string {
			var chosen []string
			for bit, answer := range answers {
				if (group+1)&(1<<bit) != 0 {
					chosen = append(chosen, answer)
				}
			}
			return strings.Join(chosen, "/")
		},
	} {
		random, rows := rand.New(rand.NewPCG(5, 5)), "hours,"+name+",score\n"
		for group, level := range random.Perm(60) {
			for range 6 {
				rows += fmt.Sprintf("%.2f,%s,%.2f\n", random.Float64(), cell(group), float64(level)+30*random.Float64())
			}
		}
		table, err := dataset.Read(strings.NewReader(rows), dataset.Options{})
		if err != nil || strings.Contains(fmt.Sprint(table.Notes), "--person") {
			t.Errorf("%s: the notes are %q: %v", name, table.Notes, err)
		}
	}
}

func TestAnIDWhoseRowsShareTheirTargetIsAPersonUnlessItNamesAThing(t *testing.T) {
	for name, isPerson := range map[string]bool{
		"record_id": true, "study_id": true, "CaseID": true, "store_id": false, "parent_product_id": false, "index": false,
	} {
		random, rows := rand.New(rand.NewPCG(6, 6)), name+",pulse,ill\n"
		for id, draw := range random.Perm(40) {
			for range 8 {
				rows += fmt.Sprintf("K%d,%.2f,%t\n", id, random.Float64(), draw < 15)
			}
		}
		table, err := dataset.Read(strings.NewReader(rows), dataset.Options{})
		must.NoError(t, err)
		if isFeature := table.Columns[0].Name == name; isFeature == isPerson || (table.PersonsFrom() == name) != isPerson {
			t.Errorf("%s: the features are %v, and the persons come from %q", name, ml.Names(table.Columns), table.PersonsFrom())
		}
	}
}

func TestStaffDoNotDisplaceThePersonsWhomTheyServe(t *testing.T) {
	inTurn := func(row int) string { return fmt.Sprint("nurse", row%12, ",P", row/8) }
	for _, c := range []struct {
		header, want string
		cells        func(row int) string
	}{
		{"user,patient_id", "patient_id", inTurn},
		{"user,customer", "customer", inTurn},
		{"donor,specimen", "donor", func(row int) string { return fmt.Sprint("D", row/8, ",S", row/2) }},
	} {
		if got := clinic(t, c.header, dataset.Options{}, c.cells).PersonsFrom(); got != c.want {
			t.Errorf("%s: the persons come from %q", c.header, got)
		}
	}
}

func TestOneHotColumnsOfPersonsAreNoFeatures(t *testing.T) {
	for format, want := range map[string]int{"patient_id_K%c": 2, "patient_%d": 2, "patient_has%c": 14, "ward_%d": 14} {
		var names []string
		for i := range 12 {
			names = append(names, fmt.Sprintf(format, 'a'+i))
		}
		table := clinic(t, strings.Join(names, ","), dataset.Options{}, func(row int) string {
			cells := slices.Repeat([]string{"0"}, 12)
			cells[row%12] = "1"
			return strings.Join(cells, ",")
		})
		if len(table.Columns) != want {
			t.Errorf("%s: the features are %v", format, ml.Names(table.Columns))
		}
	}
}
