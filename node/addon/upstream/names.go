package upstream

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"caucus/ml"
	"caucus/ml/groups"
)

// A Nameless model may lack the names of its labels or columns. Adopt gives it those of a teammate.
type Nameless interface {
	ml.Model
	// Named returns the model with the names of a teammate's card, where it has none of its own.
	Named(team ml.Card) ml.Model
}

// A Teammate may have the names that a model lacks.
type Teammate struct {
	Name    string
	Card    ml.Card
	Groups  *groups.Set                                              // nil if it tells none
	Predict func(context.Context, []ml.Row) ([]ml.Prediction, error) // as in ml.Model
}

// LanguageModel is the kind of a model that reads the names of the columns.
const LanguageModel = "llm"

// mostCompared limits the teammates with whom a model is compared.
const mostCompared = 5

const nameThem = "Name them in the order of your model, with --feature-names"

// Adopt returns the model with the names of the first teammate whose names fit, or nil. The note says
// whose names it took, or why it took none.
//
// With its columns in another order, a model gives wrong answers and no error. So it is compared with their owner.
// It gets no names for which another order is clearly better, and a warning if their order is not confirmed.
func Adopt(ctx context.Context, own Nameless, mates []Teammate) (named ml.Model, note string) {
	before, compared := own.Card(), 0
	var unconfirmed []Teammate
	wrong := map[string]bool{} // orders of columns
	for _, mate := range mates {
		if _, isServer := own.(*Server); mate.Card.IsPictures() && !isServer {
			continue
		}
		mate.Card = mate.Card.Shown() // a server takes the file, and no look
		if isNumbered(mate.Card.Columns) && isNumbered(before.Columns) && before.Predicts() {
			continue // it waits for names, too
		}
		flowers, found := asIris(ctx, own, mate.Card)
		if found == inPlace {
			return flowers, took(mate.Name, before, flowers.Card())
		}
		named := own.Named(mate.Card)
		after := named.Card()
		if isNumbered(after.Columns) && !isNumbered(mate.Card.Columns) {
			note = cmp.Or(note, fmt.Sprintf("it does not vote: its %d columns have no names, and %s has others. %s", len(after.Columns), mate.Name, nameThem))
		}
		if reflect.DeepEqual(after, before) || len(mate.Card.Columns) > 0 && common(after.Columns, mate.Card.Columns) == 0 {
			continue // the card is about something else
		}
		if !isNumbered(before.Columns) || isNumbered(after.Columns) || !goesByPlace(ctx, named) {
			return named, took(mate.Name, before, after)
		}
		if compared++; compared <= mostCompared && (flowers == nil || !sameOrder(flowers.Card().Columns, after.Columns)) {
			found = compare(ctx, named, mate)
		}
		switch found {
		case inPlace:
			return named, took(mate.Name, before, after)
		case unsure:
			unconfirmed = append(unconfirmed, mate)
		case disorder:
			wrong[listed(after)] = true
		}
		note = fmt.Sprintf("it does not vote: its columns have no names, and their order is not certain. %s. %s has %q",
			nameThem, mate.Name, listed(after))
	}
	for _, mate := range unconfirmed {
		if named := own.Named(mate.Card); !wrong[listed(named.Card())] {
			return named, took(mate.Name, before, named.Card()) +
				". Warning: its answers do not confirm this order, and in another one its votes are wrong"
		}
	}
	return nil, note
}

func listed(card ml.Card) string { return strings.Join(ml.Names(card.Columns), ",") }

// goesByPlace reports whether a model tells its columns apart by their places alone.
func goesByPlace(ctx context.Context, m ml.Model) bool {
	if m.Card().Kind == LanguageModel {
		return false
	}
	if m, ok := m.(*Server); ok {
		m.Look(ctx, 20*time.Second)
		if f := m.format.Load(); f == nil || !isNumbered(f.columns) {
			return false // if it is away, the node needs the names to find out how to ask it
		}
	}
	return len(m.Card().Columns) > 1
}

// took says which names a model got.
func took(from string, before, after ml.Card) string {
	switch names := ml.Names(after.Columns); {
	case !slices.Equal(ml.Names(before.Columns), names):
		if len(names) > 8 {
			names = append(names[:8], "...")
		}
		return fmt.Sprintf("it took the names of its columns from %s: %s. If your model has another order, use --feature-names", from, strings.Join(names, ", "))
	case !slices.Equal(before.Labels, after.Labels):
		return fmt.Sprintf("it took the names of its labels from %s. If your model numbers them in another way, use --label-names", from)
	}
	return ""
}
