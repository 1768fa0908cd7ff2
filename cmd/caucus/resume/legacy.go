package resume

import (
	"cmp"
	"encoding/json"
	"os"
	"strconv"

	"caucus/cluster/state"
	"caucus/configs"
)

// WasHere reports whether a node last ran with --here. isHere is the setting of this start, which must not be saved
// yet. Notebooks and environment variables save no setting. For those it goes by the folder's format, which --here has
// always raised, and returns true in doubt.
func WasHere(folder *state.Folder, isHere bool) bool {
	last := configs.ReadLast(folder.Path(""))
	if saved, err := strconv.ParseBool(cmp.Or(backup(folder)["here"], last.Effective["here"])); err == nil {
		return saved
	}
	switch format := folder.Format(); {
	case format < state.PrivacyFormat:
		return false
	case isHere || !last.WasServed():
		return true
	default:
		return format == state.PrivacyFormat && last.Effective["members-only"] == ""
	}
}

// backup returns the privacy settings of the last start. Unlike configs.Last, it ignores later edits of a config file.
func backup(folder *state.Folder) configs.Settings {
	var found struct {
		Backup configs.Settings `json:"spare"`
	}
	text, _ := os.ReadFile(folder.Path("found.json")) // a missing or damaged file has no backup
	_ = json.Unmarshal(text, &found)
	return found.Backup
}
