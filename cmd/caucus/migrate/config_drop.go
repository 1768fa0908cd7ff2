package migrate

import "caucus/cmd/caucus/settings"

// keepConfigDrop saves the columns that a --config file dropped from a table named on the command line. Release 0.5.0
// recorded them only in the backup, and did not record which entries of the file had ended, so the saved table would
// end this one.
func keepConfigDrop(f *folder) {
	var found object
	if !f.readJSON(foundFile, &found) || !found.has("spare") || found.has("ended") {
		return
	}
	last := settings.ReadLast(f)
	if last.Effective.Has(settings.Drop) || !last.Privacy.Has(settings.Drop) {
		return
	}
	config, _ := settings.ReadFile(last.Effective.Config) // if it is lost, the start restores the backup
	saved, isIntact := f.savedSettings()
	if isIntact && len(config[string(settings.Drop)].Values) > 0 {
		saved[settings.Drop] = last.Privacy.Text(settings.Drop)
		f.saveSettings(found, saved, settingsFile)
	}
}
