package compare

// These thresholds can exclude a member's vote. docs/figures.md describes the benchmarks that the comments quote.
const (
	// Thresholds for cards. In the ten tables of "make owners", none of 384 pairs of valid owners loses a vote. With
	// randomly split rows they detect all 62 log-transformed targets and all 62 targets times 1,000; between real owners,
	// 44 and 40. They detect 150 of 192 owners who standardised their rows, and 127 if that was done before the split.
	minLogRatio       = 5    // minimum ratio of one median target to the maximum of its suspected logarithms
	minUnitRatio      = 300  // minimum ratio of two median targets that suggests different units
	standardTolerance = 0.15 // how far a standardised column's mean may be from 0, and its deviation from 1

	// Thresholds for the exam. Of 2,000 pairs of valid members in "make joint", none loses its vote; 1 or 2 do with
	// minZScore 3 or minDensity 0.5. They detect 8 of the 14 members with swapped labels, and 10 if models are lent.
	minDensity    = 0.6 // a member is judged only on rows where its weight.Location.Density is at least this
	minZScore     = 3.2 // standard errors by which converting its answers must help
	maxErrorRatio = 0.5 // the error after converting, relative to the error before

	// minCodesDensity is the mean density that a member needs, at this node's rows whose label it lacks, to count as using
	// other label codes. Members with two kinds of flower, wine or digit each reach at most 0.55, and mostly under 0.35.
	// Members with the same kind of rows mostly reach 0.5 to 0.95. Codes also requires a minimum number of such rows.
	minCodesDensity = 0.5
)
