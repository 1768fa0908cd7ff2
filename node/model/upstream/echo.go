package upstream

import (
	"fmt"
	"slices"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/model/upstream/sniff"
)

// echoWarning names the fields that an app reads under another spelling than it gets, if its replies show that.
func echoWarning(f *candidate) string {
	names := ml.Names(f.Columns)
	ignored := sniff.EchoedDefaults(f.samples(), names)
	var sent, read []string
	corrected := slices.Clone(names)
	for j, name := range names {
		if key, ok := ignored[name]; ok {
			sent = append(sent, name)
			read = append(read, key)
			corrected[j] = key
		}
	}
	if sent == nil {
		return ""
	}
	const text = "the server seems to ignore %s: its replies have the same %s for every test row. " +
		"Give its field names, perhaps"
	return fmt.Sprintf(text, phrase.NamesAnd(sent), phrase.NamesAnd(read)) + listFlag("feature-names", corrected)
}
