package upstream

import (
	"context"
	"slices"

	"caucus/ml"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/ordering"
)

// An Adoption records the column and label names that a model copied from a teammate. It is saved so that the model has these
// names after a restart, even if no teammate is online.
type Adoption struct {
	Columns []string        `json:"columns"` // the model's own column names, such as feature0
	Labels  []string        `json:"labels"`  // the model's own labels
	Card    ml.Card         `json:"card"`    // has the adopted names
	Answers []ml.Prediction `json:"answers"` // the model's answers to synthetic rows, if the order of its columns matters
}

// RecordAdoption returns the Adoption for a model. own is the model before Adopt, and named is what Adopt returned.
func RecordAdoption(ctx context.Context, own ml.Nameless, named ml.Model) (a Adoption, err error) {
	before := own.Card()
	a = Adoption{Columns: ml.Names(before.Columns), Labels: before.Labels, Card: named.Card()}
	if dependsOnOrder(ctx, before, named) && a.Card.MaxRows == 0 { // don't spend the quota of a rate-limited model
		rows, _ := ordering.Budget(named)
		a.Answers, err = named.Predict(ctx, ordering.SyntheticRows(a.Card, nil, rows))
	}
	return a, err
}

// Apply returns own with the recorded names. The model may have been retrained since, so Apply returns nil if its original
// names have changed, or if column order matters and its predictions do not correlate with the recorded Answers.
func (a Adoption) Apply(ctx context.Context, own ml.Nameless) ml.Model {
	if card := own.Card(); !slices.Equal(ml.Names(card.Columns), a.Columns) || !slices.Equal(card.Labels, a.Labels) {
		return nil
	}
	named := withNamesOf(ctx, own, a.Card)
	recorded := func(context.Context, []ml.Row) ([]ml.Prediction, error) { return a.Answers, nil }
	earlier := Teammate{Card: a.Card.Canonical(), Predict: recorded}
	if dependsOnOrder(ctx, own.Card(), named) && compare(ctx, named, earlier) != ordering.Right {
		return nil
	}
	return named
}

// dependsOnOrder reports whether the adopted column names could be in the wrong order: the model had only placeholder names
// before, has real ones in named, and reads its inputs by position.
func dependsOnOrder(ctx context.Context, before ml.Card, named ml.Model) bool {
	return naming.IsNumbered(before.Columns) && !naming.IsNumbered(named.Card().Columns) && isPositional(ctx, named)
}
