package weight

import "math"

const (
	maxExponent = 20  // exp(-x) is treated as 0 from here on, which saves time
	steps       = 100 // table entries for each unit of x
)

// expTable holds exp(-x) for x = 0, 0.01, 0.02 and so on, because math.Exp is too slow for large files.
var expTable = func() (powers [maxExponent*steps + 2]float64) {
	for i := range powers {
		powers[i] = math.Exp(-float64(i) / steps)
	}
	return powers
}()

// decay returns exp(-x) to 5 digits, by interpolating in expTable.
func decay(x float64) float64 {
	i := int(x * steps)
	return expTable[i] + (x*steps-float64(i))*(expTable[i+1]-expTable[i])
}
