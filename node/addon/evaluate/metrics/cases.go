package metrics

// caseSums add up values case by case. A case is some rows that are not independent: copies, or those of one person.
// Its rows must come one after the other.
type caseSums struct {
	id        int     // of the newest case
	rows, sum float64 // of that case

	// Over all cases.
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

// designEffect returns how many of a player's rows prove as much as one independent row. That is the variance of its
// mean loss between cases, over that between rows. If the variance cannot tell, the rows of a case count as copies.
func (p *player) designEffect() float64 {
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
