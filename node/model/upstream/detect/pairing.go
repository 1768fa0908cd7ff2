package detect

import (
	"fmt"
	"slices"
	"strings"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/ordering"
)

// This file pairs the user's columns with a server's inputs, which may have other names, such as "Ticket price" for Fare.

// byPosition returns the indexes of the user's columns that the server does not get under their own name.
func (d *Detected) byPosition() (list []int) {
	if naming.IsNumbered(d.known.Given.Columns) || d.Traits().SelfDescribing {
		return nil
	}
	names := append(ml.Names(d.Columns), d.Fields.Names()...)
	names = slices.Compact(slices.Sorted(slices.Values(names))) // to FindName, a repeated name is ambiguous
	find := ml.NameFinder(names)
	for j, c := range d.Card().Columns {
		if find(c.Name) < 0 {
			list = append(list, j)
		}
	}
	return list
}

// IsPositional reports whether the server gets several features without any name, so that their order matters.
func (d *Detected) IsPositional() bool {
	return d.IsFound() && !d.Traits().Stated && naming.IsNumbered(d.Columns) && len(d.byPosition()) > 1
}

// Pairing returns a note that lists the columns which are sent under another name, or "". Once the order is confirmed,
// it is not among the Warnings.
func (d *Detected) Pairing() string {
	if !d.IsFound() || d.known.Ordered || len(d.Columns) < 2 || naming.IsNumbered(d.Columns) {
		return ""
	}
	columns := d.Card().Columns
	var pairs []string
	for _, j := range d.byPosition() {
		pairs = append(pairs, fmt.Sprintf("%s as %.60q", columns[j].Name, d.Columns[j].Name))
	}
	if pairs == nil {
		return ""
	}
	return fmt.Sprintf("the server has other feature names. It gets %s. If that is wrong, list your columns in its order "+
		"with --feature-names", strings.Join(pairs[:min(len(pairs), 20)], ", "))
}

// TakeBetterOrder replaces a guess in pairing the user's columns with inputs of other names by an order that has proved
// better, if there is one. That changes the card, so it is only for an app whose card nobody has seen.
func (d *Detected) TakeBetterOrder() (_ *Known, _ *Detected, ok bool) {
	if d.betterOrder == nil || naming.IsNumbered(d.Columns) {
		return nil, nil, false
	}
	known := *d.known
	known.Given.Columns = d.betterOrder
	reordered := known.With(d)
	reordered.order = ordering.Right
	reordered.betterOrder = nil
	return &known, reordered, true
}

// Withheld returns a note that lists the table's columns which the server does not get although it may read them, or "".
func (d *Detected) Withheld() string {
	if request := d.known.Stated.Request; request != nil {
		return request.Withheld
	}
	table := d.known.Training.table
	readsNoOthers := d.IsFound() && (d.Fields != nil || d.IsCaucus() || naming.IsNumbered(d.Columns))
	if table == nil || d.known.Ordered || readsNoOthers {
		return ""
	}
	card := d.Card()
	var names []string
	for _, c := range table.Unused {
		if card.Find(c.Name) < 0 {
			names = append(names, c.Name)
		}
	}
	if names == nil {
		return ""
	}
	const text = "the server does not receive %s. If it reads such a column, list all its features with --feature-names"
	return fmt.Sprintf(text, phrase.NamesAnd(names))
}

// Lacking returns a note that lists the server's features which the table does not have, or "".
func (d *Detected) Lacking() string {
	names := d.known.Training.lackingColumns(d.Card())
	if names == nil {
		return ""
	}
	const text = "the server reads %s, which your table lacks. " +
		"To fill a field from another column, pass a curl command with placeholders such as {{COLUMN}}"
	return fmt.Sprintf(text, phrase.Names(names))
}
