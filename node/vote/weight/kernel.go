package weight

import "math"

// This file turns a row's distances to the centroids into the number of training rows near it.

// countNear replaces each group's distance, in place, by its number of rows times its kernel weight.
func (s *Space) countNear(distances []float64) []float64 {
	minDistance, radius := s.bandwidth(distances)
	for i, d := range distances {
		distances[i] = 0
		if far := 2 * (d - minDistance) / radius; far < maxExponent {
			distances[i] = s.rows[i] * decay(far)
		}
	}
	return distances
}

// bandwidth returns the distance to the nearest group, and how far beyond it the row's neighbourhood extends.
func (s *Space) bandwidth(distances []float64) (minDistance, radius float64) {
	type group struct{ distance, rows float64 }
	var nearest [nearGroups]group // closest first; a cluster has at least 5 rows, so these are enough to reach nearRows
	n, limit := 0, math.Inf(1)
	for i, d := range distances {
		if !(d < limit) {
			continue
		}
		n = min(n+1, len(nearest))
		at := n - 1
		for ; at > 0 && nearest[at-1].distance > d; at-- {
			nearest[at] = nearest[at-1]
		}
		if nearest[at] = (group{d, s.rows[i]}); n == len(nearest) {
			limit = nearest[n-1].distance
		}
	}
	if n == 0 {
		return 0, 1
	}
	last, rows := 0, nearest[0].rows
	for last < n-1 && (rows < nearRows || last < s.neighbours-1) {
		last++
		rows += nearest[last].rows
	}
	return nearest[0].distance, max(nearest[last].distance-nearest[0].distance, 1e-9)
}

const (
	maxExponent = 20  // exp(-x) is treated as 0 from here on, which saves time
	expSteps    = 100 // expTable has an entry at every 1/expSteps
)

// expTable holds exp(-x) for x = 0, 0.01, 0.02 and so on, because math.Exp is too slow for large files.
var expTable = func() (powers [maxExponent*expSteps + 2]float64) {
	for i := range powers {
		powers[i] = math.Exp(-float64(i) / expSteps)
	}
	return powers
}()

// decay returns exp(-x) to 5 digits, by interpolating in expTable.
func decay(x float64) float64 {
	i := int(x * expSteps)
	return expTable[i] + (x*expSteps-float64(i))*(expTable[i+1]-expTable[i])
}
