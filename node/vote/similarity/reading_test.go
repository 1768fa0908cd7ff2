package similarity_test

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/node/input"
	"caucus/node/vote/similarity"
)

// teamWith returns what members know who each write the cells of the column x in their way.
func teamWith(t *testing.T, cells ...func(i int) string) *similarity.Index {
	var members []*similarity.Summary
	for _, cell := range cells {
		file := "x,label\n"
		for i := range 100 {
			file += cell(i) + ",yes\n"
		}
		table, err := dataset.Read(strings.NewReader(file), dataset.Options{})
		must.NoError(t, err)
		card := ml.Card{Columns: table.Columns}
		set := centroids.FromDataset(table, 0, card)
		must.NoError(t, set.Check(card))
		members = append(members, &similarity.Summary{Card: card, Names: input.NamesOf(card.Columns), Centroids: set})
	}
	return similarity.NewIndex(members)
}

func about(x string) input.Rows {
	return input.Rows{Names: input.NewNames([]string{"x"}), Values: []ml.Row{{ml.Parse(x)}}}
}

func written(format string) func(int) string {
	return func(i int) string { return fmt.Sprintf(format, 10+i%80) }
}

func TestTeammatesColumnFormatsHelpParseInput(t *testing.T) {
	for _, test := range []struct{ own, second, third, asked, want string }{
		{"%d", "%d m²", "%d", "75 m²", "75"},
		{"%d", "%d m²", "%d sqft", "75 m²", "75 m²"},
		{"%d", "%d m²", "%d", "large", ""},
		{"0.%d", "%d%%", "%d%%", "1%", "0.01"},
		{"%d", "%d%%", "%d%%", "1%", "1"},
		{"0.0%d", "0.0%d", "0.0%d", "0.3%", "0.003"},
		{"0.%d", "0.%d", "0.%d", "0.3%", "0.3"},
		{"0.%d", "0.%d%%", "0.%d", "0.3%", "0.3"},
	} {
		k := teamWith(t, written(test.own), written(test.second), written(test.third))
		if got := k.RowsFor(0, about(test.asked))[0][0]; got.Parsed() != ml.Parse(test.want) {
			t.Errorf("%+v: it gets %q", test, got)
		}
	}
	if w := teamWith(t, written("0.%d"), written("%d%%")).Locate(about("50%"), nil); math.Abs(w[0].Similarity[0]-0.5) > 0.01 {
		t.Errorf("the same rows as fractions and as percentages weigh %v", w)
	}
}

func TestSimilarityUsesTimeOfDay(t *testing.T) {
	shift := func(from int) func(int) string {
		return func(i int) string { return time.Date(2024, 1, i, from+i%8, 0, 0, 0, time.UTC).Format(time.DateTime) }
	}
	k := teamWith(t, shift(9), shift(21))
	for member, when := range []string{"2024-02-10 13:00", "2024-02-10 23:30"} {
		if w := k.Locate(about(when), nil); w[0].Similarity[member] < 0.8 {
			t.Errorf("at %s, the day and the night shift weigh %v", when, w)
		}
	}
}
