package input

import (
	"fmt"
	"slices"
	"strconv"

	"caucus/internal/phrase"
)

const nameFeatures = "To match them by name, serve the model with --feature-names"

// arePlaceholders reports whether the names are feature0, feature1 and so on, as those of a model without feature names are.
func (n Names) arePlaceholders() bool {
	for i, name := range n.List {
		if name != "feature"+strconv.Itoa(i) {
			return false
		}
	}
	return len(n.List) > 0
}

// matchByPosition gives the file's columns the names of the model's features, if the file or the model has no names. Call it
// only if no name matches.
func (t *TableReader) matchByPosition() error {
	columns, features := t.names.List, t.ownNames.List
	switch {
	case columns[0] == "column1": // the file has no header
		indexes := t.own.Indexes(len(columns))
		endsWithTarget := columns[len(columns)-1] == t.own.Spelling.Target // the training table had no header either
		if indexes == nil && endsWithTarget {
			indexes = t.own.Indexes(len(columns) - 1)
		}
		if indexes == nil {
			return fmt.Errorf("the file has no header row, so it needs this node's %d features in order, but it has %d columns. The features are %s", len(features), len(columns), phrase.Names(features))
		}
		columns = slices.Clone(columns)
		for i, index := range indexes {
			columns[index] = features[i]
		}
		t.names = NewNames(columns)
		t.Notes = append(t.Notes, "the file has no header row, so its columns were read in this order: "+phrase.Names(features))
	case t.ownNames.arePlaceholders():
		if len(columns) != len(features) || t.findTarget() >= 0 {
			return fmt.Errorf("the model has %d unnamed features, and the file has the columns %s. Keep only the features, in training order. %s", len(features), phrase.Names(columns), nameFeatures)
		}
		t.names = NewNames(features)
		t.Notes = append(t.Notes, fmt.Sprintf("the model has no feature names, so it gets the columns in this order: %s. %s", phrase.Names(columns), nameFeatures))
	}
	return nil
}
