package vote_test

import (
	"testing"

	"caucus/node/vote"
)

func TestThresholdsChooseAClass(t *testing.T) {
	probabilities := []float64{0.5, 0.3, 0.2}
	for name, c := range map[string]struct {
		thresholds vote.Thresholds
		want       int
	}{
		"a class wins exactly at its threshold":      {vote.Thresholds{0, 0, 0.2}, 2},
		"below it, the most probable other one wins": {vote.Thresholds{0.6, 0, 0}, 1},
		"of two that reach theirs, the higher ratio": {vote.Thresholds{0, 0.2, 0.1}, 2},
		"if all fall short, the nearest one":         {vote.Thresholds{0.9, 0.4, 0.9}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			if got := c.thresholds.Choose(probabilities); got != c.want {
				t.Errorf("got class %d, want %d", got, c.want)
			}
		})
	}
}

func TestThresholdsAllowForFloat32(t *testing.T) {
	for trees := 1.0; trees < 100; trees++ {
		threshold := trees / 100
		for p, want := range map[float64]int{float64(float32(threshold)): 1, 1 - float64(float32(1-threshold)): 1, threshold - 1e-6: 0} {
			if got := (vote.Thresholds{0, threshold}).Choose([]float64{1 - p, p}); got != want {
				t.Errorf("%v at the threshold %v: got class %d", p, threshold, got)
			}
		}
	}
	if (vote.Thresholds{0, 1e-8}).Choose([]float64{1, 0}) != 0 {
		t.Error("a probability of 0 reaches a tiny threshold")
	}
}
