package compare

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/ml/centroids"
)

func anyColumn(ml.Column) bool { return true }

// rowDistance returns how far the feature means of two tables are apart, in standard deviations: the root mean square,
// less what sampling explains. It compares the columns that include accepts in both tables, and returns 0 and false if
// there is none.
func rowDistance(a, b *File, include func(ml.Column) bool) (distance float64, isKnown bool) {
	squares := squaredGaps(a, b, include)
	if squares == nil {
		return 0, false
	}
	return math.Sqrt(max(stat.Mean(squares, nil), 0)), true
}

// medianDistance is like rowDistance for the median feature. Two sites differ in a few features, such as the age, and
// other classes in most. It is infinite if no feature can be compared.
func medianDistance(a, b *File) float64 {
	squares := squaredGaps(a, b, anyColumn)
	if squares == nil {
		return math.Inf(1)
	}
	slices.Sort(squares)
	return math.Sqrt(max(squares[len(squares)/2], 0))
}

// squaredGaps returns the square of each feature's distance. It is negative where sampling explains more.
func squaredGaps(a, b *File, include func(ml.Column) bool) (squares []float64) {
	others := map[string]moment{}
	for _, m := range b.moments(include) {
		others[m.feature] = m
	}
	for _, own := range a.moments(include) {
		its, isShared := others[own.feature]
		if !isShared || own.variance+its.variance == 0 {
			continue
		}
		gap := own.mean - its.mean
		squares = append(squares, 2*gap*gap/(own.variance+its.variance)-1/own.rows-1/its.rows)
	}
	return squares
}

// A moment describes a numeric feature, or one category of a column, in a whole table.
type moment struct {
	feature              string
	mean, variance, rows float64
}

// moments derives the mean and the variance of each feature from the centroids, without dates.
func (f *File) moments(include func(ml.Column) bool) (list []moment) {
	if f.Centroids == nil {
		return nil
	}
	var sizes []float64
	for _, rows := range f.Centroids.Rows {
		sizes = append(sizes, float64(rows))
	}
	rows := floats.Sum(sizes)
	next := 0 // index in each centroid
	nextFeature := func() (mean, variance float64) {
		var values []float64
		for _, centroid := range f.Centroids.Means {
			values = append(values, centroid[next])
		}
		next++
		return stat.PopMeanVariance(values, sizes)
	}
	for _, c := range f.CentroidColumns {
		key := ml.ColumnKey(c.Name)
		if c.Text {
			for _, category := range c.CommonCategories() {
				share, _ := nextFeature()
				if include(c) {
					list = append(list, moment{key + "=" + ml.LabelKey(category), share, share * (1 - share), rows})
				}
			}
			continue
		}
		mean, variance := nextFeature()
		if c.Date == "" && include(c) {
			between := math.Sqrt(variance) * c.Extent().Width()
			deviation := max(between, (c.Max-c.Min)/rangeDeviations) // centroids hide the spread within their clusters
			list = append(list, moment{key, centroids.Unscale(&c, mean), deviation * deviation, rows})
		}
	}
	return list
}
