package ml

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

// PersonNouns is a regular expression for the nouns in the names of columns that identify individuals.
const PersonNouns = `patient|subject|u?subj|person|participant|volunteer|respondent|speaker|writer|student|child|player|` +
	`athlete|user|customer|client|employee|donor|animal|mouse|rat|cow|specimen`

// IDEnding is a regular expression for what may follow a noun in the ColumnKey of an id column.
const IDEnding = `s?(id|identifier|no|nr|num|number|name|code)?$`

// ManyPersons is the number of distinct values from which the name alone shows that a column identifies persons. With
// fewer, it may be a category: in surveys, pid is the party identification, on a scale of up to nine levels.
const ManyPersons = 10

var personName = regexp.MustCompile(`^(` + PersonNouns + `|id|pid)` + IDEnding +
	`|^(` + PersonNouns + `)?(full|first|last|sur|family|given)?name` + IDEnding +
	`|^(pat|member|nhs|passport|socialsecurity|medicalrecord)(id|identifier|no|nr|num|number)$|^(ssn|(hospital|chart)number)$` +
	`|^(` + PersonNouns + `)?(email(address)?|(tele)?phone|mrn)` + IDEnding)

// Persons is what the owner of a model knows about the persons in its rows.
type Persons struct {
	AreUnknown bool     // Card.PersonCounts has only counted copies and objects once
	Features   []string // those that identify them; they are as private as dropped ones, and blank in others' requests
	Guessed    string   // the column in which they were recognised
	AreDenied  bool     // the owner has stated that no column identifies any
}

// HasPersonName reports whether c is named like a column that identifies persons, such as patient_id or email. Numbers
// under a plural, such as customers, are a count.
func (c *Column) HasPersonName() bool {
	key := ColumnKey(c.Name)
	isCount := !c.Text && strings.HasSuffix(key, "s")
	return !isCount && c.Date == "" && personName.MatchString(key)
}

// MayIdentifyPersons reports whether c has such a name, and may have ManyPersons distinct values.
func (c *Column) MayIdentifyPersons() bool {
	hasMany := len(c.Values)+c.Hidden >= ManyPersons || c.Max >= ManyPersons-1 // ids may start at 0
	return hasMany && c.HasPersonName()
}

// PersonNames returns the features that MayIdentifyPersons.
func (c Card) PersonNames() (names []string) {
	for _, column := range c.Columns {
		if column.MayIdentifyPersons() {
			names = append(names, column.Name)
		}
	}
	return names
}

// OneHotGroups groups the names that may come from pandas.get_dummies by their source column: patient_id_P7 may come from
// patient or patient_id. It omits the sources with fewer than ManyPersons names.
func OneHotGroups(names []string) map[string][]string {
	groups := map[string][]string{}
	for _, name := range names {
		for i := 1; i < min(len(name)-1, 100); i++ {
			if name[i] == '_' {
				groups[name[:i]] = append(groups[name[:i]], name)
			}
		}
	}
	maps.DeleteFunc(groups, func(_ string, group []string) bool { return len(group) < ManyPersons })
	return groups
}

var (
	idSource = regexp.MustCompile(`(id|identifier|number|name|mrn)$`)
	idValue  = regexp.MustCompile(`^\pL{0,3}[-_]?\d[-\d]*$|@`)
)

// AreOneHotPersons reports whether a group of OneHotGroups has a column for each person. Flags such as patient_smokes do not.
func AreOneHotPersons(source string, group []string) bool {
	key := ColumnKey(source)
	isFlag := func(name string) bool { return !idValue.MatchString(name[len(source)+1:]) }
	return personName.MatchString(key) && (idSource.MatchString(key) || !slices.ContainsFunc(group, isFlag))
}
