package sniff

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// mapRates returns in how many of 2,000 simulated tests a value gets a wrong class, and in how many it gets none. Like
// an inspection, each adds eight rows while the map is open, up to 40.
func mapRates(classes, rows int, accuracy float64) (wrong, open, wrongIfForced int) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		values := random.Perm(classes)
		var predicted, truth []int
		for i := range 40 {
			class := i
			if random.Float64() > accuracy {
				class += 1 + random.IntN(classes-1)
			}
			predicted = append(predicted, values[class%classes])
			truth = append(truth, i%classes)
		}
		var order, given []int
		for n := rows; n < 48 && len(given) < classes; n += 8 {
			predicted, truth := predicted[:min(n, 40)], truth[:min(n, 40)]
			order, _ = MatchClasses(predicted, truth, classes)
			given = filter(values, func(value int) bool { return isClearMatch(value, order, predicted, truth) })
		}
		isWrong := func(value int) bool { return values[order[value]] != value }
		if slices.ContainsFunc(given, isWrong) {
			wrong++
		}
		if len(given) < classes {
			open++
		}
		if slices.ContainsFunc(values, isWrong) {
			wrongIfForced++
		}
	}
	return wrong, open, wrongIfForced
}

func TestFewRowsRarelyGiveAWrongMap(t *testing.T) {
	for _, classes := range []int{2, 3} {
		for _, accuracy := range []float64{0.6, 0.7, 0.8, 0.9} {
			_, _, forced := mapRates(classes, 40, accuracy)
			for _, rows := range []int{4 * classes, 16, 24} {
				wrong, open, _ := mapRates(classes, rows, accuracy)
				const text = "%d classes, accuracy %v, %d rows: %d wrong, %d open; the best map of 40 rows: %d wrong"
				t.Logf(text, classes, accuracy, rows, wrong, open, forced)
				if wrong > forced+10 || accuracy == 0.9 && rows >= 16 && open > 100 {
					t.Fail()
				}
			}
		}
	}
}
