package migrate

import (
	"bytes"

	"caucus/cmd/caucus/settings"
)

// privacyFormat is the least format number of a directory whose node has run with --here or --members-only.
const privacyFormat = 4

// scopeLabels marks each labelled row from before 0.9.0 as local or shared, by whether the node last ran with --here.
// The environment, and notebooks before 0.10.0, did not save that setting: then the evidence is the format number. If
// another setting may have raised that, the rows are left to scopeDoubtfulLabels. Until then they count as local.
func scopeLabels(f *folder) {
	last := settings.ReadLast(f)
	saved := last.Effective.Merge(last.Privacy)
	isOnlyCause := f.secrets.Format == privacyFormat && !last.Effective.Has(settings.MembersOnly)
	switch {
	case saved.Has(settings.Here):
		f.setScope(saved.Here)
	case f.secrets.Format < privacyFormat:
		f.setScope(false)
	case isOnlyCause || !last.WasServed():
		f.setScope(true)
	}
}

// scopeDoubtfulLabels goes by the first start that runs. One that fails, as after a typing mistake, decides nothing.
func scopeDoubtfulLabels(f *folder, suggestsHere bool) {
	if f.mayLackScope() {
		f.setScope(suggestsHere)
	}
}

// mayLackScope saves decoding all rows at each start. A node writes the scope last.
func (f *folder) mayLackScope() bool {
	for _, file := range labelFiles {
		text, _ := f.ReadFile(file) // package labels reports the error
		for line := range bytes.Lines(text) {
			endsWith := func(scope string) bool { return bytes.HasSuffix(bytes.TrimSpace(line), []byte(`"scope":"`+scope+`"}`)) }
			if !endsWith("team") && !endsWith("scoring") && !endsWith("local") {
				return true
			}
		}
	}
	return false
}

// setScope gives a scope to the rows that have none.
func (f *folder) setScope(isLocal bool) {
	scope := "team"
	if isLocal {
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
