package algorithms

import (
	"cmp"
	"slices"

	"gonum.org/v1/gonum/floats"
)

// A box is a group of nearby training rows with their bounding box. A nearest-neighbour search skips all its rows if the box
// is further away than the neighbours already found.
type box struct {
	rows      []int32   // indexes of the training rows
	low, high []float64 // the smallest and largest value of each column
	points    *packed
}

const boxRows = 2048

// ranked is a training row, and the number by which it is sorted.
type ranked struct {
	by  float64
	row int
}

// compare orders by the sort key, and breaks ties by row index.
func (r ranked) compare(s ranked) int {
	if r.by != s.by {
		return cmp.Compare(r.by, s.by)
	}
	return r.row - s.row
}

// point returns the row's coordinates in the row-major matrix x.
func (r ranked) point(x []float64, width int) []float64 { return x[r.row*width : (r.row+1)*width] }

// newBoxes partitions points into boxes of nearby points, like the leaves of a k-d tree.
func newBoxes(x []float64, width int, squares bool) []box {
	rows := make([]ranked, len(x)/width)
	for i := range rows {
		rows[i].row = i
	}
	arrange(x, width, rows)
	var boxes []box
	for part := range slices.Chunk(rows, boxRows) {
		b := box{rows: make([]int32, len(part)), points: newPacked(x, width, part, squares)}
		b.low, b.high = extent(x, width, part)
		for i, r := range part {
			b.rows[i] = int32(r.row)
		}
		boxes = append(boxes, b)
	}
	return boxes
}

// arrange brings near rows together: it sorts them by the column in which they differ most, and then
// does the same with each half.
func arrange(x []float64, width int, rows []ranked) {
	if len(rows) <= boxRows {
		return
	}
	low, high := extent(x, width, rows)
	floats.Sub(high, low)
	widest := floats.MaxIdx(high)
	for k, r := range rows {
		rows[k].by = r.point(x, width)[widest]
	}
	slices.SortFunc(rows, ranked.compare)
	half := (len(rows)/boxRows + 1) / 2 * boxRows
	arrange(x, width, rows[:half])
	arrange(x, width, rows[half:])
}

// extent returns the smallest and the largest value of each column.
func extent(x []float64, width int, rows []ranked) (low, high []float64) {
	low, high = slices.Clone(rows[0].point(x, width)), slices.Clone(rows[0].point(x, width))
	for _, r := range rows {
		for j, v := range r.point(x, width) {
			low[j], high[j] = min(low[j], v), max(high[j], v)
		}
	}
	return low, high
}

// distance returns the squared distance of a point from the box. Missing values, NaN, don't count.
func (b *box) distance(point []float64) float64 {
	sum := 0.0
	for j, low := range b.low {
		if far := max(low-point[j], point[j]-b.high[j]); far > 0 {
			sum += far * far
		}
	}
	return sum
}
