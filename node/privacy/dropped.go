package privacy

import (
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/input"
)

// DroppedFeatures returns the names of the features that drop names, in any spelling, or that are one-hot encodings of such
// a column. Only a model that was trained elsewhere has any. kept lists the columns that are known not to be dropped.
func DroppedFeatures(features []ml.Column, drop, kept []string) (names []string) {
	isDropped := NamedBy(drop, input.NamesOf(features))
	for _, c := range features {
		if isDropped[c.Name] && !slices.Contains(kept, c.Name) {
			names = append(names, c.Name)
		}
	}
	return names
}

// BlankFeatures returns the features of another member's model that must get no value from this node. Besides those of
// DroppedFeatures, these are the categorical ones into which a dropped one-hot column would be decoded.
func BlankFeatures(features []ml.Column, drop, kept []string) []string {
	names := DroppedFeatures(features, drop, kept)
	dropped := input.Rows{Names: input.NewNames(namesIn(drop))}
	keptNames := input.NewNames(kept)
	bySource := map[string][]string{} // sex_female is under sex
	for _, name := range dropped.List {
		for i := range len(name) {
			if name[i] == '_' {
				bySource[name[:i]] = append(bySource[name[:i]], name)
			}
		}
	}
	for _, c := range features {
		alone := []ml.Column{c}
		isDecoded := func(name string) bool { return dropped.IsDummyFor(name, alone, input.NewNames(ml.Names(alone))) }
		if keptNames.Find(c.Name) < 0 && slices.ContainsFunc(bySource[c.Name], isDecoded) {
			names = append(names, c.Name)
		}
	}
	return names
}

// OneHotFeatures returns those results of DroppedFeatures that drop does not name directly.
func OneHotFeatures(dropped, drop []string) []string {
	isNamed := NamedBy(drop, input.NewNames(dropped))
	return slices.DeleteFunc(slices.Clone(dropped), func(name string) bool { return isNamed[name] })
}

// NamedBy returns the set of columns that the values of --drop may mean.
func NamedBy(drop []string, columns input.Names) map[string]bool {
	named := map[string]bool{}
	for _, candidate := range namesIn(drop) {
		for _, name := range columns.Related(candidate) {
			named[name] = true
		}
	}
	return named
}

// namesIn returns the column names that the values of --drop may mean.
func namesIn(drop []string) (names []string) {
	for i, name := range drop {
		names = append(names, strings.Split(name, " and ")...) // as in a list that Caucus has printed
		for end := i + 1; end <= min(len(drop), i+maxNameParts); end++ {
			names = append(names, strings.Join(drop[i:end], ","))
		}
	}
	return names
}

// maxNameParts is how many values of --drop may be one column name: the flag splits a name at its commas.
const maxNameParts = 10
