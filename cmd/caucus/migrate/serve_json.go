package migrate

import (
	"strings"

	"caucus/cmd/caucus/settings"
	"caucus/ml/dataset"
)

// convertServeJSON converts the settings of 0.1.0, a list such as ["--model=svm","--name=ana"]. That release had no
// regression, so a numeric target stays a set of classes.
func convertServeJSON(f *folder) {
	const file = "serve.json"
	if f.has(settingsFile) || f.has(foundFile) || !f.has(file) {
		return
	}
	var args []string
	if !f.readJSON(file, &args) {
		f.saveSettings(object{}, nil, file) // no settings and no backup: the node starts with the strictest
		return
	}
	saved := map[settings.Key]string{}
	for _, arg := range args {
		name, value, _ := strings.Cut(strings.TrimPrefix(arg, "--"), "=")
		saved[settings.Key(name)] = value
	}
	found := object{}
	found.set("as", dataset.Classification)
	f.saveFirstRecord(found, saved, file)
}
