package upstream

import (
	"context"
	"slices"

	"caucus/ml"
)

// An Adoption records the names that a model took from its team, for a start at which no teammate is online.
type Adoption struct {
	Columns []string        `json:"columns"` // the model's own column names, such as feature0
	Labels  []string        `json:"labels"`  // the model's own labels
	Card    ml.Card         `json:"card"`    // has the adopted names
	Answers []ml.Prediction `json:"answers"` // the model's answers to synthetic rows, if the order of its columns matters
}

// RecordAdoption describes how Adopt has turned own into named.
func RecordAdoption(ctx context.Context, own Nameless, named ml.Model) (a Adoption, err error) {
	before := own.Card()
	a = Adoption{Columns: ml.Names(before.Columns), Labels: before.Labels, Card: named.Card()}
	if dependsOnOrder(ctx, before, named) && a.Card.MaxRows == 0 { // don't spend the quota of a rate-limited model
		rows, _ := trialBudget(named)
		a.Answers, err = named.Predict(ctx, syntheticRows(Teammate{Card: a.Card}, rows))
	}
	return a, err
}

// Apply returns own with the recorded names. The model may have been fitted anew, so Apply returns nil if its own names
// have changed, or its answers don't confirm the order of the columns.
func (a Adoption) Apply(ctx context.Context, own Nameless) ml.Model {
	if card := own.Card(); !slices.Equal(ml.Names(card.Columns), a.Columns) || !slices.Equal(card.Labels, a.Labels) {
		return nil
	}
	named := own.Named(a.Card)
	earlier := Teammate{Card: a.Card.Canonical(), Predict: func(context.Context, []ml.Row) ([]ml.Prediction, error) { return a.Answers, nil }}
	if dependsOnOrder(ctx, own.Card(), named) && compare(ctx, named, earlier) != rightOrder {
		return nil
	}
	return named
}

// dependsOnOrder reports whether named has got column names that are only right in one order.
func dependsOnOrder(ctx context.Context, before ml.Card, named ml.Model) bool {
	return isNumbered(before.Columns) && !isNumbered(named.Card().Columns) && isPositional(ctx, named)
}
