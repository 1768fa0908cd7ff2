package settings

import (
	"encoding/json"
	"time"

	"caucus/cluster/state"

	"github.com/goccy/go-yaml"
)

// Files in a node's state directory.
const (
	lastFile     = "serve.yaml"
	foundFile    = "found.json"
	joiningFile  = "joining.json"  // takes the place of lastFile and foundFile while a join is pending
	defaultsFile = "defaults.json" // see Last.Defaults
)

// A Record is what a node saves for its next start.
type Record struct {
	Stored
	Task      Task
	Script    Script
	Name      string   // the name that teammates see, if known
	KeepsName bool     // Name stays the same when the model changes
	Joining   []string // the links of a pending join

	served time.Time // when "caucus serve" last saved it; zero if only notebooks have

	scopes     Scopes // of the saved consents
	callScopes Scopes // of those in Stored.call
}

// found is the content of foundFile: facts that the node derived at its start, as opposed to settings that the user typed.
type found struct {
	Task
	Script
	Kind      string `json:"kind,omitempty"` // the default kind of model, if the user chose none
	As        string `json:"as,omitempty"`   // see Last.As
	Name      string `json:"name,omitempty"`
	KeepsName bool   `json:"keeps_name,omitempty"`

	Backup  texts          `json:"spare"`             // see Last.restore
	Ended   texts          `json:"ended"`             // see Stored.ended
	Pending string         `json:"pending,omitempty"` // new content of lastFile that is not written yet; takes precedence over that file
	Sources map[Key]Source `json:"sources,omitempty"`
	Served  *time.Time     `json:"served,omitempty"` // in place of the modification time of lastFile, if "caucus serve" did not write that
	Joining []string       `json:"joining,omitempty"`
	Scopes  Scopes         `json:"scopes,omitempty"`
}

// Write saves the record. A crash must not leave one file old and the other new. So Write first puts everything into
// foundFile in one atomic write, and then moves the settings to lastFile.
func (r Record) Write(folder *state.Folder) error {
	f := r.encode()
	if err := folder.WriteOrRetry(f.file(), f.json()); err != nil {
		return err
	}
	return f.finish(folder)
}

// Stage is Write in two steps. It writes a temporary file, which may fail on a full disk but changes nothing. Calling
// commit then renames that file into place. Always call clean.
func (r Record) Stage(folder *state.Folder) (commit func() error, clean func(), err error) {
	const staged = foundFile + ".0.tmp" // the next start deletes leftover .tmp files
	f := r.encode()
	commit = func() error {
		if err := state.Rename(folder.Path(staged), folder.Path(f.file())); err != nil {
			return state.CannotWrite(folder.Path(f.file()), err)
		}
		return f.finish(folder)
	}
	clean = func() { _ = folder.Remove(staged) } // after commit, the file is already gone
	return commit, clean, folder.Write(staged, f.json())
}

// WriteJoin saves only whether a join is pending, and its settings if so.
func (r Record) WriteJoin(folder *state.Folder) error {
	if len(r.Joining) == 0 {
		return forgetJoin(folder)
	}
	return r.Write(folder)
}

func forgetJoin(folder *state.Folder) error {
	if err := folder.Remove(joiningFile); state.Exists(folder.Path(joiningFile)) {
		return state.CannotWrite(folder.Path(joiningFile), err)
	}
	return nil
}

// Written returns the text of the settings in a state directory. It is nil before the first start.
func Written(folder *state.Folder) []byte {
	var f found
	if readJSON(folder, foundFile, &f) == nil && f.Pending != "" {
		return []byte(f.Pending)
	}
	text, _ := folder.ReadFile(lastFile)
	return text
}

func (r Record) encode() found {
	saved := r.Saved()
	f := found{
		Task:      r.Task,
		Script:    r.Script,
		Name:      r.Name,
		KeepsName: r.KeepsName,
		Backup:    r.backup().texts(),
		Ended:     r.ended.texts(),
		Sources:   map[Key]Source{},
		Joining:   r.Joining,
		Scopes:    r.scopes,
	}
	for _, k := range saved.Keys() {
		f.Sources[k] = saved.Source(k)
	}
	if r.Effective.Source(Model) == Implied {
		f.Kind = r.Effective.Model
		saved = saved.Merge(r.Effective.Only(Model))
	}
	if r.call != nil { // a notebook must not change which node "caucus serve" starts
		f.Served = &r.served
	}
	text, _ := yaml.Marshal(saved.texts()) // cannot fail for a map of strings
	f.Pending = string(text)
	return f
}

func (f found) file() string {
	if len(f.Joining) > 0 {
		return joiningFile
	}
	return foundFile
}

func (f found) json() []byte {
	text, _ := json.Marshal(f) // cannot fail for these types
	return text
}

// finish completes a save by moving the settings from foundFile to lastFile. If that fails, they are read from foundFile.
func (f found) finish(folder *state.Folder) error {
	writeUnfinished(folder, Settings{})
	if len(f.Joining) > 0 {
		return nil
	}
	if err := forgetJoin(folder); err != nil {
		return err
	}
	if folder.WriteOrRetry(lastFile, []byte(f.Pending)) == nil {
		f.Pending = ""
	}
	_ = folder.WriteOrRetry(foundFile, f.json())
	return nil
}
