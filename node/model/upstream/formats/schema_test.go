package formats

import (
	"testing"

	"caucus/ml"
)

func TestSyntheticTextsHaveDeclaredLength(t *testing.T) {
	for _, limits := range [][2]float64{{0, 2}, {3, 500}, {200, 210}} {
		s := schema{Type: "string", MinLength: limits[0], MaxLength: limits[1]}
		text := s.allowed(ml.Text("This is a good example and I like it very much"), false).String()
		if n := float64(len(text)); n < limits[0] || n > limits[1] {
			t.Errorf("%v: %q", limits, text)
		}
	}
}
