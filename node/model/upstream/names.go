package upstream

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/node/model/upstream/detect"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/ordering"
)

// A Teammate is another member, whose column and label names a nameless model may adopt.
type Teammate struct {
	Name    string
	Card    ml.Card
	Groups  *centroids.Set                                           // cluster summary of its rows; nil if not shared
	Predict func(context.Context, []ml.Row) ([]ml.Prediction, error) // calls the teammate's model
}

// maxCompared limits how many teammates Adopt compares a model's predictions with.
const maxCompared = 5

const namingAdvice = "Give them in your model's order with --feature-names"

// Adopt gives a model that lacks column or label names those of the first teammate that fits. It returns nil if none does.
// The note tells the user whose names were adopted, or why none were. It is empty if the names are proven to fit.
//
// A model that gets its columns in the wrong order fails silently, so Adopt compares its predictions with the teammate's.
// It rejects the names if another column order is clearly better, and warns if the order cannot be confirmed.
func Adopt(ctx context.Context, own ml.Nameless, mates []Teammate) (named ml.Model, note string) {
	before := own.Card()
	compared := 0
	var unconfirmed []Teammate
	wrong := map[string]bool{} // column orders found to be wrong, as comma-separated names
	for _, mate := range mates {
		if _, isServer := own.(*Server); mate.Card.IsImageModel() && !isServer {
			continue
		}
		mate.Card = mate.Card.ForDisplay() // a server takes the picture file, not its embedding
		if naming.IsNumbered(mate.Card.Columns) && naming.IsNumbered(before.Columns) && before.HasTarget() {
			continue // the teammate has no column names either
		}
		irisModel, found := asIris(ctx, own, mate.Card)
		switch found {
		case ordering.Proven:
			return irisModel, ""
		case ordering.Right:
			return irisModel, adoptionNote(mate.Name, before, irisModel)
		}
		named := withNamesOf(ctx, own, mate.Card)
		after := named.Card()
		if naming.IsNumbered(after.Columns) && !naming.IsNumbered(mate.Card.Columns) {
			const text = "it does not vote: its %d features have no names, and those of %s do not fit. %s"
			note = cmp.Or(note, fmt.Sprintf(text, len(after.Columns), mate.Name, namingAdvice))
		}
		addsNoNames := reflect.DeepEqual(after, before)
		isOtherTask := len(mate.Card.Columns) > 0 && naming.CountCommon(after.Columns, mate.Card.Columns) == 0
		if addsNoNames || isOtherTask {
			continue
		}
		if !dependsOnOrder(ctx, before, named) {
			return named, adoptionNote(mate.Name, before, named)
		}
		compared++
		isTriedAsIris := irisModel != nil && naming.SameOrder(irisModel.Card().Columns, after.Columns)
		if compared <= maxCompared && !isTriedAsIris {
			found = compare(ctx, named, mate)
		}
		switch found {
		case ordering.Right:
			return named, adoptionNote(mate.Name, before, named)
		case ordering.Unsure:
			unconfirmed = append(unconfirmed, mate)
		case ordering.Wrong:
			wrong[naming.List(after)] = true
		}
		note = fmt.Sprintf("it does not vote: its features have no names, and their order is uncertain. %s. %s has %q",
			namingAdvice, mate.Name, naming.List(after))
	}
	for _, mate := range unconfirmed {
		if named := withNamesOf(ctx, own, mate.Card); !wrong[naming.List(named.Card())] {
			return named, adoptionNote(mate.Name, before, named) +
				". Warning: its predictions do not confirm the feature order. With a wrong order, its votes are wrong"
		}
	}
	return nil, note
}

// withNamesOf is like own.Named. A server without names was assumed to have four columns, but may have ignored some or all
// of them. So it is tried again with the team's columns, if those are fewer or it has ignored its input.
func withNamesOf(ctx context.Context, own ml.Nameless, team ml.Card) ml.Model {
	named := own.Named(team)
	s, isServer := named.(*Server)
	if !isServer || s.known.Stated.Request != nil {
		return named
	}
	columns := s.Card().Columns
	hasFewer := naming.IsNumbered(columns) && len(team.Columns) < len(columns)
	needsNames := s.Detected().IgnoresInput() && naming.IsNumbered(s.known.Given.Columns) && !naming.IsNumbered(team.Columns)
	if !hasFewer && !needsNames {
		return named
	}
	again := *s
	key := fmt.Sprint(ml.Names(team.Columns), team.Labels) // one detection for all teammates with these names
	retry, _ := s.retries.LoadOrStore(key, &health{})
	again.health = retry.(*health)
	again.Probe(ctx, probeTimeout+detect.VerifyTimeout)
	if d := again.Detected(); !d.IsFound() || d.IgnoresInput() {
		return named
	}
	return &again
}

// isPositional reports whether a model identifies its columns only by position, so that their order matters.
func isPositional(ctx context.Context, m ml.Model) bool {
	if ml.PropertiesOf(m).MatchesByName {
		return false
	}
	if m, ok := m.(*Server); ok {
		m.Probe(ctx, probeTimeout)
		if d := m.Detected(); !d.IsFound() || !naming.IsNumbered(d.Columns) {
			return false // the server takes named columns, or no request has worked yet, perhaps for lack of names
		}
	}
	return len(m.Card().Columns) > 1
}

// adoptionNote tells the user which names a model adopted, and from which teammate.
func adoptionNote(from string, before ml.Card, named ml.Model) string {
	var notes []string
	after := named.Card()
	if names := ml.Names(after.Columns); !slices.Equal(ml.Names(before.Columns), names) {
		if len(names) > 8 {
			names = append(names[:8], "...")
		}
		const text = "assuming the feature order of %s: %s. To change it, use --feature-names"
		notes = append(notes, fmt.Sprintf(text, from, strings.Join(names, ", ")))
	}
	if !slices.Equal(before.Labels, after.Labels) {
		if s, ok := named.(*Server); ok && s.Detected().ClassNote() != "" {
			notes = append(notes, s.Detected().ClassNote())
		} else if notes == nil {
			notes = append(notes, fmt.Sprintf("assuming the class order of %s. To change it, use --label-names", from))
		}
	}
	return strings.Join(notes, ". Also, ")
}
