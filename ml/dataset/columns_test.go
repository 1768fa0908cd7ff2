package dataset_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	_ "caucus/ml/tablefile/parquetfile"
)

func readLines(t *testing.T, header string, rows int, line func(i int) string) (d *dataset.Dataset, notes string) {
	t.Helper()
	lines := []string{header}
	for i := range rows {
		lines = append(lines, line(i))
	}
	d, err := dataset.Read(strings.NewReader(strings.Join(lines, "\n")), dataset.Options{})
	must.NoError(t, err)
	return d, strings.Join(d.Notes, "\n")
}

// Releases up to 0.7.0 did not read a RangeIndex, so their keys, features and positions are those of the file without it.
func TestARangeIndexIsAnIDButNoTrainingData(t *testing.T) {
	open := func(metadata string, o dataset.Options) *dataset.Dataset {
		path := filepath.Join(t.TempDir(), "sales.parquet")
		rows := []struct{ Price, Sold int }{{5, 0}, {9, 1}, {5, 1}}
		must.NoError(t, parquet.WriteFile(path, rows, parquet.KeyValueMetadata("pandas", metadata)))
		d, err := dataset.Open(path, o)
		must.NoError(t, err)
		return d
	}
	const index = `{"index_columns": [{"kind": "range", "name": "ticket", "start": 500, "stop": 503, "step": 1}]}`
	describe := func(d *dataset.Dataset) string { return fmt.Sprint(d.Keys(), ml.Names(d.Columns), d.LeftOut) }
	want := describe(open("{}", dataset.Options{}))
	for _, o := range []dataset.Options{{}, {ID: "ticket"}, {Drop: []string{"ticket"}}, {Ignore: []string{"ticket"}}} {
		if d := open(index, o); describe(d) != want || o.ID != "" && !slices.Equal(d.IDs, []string{"500", "501", "502"}) {
			t.Errorf("%+v: got %s and the ids %q, want %s", o, describe(d), d.IDs, want)
		}
	}
	if d := open(index, dataset.Options{Label: "ticket"}); d.TargetText(0) != "500" {
		t.Errorf("as the target, it begins with %s", d.TargetText(0))
	}
}

func TestStreetAddressesAreText(t *testing.T) {
	for _, rows := range []int{24, 500} {
		_, notes := readLines(t, "address,x,label", rows, func(i int) string {
			return fmt.Sprintf("%d %c%cview Way,%d.5,%d", 1+i%90, 'A'+i%26, 'a'+i/26, i, i%2)
		})
		if !strings.Contains(notes, "address (unique in nearly every row)") || strings.Count(notes, "address") > 1 {
			t.Errorf("%d rows: %s", rows, notes)
		}
	}
}

func TestAColumnOfDashesIsNearlyEmpty(t *testing.T) {
	_, notes := readLines(t, "dose,x,label", 300, func(i int) string {
		return fmt.Sprintf("%s,%d.5,%d", map[bool]string{true: "5", false: "-"}[i == 0], i, i%2)
	})
	if !strings.Contains(notes, "dose (nearly empty)") {
		t.Error(notes)
	}
}

func TestPIDWithFewLevelsIsNotAGroupColumn(t *testing.T) {
	for _, c := range []struct {
		name    string
		levels  int
		grouped bool
	}{{"PID", 7, false}, {"pid", 9, false}, {"pid", 12, true}, {"Subject", 6, true}} {
		d, notes := readLines(t, c.name+",x,vote", 240, func(i int) string {
			return fmt.Sprintf("%d,%d.5,%d", i%c.levels, i, 2*(i%c.levels)/c.levels)
		})
		if (d.Units != nil) != c.grouped {
			t.Errorf("%s with %d levels: %s", c.name, c.levels, notes)
		}
	}
}

func TestAClassKeepsItsQuotes(t *testing.T) {
	for _, classes := range [][]string{{"'-1'", "'1'"}, {"-5'", "5'"}} {
		d, _ := readLines(t, "x,label", 10, func(i int) string { return fmt.Sprintf("%d.5,%s", i, classes[i%2]) })
		if !slices.Equal(d.Labels, classes) || d.Len() != 10 || ml.MatchLabel(d.Labels, strings.TrimPrefix(classes[0], "'")) != 0 {
			t.Errorf("got %q in %d rows, want %q", d.Labels, d.Len(), classes)
		}
	}
}

func TestCalendarFeaturesInUTCGetANote(t *testing.T) {
	for offset, want := range map[string]bool{"+09:00": true, " -0500": true, "+00:00": false, "Z": false, "": false} {
		d, notes := readLines(t, "when,label", 200, func(i int) string {
			at := time.Date(2024, 3, 1, 5*i, 0, 0, 0, time.UTC)
			return fmt.Sprintf("%s%s,%v", at.Format(time.DateTime), offset, at.Hour() < 12)
		})
		when := d.Columns[0]
		warning := when.UTCNote(ml.ParseCell("2024-03-02 00:00:00" + offset))
		if when.Cycles == nil || strings.Contains(notes, "in UTC") != want || strings.Contains(warning, "in UTC") != want {
			t.Errorf("%q: the notes are %q, and the warning is %q", offset, notes, warning)
		}
		if when.Cycles = nil; when.UTCNote(ml.ParseCell("2024-03-02 00:00:00"+offset)) != "" {
			t.Errorf("%q: a warning without calendar features", offset)
		}
	}
}

func TestHeaderlessTargetCanBeNamedByFirstRowCell(t *testing.T) {
	file := "15.26,1,0.871\n"
	for i := range 40 {
		file += fmt.Sprintf("%d.5,%d,0.%d\n", i%13, i%2, i%7)
	}
	if d, err := dataset.Read(strings.NewReader(file), dataset.Options{Label: "1"}); err != nil || d.Target != "column2" || d.Len() != 41 {
		t.Errorf("got %+v, %v", d, err)
	}
}
