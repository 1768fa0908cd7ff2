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

// mostCompared limits the teammates with whom a model is compared.
const mostCompared = 5

const nameThem = "Name them in the order of your model, with --feature-names, or with columns= in caucus.share"

// Adopt returns the model with the names of the first teammate whose names fit, or nil. The note says
// whose names it took, or why it took none.
//
// With its columns in another order, a model gives wrong answers and no error. So it gets the
// names of columns only if it then answers like their owner.
func Adopt(ctx context.Context, own Nameless, mates []Teammate) (named ml.Model, note string) {
	before, compared := own.Card(), 0
	for _, mate := range mates {
		if isNumbered(mate.Card.Columns) && isNumbered(before.Columns) && before.Predicts() {
			continue // it waits for names, too
		}
		if named := asIris(ctx, own, mate.Card); named != nil {
			return named, took(mate.Name, before, named.Card())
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
		if compared++; compared <= mostCompared && answersLike(ctx, named, mate) {
			return named, took(mate.Name, before, after)
		}
		note = fmt.Sprintf("it does not vote: its columns have no names, and their order is not certain. %s. %s has %q",
			nameThem, mate.Name, strings.Join(ml.Names(after.Columns), ","))
	}
	return nil, note
}

// goesByPlace reports whether a model tells its columns apart by their places alone.
func goesByPlace(ctx context.Context, m ml.Model) bool {
	switch m := m.(type) {
	case *LLM:
		return false
	case *Server:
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
