package settings

import (
	"fmt"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/dataset"
)

// Restrictions returns the settings of s that let less leave than the defaults do.
func (s Settings) Restrictions() Settings { return Settings{}.tightened(s) }

// tightened returns s with those restrictions of other that let less leave, and nothing more.
func (s Settings) tightened(other Settings) Settings {
	stricter := other.Where(func(k Key) bool { return s.isTightenedBy(other, k) })
	stricter.Drop = slices.Concat(withoutColumns(s.Drop, other.Drop...), withoutColumns(other.Drop))
	return s.Merge(stricter)
}

func (s Settings) isTightenedBy(other Settings, k Key) bool {
	switch {
	case !k.Is(Restriction) || !other.IsOn(k):
		return false
	case k == Person:
		return !other.hasNoPersons() && (!s.IsOn(k) || s.hasNoPersons())
	case k == Drop:
		return len(withoutColumns(other.Drop, s.Drop...)) > 0
	case k == Groups && s.Has(Groups):
		return isStricter(other.Groups, s.Groups)
	case k == Groups:
		return isStricter(other.Groups, ml.MinRows)
	}
	return !s.IsOn(k)
}

// hasNoPersons reports whether Person turns the recognition of persons off. That is no restriction, but lifts one.
func (s Settings) hasNoPersons() bool { return dataset.IsNoPersons(s.Person) }

// isStricter reports whether one value of --groups lets less leave than another. Neither of 0 and 20 does: 0 sends no
// centroids, but lists the categories that the default does.
func isStricter(groups, other int) bool {
	if groups == 0 {
		return other > 0 && other <= ml.MinRows
	}
	return other > 0 && groups > other
}

// withoutColumns returns a new list without some names. It compares them exactly, since CD4+ and CD4- are two columns.
func withoutColumns(list []string, columns ...string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(name string) bool {
		return name == "" || slices.Contains(columns, name)
	})
}

// withoutTarget returns a new list without the target column, however that is spelled.
func withoutTarget(list []string, target string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(name string) bool { return ml.ColumnKey(name) == ml.ColumnKey(target) })
}

// Drops reports whether a column is in Drop. The flag splits a name that has commas into pieces.
func (s Settings) Drops(column string) bool {
	isKept := func(name string) bool { return len(withoutTarget(s.Drop, name)) == len(s.Drop) }
	return !isKept(column) || !slices.ContainsFunc(strings.Split(column, ","), isKept)
}

// liftedNotes names the saved restrictions that a change relaxes, perhaps unnoticed: by a file or variable, by a line from
// before "caucus set", or by setting a value whose effect is less plain than a Boolean's. Whether a dropped column leaves
// depends on the table, so package resume warns of that.
func liftedNotes(saved, now Settings) (notes []string) {
	for _, k := range saved.Differences(now, saved.Restrictions().Without(Drop).Keys()...) {
		source := now.Source(k)
		isUntyped := source == FromFile || source == FromEnvironment
		undoesSet := saved.Source(k) == FromSet && source != FromSet
		setsValue := source == FromSet && !k.IsBool()
		mayBeUnnoticed := isUntyped || undoesSet || setsValue
		if !mayBeUnnoticed || saved.isTightenedBy(now, k) {
			continue
		}
		const text = "the new value of %q can let more leave than your saved one (%s replaces%s; from: %s)"
		note := fmt.Sprintf(text, k, strings.TrimSpace(k.Flag(now.Text(k))), saved.Only(k).Flags(), source)
		if k == Groups && now.Groups == 0 {
			note += ": " + effectOfNoGroups
		}
		notes = append(notes, note)
	}
	return notes
}

var effectOfNoGroups = fmt.Sprintf("others see no centroids, but they do see categories with as few as %d rows", ml.MinRows)
