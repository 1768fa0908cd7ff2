package agent

import (
	"fmt"
	"maps"
	"slices"

	"caucus/internal/advice"
	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
	"caucus/node/note"
	"caucus/node/privacy"
)

// checkStatedPersons withholds all centroids and categories if the rows lack the column of --person.
func (b builder) checkStatedPersons(d *draft, wanted spec) error {
	isStated := wanted.Person != "" && !dataset.IsNoPersons(wanted.Person)
	isFound := d.parent.persons != nil || d.Table != nil && d.Table.StatesPersons
	isOwnFile := wanted.HasTable() && !wanted.IsForeign
	switch {
	case !isStated || isFound:
	case d.parent.rows != nil && !slices.Contains(wanted.Optional, wanted.Person):
		return fmt.Errorf("the model has no feature %q with enough persons. Share it again, with person=", wanted.Person)
	case d.parent.rows != nil || isOwnFile:
		d.lacksPersons = true
		const text = "no centroids leave, and no categories, since your rows lack the stated persons: %s. " +
			"Scores may be optimistic, as a person's rows can be in several folds. %v"
		b.warn(d, note.Warning(text, wanted.Person, advice.ChoosePerson).Logged())
	}
	return nil
}

// checkOneHot refuses a model with a one-hot feature for each person, or for each of many dropped values. Requests need the
// names of the features, so the card cannot hide them.
func checkOneHot(card ml.Card, wanted spec) error {
	if dataset.IsNoPersons(wanted.Person) {
		return nil
	}
	groups := ml.OneHotGroups(ml.Names(card.Columns))
	for _, source := range slices.Sorted(maps.Keys(groups)) {
		isNamed := wanted.Drops(source) || ml.ColumnKey(source) == ml.ColumnKey(wanted.Person)
		if !isNamed && !ml.AreOneHotPersons(source, groups[source]) {
			continue
		}
		if count := len(privacy.DroppedFeatures(card.Columns, []string{source}, nil)); count >= ml.ManyPersons {
			const text = "the model has %d one-hot features of %s, whose names would publish its values. " +
				"Train it without them, or encode that column inside a pipeline. If they are not private, say so (--person none)"
			return fmt.Errorf(text, count, source)
		}
	}
	return nil
}

// protectPersons makes the model card count each person, and the copies of a row, once. It also finds the features that
// identify persons, which a model that was trained elsewhere may have.
func (b builder) protectPersons(d *draft, wanted spec) {
	card := d.Model.Card()
	var identifying []string
	hasPersons := d.parent.persons != nil
	if hasPersons {
		identifying = append(d.parent.idFeatureNames(card), wanted.Person)
		identifying = slices.DeleteFunc(identifying, func(name string) bool { return name == wanted.ID })
	}
	t := d.Table
	if t == nil && d.parent.rows != nil && !hasPersons {
		t = d.parent.tableWithoutTarget(card, wanted.Person)
		d.parent.persons = t.Individuals
	}
	var guessed []string
	if t != nil && t.Len() > 0 {
		hasPersons = hasPersons || t.Persons != nil
		identifying = append(identifying, t.PersonColumn)
		guessed = slices.DeleteFunc(slices.Clone(t.Identifying), func(name string) bool {
			j := card.Find(name)
			return j >= 0 && card.Columns[j].Ignored // such as the id of a contest, which prepare= leaves out
		})
		if !t.StatesPersons {
			d.Persons.Guessed = t.PersonsFrom()
		}
	} else if !hasPersons && !dataset.IsNoPersons(wanted.Person) {
		guessed = personCategories(card)
	}
	identifying = slices.DeleteFunc(slices.Concat(identifying, guessed), func(name string) bool { return name == "" })
	d.Persons.Features = privacy.DroppedFeatures(card.Columns, identifying, nil)
	d.Persons.AreUnknown = !hasPersons && !d.lacksPersons
	d.Persons.AreDenied = !hasPersons && dataset.IsNoPersons(wanted.Person)
	d.PersonCounts = d.countIndividuals(card)

	isStated := d.parent.persons != nil && t == nil || t != nil && t.StatesPersons
	isNoted := d.parent.rows == nil && t != nil && t.Persons != nil // by the table
	if !isStated && !isNoted && d.Persons.Features != nil {
		const text = "%s seems to identify persons, so it is blank in the requests of guests, and of teammates who cannot prove to know their targets. %v"
		b.warn(d, note.Warning(text, phrase.Names(d.Persons.Features), advice.DenyPersons).Logged())
	}
}

// personCategories returns the features whose categories seem to be persons. It is for a model without usable rows.
func personCategories(card ml.Card) (names []string) {
	for _, c := range card.Columns {
		if c.Text && c.MayIdentifyPersons() {
			names = append(names, c.Name)
		}
	}
	return names
}

// countIndividuals returns ml.Card.PersonCounts, or nil if each row counts.
func (d *draft) countIndividuals(card ml.Card) []map[string]int {
	counts := make([]map[string]int, len(card.Columns))
	rows, individuals := d.parent.rows, d.parent.persons
	if d.Table != nil {
		individuals = d.Table.Individuals
	}
	switch {
	case d.lacksPersons:
		return counts
	case individuals == nil:
		return nil
	case rows == nil:
		return personCounts(card, d.Table)
	case d.Table != nil:
		rows = table.Pick(rows, d.Table.InFile) // the table lacks the rows without a target
	}
	for j, column := range card.Columns {
		counts[j] = column.CountPersons(individuals, func(i int) ml.Value { return rows[i].At(j) })
	}
	return counts
}

// tableWithoutTarget reads the rows of a notebook that has sent no targets, only to learn how they are related. The
// result is empty if they have no usable feature.
func (p fromParent) tableWithoutTarget(card ml.Card, person string) *dataset.Dataset {
	p.answers = slices.Repeat([]ml.Value{ml.Text("unknown target")}, len(p.rows))
	card.Number = nil
	t, err := p.table(card, nil, person)
	if err != nil || t.Len() != len(p.rows) {
		return &dataset.Dataset{}
	}
	return t
}

// personCounts returns ml.Card.PersonCounts for a model that may have been trained elsewhere.
func personCounts(card ml.Card, t *dataset.Dataset) []map[string]int {
	counts := make([]map[string]int, len(card.Columns))
	find := ml.NameFinder(ml.Names(t.Columns))
	for j, column := range card.Columns {
		if i := find(column.Name); i >= 0 {
			counts[j] = t.Columns[i].Uses
		}
	}
	return counts
}

// personsIn returns the person of each row, counted from 1, if a feature identifies them all. Otherwise it returns nil.
func (p fromParent) personsIn(card ml.Card, feature string) []int32 {
	j := card.Find(feature)
	if feature == "" || j < 0 {
		return nil
	}
	var ids []string
	for _, row := range p.rows {
		if row.At(j).IsUnknown() {
			return nil
		}
		ids = append(ids, rowmatch.NormalID(row.At(j).String()))
	}
	persons, count := rowmatch.FirstRows(ids)
	if count < dataset.MinPersons {
		return nil
	}
	for i := range persons {
		persons[i]++
	}
	return persons
}
