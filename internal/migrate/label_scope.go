package migrate

import "caucus/internal/settings"

// scopeLabels marks each labelled row from before 0.9.0 as local or shared, by whether the node last ran with --here.
func scopeLabels(f *folder) {
	scope := "team"
	if f.ranWithHere() {
		scope = "local"
	}
	f.editLabels(func(rows []labelledRow) (isChanged bool) {
		for i := range rows {
			if rows[i].Scope == "" {
				rows[i].Scope = scope
				isChanged = true
			}
		}
		return isChanged
	})
}

// privacyFormat is the least format number of a directory whose node has run with --here or --members-only.
const privacyFormat = 4

// ranWithHere goes by the saved setting. The environment, and notebooks before 0.10.0, saved none: then the evidence is
// the format number, and this start.
func (f *folder) ranWithHere() bool {
	last := settings.ReadLast(f)
	if saved := last.Effective.Merge(last.Privacy); saved.Has(settings.Here) {
		return saved.Here
	}
	switch {
	case f.secrets.Format < privacyFormat:
		return false
	case f.start.SuggestsHere || !last.WasServed():
		return true
	default:
		return f.secrets.Format == privacyFormat && !last.Effective.Has(settings.MembersOnly)
	}
}
