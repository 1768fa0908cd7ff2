package compare

// These thresholds detect a member whose data is coded unlike this node's. Such a member may be excluded from voting.
// docs/development/decisions describes the benchmarks quoted below.
const (
	// Thresholds for comparing two model cards. On the ten tables of "make owners", they wrongly exclude a vote in none of
	// 384 pairs of members. With rows split at random, they detect all 62 log-transformed targets and all 62 targets times
	// 1,000; with rows split by their real source, 44 and 40. They detect 150 of 192 members who standardised their rows,
	// and 127 if that was done before the split.
	minLogRatio       = 5    // target A can be log(B) only if median(B) > minLogRatio * max(A)
	minUnitRatio      = 300  // minimum ratio of two median targets that suggests different units
	standardTolerance = 0.15 // how far a standardised column's mean may be from 0, and its deviation from 1

	// Thresholds for testing, on labelled rows, whether a member's predictions need a correction, such as
	// swapping two labels. In "make joint" they wrongly exclude a vote in none of 2,000 pairs of members (1 or 2 with
	// minZScore 3). They detect 8 of the 14 members with swapped labels, and 10 if models are lent.
	minZScore     = 3.2 // the correction must reduce the error by this many standard errors
	maxErrorRatio = 0.5 // the corrected error must be below this fraction of the original error

	// With two classes, a member's labels count as swapped if the upper end of its AUC's 95% interval is below this. Honest
	// owners can be a little below 0.5. On the ten tables, 2 of 264 honest pairs of members are below 0.4, and 8 below 0.5.
	maxInvertedAUC = 0.4

	// Thresholds for telling other codes for the same classes from other classes. See rowDistance for the unit.
	maxRenumberedDistance = 0.5 // for three or more labels that count from 0 and from 1
	maxSampleDistance     = 0.2 // for any other labels
	maxSiteDistance       = 1   // of the median feature, for two classes each
	minTells              = 10  // percent of the target that a feature explains, if classes differ clearly in it
	minBinaryTells        = 3   // the same for two classes, which are less often a part of many
	rangeDeviations       = 5   // a published range spans at most about so many standard deviations

	minorFactor = 10 // the second largest class has over so many times the rows of a minor one

	minApartColumns = 3 // so many unnamed columns with other values are no difference between sites
)
