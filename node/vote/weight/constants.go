package weight

// Each constant of the weighing, with what was measured. docs/figures.md describes the benchmarks:
//
//	joint    five members share out a table, and ask about anybody's rows; right answers in %
//	numbers  the same with a number to predict; R²
//	owners   48 owners ask about their own rows; squared error, where 1 is the own model alone
//	alike    the same rows dealt out by chance; 1 is the answer for anyone
const (
	// The nearest groups, at least so many of them with so many rows, tell how far "near" reaches. In a small team, it
	// is a fifth of all groups. bySize of a weight goes by the number of all rows, and the rest by the near ones.
	// With these three, joint has 86.0. A majority has 76.1.
	nearGroups = 10
	nearRows   = 40
	bySize     = 1.0 / 6

	// Which part of a vote leaves room for labels that its member has never seen. If one of two members has
	// no survivor of the Titanic, 53 % of the survivors are found, and 47 % without it. Joint stays the same.
	openMind = 0.7

	// Which part of the weight does not count on each side of a joint number. Numbers, with rows from small to large,
	// and with one member in pounds: 0.69 and 0.69. The median has 0.68 and 0.68, and the mean 0.67 and -0.03.
	outside = 0.4

	// UsualPower sharpens the team's answer, since a mean of independent members is less sure than it could be. Owners
	// with 30 rows have 0.949, and 0.953 with 1.25. It fades with the Skew of the labels. Fifteen public tables, each dealt
	// out to three members, then have a log loss of 0.317. They have 0.324 if it does not fade, and 0.324 without it.
	UsualPower = 1.5

	// Priors, for when there are few labelled rows. Each member begins with imagined rows in which it earned what it
	// promised. caution is how strongly the rows must speak for another power. No single row is less likely than
	// leastProbability. With these, 20 to 200 labelled rows cost joint nothing (86.0), and take numbers from 0.52 to 0.72.
	imagined         = 3
	caution          = 10
	leastProbability = 0.001

	// Stacking trusts the weights of the mixture as much as so many rows. In 700 simulated teams of three on 20 public
	// tables, the worst then has 1.05 times the error of plain stacking. It has 1.06 with 0, and the mixture alone 1.12.
	// A small part stays with the mixture, and nobody gets 0: that decides while the best member is away.
	stackPriorRows = 10
	stackKept      = 0.02
	stackLeast     = 0.001

	// The prior of the own part: the chance that it is 0, and which part of the rest lies on 1.
	priorNone = 0.5
	priorAll  = 0.4

	// The chance of 0 if the own rows lie no nearer to the own groups than by so many standard errors. Without it, alike
	// with 30 rows has 1.018 and three owners over 1.1. With it, 1.006 and one.
	priorNoneIfAlike = 0.9
	alikeUpTo        = 1.5

	// The own part fades where this node has less than so much of its usual share of the near rows. Joint with unequal
	// labels has 81.8, and 81.5 without it. With 0.2, one owner has 1.69.
	unlike = 0.03

	// It also fades from BorderNear to BorderFar of the own range beyond the own rows, if most rows of a teammate lie
	// there. Numbers from small to large have 0.71, and 0.45 without it. It costs one owner with 30 rows 1.5 for 1.1.
	BorderNear, BorderFar = 0.1, 0.4

	// And it fades while labels that this node has never seen get from so much to so much of the team's answer. Joint with
	// two labels each has 84.6, and 72.0 without it.
	unseenLittle, unseenMuch = 0.25, 0.5

	// After an exam on means, the team moves the number for an own row at most so many times as far as the own model is
	// off in 9 of 10 cases. In six splits, the worst owner with 300 rows has 1.07. It has 1.29 with 3, and 1.72 without
	// a limit. Alike stays the same.
	reach = 1.5

	// LeastRows are needed for a figure, a verdict, and an own part for labels. With half as many, joint with unequal
	// labels loses 0.6. Half as many still show that numbers are far off, or that labels are mixed up.
	LeastRows = 20

	// So many standard errors make a verdict 95 % certain. Of 288 alike owners, 1 then hears that the team is worse.
	certain = 2
)

// These are not tuned: they say what a word means.
const (
	Hardly    = 1e-6 // the weight of a vote that only decides if nobody else votes
	MuchTrust = 1.1  // from here on, a reply says that labelled rows have made a member count more
	matters   = 0.2  // an interval has each vote in it that is so much of the answer
)
