package weight

// The tuned constants of the weighing. Their comments quote these benchmarks, which docs/figures.md describes:
//
//	joint    five members split a table, and predict rows from any of them; accuracy in %
//	numbers  like joint, for regression; R²
//	owners   48 owners predict their own rows; squared error relative to the owner's model alone
//	alike    like owners, with the rows split at random; error relative to the answer without self weight
const (
	// A row's neighbourhood covers at least the nearest nearGroups groups (in a small team, a fifth of all groups) and
	// nearRows rows. The share bySize of a member's similarity comes from its table size, and the rest from its rows in
	// that neighbourhood. With these values the joint benchmark scores 86.0; majority voting scores 76.1.
	nearGroups = 10
	nearRows   = 40
	bySize     = 1.0 / 6

	// unseenLabelShare is the share of a vote that defers to the team on labels that the voter was not trained on. If one
	// of two members has no Titanic survivor, it raises their recall from 47% to 53%. The joint benchmark is unchanged.
	unseenLabelShare = 0.7

	// trimShare is the weight cut from each end for the trimmed mean in regression. The numbers benchmark, split by size
	// and with one member in pounds, scores 0.69 and 0.69. The median scores 0.68 and 0.68, the mean 0.67 and -0.03.
	trimShare = 0.4

	// DefaultPower sharpens the team's probabilities, since a mean of independent models is underconfident. The owners
	// benchmark with 30 rows scores 0.949 (0.953 with 1.25). The power fades as Skew grows. On fifteen public tables, each
	// split among three members, the log loss is 0.317; it is 0.324 both without fading and without sharpening.
	DefaultPower = 1.5

	// Priors for few labelled rows. Each member starts with trustPriorRows pseudo-rows of trust 1. powerPenalty pulls the
	// fitted power towards DefaultPower, and minProbability clips each row's likelihood. With these, 20 to 200 labelled
	// rows leave the joint benchmark at 86.0, and raise the numbers benchmark from 0.52 to 0.72.
	trustPriorRows = 3
	powerPenalty   = 10
	minProbability = 0.001

	// In stacking, the weights from FitTrust are a prior worth stackPriorRows rows. The worst of 700 simulated teams of
	// three on 20 public tables has 1.05 times the error of plain stacking (1.06 with 0; 1.12 with FitTrust alone). The
	// other two constants keep a little of the prior and rule out a weight of 0, for when the best member is offline.
	stackPriorRows  = 10
	stackPriorShare = 0.02
	stackMinShare   = 0.001

	// The prior of the self weight: the probability that it is 0, and the share of the remaining probability that is on 1.
	priorZero = 0.5
	priorOne  = 0.4

	// priorZeroIfAlike replaces priorZero unless this node's rows are nearer to its own groups by alikeUpTo standard
	// errors. In the alike benchmark (30 rows), the error falls from 1.018 to 1.006, and one owner instead of three has an
	// error above 1.1.
	priorZeroIfAlike = 0.9
	alikeUpTo        = 1.5

	// The self weight fades where this node's Location.Density is below minOwnDensity. That raises the joint benchmark with
	// unequal labels from 81.5 to 81.8. A value of 0.2 raises one owner's error to 1.69.
	minOwnDensity = 0.03

	// The self weight fades from BorderNear to BorderFar range widths outside this node's range, if a teammate's rows lie
	// there. That raises the numbers benchmark (split by size) from 0.45 to 0.71, but one 30-row owner's error from 1.1 to
	// 1.5.
	BorderNear, BorderFar = 0.1, 0.4

	// The self weight fades as the team's probability for labels that this node never saw grows from the first value to the
	// second. That raises the joint benchmark with two labels for each member from 72.0 to 84.6.
	unseenFadeStart, unseenFadeEnd = 0.25, 0.5

	// After an exam on group means, the team may move this node's prediction by at most maxShift times its margin of error.
	// In six splits, the worst owner with 300 rows has an error of 1.07 (1.29 with 3; 1.72 without a limit). The alike
	// benchmark is unchanged.
	maxShift = 1.5

	// MinRows exam rows are needed for a score, a verdict and, in classification, a self weight. With half as many, the
	// joint benchmark with unequal labels loses 0.6 points. Half as many suffice to detect far-off numbers or swapped labels.
	MinRows = 20

	// significantZ is the z-score for 95% confidence. In the alike benchmark, 1 of 288 owners is told that the team is
	// worse.
	significantZ = 2
)

// These constants are definitions, and were not tuned.
const (
	Negligible       = 1e-6 // the weight of a vote that only decides if nobody else votes
	HighTrust        = 1.1  // from this trust on, a reply says that labelled rows made a member count more
	influentialShare = 0.2  // a prediction interval covers every vote with at least this share of the answer
)
