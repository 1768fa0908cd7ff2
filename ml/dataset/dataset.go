// Package dataset turns a table into training data: it chooses the target column and the useful features.
package dataset

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"caucus/internal/advice"
	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
	"caucus/ml/tablefile"
)

// A Dataset is training data: feature columns and one target.
type Dataset struct {
	Target  string    // the column to predict
	Labels  []string  // the target's classes, sorted
	Y       []int     // for each row, the index of its label
	Numbers []float64 // the target of each row in a regression; Labels and Y are then nil
	Columns []ml.Column
	Notes   []string        // warnings for the user: what was guessed or left out, and why
	Hints   []string        // what else was done with the table
	Advice  []advice.Advice // the advice in Notes

	Dropped  []string    // the columns of Options.Drop
	Ignored  []string    // the columns of Options.Ignore that would have been features
	LeftOut  []int       // indexes of the file's unused columns, not counting the target
	Constant []ml.Column // columns that are the same in every row, and so not in Columns
	Units    []int32     // rows with the same id here are held out together (scikit-learn's GroupKFold); nil if none need be
	IDs      []string    // each row's rowmatch.NormalID, or "" if it is missing or repeated; nil without an id column

	IsRandomSplit bool // its rows are in order, and others seem to have been taken out at random

	// Individuals is equal for the rows that count once in whatever is published: those of one person or object, and copies.
	// It is nil if each row counts. Like Units, Persons and Originals, it has the index of the first row of each group.
	Individuals []int32
	Originals   []int32 // equal for a row and its copies; nil if there are none, or chance explains them

	Persons       []int32  // equal for the rows of one person; nil unless they are stated or recognised
	StatesPersons bool     // Persons are no guess
	PersonColumn  string   // the column of Options.Person
	Identifying   []string // the columns that name a person, even once; only an external model should take them as features
	guessedColumn string   // the column of recognised Persons
	hasVisits     bool     // its ids may end in a visit number
	anonymous     []int    // the rows that have no id in it

	// PersonHashes has the rowmatch.PersonDigest of each column that may name persons and is not dropped, by ml.ColumnKey.
	// It is empty if Read has found Persons.
	PersonHashes map[string][]byte

	knownPersons map[string]bool // see HasPerson

	NotDropped []string       // the optional names in Options.Drop that the table lacks
	Unused     []UnusedColumn // the named columns that were left out without the user's asking; needs Options.ForApp

	FormerNames map[string]string // see the function FormerNames

	Spelling ml.Spelling // for Iris, the file's names for Target and Labels

	// Where the target and the rows are in the source file. Both fields are empty for images.
	AnswerName string // the file's spelling of Target
	InFile     []int  // for each row, its index in the tablefile.Reader

	cells  []*table.Column // the values of each entry of Columns
	form   table.Form      // the format of a numeric target in the file
	whole  *features       // the features before Options.Ignore was applied; nil without that
	hashes []uint64        // hash of each row in the file, without the dropped columns; see Keys
}

// Len returns the number of rows.
func (t *Dataset) Len() int { return len(t.Y) + len(t.Numbers) }

// Row returns the values of one row, in the order of Columns.
func (t *Dataset) Row(i int) ml.Row {
	row := make(ml.Row, len(t.cells))
	t.CopyRow(row, i)
	return ml.WithPercentSigns(row, t.Columns)
}

// Cells is like Row, but the values keep their original text. Use it for rows that an external model may get.
func (t *Dataset) Cells(i int) ml.Row {
	row := t.Row(i)
	for j, c := range t.cells {
		if cell := c.Cell(i); cell.HasOriginal() {
			row[j] = row[j].WithOriginal(cell.Original())
		}
	}
	return row
}

// CopyRow writes row i into the given slice, as a model fitted on this dataset expects it: without the % signs that Row
// adds.
func (t *Dataset) CopyRow(to ml.Row, i int) {
	for j, c := range t.cells {
		if to[j] = c.Value(i); c.Form.Fractions {
			to[j] = t.Columns[j].Value(c.Numbers[i])
		}
	}
}

// Keys returns a distinct pseudo-random key for each row, even for duplicates. Two people with the same table get the same
// keys, however their rows are sorted. Columns removed with Options.Drop are not hashed: otherwise a teammate who has the
// other cells of a row could try values for a dropped cell until the key matches.
func (t *Dataset) Keys() []uint64 {
	if len(t.hashes) == t.Len() {
		return rowmatch.ShuffleKeys(slices.Clone(t.hashes))
	}
	return t.FeatureKeys()
}

// FeatureKeys is like Keys, but hashes only the features and the target, and so no row numbers or ids.
func (t *Dataset) FeatureKeys() []uint64 {
	hashes := make([]uint64, t.Len())
	for i := range hashes {
		hashes[i] = rowmatch.ValueHash(t.Row(i), t.TargetText(i))
	}
	return rowmatch.ShuffleKeys(hashes)
}

// A file is a parsed table whose target and features have not been chosen yet.
type file struct {
	*tablefile.Table
	hints    []string
	options  Options
	id       *table.Column   // the column options.ID, which is never a feature; may be nil
	unwanted []string        // the names of the columns of options.Drop
	absent   []string        // see Dataset.NotDropped
	first    *table.Column   // the file's first column, even if it is dropped
	dropped  []*table.Column // dropped columns that may identify persons; still used to keep a person's rows in one fold

	person       *table.Column // the stated or recognised person column; may be nil
	personIDs    []string      // the cells of a stated one
	hasNoPersons bool          // options.Person is NoPersons
}

func (f *file) hint(format string, a ...any) { f.hints = append(f.hints, fmt.Sprintf(format, a...)) }

func (f *file) note(format string, a ...any) {
	f.Notes, f.Advice = append(f.Notes, fmt.Sprintf(format, a...)), append(f.Advice, advice.In(a...)...)
}

func (f *file) names() (names []string) {
	for _, c := range f.Columns {
		names = append(names, c.Name)
	}
	return names
}

// choose finds out which column to predict, and which of the others are useful.
func choose(rows *tablefile.Table, o Options) (*Dataset, error) {
	f, all := &file{Table: rows, options: o}, slices.Clone(rows.Columns)
	ignored, err := f.findIgnored()
	if err != nil {
		return nil, err
	}
	if err := f.findPersons(); err != nil {
		return nil, err
	}
	if err := f.drop(); err != nil {
		return nil, err
	}
	kept := slices.Clone(f.Columns)
	label, err := f.labelColumn()
	if err != nil {
		return nil, err
	}
	// A RangeIndex identifies rows, but is no training data. Stored row hashes and column positions are made without it.
	isIndex := func(c *table.Column) bool { return c.IsRangeIndex && c != label }
	all, kept = slices.DeleteFunc(all, isIndex), slices.DeleteFunc(kept, isIndex)
	t := &Dataset{Target: label.Name, AnswerName: label.Name, Dropped: f.unwanted, hashes: rowmatch.FileHashes(f.Rows, kept, label)}
	t.FormerNames = f.FormerNames
	t.NotDropped = f.absent
	t.InFile = f.InFile
	if t.IDs, err = f.readIDs(label); err != nil {
		return nil, err
	}
	if isIndex(f.Columns[0]) {
		f.hint("Not used as a feature: %s (pandas RangeIndex).", f.Columns[0].Name)
		f.Columns = f.Columns[1:]
	}
	if err := f.readTarget(t, label); err != nil {
		return nil, err
	}
	if err := f.checkIDs(t); err != nil {
		return nil, err
	}
	if err := f.choosePersons(t, label); err != nil {
		return nil, err
	}
	f.selectFeatures(t)
	if len(t.Columns) == 0 {
		return nil, errors.New("no usable feature is left")
	}
	t.scoreColumns()
	f.groupRows(t)
	t.findExtremes()
	f.noteDates(t)
	t.IsRandomSplit = f.isRandomSplit()
	canonical := ml.Card{Target: t.Target, Labels: t.Labels, Columns: t.Columns}.Canonical()
	t.Target, t.Labels, t.Columns = canonical.Target, canonical.Labels, canonical.Columns
	t.Spelling = canonical.Spelling
	f.hashPersons(t)
	if err := f.ignore(t, ignored); err != nil {
		return nil, err
	}
	for _, c := range f.Columns {
		isUnused := c != label && !ignored[c] && !slices.Contains(t.cells, c)
		if o.ForApp && isUnused && !c.Unnamed {
			t.Unused = append(t.Unused, UnusedColumn{Name: c.Name, Text: c.Form.Text, cells: c})
		}
	}
	t.LeftOut = t.leftOut(slices.DeleteFunc(all, func(c *table.Column) bool { return c == label }))
	if len(t.Labels) == 1 && !o.InTeam {
		f.note("All your rows have the class %s. You need teammates with other classes.", t.Labels[0])
	}
	t.Notes, t.Advice = f.Notes, f.Advice
	t.Hints = f.hints
	return t, nil
}

func (f *file) noteDates(t *Dataset) {
	var dates []string
	var notes, hints phrase.ColumnNotes
	for j, c := range t.Columns {
		if len(c.Cycles) > 0 {
			if note := utcNote(&c, t.cells[j]); note != "" {
				notes.Add("UTC", c.Name, note+".")
			}
		}
		if c.Date == "" || table.IsClock(c.Date) {
			continue
		}
		var parts []string
		for _, cycle := range c.Cycles {
			parts = append(parts, "the "+string(cycle))
		}
		if parts == nil {
			dates = append(dates, c.Name)
		} else {
			text := ": the model uses the date, and also " + phrase.And(parts, 12) + "."
			hints.Add(text, c.Name, c.Name+text)
		}
	}
	f.Notes = append(f.Notes, notes.Texts()...)
	f.hints = append(f.hints, hints.Texts()...)
	if len(dates) > 0 {
		f.hint("Dates are encoded as days since 1970: %s.", phrase.And(dates, 12))
	}
}

// isSpelling returns a test for the spellings of a name. A name with several in one table is ambiguous, and not absent.
func isSpelling(name string) func(string) bool {
	return func(other string) bool { return ml.ColumnKey(other) == ml.ColumnKey(name) }
}

// drop removes the columns named in Options.Drop. The --drop flag splits its value at commas, so the pieces of a column name
// that contains commas are joined again. "a and b" counts as two names, since users may copy a list that Caucus printed.
func (f *file) drop() error {
	unwanted := map[*table.Column]bool{}
	optional := map[string]string{} // gives the whole name for a part of "a and b", which may be one column of another table
	for _, name := range f.options.Optional {
		optional[name] = name
	}
	known := append(f.names(), slices.Sorted(maps.Keys(f.FormerNames))...)
	for names := f.options.Drop; len(names) > 0; {
		name := names[0]
		pieces := 1
		for _, other := range known {
			n := 1 + strings.Count(other, ",")
			if n <= pieces || n > len(names) {
				continue
			}
			if ml.ColumnKey(other) == ml.ColumnKey(strings.Join(names[:n], "")) {
				name = other
				pieces = n
			}
		}
		if joined := strings.Join(names[:pieces], ","); slices.Contains(known, joined) { // tells 0,5 from -0,5
			name = joined
		}
		c, err := f.find(name)
		whole, isOptional := optional[names[0]]
		switch two := strings.SplitN(names[0], " and ", 2); {
		case err == nil || names[0] == "":
			unwanted[c], names = true, names[pieces:]
		case len(two) == 2:
			for _, part := range two {
				if isOptional && optional[part] == "" {
					optional[part] = whole
				}
			}
			names = append(two, names[1:]...)
		case isOptional && !slices.ContainsFunc(known, isSpelling(names[0])):
			f.absent = slices.Compact(append(f.absent, whole))
			names = names[1:]
		default:
			return err
		}
	}
	f.first = f.Columns[0]
	isNeedless := func(c *table.Column) bool {
		mayBeID := hasPersonName(c) || IsIDName(c.Name) || c == f.first
		return !unwanted[c] || !mayBeID
	}
	f.dropped = slices.DeleteFunc(slices.Clone(f.Columns), isNeedless)
	for _, c := range f.Columns {
		if unwanted[c] {
			f.unwanted = append(f.unwanted, c.Name)
		}
	}
	f.Columns = slices.DeleteFunc(f.Columns, func(c *table.Column) bool { return unwanted[c] })
	return nil
}

var listSeparator = regexp.MustCompile(`\s*[,;+]\s*| and | `)

// find returns the column with that name, in any spelling. The error suggests what the user may have meant.
func (f *file) find(name string) (*table.Column, error) {
	names := f.names()
	if i := ml.FindName(names, name); i >= 0 {
		return f.Columns[i], nil
	}
	if i := slices.Index(names, f.presentName(name)); i >= 0 {
		f.note("%q is taken to mean %s, which had that name up to Caucus 0.7.0.", name, names[i])
		return f.Columns[i], nil
	}
	if i := slices.Index(names, f.ColumnStartingWith(name)); i >= 0 {
		f.note("%q is a cell of the first row, so it is taken to mean %s.", name, names[i])
		return f.Columns[i], nil
	}
	if f.HasRow(name) {
		return nil, fmt.Errorf("%q is a row here, not a column. Each sample needs its own row: transpose the table (.T in pandas)", name)
	}
	isColumn := func(part string) bool { return ml.FindName(names, part) >= 0 }
	if parts := listSeparator.Split(name, -1); len(parts) > 1 && isColumn(parts[0]) && isColumn(parts[1]) && name == f.options.Label {
		return nil, fmt.Errorf("a node predicts one target, so each needs a team of its own. %w", advice.Train(strconv.Quote(parts[0]), strconv.Quote(strings.Join(parts[1:], ","))))
	}
	if like := phrase.Similar(name, names); like != "" {
		return nil, fmt.Errorf("there is no column %q: did you mean %q?", name, like)
	}
	return nil, fmt.Errorf("there is no column %q: the columns are %s", name, phrase.And(names, 12))
}
