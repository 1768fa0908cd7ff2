package migrate

import (
	"os"

	"github.com/goccy/go-yaml"

	"caucus/cmd/caucus/settings"
)

const (
	settingsFile = "serve.yaml"
	foundFile    = "found.json"
)

// savedSettings returns the entries of settingsFile, and reports whether that exists and is intact.
func (f *folder) savedSettings() (saved map[settings.Key]string, isIntact bool) {
	text, exists := f.read(settingsFile)
	saved = map[settings.Key]string{}
	isIntact = exists && yaml.Unmarshal(text, &saved) == nil
	return saved, isIntact
}

// saveSettings replaces foundFile and settingsFile together, as settings.Record.Write does: the first write has both.
// The node keeps the modification time of source as the time of its last start.
func (f *folder) saveSettings(found object, saved map[settings.Key]string, source string) {
	if info, err := os.Stat(f.Path(source)); err == nil && !found.has("served") {
		found.set("served", info.ModTime())
	}
	text, _ := yaml.Marshal(saved) // cannot fail for a map of strings
	found.set("pending", string(text))
	f.writeJSON(foundFile, found)
	f.write(settingsFile, text)
	delete(found, "pending")
	f.writeJSON(foundFile, found)
}
