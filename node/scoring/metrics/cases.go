package metrics

// caseIDs numbers the cases. A case is an independent row, or a cluster of dependent rows: duplicates, or the rows of one
// person. Independent rows count up from 1, and clusters down from -1.
type caseIDs struct {
	independent int
	clusters    map[int]int
}

// of returns the id for a row with a key, as in Accumulator.AddToCase.
func (c *caseIDs) of(key int) int {
	if key == 0 {
		c.independent++
		return c.independent
	}
	if c.clusters == nil {
		c.clusters = map[int]int{}
	}
	if c.clusters[key] == 0 {
		c.clusters[key] = -len(c.clusters) - 1
	}
	return c.clusters[key]
}

// caseSums accumulates the sums for a cluster-robust variance.
type caseSums struct {
	clusters []caseSum // by id: see caseIDs

	// The number of cases, and the totals of rows², rows·sum and sum² over all cases.
	cases, rowSquares, products, squares float64
}

// A caseSum has the row count and the sum of the values of one case.
type caseSum struct{ rows, sum float64 }

func (c *caseSums) add(id int, x float64) {
	one := &caseSum{}
	if id < 0 {
		for len(c.clusters) < -id {
			c.clusters = append(c.clusters, caseSum{})
		}
		one = &c.clusters[-id-1]
	}
	if one.rows == 0 {
		c.cases++
	}
	c.rowSquares += 2*one.rows + 1
	c.products += (one.rows+1)*(one.sum+x) - one.rows*one.sum
	c.squares += x * (2*one.sum + x)
	one.rows++
	one.sum += x
}

// designEffect returns how many rows are worth one independent row, given that rows come in clusters, such as those of one
// person. It is the cluster-robust variance of the mean loss, divided by the ordinary variance. If that cannot be
// estimated, the rows of a cluster are treated as duplicates.
func (p *scorer) designEffect() float64 {
	c, mean := p.cases, p.mean()
	betweenRows := p.squares - p.rows*mean*mean
	switch {
	case c.cases == p.rows:
		return 1
	case c.cases < 2 || betweenRows <= 0:
		return c.rowSquares / p.rows
	}
	betweenCases := (c.squares - 2*mean*c.products + mean*mean*c.rowSquares) * c.cases / (c.cases - 1)
	return max(1, betweenCases/betweenRows)
}
