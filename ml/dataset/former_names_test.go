package dataset_test

import (
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/ml/tablefile"
)

func TestFormerNames(t *testing.T) {
	type names = map[string]string
	for _, c := range []struct {
		name, first string
		want        names
	}{
		{"a lone 1 made a header", "5.1,3.5,1", names{"5.1": "column1", "3.5": "column2", "1": "column3"}},
		{"equal cells were numbered", "0.5,0.5,1", names{"0.5": "column1", "0.5_2": "column2", "1": "column3"}},
		{"an empty cell was named by position", "-2,,1", names{"-2": "column1", "column2": "column2", "1": "column3"}},
		{"a lone 0 was always data", "5.1,3.5,0", nil},
		{"column numbers are still a header", "0,1,2", nil},
		{"words are still a header", "a,b,c", nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "table.csv")
			text := c.first + "\n" + strings.Repeat("4.9,3.1,0\n6.2,2.2,1\n", 10)
			must.WriteFile(t, path, text)
			if got := dataset.FormerNames(path, tablefile.Layout{}); !maps.Equal(got, c.want) {
				t.Errorf("got %v, want %v", got, c.want)
			}
		})
	}
}

func TestSettingsMayHaveFormerNames(t *testing.T) {
	for _, c := range []struct {
		name, first string
		options     dataset.Options
	}{
		{"equal cells", "0.5;0.5;1;2.5", dataset.Options{Label: "1", Drop: []string{"0.5_2"}, Ignore: []string{"0.5"}}},
		{"decimal commas", "0,5;7,1;1;2,5", dataset.Options{Label: "1", Drop: []string{"7", "1", "0_5"}}},
		{"the team's target", "0.5;7.1;1;2.5", dataset.Options{TeamLabels: []string{"1"}, Drop: []string{"0.5", "7.1"}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			text := c.first + "\n" + strings.Repeat("4;3;0;8\n6;2;1;9\n", 20)
			d, err := dataset.Read(strings.NewReader(text), c.options)
			if err != nil || d.Target != "column3" || strings.Join(d.FeatureNames(), ",") != "column4" {
				t.Errorf("got %+v, %v", d, err)
			}
		})
	}
}
