package settings

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"

	"caucus/cluster/state"
)

// Exports is the directory that remembers the restrictions of "caucus export", in one file for each name.
type Exports string

const exportSuffix = ".json"

// Related returns the settings of the earlier exports that have the name or the table of a new one.
func (e Exports) Related(name string, given Settings) (related []Settings, err error) {
	files, err := state.ReadDir(string(e))
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		savedName, isExport := strings.CutSuffix(file.Name(), exportSuffix)
		if !isExport {
			continue
		}
		saved, err := state.File[texts](file.Name()).Load(state.Dir(e))
		if err != nil {
			return nil, fmt.Errorf("reading the restrictions of an earlier export in %s: %w", e, err)
		}
		earlier, _ := saved.parse(FromLastStart) // Save writes only valid settings
		switch {
		case savedName == strings.ToLower(name):
			related = append(related, earlier.Restrictions())
		case earlier.HasTableOf(given):
			related = append(related, earlier)
		}
	}
	return related, nil
}

// Save remembers the restrictions that c gives the export of a name. Without any, it leaves no state behind.
func (e Exports) Save(name string, c Change) error {
	s := Apply(Stored{}, c.Absolute()).Stored.Effective
	path := filepath.Join(string(e), strings.ToLower(name)+exportSuffix)
	if s.Restrictions().IsEmpty() && !state.Exists(path) {
		return nil
	}
	if err := state.MakeDir(filepath.Dir(string(e)), string(e)); err != nil {
		return err
	}
	text, _ := json.Marshal(s.Only(Data, Sheet, ModelFile).Merge(s.Restrictions()).texts()) // cannot fail for strings
	return state.CannotWrite(path, state.Replace(path, text))
}
