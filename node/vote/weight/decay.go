package weight

import "math"

const (
	farthest = 20  // what is further counts nothing, and takes time
	steps    = 100 // of the table, from one whole number to the next
)

// powers has exp(-x) for x = 0, 0.01, 0.02 and so on: a file has many rows, and math.Exp takes long.
var powers = func() (powers [farthest*steps + 2]float64) {
	for i := range powers {
		powers[i] = math.Exp(-float64(i) / steps)
	}
	return powers
}()

// decay returns exp(-x), right to 5 digits.
func decay(x float64) float64 {
	i := int(x * steps)
	return powers[i] + (x*steps-float64(i))*(powers[i+1]-powers[i])
}
