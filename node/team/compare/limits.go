package compare

// Each limit that can take a vote away, with what was measured. docs/figures.md describes the benchmarks.
const (
	// From the cards. In the ten tables of "make owners", none of 384 pairs of sound owners loses a vote. If the rows are
	// dealt out by chance, these find all 62 logarithms and all 62 answers times 1,000; between real owners, 44 and 40. They
	// find 150 of 192 owners who have standardised their rows, and 127 if that was done before dealing.
	logarithmFrom = 5    // the middle answer is so many times the largest of its supposed logarithms
	thousandFrom  = 300  // one middle answer is so many times the other
	standardOff   = 0.15 // of a mean from 0, and of a standard deviation from 1

	// From the exam. Of 2,000 pairs of sound members in "make joint", none loses its vote with these, and 1 or 2 do with
	// 3 standard errors or with rows from 0.5 on. They find 8 of its 14 members that mix up their labels, and 10 if models
	// are lent.
	nearEnough = 0.6 // of its usual share of the rows near one: then a member has rows there
	clearly    = 3.2 // standard errors
	errorLeft  = 0.5 // of its error, once its answers are translated

	// A member with other labels has other codes, if it has so much of its usual share near the own rows with a label that
	// it lacks. Members with two kinds of flower, wine or digit each have at most 0.55 there, and mostly under 0.35. Those
	// with the same kind of rows mostly have 0.5 to 0.95. It takes ml.LeastRows such rows.
	samePlaces = 0.5
)
