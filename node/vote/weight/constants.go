package weight

// The tuned constants of the weighing. Their comments quote these benchmarks, which docs/reference/benchmarks.md describes:
//
//	joint    five members split a table, and predict rows from any of them; accuracy in %
//	numbers  like joint, for regression; R²
//	owners   48 owners predict their own rows; squared error relative to the owner's model alone
//	alike    like owners, with the rows split at random; error relative to the answer without self weight
const (
	// A member's vote on a row counts more if the member has many training rows nearby. "Nearby" covers at least nearRows
	// rows and the nearGroups nearest clusters (or a fifth of all clusters, if that is fewer). The share bySize of the weight
	// depends on the size of the member's table instead. The "joint" benchmark chose these values.
	nearGroups = 10
	nearRows   = 40
	bySize     = 1.0 / 6

	// A voter gives probability 0 to a label that it was not trained on, but that is no evidence against the label. So the 0
	// is replaced by unseenLabelShare times the team's probability. If one of two members has no survivor in its Titanic
	// rows, this raises the recall of survivors from 47% to 53%. The "joint" benchmark is unchanged.
	unseenLabelShare = 0.7

	// trimShare is the weight cut from each end for the trimmed mean in regression. The "numbers" benchmark, with the rows
	// split from small to large, scores 0.69 (median 0.68, plain mean 0.67). If one member predicts pounds instead of
	// kilograms, the plain mean falls to -0.03, while the trimmed mean and the median keep their scores.
	trimShare = 0.4

	// DefaultPower is the exponent that sharpens the team's probabilities, since a mean of independent models is
	// underconfident. The "owners" benchmark with 30 rows scores 0.949 (0.953 with an exponent of 1.25). Imbalanced classes
	// are sharpened less (see ClassImbalance). On fifteen public tables, each split among three members, the log loss
	// is 0.317; it is 0.324 with a fixed exponent, and also with none.
	DefaultPower = 1.5

	// These keep the weights from overfitting a few labelled rows. In FitWeights, each member starts with learnedPriorRows
	// imaginary rows on which it was average. In FitPower, powerPenalty pulls the exponent towards DefaultPower. Both count
	// the probability of a true target as at least minProbability, so that one bad miss cannot dominate. With 20 to 200
	// labelled rows, the "joint" benchmark is unchanged, and "numbers" rises from 0.52 to 0.72.
	learnedPriorRows = 3
	powerPenalty     = 10
	minProbability   = 0.001

	// ValidationSet.Stack pulls its weights towards those from FitWeights, which count as much as stackPriorRows rows
	// of evidence. The worst of 700 simulated teams of three on 20 public tables then has 1.05 times the error of plain
	// stacking (1.06 with stackPriorRows = 0; 1.12 with FitWeights alone).
	//
	// The best member may go offline, so the others must keep some weight. The share stackPriorShare of the result comes from
	// the weights from FitWeights, and each voter gets at least stackMinShare of an equal share.
	stackPriorRows  = 10
	stackPriorShare = 0.02
	stackMinShare   = 0.001

	// The self weight is the extra weight of this node's own vote, from 0 to 1. Before any rows are seen, it is taken to be 0
	// with probability priorZero. If it is not 0, it is 1 with probability priorOne, and otherwise anywhere in between.
	priorZero = 0.5
	priorOne  = 0.4

	// priorZeroIfAlike replaces priorZero if this node's rows look like everyone else's, so that its vote rarely gets extra
	// weight. The rows look alike if this node's mean Row.Density on them is less than alikeUpTo standard errors above 1. In
	// the "alike" benchmark (30 rows), the error falls from 1.018 to 1.006, and the number of owners with an error above 1.1
	// falls from three to one.
	priorZeroIfAlike = 0.9
	alikeUpTo        = 1.5

	// For a row with few of this node's training rows nearby, this node's vote loses its extra weight: gradually, as
	// Location.Density falls from minOwnDensity to 0. That raises the "joint" benchmark with unequal labels from 81.5 to
	// 81.8. With 0.2 instead of 0.03, one owner's error rises to 1.69.
	minOwnDensity = 0.03

	// In regression, the loss starts lower if more than outlierShare of this node's own training rows would suffer it,
	// since the team can be far off on an owner's unusual rows.
	outlierShare = 0.01

	// This node's vote loses its extra weight as a feature leaves its training range towards a teammate's. For a range of 0
	// to 100, the loss starts at 110 (BorderNear) and is complete at 140 (BorderFar). That raises the "numbers" benchmark
	// (rows split from small to large) from 0.45 to 0.71, but also one 30-row owner's error from 1.1 to 1.5.
	BorderNear, BorderFar = 0.1, 0.4

	// This node's vote loses its extra weight if the team favours labels that this node was not trained on. The loss starts
	// when their total probability is unseenFadeStart, and is complete at unseenFadeEnd. That raises the "joint" benchmark
	// with two labels for each member from 72.0 to 84.6.
	unseenFadeStart, unseenFadeEnd = 0.25, 0.5

	// In regression, teammates that were tested only on centroids keep this share of their part, unless this node's table
	// is small. In "make helps", that takes the worst site from 1.58 to 1.21, and costs an equal part of a table 0.02.
	keptOnCentroids = 0.5

	// MinRows is how many rows with known targets it takes to score or compare models and, in classification, to give
	// this node's vote extra weight. With 10 instead of 20, the "joint" benchmark with unequal labels loses 0.6 points.
	// But 10 rows are enough to detect far-off numbers or swapped labels.
	MinRows = 20

	// significantZ is the z-score for 95% confidence.
	significantZ = 2
)

// These constants are definitions, and were not tuned.
const (
	Negligible        = 1e-6 // the weight of a vote that only decides if nobody else votes
	HighLearnedWeight = 1.1  // a reply points out a member whose learned weight is at least this
	influentialShare  = 0.2  // a prediction interval is widened to cover every vote with at least this share of the total weight
)
