package scoring

import (
	"slices"

	"caucus/ml"
	"caucus/node/question"
)

// ownColumns returns the features of this node's table, including those that only teammates use (--ignore). Without
// a table, it returns those of the card.
func (e *Evaluator) ownColumns(card ml.Card) question.Names {
	if e.Table == nil {
		return question.NewNames(ml.Names(card.Columns))
	}
	return question.NewNames(slices.Concat(ml.Names(e.Table.Columns), e.Table.Ignored))
}
