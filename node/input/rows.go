// Package input parses the rows to predict from requests and CSV files, and maps them to each member's columns.
package input

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/api"
)

// Rows are the rows to predict, with their column names. An omitted value is unknown (missing).
type Rows struct {
	Names
	Values   []ml.Row
	FromFile bool     // the rows come from a file, which may have more columns than the models need
	IsList   bool     // the request has a list of rows, even if that has only one
	Padded   []int    // indexes of the columns that such a list does not name, and that were added as missing values
	Notes    []string // about the parts of the request that were ignored

	cells  []ml.Row     // the file's raw values; see table.FormatRaw
	forms  []table.Form // the format in which each column was parsed
	target int          // index of the target column, which is never sent to members

	settled map[int]bool // the columns that settleDates has changed
}

// spareCells limits how many missing values are added to pad sparse rows, so that a small request cannot use much memory.
const spareCells = 1_000_000

var errNoLabels = errors.New("this model's classes are unknown: the node has found no teammate whose features fit it. " +
	"Just after joining, try again. " +
	"Otherwise, give it the training table (--data), or the names (--feature-names, --label-names)")

// Read parses the rows of a request: lists in this node's column order, or values by name. own is this node's model card,
// and names is the index of its column names.
func Read(own ml.Card, names Names, features []api.Features) (Rows, error) {
	r, err := arrange(own, names, features)
	if err == nil {
		r.markPercentages(own.Columns, names)
		r.settleDates(own.Columns, names)
	}
	return r, err
}

// arrange puts each value of a request into its column.
func arrange(own ml.Card, names Names, features []api.Features) (Rows, error) {
	if !own.HasTarget() {
		return Rows{}, errNoLabels
	}
	r, given := Rows{Names: names}, 0
	lists, ownNames := false, true
	for i := range features {
		f := &features[i]
		if err := r.convertNumberedNames(f, own.Columns); err != nil {
			return Rows{}, err
		}
		for name := range f.ByName {
			if _, ok := names.indexes[name]; !ok {
				ownNames = false
			}
		}
		if f.ByName == nil && len(f.List) != len(own.Columns) {
			if err := dropUnusedColumns(f, own); err != nil {
				return Rows{}, fmt.Errorf("row %d %w", i+1, err)
			}
		}
		lists, given = lists || f.ByName == nil, given+len(f.List)+len(f.ByName)
	}
	if err := checkDensity(own, len(features), given); err != nil {
		return Rows{}, err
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
		if names.arePlaceholders() && !r.Overlaps(names) {
			return Rows{}, fmt.Errorf("the model has %d unnamed features: send the values as a list, in training order. %s", len(names.List), nameFeatures)
		}
	}
	return r, nil
}

// checkDensity refuses rows that would be padded with too many missing values. given is the number of their values.
func checkDensity(own ml.Card, rows, given int) error {
	if width := len(own.Columns); rows*width > 2*given+spareCells {
		const text = "the rows have only a few of the %d features: send at most %d such rows per request"
		return fmt.Errorf(text, width, spareCells/width)
	}
	return nil
}

// dropUnusedColumns accepts a row with a value for every column of the training file, and keeps those that the model uses.
func dropUnusedColumns(f *api.Features, own ml.Card) error {
	indexes := own.Indexes(len(f.List))
	if indexes == nil {
		return fmt.Errorf("has %d values, and this node has %d features: %s (use null for a missing value)",
			len(f.List), len(own.Columns), phrase.Names(ml.Names(own.Columns)))
	}
	f.List = table.Pick(f.List, indexes)
	return nil
}

// ReadNamed fills r from rows given as values by name, and adds a column for each new name.
func (r *Rows) ReadNamed(features []api.Features) error {
	given := 0
	for _, f := range features {
		given += len(f.List) + len(f.ByName)
		for _, name := range slices.Sorted(maps.Keys(f.ByName)) {
			if _, known := r.indexes[name]; !known {
				r.Add(name)
			}
		}
	}
	cells := len(features) * len(r.List)
	if limit := min(100*given+10_000, 2*given+spareCells); cells > limit { // too sparse: the table would waste memory
		const text = "the rows have too many different features: their %d values make %d cells, and the limit is %d. Split them into several requests"
		return fmt.Errorf(text, given, cells, limit)
	}
	r.fill(features)
	return nil
}

// fill sets r.Values, putting each named value into its column.
func (r *Rows) fill(features []api.Features) {
	r.Values = make([]ml.Row, len(features))
	for i, f := range features {
		if r.Values[i] = f.List; len(f.List) < len(r.List) {
			r.Values[i] = make(ml.Row, len(r.List))
			copy(r.Values[i], f.List)
		}
		for name, value := range f.ByName {
			r.Values[i][r.indexes[name]] = value
		}
	}
}

// convertNumberedNames turns values named feature0, feature1 and so on, as clients of the Flask apps send them, into a list.
func (r *Rows) convertNumberedNames(f *api.Features, own []ml.Column) error {
	const first = "feature0"
	if _, ok := f.ByName[first]; !ok || slices.ContainsFunc(own, func(c ml.Column) bool { return c.Name == first }) {
		return nil
	}
	f.List = make(ml.Row, len(own))
	for j := range own {
		value, ok := f.ByName["feature"+strconv.Itoa(j)]
		if !ok {
			return fmt.Errorf("feature%d (%s) is missing. To omit missing values, send the features by name", j, own[j].Name)
		}
		f.List[j] = value
	}
	if r.Notes == nil && len(f.ByName) > len(own) {
		for _, name := range slices.Sorted(maps.Keys(f.ByName)) {
			j, err := strconv.Atoi(strings.TrimPrefix(name, "feature"))
			if isUsed := err == nil && j < len(own); !isUsed && len(r.Notes) < api.MaxIgnored {
				r.Notes = append(r.Notes, api.IgnoredNote(name))
			}
		}
	}
	f.ByName = nil
	return nil
}

// NumberingHint returns a note for a request that counts its features from 1, such as feature1 to feature4, or else "". own is
// this node's model card, and unused has the names in the request that no model knows.
func (r Rows) NumberingHint(own ml.Card, unused []string) string {
	const first = "feature0"
	isOneBased := own.Find("feature1") >= 0 && own.Find(first) < 0 // the model's own names count from 1
	hasFirst := r.Find(first) >= 0 && r.HasValue(r.Find(first))
	if r.FromFile || isOneBased || hasFirst || len(own.Columns) == 0 || !slices.ContainsFunc(unused, numberedName.MatchString) {
		return ""
	}
	hint := "numbered features count from 0: send " + first
	if last := len(own.Columns) - 1; last > 0 {
		hint += " to feature" + strconv.Itoa(last)
	}
	if name := own.Columns[0].Name; name != first {
		hint += fmt.Sprintf(", where %s is %.100s", first, name)
	}
	return hint
}

var numberedName = regexp.MustCompile(`^feature[1-9]\d*$`)

// Len returns how many rows there are.
func (r Rows) Len() int { return len(r.Values) }

// IsBatch reports whether the rows are a table, and not one row that somebody has typed.
func (r Rows) IsBatch() bool { return r.IsList || r.IsBulk() }

// IsBulk is like IsBatch, but counts a list of one row as a single row, for rules under which both must get the same votes.
func (r Rows) IsBulk() bool { return r.FromFile || r.Len() > 1 }

// For rearranges the rows for a member's model, given its model card and column names. Absent columns get missing values.
func (r Rows) For(member ml.Card, names Names) []ml.Row {
	zeros := r.zeroColumns(member.Columns, names)
	hasSameColumns := len(zeros) == 0 && slices.Equal(names.List, r.List)
	if hasSameColumns && r.settled == nil && (r.cells == nil || r.matchTypes(member.Columns)) {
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
		for j, indexes := range sources {
			for k := 0; k < len(indexes) && row[j].IsUnknown(); k++ {
				row[j] = r.valueFor(&member.Columns[j], i, indexes[k])
			}
		}
	}
	r.toDummies(rows, member.Columns, names)
	fillZeros(rows, member.Columns, zeros)
	return member.ReadTexts(rows)
}

// matchTypes reports whether all values already have the types of a member's columns, so that the rows need no copy.
func (r *Rows) matchTypes(columns []ml.Column) bool {
	for j := range columns {
		hasText := func(row ml.Row) bool { _, isText := row[j].Text(); return isText }
		if columns[j].Text != r.forms[j].Text || !columns[j].Text && slices.ContainsFunc(r.Values, hasText) {
			return false
		}
	}
	return true
}

// valueFor converts a value for a member's column c. A categorical column gets the file's raw cell, such as "5 kg". For a
// numeric column, text is parsed as a number if possible.
func (r *Rows) valueFor(c *ml.Column, row, index int) ml.Value {
	v := r.Values[row][index]
	switch text, isText := v.Text(); {
	case isText && v.HasOriginal() && r.needsCellAsWritten(c, index):
		return ml.Text(v.Original())
	case len(r.cells) != len(r.Values) || index == r.target:
	case c.Text && r.forms[index].Text:
	case c.TextDate != "" && r.forms[index].Date != "" && !v.IsUnknown():
	case c.Text:
		return table.Form{Text: true}.Cell(table.FormatRaw(r.cells[row][index]))
	case isText:
		return ml.Parse(text).WithOriginal(v.Original())
	}
	return v
}

// Texts returns the cells of a column as they were given, or nil if no row has a value in it.
func (r Rows) Texts(column string) []string {
	j := r.Find(column)
	if j < 0 || !r.HasValue(j) {
		return nil
	}
	texts := make([]string, len(r.Values))
	for i, row := range r.Values {
		texts[i] = row.At(j).Original()
	}
	return texts
}

// HasValue reports whether some row has a value in column j.
func (r Rows) HasValue(j int) bool {
	return slices.ContainsFunc(r.Values, func(row ml.Row) bool { return !row[j].IsUnknown() })
}

// IsTarget reports whether column j is the target column of a file.
func (r Rows) IsTarget(j int) bool { return r.cells != nil && j == r.target }

// Filled returns the names of the columns in which some row has a value.
func (r Rows) Filled() Names {
	filled := NewNames(nil)
	for j, name := range r.List {
		if r.HasValue(j) {
			filled.Add(name)
		}
	}
	return filled
}

// Size estimates the size of row i in bytes.
func (r Rows) Size(i int) int {
	n := 0
	for j, value := range r.Values[i] {
		n += 16 + len(r.List[j]) + value.TextSize()
	}
	return n
}

// ValuesByName returns the values of row i by column name, without empty cells and without an image's pixels.
func (r Rows) ValuesByName(i int) map[string]ml.Value {
	known := make(map[string]ml.Value, len(r.List))
	for j, value := range (Rows{Names: r.Names, Values: r.Values[i : i+1]}).WithoutPixels().Values[0] {
		if !value.IsUnknown() || value.HasOriginal() {
			known[r.List[j]] = value
		}
	}
	return known
}

// markPercentages turns plain numbers in this node's percentage columns into ml.Percent values, such as 0.12 into 12%. A
// teammate could not do that: only this node knows whether its users write 12% as 0.12 or as 12.
func (r *Rows) markPercentages(own []ml.Column, names Names) {
	copied := false
	for j := range own {
		if !own[j].Form.Percent {
			continue
		}
		if !copied {
			r.Values, copied = ml.CloneRows(r.Values), true
		}
		for _, index := range r.Sources(own[j].Name, names) {
			c := own[j]
			// If some cell can only be on the scale 0 to 100, read the whole column on that scale: 1 then means 1%, not 100%.
			if r.FromFile && slices.ContainsFunc(r.Values, func(row ml.Row) bool {
				x, _ := row[index].Number()
				read, _ := c.Read(row[index])
				return x != 0 && x == read
			}) {
				c.Form.Fractions = false
			}
			for _, row := range r.Values {
				given := row[index]
				if x, ok := c.Read(given); ok {
					row[index] = ml.Percent(x)
				}
				if _, isText := given.Text(); isText && strings.Contains(given.Original(), "%") {
					row[index] = row[index].WithOriginal(given.Original())
				}
			}
		}
	}
}
