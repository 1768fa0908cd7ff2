package scoring

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/input"
	"caucus/node/team"
)

func TestWhichMissingFeatureExcusesAMember(t *testing.T) {
	csv := "absent,rare,sparse,y\n"
	for i := range 40 {
		csv += fmt.Sprintf("%d,%d,%d,a\n%[2]d,%[1]d,,b\n", i%7, i%5, i%3)
	}
	table, err := dataset.Read(strings.NewReader(csv), dataset.Options{})
	must.NoError(t, err)
	e := &Evaluator{Config: Config{Table: table}}
	rows := input.Rows{
		Names:  input.NewNames([]string{"rare", "sparse"}),
		Values: []ml.Row{{ml.Number(1), ml.Number(1)}, {ml.Parse(""), ml.Parse("")}},
	}
	for feature, want := range map[string][]bool{
		"absent":   {true, true},
		"rare":     {false, true},
		"sparse":   {false, false}, // the table lacks it as often
		"invented": {false, false},
	} {
		card := team.Card{Card: ml.Card{Columns: []ml.Column{{Name: feature}}}}
		m := &team.Member{Profile: team.NewProfile(card, 0, always("bo", 1))}
		if got := lacksFeature(m, rows, e.givenColumns(rows), e.ownColumns(ml.Card{})); !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", feature, got, want)
		}
	}
}
