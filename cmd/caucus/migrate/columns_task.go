package migrate

import (
	"cmp"
	"regexp"
	"slices"

	"caucus/cmd/caucus/settings"
	"caucus/ml/dataset"
	"caucus/ml/tablefile"
)

// mayBeFormer matches the column names that depend on whether a first line is a header: a number, or a position.
var mayBeFormer = regexp.MustCompile(`^([-+.,]*|column)\d`)

// Task renames the target and the features that a release up to 0.7.0 has saved; see dataset.FormerNames. Otherwise the
// node would seem to predict something else from the same table. The result is saved with the next settings.
func Task(l *settings.Last) {
	hasOwnNames := l.Effective.ModelFile != "" || len(l.Effective.FeatureNames) > 0
	if hasOwnNames || !slices.ContainsFunc(l.Task.Columns, mayBeFormer.MatchString) { // saves reading the table
		return
	}
	names := dataset.FormerNames(l.Effective.Data, tablefile.Layout{Sheet: l.Effective.Sheet})
	l.Task.Target = cmp.Or(names[l.Task.Target], l.Task.Target)
	l.Task.Columns = renamed(l.Task.Columns, names)
}

func renamed(columns []string, names map[string]string) (now []string) {
	for _, name := range columns {
		now = append(now, cmp.Or(names[name], name))
	}
	return now
}
