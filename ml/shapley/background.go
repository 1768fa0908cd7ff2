package shapley

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/ml/centroids"
)

// A Feature is a value of the explained row that the background varies.
type Feature struct {
	Index  int       // in the row
	Column ml.Column // from a redacted card. If it describes no values, as for free text, the background has a missing one
}

// A Source makes up background rows from what a node has published, so they reveal no training row.
type Source struct {
	Centroids *centroids.Set // may be nil; a feature that they lack is drawn from its Column
	Card      ml.Card        // of the model that the centroids belong to
}

// Background returns n copies of row with other values for the features. Each follows one centroid, chosen in proportion
// to the size of its cluster. Within a feature the draws are stratified (a Latin hypercube). Equal arguments give equal rows.
func (s Source) Background(row ml.Row, features []Feature, n int) []ml.Row {
	rows := ml.CloneRows(slices.Repeat([]ml.Row{row}, n))
	random := rand.New(rand.NewPCG(2, 2))
	clusters := s.clusters(n)
	for _, f := range features {
		given := row[f.Index]
		centroids := s.Centroids.ColumnMeans(s.Card, f.Column.Name)
		spread := s.spreadWithin(&f.Column, centroids)
		offsets := strata(random, n)
		for i, u := range strata(random, n) {
			var drawn ml.Value
			if centroids == nil {
				drawn = fromCard(&f.Column, given, u)
			} else {
				centroid := centroids[clusters[i]]
				room := max(0, min(centroid.Number-f.Column.Min, f.Column.Max-centroid.Number))
				centroid.Number += min(max(spread*normalQuantile(offsets[i]), -room), room)
				drawn = fromCentroid(&f.Column, given, u, centroid)
			}
			if !isSame(&f.Column, drawn, given) {
				rows[i][f.Index] = drawn
			}
		}
	}
	return rows
}

// strata returns n evenly spaced numbers between 0 and 1, shuffled.
func strata(random *rand.Rand, n int) (u []float64) {
	for _, i := range random.Perm(n) {
		u = append(u, (float64(i)+0.5)/float64(n))
	}
	return u
}

// spreadWithin guesses a number's standard deviation within a cluster. With many features, most play no part in the
// clustering, so their centroids lie near the overall mean, and alone would give the background no high or low values.
//
// The total variance is at most that of the centroids times the size of a cluster. It is also taken to be at most that of
// a normal distribution that fills the range.
func (s Source) spreadWithin(c *ml.Column, centroids []centroids.Mean) float64 {
	if centroids == nil || c.Text || c.Date != "" {
		return 0
	}
	var means, sizes []float64
	for group, centroid := range centroids {
		means = append(means, centroid.Number)
		sizes = append(sizes, float64(s.Centroids.Rows[group]))
	}
	between := stat.PopVariance(means, sizes)
	normal := (c.Max - c.Min) / 6
	total := min(between*stat.Mean(sizes, nil), normal*normal)
	return math.Sqrt(max(0, total-between))
}

// clusters picks n clusters by systematic sampling.
func (s Source) clusters(n int) (picked []int) {
	if s.Centroids == nil {
		return nil
	}
	var sizes []float64
	for _, size := range s.Centroids.Rows {
		sizes = append(sizes, float64(size))
	}
	for i := range n {
		picked = append(picked, pick(sizes, (float64(i)+0.5)/float64(n)))
	}
	return picked
}

// fromCentroid returns a cluster's mean, or draws a category by its share. u is uniform from 0 to 1.
func fromCentroid(c *ml.Column, given ml.Value, u float64, centroid centroids.Mean) ml.Value {
	if centroid.Categories == nil {
		return number(c, given, centroid.Number, u)
	}
	categories, shares := slices.Clone(centroid.Categories), slices.Clone(centroid.Shares)
	rarer := c.Values[len(c.CommonCategories()):]
	rest := max(0, 1-floats.Sum(shares))
	for _, category := range rarer {
		categories = append(categories, category)
		shares = append(shares, rest/float64(len(rarer)))
	}
	if floats.Sum(shares) == 0 {
		return ml.Value{}
	}
	return ml.Text(categories[pick(shares, u)])
}

// fromCard returns the quantile u of a guessed distribution: a card has only the order of the categories, or the median and
// the range. Most numbers lie near the median, since an end of the range may be an outlier.
func fromCard(c *ml.Column, given ml.Value, u float64) ml.Value {
	if len(c.Values) > 0 {
		shares := make([]float64, len(c.Values))
		for rank := range shares {
			shares[rank] = 1 / float64(rank+1) // Zipf's law
		}
		return ml.Text(c.Values[pick(shares, u)])
	}
	if c.Text || !c.HasRange() && c.Support == 0 {
		return ml.Value{}
	}
	if !c.HasRange() {
		return number(c, given, c.Typical, u)
	}
	end := c.Max
	if u < 0.5 {
		end = c.Min
	}
	distance := 1 - math.Cbrt(1-math.Abs(2*u-1))
	return number(c, given, c.Typical+distance*(end-c.Typical), u)
}

// number returns x as a value of c. If the column seems to hold integers, x is rounded up with the probability of its
// fraction: a house has one bathroom or two, and an app may refuse 1.3.
func number(c *ml.Column, given ml.Value, x, u float64) ml.Value {
	asked, _ := c.Read(given)
	hasFraction := func(x float64) bool { return x != math.Trunc(x) }
	if !slices.ContainsFunc([]float64{asked, c.Min, c.Max, c.Typical}, hasFraction) && c.Date == "" {
		x = math.Floor(x + u)
	}
	switch {
	case c.Date != "":
		return c.DateValue(x)
	case c.Form.Percent:
		return ml.Percent(x)
	}
	return ml.Number(x)
}

// isSame reports whether two values mean the same in a column.
func isSame(c *ml.Column, a, b ml.Value) bool {
	if c.Text {
		return strings.EqualFold(a.String(), b.String())
	}
	x, isNumber := c.Read(a)
	y, isOtherNumber := c.Read(b)
	return isNumber && isOtherNumber && x == y
}

// pick returns the index at which the running sum of weights passes the share u of their total.
func pick(weights []float64, u float64) int {
	rest := u * floats.Sum(weights)
	for i, weight := range weights {
		if rest -= weight; rest < 0 {
			return i
		}
	}
	return len(weights) - 1
}

func normalQuantile(u float64) float64 { return math.Sqrt2 * math.Erfinv(2*u-1) }
