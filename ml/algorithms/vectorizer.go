package algorithms

import "math"

// vectorizer turns rows into vectors for computing distances. Numbers are standardised, with the mean imputed for missing ones.
// Categories are one-hot encoded.
type vectorizer struct {
	Choices []int     `json:"choices"` // number of categories of each column; 0 for a numeric column
	Mean    []float64 `json:"mean"`
	Scale   []float64 `json:"scale"`
}

func newVectorizer(d Data) vectorizer {
	n := len(d.Categories)
	p := vectorizer{d.Categories, make([]float64, n), make([]float64, n)}
	for j := range n {
		count, squares := 0.0, 0.0
		for _, row := range d.X {
			if v := row[j]; !math.IsNaN(v) {
				count++
				delta := v - p.Mean[j]
				p.Mean[j] += delta / count
				squares += delta * (v - p.Mean[j])
			}
		}
		if squares > 0 {
			p.Scale[j] = math.Sqrt(count / squares)
		}
	}
	return p
}

// width returns how many coordinates a point has.
func (p vectorizer) width() int {
	width := 0
	for _, n := range p.Choices {
		width += max(n, 1)
	}
	return width
}

// missing returns the coordinates of the numbers that are missing in a row.
func (p vectorizer) missing(row []float64) (missing []int) {
	at := 0
	for j, v := range row {
		if p.Choices[j] == 0 && math.IsNaN(v) {
			missing = append(missing, at)
		}
		at += max(p.Choices[j], 1)
	}
	return missing
}

// transform returns the vectors of all rows as a row-major matrix.
func (p vectorizer) transform(x [][]float64) []float64 {
	width := p.width()
	out := make([]float64, len(x)*width)
	for i, row := range x {
		point := out[i*width : (i+1)*width]
		for j, v := range row {
			n := p.Choices[j]
			switch {
			case n > 0 && v >= 0 && v < float64(n):
				point[int(v)] = 1
			case n == 0 && !math.IsNaN(v):
				point[0] = math.Round(1e4*(v-p.Mean[j])*p.Scale[j]) / 1e4 // rounded, so that files are short
			}
			point = point[max(n, 1):]
		}
	}
	return out
}
