package migrate

import "caucus/cmd/caucus/settings"

// createFoundJSON completes the settings of 0.2.0, which wrote only settingsFile.
func createFoundJSON(f *folder) {
	if saved, isIntact := f.savedSettings(); isIntact && !f.has(foundFile) {
		f.saveFirstRecord(object{}, saved, settingsFile)
	}
}

// saveFirstRecord saves settings from before 0.3.0, which were read from the file source.
func (f *folder) saveFirstRecord(found object, saved map[settings.Key]string, source string) {
	if saved[settings.Data] != "" && saved[settings.ModelFile] == "" { // these were saved, but ignored with a table
		delete(saved, settings.FeatureNames)
		delete(saved, settings.LabelNames)
	}
	if len(saved) == 0 { // an empty backup says that no setting is lost
		found.set("spare", object{})
	}
	var typed settings.Settings
	for k, text := range saved {
		if k.Exists() {
			_ = typed.Parse(k, settings.FromLastStart, text) // the start reports an invalid setting
		}
	}
	found.set("lines", []string{settings.LineOf(typed.Absolute(), false)}) // a script may have started the node
	f.saveSettings(found, saved, source)
}
