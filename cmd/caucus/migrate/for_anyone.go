package migrate

import (
	"caucus/cmd/caucus/settings"
	"caucus/node/api"
)

// keepForAnyone keeps the predictions of a node from before 0.3.0, which gave its own vote no extra weight.
func keepForAnyone(f *folder) {
	const file = "defaults.json"
	if f.secrets.Made == 0 && !f.has(file) {
		f.writeJSON(file, map[settings.Key]string{settings.For: api.ForAnyone})
	}
}
