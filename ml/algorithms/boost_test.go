package algorithms_test

import (
	"math"
	"math/rand/v2"
	"testing"

	"caucus/ml/algorithms"
)

// TestBoostingFitsSmallTargetsBesideLargeNoise checks that a small signal survives next to large noise. Half of the
// targets are randomly 1000 or -1000. The rest are 0.04, with enough rows to learn that value.
func TestBoostingFitsSmallTargetsBesideLargeNoise(t *testing.T) {
	d := algorithms.Data{Categories: []int{0}}
	for i := range 200_000 {
		d.X = append(d.X, []float64{float64(i % 2)})
		d.Numbers = append(d.Numbers, []float64{0.04, 1000, 0.04, -1000}[i%4])
	}
	if p := fit(t, "boost", d).Predict([][]float64{{0}}, nil)[0][0]; math.Abs(p-0.04) > 0.005 {
		t.Errorf("it says %v, and 0.04 is right", p)
	}
}

func TestEarlyStopping(t *testing.T) {
	const rounds = 48
	random := rand.New(rand.NewPCG(1, 1))
	draw := func(classes int, isNoise bool) algorithms.Data {
		d := algorithms.Data{Categories: []int{0}, Labels: classes}
		for range 500 {
			x := random.Float64()
			d.X = append(d.X, []float64{x})
			if isNoise {
				x = random.Float64()
			}
			if classes == 0 {
				d.Numbers = append(d.Numbers, 100+x)
			} else {
				d.Y = append(d.Y, int(x*float64(classes)))
			}
		}
		return d
	}
	for _, classes := range []int{0, 2, 3} {
		for _, isNoise := range []bool{false, true} {
			o := algorithms.Options{Params: map[string]float64{"max_iter": rounds}, Validation: draw(classes, isNoise)}
			m, err := algorithms.Fit(t.Context(), "boost", draw(classes, isNoise), o)
			if got := algorithms.Rounds(m); err != nil || got == 0 || (got < rounds) != isNoise {
				t.Errorf("%d classes, noise %t: %d of %d rounds, error %v", classes, isNoise, got, rounds, err)
			}
		}
	}
}
