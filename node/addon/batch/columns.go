package batch

import (
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/api"
)

// columns describes the rows of a job's replies. A row has the input's cells, any probabilities and confidence, the
// prediction, the agreement, and each member's vote. A resumed output overrides what the user has asked for.
type columns struct {
	isRegression     bool
	hasProbabilities bool
	hasConfidence    bool
	areExact         bool // the probabilities are not rounded

	// The first reply sets these, or the header of a resumed output does.
	header  []string
	labels  []string // labels that have a probability column
	members []string // members that have a vote column

	// The Iris classes are spelt as in the node's table, unless the sample submission or the resumed output has the
	// standard names.
	standardClasses []string
	spelling        ml.Spelling
	hasOwnClass     bool // the resumed output has a class in that spelling
}

func newColumns(card api.Card) *columns {
	return &columns{isRegression: card.Number != nil, standardClasses: card.Classes, spelling: card.OwnNames}
}

func (c *columns) areKnown() bool { return c.members != nil }

// classes returns the team's classes, as the output spells them.
func (c *columns) classes() []string { return c.spelling.Apply(c.standardClasses) }

// followSpelling keeps the spelling of a resumed output, given a class in it. The first that tells decides, since the
// user may have edited others.
func (c *columns) followSpelling(class string) {
	for standard, own := range c.spelling.Classes {
		if class == standard && !c.hasOwnClass {
			c.spelling = ml.Spelling{}
		}
		c.hasOwnClass = c.hasOwnClass || class == own
	}
}

// predictionOffset returns how many columns lie between the input's and the prediction.
func (c *columns) predictionOffset() int {
	if c.hasConfidence {
		return len(c.labels) + 1
	}
	return len(c.labels)
}

// votes returns the members' cells of a row.
func (c *columns) votes(row []string) []string { return row[len(row)-len(c.members):] }

func (c *columns) agreement(row []string) string  { return row[len(row)-len(c.members)-1] }
func (c *columns) prediction(row []string) string { return row[len(row)-len(c.members)-2] }

// confidence returns the cell that a row has if c.hasConfidence.
func (c *columns) confidence(row []string) string { return row[len(row)-len(c.members)-3] }

// restore sets the columns from the names that an earlier output has after those of the input. It reports whether they
// are the names of a reply.
func (c *columns) restore(inputs, added []string) bool {
	prediction := slices.Index(added, "prediction")
	firstVote := prediction + 2
	if prediction < 0 || len(added) <= firstVote {
		return false
	}
	probabilities := added[:prediction]
	c.hasConfidence = prediction > 0 && slices.Contains([]string{api.SureColumn, api.OffColumn}, added[prediction-1])
	if c.hasConfidence {
		probabilities = added[:prediction-1]
	}
	for _, name := range probabilities {
		class := strings.TrimPrefix(name, "probability_")
		c.labels = append(c.labels, class)
		c.followSpelling(class)
	}
	c.hasProbabilities = c.labels != nil
	for _, name := range added[firstVote:] {
		if bare := strings.TrimSuffix(name, api.MemberSuffix); slices.Contains(added[:firstVote], bare) {
			name = bare
		}
		c.members = append(c.members, table.UnescapeFormula(name))
	}
	c.header = slices.Concat(inputs, added)
	return true
}
