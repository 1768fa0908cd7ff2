package agent

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"caucus/internal/advice"
	"caucus/internal/phrase"
	"caucus/internal/settings"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/rowmatch"
	"caucus/node/privacy"
)

// restrict applies --drop and --person to a model and its rows, as far as reading the table has not. It says which of
// their columns are missing.
func (h *Host) restrict(d *draft, wanted spec) error {
	card := d.Model.Card()
	if d.parent.person != wanted.Person {
		d.parent.persons = d.parent.personsIn(card, wanted.Person)
	}
	isOwnFile := wanted.HasTable() && !wanted.IsForeign // Iris and a handed-out table are no secret
	if d.Table != nil && d.Table.NotDropped != nil && (isOwnFile || wanted.HandOut) {
		const text = "your table has no column %s to drop. If it has another name here, drop that too"
		h.note(d, fmt.Sprintf(text, phrase.Names(d.Table.NotDropped)))
	}
	if err := h.checkDropWithoutTable(d, wanted); err != nil {
		return err
	}
	h.addParentTable(d, wanted.Drop, wanted.Person)
	switch {
	case d.parent.persons != nil:
		for j, column := range card.Columns {
			cell := func(i int) ml.Value { return d.parent.rows[i].At(j) }
			d.PersonCounts = append(d.PersonCounts, column.CountPersons(d.parent.persons, cell))
		}
		h.note(d, d.personFeatureNote(wanted, "Add it to drop=, or make it the index of X and refit the model")...)
	case d.Table != nil && d.Table.Persons != nil && (d.Table.StatesPersons || wanted.Person == ""):
		d.PersonCounts = personCounts(card, d.Table)
		h.note(d, d.personFeatureNote(wanted, "Drop it, or train the model without it")...)
	case wanted.Person == "" || dataset.IsNoPersons(wanted.Person):
	case d.parent.rows != nil && !slices.Contains(wanted.Optional, wanted.Person):
		return fmt.Errorf("the model has no feature %q with enough persons. Share it again, with person=", wanted.Person)
	case d.parent.rows != nil || isOwnFile:
		d.lacksPersons = true
		d.PersonCounts = make([]map[string]int, len(card.Columns))
		const text = "no centroids leave, and no categories, since your rows lack the stated persons: %s. " +
			"Scores may be optimistic, as a person's rows can be in several folds. %v"
		h.note(d, fmt.Sprintf(text, wanted.Person, advice.ChoosePerson))
		h.Terminal.Advised([]advice.Advice{advice.ChoosePerson})
	}
	return nil
}

// checkDropWithoutTable compares --drop with the model's features, if there is no file to check it. A name that is no
// feature may be meant for labelled rows. So it is an error only if a running node is given a likely typo.
func (h *Host) checkDropWithoutTable(d *draft, wanted spec) error {
	card := d.Model.Card()
	absent := absentFeatures(card, wanted.Settings)
	if d.Table != nil || len(absent) == 0 {
		return nil
	}
	if d.parent.rows != nil && card.Find("feature0") >= 0 {
		const text = "X has no column names, so %s may be among the features that teammates see. Name them with columns="
		h.note(d, fmt.Sprintf(text, phrase.Names(wanted.Drop)))
		return nil
	}
	kept := slices.DeleteFunc(ml.Names(card.Columns), wanted.Drops)
	for _, name := range absent {
		isNew := wanted.given.Source(settings.Drop) == settings.FromSet && !slices.Contains(wanted.Optional, name)
		if like := phrase.Similar(name, kept); isNew && isTypo(name, like) {
			const text = "the model has no feature %q to drop: did you mean %q? If it is another column, restart the node with it"
			return fmt.Errorf(text, name, like)
		}
	}
	if h.isChild {
		const text = "the model has no feature %s to drop. If it has another name here, drop that too"
		h.note(d, fmt.Sprintf(text, phrase.Names(absent)))
	}
	return nil
}

// isTypo reports whether a name is probably a misspelled feature, as ilness is for illness. wage is none for age, nor
// code2 for code1. Of 3,884 columns in public tables, 27% resemble another of their table, and 1.4% pass this test.
func isTypo(name, feature string) bool {
	const minLetters = 6
	a, b := []rune(strings.ToLower(name)), []rune(strings.ToLower(feature))
	if len(a) < minLetters || len(b) == 0 {
		return false
	}
	hasSameEnds := a[0] == b[0] && a[len(a)-1] == b[len(b)-1]
	return hasSameEnds && digits(a) == digits(b) && phrase.Distance(string(a), string(b)) <= 1
}

func digits(name []rune) string {
	return string(slices.DeleteFunc(slices.Clone(name), func(r rune) bool { return !unicode.IsDigit(r) }))
}

// absentFeatures returns the names in --drop that mean neither a feature, nor the person or the id.
func absentFeatures(card ml.Card, s settings.Settings) []string {
	known := []string{s.Person, s.ID}
	for _, feature := range privacy.DroppedFeatures(card.Columns, s.Drop, nil) {
		known = append(known, strings.Split(feature, ",")...) // the flag splits a name at its commas
	}
	return slices.DeleteFunc(slices.Clone(s.Drop), func(name string) bool {
		return ml.FindName(known, name) >= 0 || privacy.DroppedFeatures(card.Columns, []string{name}, nil) != nil
	})
}

// personFeatureNote warns if a trained model takes the person column as a feature. The column is not dropped
// automatically, since the model could then no longer be lent.
func (d *draft) personFeatureNote(wanted spec, remedy string) []string {
	card := d.Model.Card()
	j := card.Find(wanted.Person)
	if j < 0 || privacy.DroppedFeatures(card.Columns[j:j+1], wanted.Drop, nil) != nil {
		return nil
	}
	const text = "the person column %q is also a feature, so the model card and centroids can reveal real ids. %s"
	return []string{fmt.Sprintf(text, card.Columns[j].Name, remedy)}
}

// personCounts returns ml.Card.PersonCounts for a model that may have been trained elsewhere.
func personCounts(card ml.Card, t *dataset.Dataset) []map[string]int {
	counts := make([]map[string]int, len(card.Columns))
	names := ml.Names(t.Columns)
	for j, column := range card.Columns {
		if i := ml.FindName(names, column.Name); i >= 0 {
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
