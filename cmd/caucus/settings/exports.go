package settings

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"caucus/cluster/state"
)

// Exports is the directory that remembers the restrictions of "caucus export". Each name has a file, and so has each
// table.
type Exports string

func fileOfName(name string) string { return "name-" + strings.ToLower(name) + ".json" }

func fileOfTable(s Settings) string {
	return fmt.Sprintf("table-%.8x.json", sha256.Sum256(fmt.Append(nil, s.Data, "\n", s.Sheet, "\n", s.ModelFile)))
}

// Related returns the settings of the earlier exports that have the name or the table of a new one.
func (e Exports) Related(name string, given Settings) (related []Settings, err error) {
	files, err := state.ReadDir(string(e))
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		if filepath.Ext(file.Name()) != ".json" {
			continue
		}
		saved, err := state.File[texts](file.Name()).Load(state.Dir(e))
		if errors.Is(err, state.ErrDamaged) {
			const text = "%s is damaged. Delete it, and repeat the restrictions of your earlier exports"
			return nil, fmt.Errorf(text, state.Dir(e).Path(file.Name()))
		} else if err != nil {
			return nil, err
		}
		earlier, _ := saved.parse(FromLastStart) // Save writes only valid settings
		if file.Name() == fileOfName(name) || earlier.HasTableOf(given) {
			related = append(related, earlier)
		}
	}
	return related, nil
}

// Save remembers the restrictions that c gives the export of a name.
func (e Exports) Save(name string, c Change) error {
	s := Apply(Stored{}, c.Absolute()).Stored.Effective
	withTable := s.Only(Data, Sheet, ModelFile).Merge(s.Restrictions())
	return cmp.Or(e.save(fileOfName(name), s.Restrictions()), e.save(fileOfTable(s), withTable))
}

// save leaves no state behind for an export that has never had restrictions.
func (e Exports) save(file string, s Settings) error {
	path := state.Dir(e).Path(file)
	if s.Restrictions().IsEmpty() && !state.Exists(path) {
		return nil
	}
	if err := state.MakeDir(filepath.Dir(string(e)), string(e)); err != nil {
		return err
	}
	text, _ := json.Marshal(s.texts()) // cannot fail for strings
	return state.CannotWrite(path, state.Replace(path, text))
}
