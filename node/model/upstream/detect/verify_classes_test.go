package detect

import (
	"math/rand/v2"
	"testing"

	"caucus/node/model/upstream/sniff"
)

func TestRandomPredictionsRarelyFitAnotherClassOrder(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for classes := 2; classes <= maxTrialClasses; classes++ {
		alarms := 0
		for range 2000 {
			var predicted, truth []int
			correct := 0
			for i := range classTrialRows {
				predicted, truth = append(predicted, random.IntN(classes)), append(truth, i%classes)
				if predicted[i] == truth[i] {
					correct++
				}
			}
			if _, matched := sniff.MatchClasses(predicted, truth, classes); 2*(matched-correct) >= classTrialRows {
				alarms++
			}
		}
		if alarms > 6 {
			t.Errorf("%d classes: %d false alarms in 2,000", classes, alarms)
		}
	}
}
