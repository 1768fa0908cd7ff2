package weight

// The tuned constants of the weighing. Their comments quote these benchmarks, which docs/figures.md describes:
//
//	joint    five members split a table, and predict rows from any of them; accuracy in %
//	numbers  like joint, for regression; R²
//	owners   48 owners predict their own rows; squared error relative to the owner's model alone
//	alike    like owners, with the rows split at random; error relative to the answer without self weight
const (
	// A member's vote on a row counts more if it has many training rows nearby. "Nearby" covers at least nearRows rows and
	// the nearGroups nearest clusters (in a small team, a fifth of all clusters). A fraction bySize of the weight depends
	// on table size instead. The "joint" benchmark scores 86.0 with these values, and 76.1 with majority voting.
	nearGroups = 10
	nearRows   = 40
	bySize     = 1.0 / 6

	// A voter cannot rule out a label that it never saw, so that label gets unseenLabelShare times the team's probability.
	// If one of two members has no Titanic survivor, the recall of survivors rises from 47% to 53%. The "joint" benchmark
	// is unchanged.
	unseenLabelShare = 0.7

	// trimShare is the weight cut from each end for the trimmed mean in regression. The "numbers" benchmark, with the rows
	// split from small to large, scores 0.69 (median 0.68, plain mean 0.67). If one member predicts pounds instead of
	// kilograms, only the plain mean's score changes, to -0.03.
	trimShare = 0.4

	// DefaultPower is the exponent that sharpens the team's probabilities, since a mean of independent models is
	// underconfident. The "owners" benchmark with 30 rows scores 0.949 (0.953 with an exponent of 1.25). Imbalanced classes
	// are sharpened less (see Skew). On fifteen public tables, each split among three members, the log loss is 0.317; it is
	// 0.324 with a fixed exponent, and also with none.
	DefaultPower = 1.5

	// These keep the weights from overfitting a few labelled rows. Each member starts with trustPriorRows pseudo-rows of
	// average performance. powerPenalty pulls the fitted exponent towards DefaultPower, and minProbability clips each row's
	// likelihood. With 20 to 200 labelled rows, the "joint" benchmark stays at 86.0, and "numbers" rises from 0.52 to 0.72.
	trustPriorRows = 3
	powerPenalty   = 10
	minProbability = 0.001

	// Stacking weights are shrunk towards those from FitTrust, a prior worth stackPriorRows rows. The worst of 700
	// simulated teams of three on 20 public tables has 1.05 times the error of plain stacking (1.06 with a prior of 0 rows;
	// 1.12 with FitTrust alone). The best member may go offline, so the others must keep some weight: stackPriorShare mixes
	// the prior back in, and stackMinShare sets a floor.
	stackPriorRows  = 10
	stackPriorShare = 0.02
	stackMinShare   = 0.001

	// The self weight is the extra weight of this node's own vote, from 0 to 1. Its prior has P(0) = priorZero, and P(1 |
	// not 0) = priorOne.
	priorZero = 0.5
	priorOne  = 0.4

	// priorZeroIfAlike replaces priorZero if this node's rows look like everyone else's, so that its vote rarely gets extra
	// weight. They do if their closeness to this node's own clusters has a z-score below alikeUpTo. In the "alike"
	// benchmark (30 rows), the error falls from 1.018 to 1.006, and one owner instead of three has an error above 1.1.
	priorZeroIfAlike = 0.9
	alikeUpTo        = 1.5

	// This node's vote loses its extra weight where it has few training rows nearby: Location.Density below minOwnDensity.
	// That raises the "joint" benchmark with unequal labels from 81.5 to 81.8. A value of 0.2 raises one owner's error to
	// 1.69.
	minOwnDensity = 0.03

	// This node's vote loses its extra weight as a feature leaves its training range towards a teammate's. For a range of 0
	// to 100, the loss starts at 110 (BorderNear) and is complete at 140 (BorderFar). That raises the "numbers" benchmark
	// (rows split from small to large) from 0.45 to 0.71, but also one 30-row owner's error from 1.1 to 1.5.
	BorderNear, BorderFar = 0.1, 0.4

	// This node's vote loses its extra weight as the team's probability for labels that this node never saw rises through
	// this range. That raises the "joint" benchmark with two labels for each member from 72.0 to 84.6.
	unseenFadeStart, unseenFadeEnd = 0.25, 0.5

	// If teammates were evaluated only on cluster centroids, they may move this node's prediction by at most maxShift times
	// its margin of error. In six splits, the worst owner with 300 rows has an error of 1.07 (1.29 with a limit of 3; 1.72
	// with none). The "alike" benchmark is unchanged.
	maxShift = 1.5

	// MinRows is how many rows with known answers it takes to score or compare models and, in classification, to give this
	// node's vote extra weight. With half as many, the "joint" benchmark with unequal labels loses 0.6 points. Half as many
	// do suffice to detect far-off numbers or swapped labels.
	MinRows = 20

	// significantZ is the z-score for 95% confidence. In the "alike" benchmark, 1 of 288 owners is then told that the team
	// is worse than their model alone.
	significantZ = 2
)

// These constants are definitions, and were not tuned.
const (
	Negligible       = 1e-6 // the weight of a vote that only decides if nobody else votes
	HighTrust        = 1.1  // a reply points out a member whose learnt weight multiplier is at least this
	influentialShare = 0.2  // a prediction interval is widened to cover every vote with at least this share of the total weight
)
