package dataset

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
)

// MinPersons gives each fold of a cross-validation one person.
const MinPersons = 5

// findPersons sets f.person and f.personIDs from Options.Person. Call it before columns are dropped or parsed.
func (f *file) findPersons() error {
	name := f.options.Person
	if name == "" || f.options.IsForeign && ml.FindName(f.names(), name) < 0 {
		return nil
	}
	var err error
	if f.person, err = f.find(name); err != nil && slices.Contains(f.options.Optional, name) {
		return nil
	} else if err != nil {
		return fmt.Errorf("cannot find the persons: %w (--person= clears the setting)", err)
	}
	for cell := range f.person.RawCells() {
		f.personIDs = append(f.personIDs, rowmatch.NormalID(cell))
	}
	return nil
}

// setStatedPersons sets t.Persons from f.personIDs, if there are any. It refuses a missing id, since that row
// might belong to anybody.
func (f *file) setStatedPersons(t *Dataset, target *table.Column) error {
	if f.person == nil {
		return nil
	}
	name := f.person.Name
	if f.person == target {
		return fmt.Errorf("%s is the target, so it cannot identify persons. Name another column (--person)", name)
	}
	if i := slices.Index(f.personIDs, ""); i >= 0 {
		return fmt.Errorf("%s is missing in row %d. Fill it in, since each row needs its person (--person)", name, 1+t.InFile[i])
	}
	persons, count := rowmatch.FirstRows(f.personIDs)
	if count < MinPersons {
		return fmt.Errorf("cross-validation needs %d persons, but %s has %d. Name another column (--person)", MinPersons, name, count)
	}
	t.Persons = persons
	t.StatesPersons = true
	t.PersonColumn = name
	t.setKnownPersons(persons, func(row int) string { return f.personIDs[row] })
	f.hint("%s has %d persons. Each stays in one fold, and no centroid is one person's.", name, count)
	return nil
}

// PersonsFrom names the stated or guessed column that t.Persons come from. It returns "" if there is none.
func (t *Dataset) PersonsFrom() string {
	if t.StatesPersons {
		return t.PersonColumn
	}
	return t.guessedColumn
}

// PersonID returns the person that a cell of the column PersonsFrom identifies, or "" if the cell is empty.
func (t *Dataset) PersonID(cell string) string {
	if t.hasVisits {
		cell = visit.ReplaceAllString(cell, "$1")
	}
	return rowmatch.NormalID(cell)
}

// HasPerson reports whether a row of t has this PersonID.
func (t *Dataset) HasPerson(id string) bool { return t.knownPersons[id] }

// setKnownPersons records the id of each person. first has, for each row, the first row of its person.
func (t *Dataset) setKnownPersons(first []int32, id func(row int) string) {
	t.knownPersons = map[string]bool{}
	for row := range first {
		if int(first[row]) == row {
			t.knownPersons[id(row)] = true
		}
	}
}

// countPersons makes the counts of categories those of stated persons. Five visits of one patient must not list a diagnosis.
func (t *Dataset) countPersons() {
	if !t.StatesPersons {
		return
	}
	for j, c := range t.Columns {
		t.Columns[j].Uses = c.CountPersons(t.Persons, t.cells[j].Cell)
	}
}

// JoinPersons returns the groups that keep both persons and duplicates together. Both arguments give each row the index of
// the first row in its group, and duplicates may be nil. If they chain most rows into one group, only the persons count.
func JoinPersons(persons, duplicates []int32) []int32 {
	groups := slices.Clone(persons)
	root := func(row int32) int32 {
		for groups[row] != row {
			groups[row] = groups[groups[row]]
			row = groups[row]
		}
		return row
	}
	for row, original := range duplicates {
		a, b := root(int32(row)), root(original)
		groups[max(a, b)] = min(a, b)
	}
	for row := range groups {
		groups[row] = root(int32(row))
	}
	if 2*largestGroup(groups) > len(groups) {
		return persons
	}
	return groups
}

func largestGroup(groups []int32) int {
	return slices.Max(slices.Collect(maps.Values(rowmatch.Count(groups))))
}

// askAboutPersons names a column that may identify persons, although the evidence is too weak to group by it.
// docs/development/decisions/diagnostics.md has its error rates.
func (f *file) askAboutPersons(target *table.Column, originals []int32) {
	const maxColumns = 50 // ids come early in a wide table
	columns := slices.Concat(f.dropped, f.Columns)
	for _, c := range columns[:min(len(columns), maxColumns)] {
		if isWhole(c) && hasAlikeTargets(c, target, originals) {
			f.note("The score may be too optimistic for new values of %q. If each is one person or object, state that (--person).", c.Name)
			return
		}
	}
}

// hasAlikeTargets reports whether c divides the first rows into many small groups with similar targets. A number
// must not do that by its size, as an age does.
func hasAlikeTargets(c, target *table.Column, originals []int32) bool {
	const maxRows, minGroups, minSimilarity = 5000, 20, 0.15
	values := make([]ml.Value, min(c.Len(), maxRows))
	for i := range values {
		if originals == nil || int(originals[i]) == i { // duplicates are alike in any column
			values[i] = c.Value(i)
		}
	}
	first, groups := rowmatch.FirstRows(values)
	if groups < minGroups || 10*groups > 6*len(first) || 10*largestGroup(first) > len(first) {
		return false
	}
	pairs := newPairs(first)
	alike := pairs.similarity(target)
	if c.Texts == nil {
		alike -= max(0, neighbours(c, first).similarity(target))
	}
	return alike > max(minSimilarity, 2/math.Sqrt(float64(len(pairs))))
}
