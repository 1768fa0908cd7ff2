package resume

import (
	"cmp"
	"regexp"
	"slices"

	"caucus/cluster/state"
	"caucus/internal/settings"
	"caucus/ml/dataset"
	"caucus/ml/tablefile"
)

// WasLocalOnly reports whether a node last ran with --here. Notebooks before 0.10.0 and
// environment variables save no setting. For those it goes by the folder's format, which --here has always raised, and
// by whether this start suggests that it was on (isLikely).
func WasLocalOnly(last *settings.Last, folder *state.Folder, isLikely bool) bool {
	if saved := last.Effective.Merge(last.Privacy); saved.Has(settings.Here) {
		return saved.Here
	}
	switch format := folder.Format(); {
	case format < state.PrivacyFormat:
		return false
	case isLikely || !last.WasServed():
		return true
	default:
		return format == state.PrivacyFormat && !last.Effective.Has(settings.MembersOnly)
	}
}

// legacyName matches the column names that can change with the decision on a header: a number, or a position.
var legacyName = regexp.MustCompile(`^([-+.,]*|column)\d`)

// migrateTask renames the target and features that a release up to 0.7.0 has saved; see dataset.LegacyNames. Otherwise
// the node would seem to predict something else from the same table.
func migrateTask(l *settings.Last) {
	hasOwnNames := l.Effective.ModelFile != "" || len(l.Effective.FeatureNames) > 0
	if hasOwnNames || !slices.ContainsFunc(l.Task.Columns, legacyName.MatchString) { // saves reading the table
		return
	}
	names := dataset.LegacyNames(l.Effective.Data, tablefile.Layout{Sheet: l.Effective.Sheet})
	l.Task.Target = cmp.Or(names[l.Task.Target], l.Task.Target)
	for i, name := range l.Task.Columns {
		l.Task.Columns[i] = cmp.Or(names[name], name)
	}
}
