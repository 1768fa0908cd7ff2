// Package question has the rows that members are asked about: as people and files give them, and as each
// member needs them.
package question

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/api"
)

// Rows are questions in the form of a table. A value that somebody did not give is unknown.
type Rows struct {
	Names
	Values   []ml.Row
	FromFile bool // which may have more columns than the models need

	cells  [][]string   // of a file, as they are written there
	forms  []table.Form // in which they were read
	answer int          // the place of the right answers among them, which nobody is told
}

// spareCells is how many unknown values rows may have beyond those that were given.
const spareCells = 1_000_000

var errNoLabels = errors.New("this model does not know its labels yet: it gets them when the node has joined its team. Or name them with --label-names")

// Read reads rows as people give them: lists in the order of this node's columns, or values by name. own and
// names are of this node's model.
func Read(own ml.Card, names Names, features []api.Features) (Rows, error) {
	if !own.Predicts() {
		return Rows{}, errNoLabels
	}
	r, given := Rows{Names: names}, 0
	lists, ownNames := false, true
	for i := range features {
		f := &features[i]
		if err := oldNames(f, own.Columns); err != nil {
			return Rows{}, err
		}
		for name := range f.ByName {
			if _, ok := names.places[name]; !ok {
				ownNames = false
			}
		}
		if f.ByName == nil && len(f.List) != len(own.Columns) {
			if err := withoutLeftOut(f, own); err != nil {
				return Rows{}, fmt.Errorf("row %d %w", i+1, err)
			}
		}
		lists, given = lists || f.ByName == nil, given+len(f.List)+len(f.ByName)
	}
	if len(features)*len(own.Columns) > 2*given+spareCells {
		return Rows{}, fmt.Errorf("the rows have only a few of the %d columns: send at most %d such rows at once", len(own.Columns), spareCells/len(own.Columns))
	}
	if ownNames {
		r.fill(features)
	} else {
		if r.Names = NewNames(nil); lists {
			r.Names = NewNames(names.List)
		}
		if err := r.ReadNamed(features); err != nil {
			return Rows{}, err
		}
	}
	r.signPercentages(own.Columns, names)
	return r, nil
}

// withoutLeftOut shortens a list that has all columns of the training file to those of the model.
func withoutLeftOut(f *api.Features, own ml.Card) error {
	list, places := f.List, own.Places(len(f.List))
	if places == nil {
		return fmt.Errorf("has %d values, and this node has %d columns: %s (use null for what you don't know)",
			len(list), len(own.Columns), ListNames(ml.Names(own.Columns)))
	}
	f.List = make(ml.Row, len(places))
	for j, place := range places {
		f.List[j] = list[place]
	}
	return nil
}

// ReadNamed makes a table of rows that have names for their values.
func (r *Rows) ReadNamed(features []api.Features) error {
	given := 0
	for _, f := range features {
		given += len(f.List) + len(f.ByName)
		for _, name := range slices.Sorted(maps.Keys(f.ByName)) {
			if _, known := r.places[name]; !known {
				r.Add(name)
			}
		}
	}
	if len(features)*len(r.List) > min(100*given+10_000, 2*given+spareCells) { // the table would be much larger than the question
		return errors.New("the rows have too many different columns: send them as several questions")
	}
	r.fill(features)
	return nil
}

// fill puts each value at the place of its name.
func (r *Rows) fill(features []api.Features) {
	r.Values = make([]ml.Row, len(features))
	for i, f := range features {
		if r.Values[i] = f.List; len(f.List) < len(r.List) {
			r.Values[i] = make(ml.Row, len(r.List))
			copy(r.Values[i], f.List)
		}
		for name, value := range f.ByName {
			r.Values[i][r.places[name]] = value
		}
	}
}

// oldNames makes a list of feature0, feature1 and so on, as the old apps called their columns.
func oldNames(f *api.Features, own []ml.Column) error {
	const first = "feature0"
	if _, ok := f.ByName[first]; !ok || slices.ContainsFunc(own, func(c ml.Column) bool { return c.Name == first }) {
		return nil
	}
	f.List = make(ml.Row, len(own))
	for j := range own {
		value, ok := f.ByName["feature"+strconv.Itoa(j)]
		if !ok {
			return fmt.Errorf("feature%d is missing: it is %s here. If you use the names of the columns, you can leave out what you don't know", j, own[j].Name)
		}
		f.List[j] = value
	}
	f.ByName = nil
	return nil
}

// Len returns how many rows there are.
func (r Rows) Len() int { return len(r.Values) }

// For returns the rows with the columns of a member, in its order. What is not there is unknown. names are those
// of its columns.
func (r Rows) For(member ml.Card, names Names) []ml.Row {
	if slices.Equal(names.List, r.List) && (r.cells == nil || r.suit(member.Columns)) {
		return member.ReadTexts(r.Values)
	}
	width := len(names.List)
	rows, values := make([]ml.Row, len(r.Values)), make(ml.Row, len(r.Values)*width)
	for i := range rows {
		rows[i], values = values[:width:width], values[width:]
	}
	sources := make([][]int, width)
	for j, name := range names.List {
		if sources[j] = r.Sources(name, names); sources[j] == nil {
			r.fromDummies(rows, j, &member.Columns[j])
		}
	}
	for i, row := range rows {
		for j, places := range sources {
			for k := 0; k < len(places) && row[j].IsUnknown(); k++ {
				row[j] = r.valueFor(&member.Columns[j], i, places[k])
			}
		}
	}
	r.toDummies(rows, member.Columns, names)
	return member.ReadTexts(rows)
}

// suit reports whether the columns of a member take all values as they are. Then they need no copy.
func (r *Rows) suit(columns []ml.Column) bool {
	for j := range columns {
		hasText := func(row ml.Row) bool { _, isText := row[j].Text(); return isText }
		if columns[j].Text != r.forms[j].Text || !columns[j].Text && slices.ContainsFunc(r.Values, hasText) {
			return false
		}
	}
	return true
}

// valueFor returns a value for a column of a member. A column of words gets the cell of a file as it is written
// there, such as 5 kg. A column of numbers gets a number, also from among words.
func (r *Rows) valueFor(c *ml.Column, row, place int) ml.Value {
	v := r.Values[row][place]
	switch text, isText := v.Text(); {
	case len(r.cells) != len(r.Values) || place == r.answer:
	case c.Text && r.forms[place].Text:
	case c.Text:
		return table.Form{Text: true}.Read(r.cells[row][place])
	case isText:
		return ml.Parse(text)
	}
	return v
}

// Filled returns the names of the columns in which some row has a value.
func (r Rows) Filled() Names {
	filled := NewNames(nil)
	for j, name := range r.List {
		if slices.ContainsFunc(r.Values, func(row ml.Row) bool { return !row[j].IsUnknown() }) {
			filled.Add(name)
		}
	}
	return filled
}

// Size is about how many bytes one row has.
func (r Rows) Size(i int) int {
	n := 0
	for j, value := range r.Values[i] {
		text, _ := value.Text()
		n += 16 + len(r.List[j]) + len(text)
	}
	return n
}

// Known returns the columns of one row and their values, without what is unknown, and without pixels.
func (r Rows) Known(i int) map[string]ml.Value {
	known := make(map[string]ml.Value, len(r.List))
	for j, value := range (Rows{Names: r.Names, Values: r.Values[i : i+1]}).WithoutPixels().Values[0] {
		if !value.IsUnknown() {
			known[r.List[j]] = value
		}
	}
	return known
}

// ListNames names a few columns or labels.
func ListNames(names []string) string {
	var short []string
	for _, name := range names[:min(len(names), 8)] {
		short = append(short, fmt.Sprintf("%.100s", name))
	}
	if len(names) > 8 {
		short = append(short, "...")
	}
	return strings.Join(short, ", ")
}
