//go:build full

package ml_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"caucus/ml/dataset"
	"caucus/ml/train"
)

func TestCalendarFeaturesAreAddedOnlyIfPredictive(t *testing.T) {
	for _, test := range []struct {
		want string
		days int
		busy func(at time.Time, x int) bool
	}{
		{"[hour]", 700, func(at time.Time, _ int) bool { return at.Hour()%12 >= 6 }},
		{"[weekday]", 700, func(at time.Time, _ int) bool { return at.Weekday()%6 == 0 }},
		{"[month]", 2000, func(at time.Time, _ int) bool { return at.Month()%11 < 3 }},
		{"[month]", 365, func(at time.Time, _ int) bool { return at.Month()%11 < 3 }},
		{"[]", 365, func(at time.Time, _ int) bool { return at.Month() > 6 }},
		{"[]", 700, func(_ time.Time, x int) bool { return x > 4 }},
	} {
		random, file := rand.New(rand.NewPCG(1, 1)), "when,x,label\n"
		for range 400 {
			at, x := time.Date(2020, 1, 1, random.IntN(24*test.days), 0, 0, 0, time.UTC), random.IntN(10)
			file += fmt.Sprintf("%s,%d,%v\n", at.Format(time.DateTime), x, test.busy(at, x))
		}
		table := read(t, file, dataset.Options{})
		if got := fmt.Sprint(table.Columns[0].Cycles); got != test.want {
			t.Errorf("%d days: it learns from %s, want %s", test.days, got, test.want)
		}
		for _, kind := range train.Kinds() {
			if card := fitted(t, table, kind).Card(); card.Accuracy < 0.9 {
				t.Errorf("%s, %s: %.2f are right", test.want, kind, card.Accuracy)
			}
		}
	}
}
