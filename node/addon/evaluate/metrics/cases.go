package metrics

// caseSums accumulates the sums for a cluster-robust variance. A case is a cluster of dependent rows: duplicates, or the
// rows of one person. The rows of a case must be added consecutively.
type caseSums struct {
	id        int     // id of the current case
	rows, sum float64 // row count and sum of values of the current case

	// The number of cases, and the totals of rows², rows·sum and sum² over all cases.
	cases, rowSquares, products, squares float64
}

func (c *caseSums) add(id int, x float64) {
	if c.cases == 0 || id != c.id {
		c.id, c.rows, c.sum = id, 0, 0
		c.cases++
	}
	c.rowSquares += 2*c.rows + 1
	c.products += (c.rows+1)*(c.sum+x) - c.rows*c.sum
	c.squares += x * (2*c.sum + x)
	c.rows++
	c.sum += x
}

// designEffect returns how many rows carry as much information as one independent row: the variance of the mean loss by
// cases, divided by that by rows. If it cannot be estimated, the rows of a case count as duplicates.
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
