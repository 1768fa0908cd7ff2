package algorithms

import (
	"context"
	"errors"
	"fmt"
	"math"
)

const maxNeighbors = 1000

// knn is k-nearest neighbours. It predicts the neighbours' label shares or, for regression, their mean target.
type knn struct {
	Places    targetEncoding `json:"places"`
	Points    vectorizer     `json:"points"`
	Labels    int            `json:"labels"`
	Neighbors int            `json:"neighbors"`
	X         []float64      `json:"x"` // the standardised training rows, row-major
	Y         []int          `json:"y"`
	Number    *scale         `json:"number,omitempty"`
	Numbers   []float64      `json:"numbers,omitempty"` // regression targets, used instead of Y

	finder *finder
}

func (m *knn) fit(_ context.Context, d Data, o Options) error {
	if o.tooLarge(len(d.X) * (len(d.Categories) + 1)) {
		return ErrTooLarge
	}
	*m = knn{Places: newTargetEncoding(d), Labels: d.Labels, Y: d.Y, Number: d.scale, Numbers: d.Numbers}
	m.Neighbors = int(o.Params["n_neighbors"])
	d.X, d.Categories = m.Places.transform(d.X), make([]int, len(d.Categories))
	m.Points = newVectorizer(d)
	m.X = m.Points.transform(d.X)
	m.finder = newFinder(m.X, m.Points.width())
	return nil
}

func (m *knn) Size() (columns, labels int) { return len(m.Places), m.Number.labels(m.Labels) }

func (m *knn) Predict(x [][]float64, _ [][]string) [][]float64 {
	x = m.Places.transform(x)
	points, width := m.Points.transform(x), m.Points.width()
	for i, v := range points {
		points[i] = max(-1e100, min(v, 1e100)) // clip, so that extreme values cannot overflow
	}
	for i, row := range x {
		for _, j := range m.Points.missing(row) {
			points[i*width+j] = math.NaN()
		}
	}
	out := make([][]float64, len(x))
	for i, near := range m.finder.find(points, m.Neighbors) {
		out[i] = m.mean(near)
	}
	return out
}

// mean returns how common each label is among the nearest rows, or their mean target for regression.
func (m *knn) mean(near []ranked) []float64 {
	share := 1 / float64(len(near))
	if m.Number != nil {
		sum := 0.0
		for _, n := range near {
			sum += m.Numbers[n.row]
		}
		return m.Number.answer([]float64{sum * share})
	}
	p := make([]float64, m.Labels)
	for _, n := range near {
		p[m.Y[n.row]] += share
	}
	return p
}

func (m *knn) check() error {
	if err := errors.Join(checkSize(m.Points.Choices, max(1, m.Labels)), m.Number.check()); err != nil {
		return err
	}
	columns, width, rows := len(m.Points.Choices), m.Points.width(), len(m.Y)
	if m.Number != nil {
		rows = len(m.Numbers)
	}
	if len(m.Places) != columns || !validVectors(columns, m.Points.Mean, m.Points.Scale) || !validVectors(len(m.Numbers), m.Numbers) ||
		rows == 0 || m.Neighbors < 1 || m.Neighbors > maxNeighbors || !validVectors(rows*width, m.X) {
		return errors.New("its rows are incomplete")
	}
	for _, y := range m.Y {
		if y < 0 || y >= m.Labels {
			return fmt.Errorf("a row has class %d of %d", y, m.Labels)
		}
	}
	m.finder = newFinder(m.X, width)
	return nil
}
