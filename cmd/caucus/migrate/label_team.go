package migrate

import (
	"caucus/cluster/membership"
	"caucus/node/addon/labels"
)

// bindSharedLabels keeps labelled rows shared with the node's team. Releases up to 0.11.0 shared them with any.
func bindSharedLabels(f *folder) {
	if f.has("labels.jsonl") && !f.has(labels.TeamFile) {
		f.write(labels.TeamFile, []byte(membership.TagOf(f.secrets.Token)))
	}
}
