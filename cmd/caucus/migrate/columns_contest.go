package migrate

import (
	"slices"

	"caucus/ml/dataset"
	"caucus/node/addon/hiddentest/split"
)

// HiddenTest renames the columns of a table that a release up to 0.7.0 has handed out, so that its competition continues;
// see dataset.FormerNames. It returns the state, and the value for split.Settings.FormerTarget. The result is saved
// with the next settings.
func HiddenTest(s split.State, whole *dataset.Dataset, source *split.Source) (_ split.State, formerTarget string) {
	names := whole.FormerNames
	for i, table := range s.Tables {
		if !hasAll(table.Names, names) {
			continue
		}
		now := *table
		now.Names = renamed(table.Names, names)
		now.Counters = renamed(table.Counters, names)
		now.Targets = renamed(table.Targets, names)
		s.Tables = slices.Clone(s.Tables)
		s.Tables[i] = &now
		s.Dropped = renamed(s.Dropped, names)
		if slices.Contains(s.Agreed, source.TermsWithoutNames()) { // the first row looks new, but members got it as the header
			s.Agreed = append(slices.Clip(s.Agreed), source.Terms())
		}
		for former, name := range names {
			if name == whole.AnswerName {
				formerTarget = former
			}
		}
		break
	}
	return s, formerTarget
}

// hasAll reports whether there are former names, and columns has them all.
func hasAll(columns []string, names map[string]string) bool {
	for former := range names {
		if !slices.Contains(columns, former) {
			return false
		}
	}
	return len(names) > 0
}
