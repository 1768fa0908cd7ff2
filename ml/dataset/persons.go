package dataset

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
)

// MinPersons gives each fold of a cross-validation one person.
const MinPersons = 5

// NoPersons is the value of Options.Person which says that no column identifies persons.
const NoPersons = "none"

// IsNoPersons reports whether a value of Options.Person is NoPersons. A table in which a column of that name can identify
// persons takes it for that column.
func IsNoPersons(person string) bool { return strings.EqualFold(person, NoPersons) }

// findPersons sets f.person and f.personIDs from Options.Person. Call it before columns are dropped or parsed.
func (f *file) findPersons() error {
	name := f.options.Person
	if IsNoPersons(name) {
		i := ml.FindName(f.names(), name)
		f.hasNoPersons = i < 0 || len(f.Columns[i].Count(100)) < MinPersons
	}
	if name == "" || f.hasNoPersons || f.options.IsForeign && ml.FindName(f.names(), name) < 0 {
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

// choosePersons sets t.Persons from the stated column, or else from a recognised one. In a stated column it refuses a
// missing id, since that row might belong to anybody.
func (f *file) choosePersons(t *Dataset, target *table.Column) error {
	if f.hasNoPersons {
		return nil
	}
	if f.person == nil {
		f.recognisePersons(t)
		return nil
	}
	name := f.person.Name
	if f.person == target {
		return fmt.Errorf("%s is the target, so it cannot identify persons. Name another column (--person)", name)
	}
	if i := slices.Index(f.personIDs, ""); i >= 0 {
		return fmt.Errorf("%s is missing in row %d. Fill it in, since each row needs its person (--person)", name, 1+t.InFile[i])
	}
	count := t.setPersons(f.personIDs)
	if count < MinPersons {
		return fmt.Errorf("cross-validation needs %d persons, but %s has %d. Name another column (--person)", MinPersons, name, count)
	}
	t.StatesPersons = true
	t.PersonColumn = name
	f.hint("%s has %d persons. Each stays in one fold, and no centroid is one person's.", name, count)
	return nil
}

// setPersons sets t.Persons from the id of each row, and returns the number of ids. The rows without one count as one person.
func (t *Dataset) setPersons(ids []string) (count int) {
	t.Persons, _ = rowmatch.FirstRows(ids)
	t.knownPersons = map[string]bool{}
	for row, id := range ids {
		if id == "" {
			t.anonymous = append(t.anonymous, row)
			t.Persons[row] = int32(t.anonymous[0])
		} else {
			t.knownPersons[id] = true
		}
	}
	return len(t.knownPersons)
}

// StatePersons gives a table the persons that a notebook has stated. persons is equal for the rows of one person.
func (t *Dataset) StatePersons(persons []int32) {
	t.Persons, _ = rowmatch.FirstRows(persons)
	t.StatesPersons = true
	t.guessedColumn = ""
	t.Units = JoinPersons(t.Persons, t.Units)
	t.setIndividuals(t.Units)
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
