// Package naming makes and compares the feature names of external models. A model without names has the placeholders
// feature0, feature1, ..., until it adopts those of a teammate.
package naming

import (
	"fmt"
	"slices"
	"strings"

	"caucus/ml"
)

// Numbered returns n names such as f0, f1, f2, counting from first.
func Numbered(prefix string, first, n int) []string {
	names := make([]string, n)
	for i := range names {
		names[i] = fmt.Sprint(prefix, first+i)
	}
	return names
}

// IsNumbered reports whether the columns have only the placeholder names feature0, feature1, ...
func IsNumbered(columns []ml.Column) bool {
	return slices.Equal(ml.Names(columns), Numbered("feature", 0, len(columns)))
}

// Columns returns columns that have nothing but a name.
func Columns(names []string) []ml.Column {
	columns := make([]ml.Column, len(names))
	for i, name := range names {
		columns[i].Name = name
	}
	return columns
}

// Placeholders returns n columns named feature0, feature1, ...
func Placeholders(n int) []ml.Column { return Columns(Numbered("feature", 0, n)) }

// SameOrder reports whether two lists have the same names in the same order, in any spelling.
func SameOrder(a, b []ml.Column) bool {
	return slices.EqualFunc(a, b, func(a, b ml.Column) bool {
		return ml.ColumnKey(a.Name) == ml.ColumnKey(b.Name)
	})
}

// CountCommon returns how many of columns have a name that is also in others.
func CountCommon(columns, others []ml.Column) (n int) {
	for _, c := range columns {
		if (ml.Card{Columns: others}).Find(c.Name) >= 0 {
			n++
		}
	}
	return n
}

// List returns the names of a card's columns, separated by commas.
func List(card ml.Card) string { return strings.Join(ml.Names(card.Columns), ",") }

// CanTakeNames reports whether the columns of a second model card fit those of card. Of placeholder names, only the
// count is compared.
func CanTakeNames(card, names ml.Card) bool {
	if IsNumbered(card.Columns) && len(card.Columns) == len(names.Columns) {
		return true
	}
	return len(names.Columns) == 0 || CountCommon(card.Columns, names.Columns) > 0
}

// WithNames fills in the labels, target and column names that card lacks, from a second model card.
func WithNames(card, names ml.Card) ml.Card {
	if !card.HasTarget() {
		card.Labels = names.Labels
		if names.Number != nil {
			card.Number = &ml.NumberCard{} // don't copy the teammate's error figures: they describe another model
		}
	}
	sameTask := slices.Equal(card.Labels, names.Labels) && (card.Number == nil) == (names.Number == nil)
	if card.Target == "" && sameTask { // don't copy the target name of a different task
		card.Target = names.Target
	}
	if IsNumbered(card.Columns) && len(names.Columns) > 0 {
		card.Columns = names.Columns
	}
	return card
}
