package ml_test

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/table"
	"caucus/ml/tablefile"
)

func open(t *testing.T, file string) *dataset.Dataset {
	t.Helper()
	table, err := dataset.Open("testdata/files/"+file+".csv", dataset.Options{})
	must.NoError(t, err)
	return table
}

// TestRealWorldCellFormatsAreParsed reads each file, and compares its first row. A forest learns what is in it.
func TestRealWorldCellFormatsAreParsed(t *testing.T) {
	for _, test := range []struct {
		file, row string
		accuracy  float64
		note      string // a part of the notes
	}{
		{"german-thousands", "[3720 3.5 Köln]", 0.8, ""},
		{"decimal-comma-in-quotes", "[0.98 9.1]", 0.8, ""},
		{"ages-unknown", "[Lyon 52]", 0.8, ""},
		{"weights-kg", "[f 71.3]", 0.82, ""},
		{"losses-in-brackets", "[B -196.41]", 0.95, ""},
		{"below-the-limit", "[z 0.5]", 0.95, "lead has cells such as <0.5: they are read as 0.5."},
		{"dates-am-pm", "[19361.347222222223 2]", 0.9, "Dates are encoded as days"},
		{"dates-dots-year-first", "[19361 9]", 0.9, "Dates are encoded as days"},
		{"dates-day-first-below-12", "[19362 8]", 0.95, ""},
		{"months-day-first", "[18262 581]", 0, ""},
		{"label-in-three-spellings", "[20 1.1 north]", 0, "were merged: No, NO, Yes and YES."},
		{"part-with-row-numbers", "[13]", 0, "Not used as features: column1 (row numbers)."},
		{"few-rows-with-id", "[12]", 0, "Not used as features: id (unique in nearly every row)."},
		{"list-in-a-cell", "[beans|nuts|salt|flour 3]", 0.95, ""},
		{"polish", "[Gdynia 6.7]", 0.8, ""},
	} {
		table := open(t, test.file)
		if got := fmt.Sprint(table.Row(0)); got != test.row {
			t.Errorf("%s: the first row is %s, want %s", test.file, got, test.row)
		}
		if notes := strings.Join(append(table.Notes, table.Hints...), "\n"); !strings.Contains(notes, test.note) {
			t.Errorf("%s: no note says %q:\n%s", test.file, test.note, notes)
		}
		if accuracy := fitted(t, table, "randforest").Card().Accuracy; accuracy < test.accuracy {
			t.Errorf("%s: %.2f are right, want %.2f", test.file, accuracy, test.accuracy)
		}
	}
}

func TestClassSpellingsAreMerged(t *testing.T) {
	for file, want := range map[string]string{
		"label-in-three-spellings": "[no yes]",
		"contest-train-from-excel": "[FALSE TRUE]",
		"polish":                   "[dobry zły średni]",
	} {
		if got := fmt.Sprint(open(t, file).Labels); got != want {
			t.Errorf("%s: the labels are %s, want %s", file, got, want)
		}
	}
	for _, same := range [][]string{
		{"Medium", "medium", " MEDIUM ", "medium."}, {"TRUE", "True", "true"}, {"1", "1.0"}, {"średni", "s\u0301redni"}, {"very good", "very  good"},
	} {
		for _, label := range same {
			if ml.LabelKey(label) != ml.LabelKey(same[0]) {
				t.Errorf("%q and %q are two labels", label, same[0])
			}
		}
	}
}

// TestInputValuesAreParsedLikeTrainingData types values in the ways of the table, and in others.
func TestInputValuesAreParsedLikeTrainingData(t *testing.T) {
	for _, test := range []struct{ file, column, values, want string }{
		{"ages-unknown", "age", "52.5 60", "yes"},
		{"dates-plain", "when", "2023-03-01 44986 1677628800 1677628800000 19417 2023/3/1 01.03.2023", "early"},
		{"dates-plain", "when", "2023-10-01 45200 1696118400 13/10/2023 19631", "late"},
		{"german-thousands", "Einkommen", "3.720 3720 3.720,00 3.720€ 3,720.00", "ja"},
		{"german-thousands", "Einkommen", "0.720 720 720,50", "nein"},
		{"dates-day-first-below-12", "when", "10/02/2023 2023-02-10", "early"},
		{"dates-day-first-below-12", "when", "10/12/2023", "late"},
		{"weights-kg", "weight", "92kg 92 92,1", "L"},
	} {
		table := open(t, test.file)
		m := fitted(t, table, "randforest")
		for value := range strings.FieldsSeq(test.values) {
			row := table.Row(0)
			row[m.Card().Find(test.column)] = ml.Parse(value)
			if a := ask(t, m, row)[0]; a.Abstain != "" || table.Labels[a.Label] != test.want {
				t.Errorf("%s: %s=%s gives %q %s, want %s", test.file, test.column, value, table.Labels[a.Label], a.Abstain, test.want)
			}
		}
	}
}

// TestInputFileInfersItsOwnDateFormat asks with days first where the table has the year first.
func TestInputFileInfersItsOwnDateFormat(t *testing.T) {
	learnt := open(t, "tariff")
	m := fitted(t, learnt, "randforest")
	file, err := os.Open("testdata/files/tariff-day-first.csv")
	must.NoError(t, err)
	defer file.Close()
	forms := look(t, file)
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		t.Fatal(err)
	}
	reader, err := tablefile.Open(file, tablefile.Layout{})
	must.NoError(t, err)
	answers := ""
	for {
		cells, err := reader.Next()
		if err == io.EOF {
			break
		}
		must.NoError(t, err)
		answers += learnt.Labels[ask(t, m, ml.Row{forms[0].Read(cells[0]), forms[1].Read(cells[1])})[0].Label] + " "
	}
	if answers != "old old new new new new " {
		t.Errorf("the answers are %s", answers)
	}
}

func look(t *testing.T, r io.Reader) []table.Form {
	t.Helper()
	reader, err := tablefile.Open(r, tablefile.Layout{})
	must.NoError(t, err)
	forms, err := tablefile.ScanForms(reader)
	must.NoError(t, err)
	return forms
}
