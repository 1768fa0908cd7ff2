package centroids_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
)

// A program in Python divided these rows.
func TestCentroidsMatchPythonReference(t *testing.T) {
	var cases []struct {
		Rows  [][]float64
		Sizes []int
		Means [][]float64
	}
	b, err := os.ReadFile("testdata/groups.json")
	if err == nil {
		err = json.Unmarshal(b, &cases)
	}
	must.NoError(t, err)
	for n, c := range cases {
		var csv strings.Builder
		for j := range c.Rows[0] {
			fmt.Fprintf(&csv, "x%d,", j)
		}
		csv.WriteString("label\n")
		for i, row := range c.Rows {
			for _, x := range row {
				fmt.Fprintf(&csv, "%v,", x)
			}
			fmt.Fprintln(&csv, []string{"no", "yes"}[i%2])
		}
		table := read(t, csv.String(), dataset.Options{Label: "label"})
		s := centroids.FromDataset(table, 0, ml.Card{Columns: table.Columns})
		if err := s.Check(ml.Card{Columns: table.Columns}); err != nil {
			t.Error(err)
		}
		if !slices.Equal(sorted(s.Rows), sorted(c.Sizes)) {
			t.Errorf("case %d: groups of %v rows, want %v", n, s.Rows, c.Sizes)
		}
		var means [][]float64 // scaled by the exact ranges, as in the reference
		for _, published := range s.Means {
			var scaled []float64
			for j, column := range s.ColumnsOf(ml.Card{Columns: table.Columns}) {
				exact := table.Columns[j]
				scaled = append(scaled, (centroids.Unscale(&column, published[j])-exact.Min)/(exact.Max-exact.Min))
			}
			means = append(means, scaled)
		}
		for _, want := range c.Means {
			if !slices.ContainsFunc(means, func(got []float64) bool {
				return slices.EqualFunc(got, want, func(x, y float64) bool { return math.Abs(x-y) < 0.0025 })
			}) {
				t.Errorf("case %d: no group has the means %v", n, want)
			}
		}
	}
}

func sorted(x []int) []int { return slices.Sorted(slices.Values(x)) }

// Groups must not tell of fewer than five rows, nor grow with the table.
func TestCentroidsHaveMinimumSizeAndBoundedCount(t *testing.T) {
	csv := "weight,colour,name,label\n"
	for i := range 1000 {
		csv += fmt.Sprintf("%d.5,%s,%s,%s\n", i%97, []string{"red", "blue"}[i%2], fmt.Sprint("person", i), []string{"no", "yes"}[i/7%2])
	}
	table := read(t, csv, dataset.Options{Label: "label"})
	for _, least := range []int{0, 5, 50} {
		s := centroids.FromDataset(table, least, ml.Card{Columns: table.Columns})
		if slices.Min(s.Rows) < max(least, 5) || len(s.Rows) > 100 || len(s.Means[0]) != 3 { // a number and two words
			t.Errorf("at least %d rows: %d groups, the smallest has %d rows, and %d means", least, len(s.Rows), slices.Min(s.Rows), len(s.Means[0]))
		}
	}
	if s := centroids.FromDataset(table, 1001, ml.Card{Columns: table.Columns}); s != nil {
		t.Errorf("a group of 1,001 among 1,000 rows: %v", s)
	}
}

func TestMeanRowIsTheCentroidOfARowsCluster(t *testing.T) {
	csv := "colour,weight,label\n"
	for _, step := range []int{-3, -2, -1, 1, 2, 3} {
		csv += fmt.Sprintf("red,%d,no\nblue,%d,yes\n", 11+step, 29+step)
	}
	table := read(t, csv, dataset.Options{})
	s := centroids.FromDataset(table, 0, ml.Card{Columns: table.Columns})
	for i := range table.Len() {
		mean := s.MeanRow(s.ColumnsOf(ml.Card{Columns: table.Columns}), s.ClusterOf(i))
		weight, _ := mean[1].Number()
		if got, want := fmt.Sprintf("%v %.0f", mean[0], weight), []string{"red 11", "blue 29"}[i%2]; got != want {
			t.Errorf("row %d is in a group around %s, want %s", i, got, want)
		}
	}
	var sent centroids.Set
	b, _ := json.Marshal(s)
	if err := json.Unmarshal(b, &sent); err != nil || sent.ClusterOf(0) != -1 || s.ClusterOf(table.Len()) != -1 {
		t.Errorf("a group is known that must not be: %s, %v", b, err)
	}
}

// A notebook's model parses the text of a date itself, and fails on a number of days.
func TestMeanRowSpellsDatesAsTheTableDoes(t *testing.T) {
	for _, layout := range []string{time.DateOnly, "2006-01-02T15:04:05", "2 January 2006", "2006-01"} {
		csv := "day,label\n"
		for i := range 100 {
			csv += fmt.Sprintf("%s,%d\n", time.Date(2023, 1, 1+7*i, 8, 30, 0, 0, time.UTC).Format(layout), i%2)
		}
		table := read(t, csv, dataset.Options{})
		card := ml.Card{Columns: table.Columns}
		s := centroids.FromDataset(table, 0, card)
		for group := range s.Rows {
			mean := s.MeanRow(s.ColumnsOf(card), group)[0]
			days, _ := table.Columns[0].Read(mean)
			if want := time.Unix(int64(math.Round(days*86_400)), 0).UTC().Format(layout); mean.Original() != want {
				t.Errorf("day %v is written as %q, want %q", days, mean.Original(), want)
			}
		}
	}
}

func read(t *testing.T, file string, o dataset.Options) *dataset.Dataset {
	t.Helper()
	table, err := dataset.Read(strings.NewReader(file), o)
	must.NoError(t, err)
	return table
}

func TestCentroidsMatchRedactedCardAndIdentifyTable(t *testing.T) {
	csv := "colour,weight,label\n"
	for _, label := range []string{"a", "b", "c", "a", "b"} { // with equal labels, the rows would be copies
		csv += fmt.Sprintf("red,10.5,%s\nblue,210.5,%[1]s\n", label)
	}
	csv += "mauve,210.5,a\n"
	table := read(t, csv, dataset.Options{})
	card := ml.Card{Columns: table.Columns}
	s := centroids.FromDataset(table, 0, card)
	var sent centroids.Set
	b, _ := json.Marshal(s)
	must.NoError(t, cmp.Or(json.Unmarshal(b, &sent), sent.Check(card.Redacted(0))))
	mean := sent.MeanRow(sent.ColumnsOf(card.Redacted(0)), s.ClusterOf(1))
	if weight, _ := mean[1].Number(); math.Abs(weight-210.5) > 2.2 || len(sent.Means[0]) != 3 {
		t.Errorf("a member reads %v in %s", mean, b)
	}
	// A stored card may have means in the exact range, and of all categories.
	stored := &centroids.Set{Rows: []int{6, 5}, Means: [][]float64{{0.833, 0, 0.167, 1}, {0, 1, 0, 0}}}
	if !s.SameTable(&sent) || !s.SameTable(stored) || !stored.SameTable(s) {
		t.Errorf("%+v does not know its own table", s)
	}
	other := read(t, strings.Replace(csv, "mauve,210.5", "mauve,150", 1), dataset.Options{})
	if s.SameTable(centroids.FromDataset(other, 0, card)) {
		t.Error("another table is taken for the same")
	}
}

// sparse has a column with a number in each 15th of 300 rows.
func sparse(t *testing.T) *dataset.Dataset {
	csv := "weight,marker,label\n"
	for i := range 300 {
		marker := ""
		if i%15 == 0 {
			marker = fmt.Sprint(10 + float64(i*7%83)/2)
		}
		csv += fmt.Sprintf("%d.5,%s,%t\n", 50+i*13%61, marker, i%2 == 0)
	}
	return read(t, csv, dataset.Options{})
}

func TestCentroidHidesMeanOfFewerThanFiveValues(t *testing.T) {
	table := sparse(t)
	card := ml.Card{Columns: table.Columns}
	s, columns := centroids.FromDataset(table, 0, card), card.Redacted(0).Columns
	filled := make([]int, len(s.Rows))
	for i := range table.Len() {
		if !table.Row(i)[1].IsUnknown() {
			filled[s.ClusterOf(i)]++
		}
	}
	if !slices.Contains(filled, 1) {
		t.Fatalf("no group has a single cell: %v", filled)
	}
	for g, n := range filled {
		if mean, _ := s.MeanRow(columns, g)[1].Number(); n < 5 && math.Abs(mean-columns[1].Typical) > 0.03 {
			t.Errorf("a group with %d cells tells %v, and the middle is %v", n, mean, columns[1].Typical)
		}
	}
}

func TestCentroidsOmitColumnWithRedactedRange(t *testing.T) {
	table := sparse(t)
	card := ml.Card{Columns: table.Columns}
	for _, s := range []*centroids.Set{centroids.FromDataset(table, 50, card), centroids.FromRows(table.Columns, table.Len(), table.Row, 50, centroids.Relations{})} {
		row := s.MeanRow(s.ColumnsOf(card), 0)
		if err := s.Check(card.Redacted(50)); err != nil || len(s.Means[0]) != 1 || row[0].IsUnknown() || !row[1].IsUnknown() {
			t.Errorf("%v, %v: %v", s.Means, row, err)
		}
	}
}

func TestCentroidsCountHiddenCategoryAsMostFrequent(t *testing.T) {
	// Each table has one patient with the word.
	groupsWith := func(patient int) (*centroids.Set, *dataset.Dataset) {
		csv := "age,hiv,label\n"
		for i := range 240 {
			csv += fmt.Sprintf("%d.5,%s,%t\n", 20+i*13%61, map[bool]string{true: "yes", false: "no"}[i == patient], i%2 == 0)
		}
		table := read(t, csv, dataset.Options{})
		return centroids.FromDataset(table, 20, ml.Card{Columns: table.Columns}), table
	}
	first, table := groupsWith(3)
	for _, means := range first.Means {
		if len(means) != 2 || means[1] != 1 {
			t.Fatalf("a group has the means %v, want all to have the word no", means)
		}
	}
	if other, _ := groupsWith(200); !reflect.DeepEqual(first.Means, other.Means) || !slices.Equal(first.Rows, other.Rows) {
		t.Errorf("the groups show who has the word: %v and %v", first.Means, other.Means)
	}
	var stored centroids.Set
	if err := json.Unmarshal([]byte(toldBy050), &stored); err != nil || !first.SameTable(&stored) || !stored.SameTable(first) {
		t.Errorf("it does not know its own table of %d rows on a card that 0.5.0 has stored: %v", table.Len(), err)
	}
}

const toldBy050 = `{"rows":[30,30,30,30,30,30,30,30],"means":[[0.563,0.967],[0.814,1],[0.187,1],[0.688,1],[0.311,1],[0.062,1],[0.439,1],[0.938,1]]}`

func TestCopiesOfARowCountOnce(t *testing.T) {
	for name, rows := range map[string]int{"oversampled": 200, "in under 1% of the rows": 5000} {
		t.Run(name, func(t *testing.T) {
			csv := "age,town,ill\n"
			for i := range rows {
				csv += fmt.Sprintf("%.3f,%s,%d\n", 20+50*float64(i)/float64(rows), []string{"Oslo", "Bergen"}[i%2], i%3/2)
			}
			csv += "69.9999,Tinyville,1\n"
			once := read(t, csv, dataset.Options{})
			copied := read(t, csv+strings.Repeat("69.9999,Tinyville,1\n", 40), dataset.Options{})
			card := ml.Card{Columns: copied.Columns}
			if listed := card.Redacted(5).Columns[1].Values; slices.Contains(listed, "Tinyville") {
				t.Errorf("the card lists %v", listed)
			}
			got, want := centroids.FromDataset(copied, 5, card), centroids.FromDataset(once, 5, ml.Card{Columns: once.Columns})
			if !slices.Equal(got.Rows, want.Rows) || got.ByPersons {
				t.Errorf("the groups have %v rows, and %v without the copies", got.Rows, want.Rows)
			}
			if got.ClusterOf(rows+40) != got.ClusterOf(rows) {
				t.Error("a copy is in another group than its original")
			}
		})
	}
}

func TestCentroidMinimumSizeCountsPersonsNotRows(t *testing.T) {
	csv := "patient,age,pulse,lab,ill\n"
	for i := range 400 {
		patient := i / 10
		lab := ""
		if patient%10 == 0 {
			lab = fmt.Sprint(100 + 20*patient)
		}
		csv += fmt.Sprintf("%d,%d,%.2f,%s,%d\n", patient, 30+patient, float64(60+patient*7%40)+float64(i)/100, lab, patient%2)
	}
	table, err := dataset.Read(strings.NewReader(csv), dataset.Options{Drop: []string{"patient"}})
	must.NoError(t, err)
	card := ml.Card{Columns: table.Columns}
	s := centroids.FromDataset(table, 5, card)
	patients := make([][]int, len(s.Rows))
	for i := range table.Len() {
		patients[s.ClusterOf(i)] = slices.Compact(append(patients[s.ClusterOf(i)], i/10))
	}
	if len(patients) < 4 || slices.ContainsFunc(patients, func(group []int) bool { return len(group) < 5 }) {
		t.Errorf("the groups have the patients %v", patients)
	}
	if means := s.ColumnMeans(card, "lab"); means != nil {
		t.Errorf("only four patients have a lab value, but it has the means %v", means)
	}
	if s := centroids.FromDataset(table, 41, card); s != nil {
		t.Errorf("40 patients form groups of 41: %v", s.Rows)
	}
}
