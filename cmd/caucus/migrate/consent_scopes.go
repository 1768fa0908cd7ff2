package migrate

import (
	"caucus/cluster/membership"
	"caucus/cmd/caucus/settings"
)

// bindConsents saves the node's team with each of [settings.Consents], which releases up to 0.11.0 kept for any team.
// One that has come with a pending join is for the team of its links. The next start adds the saved
// task, once [Task] has renamed its columns.
func bindConsents(f *folder) {
	before := settings.ReadBeforeJoin(f)
	team := settings.Scope{Team: string(membership.TagOf(f.secrets.Token))}
	bind := func(file string, l *settings.Last) {
		scopes := settings.Scopes{}
		for _, k := range settings.Consents {
			switch {
			case !l.Effective.IsOn(k):
			case before.Effective.IsOn(k):
				scopes[k] = team
			default:
				scopes[k] = settings.PendingScope(l.Joining)
			}
		}
		var found object
		if len(scopes) > 0 && f.readJSON(file, &found) && found != nil && !found.has("scopes") {
			found.set("scopes", scopes)
			f.writeJSON(file, found)
		}
	}
	bind(foundFile, before)
	bind("joining.json", settings.ReadLast(f))
}
