package migrate

import (
	"encoding/json"
	"errors"
	"io/fs"
	"slices"

	"caucus/cluster/state"
)

// A folder is a state directory with the changes of the steps so far, which are only in memory.
type folder struct {
	state.Dir
	secrets state.Secrets // empty if secret.json is missing or damaged
	changes []change
}

// A change is the new content of a file, or why there is none: fs.ErrNotExist deletes the file, and any other error
// fails the migration.
type change struct {
	file    string
	content []byte
	err     error
}

func newFolder(path string) *folder {
	secrets, _ := state.Peek(path) // opening the directory reports the error
	return &folder{Dir: state.Dir(path), secrets: secrets}
}

// ReadFile returns a file as the steps have left it.
func (f *folder) ReadFile(file string) ([]byte, error) {
	for _, c := range slices.Backward(f.changes) {
		if c.file == file {
			return c.content, c.err
		}
	}
	return f.Dir.ReadFile(file)
}

// read is ReadFile for a step. A file that exists but cannot be read fails the migration, or it would be skipped for good.
func (f *folder) read(file string) (content []byte, exists bool) {
	content, err := f.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, false
	}
	if err != nil {
		f.fail(file, err)
	}
	return content, true
}

func (f *folder) has(file string) bool {
	_, exists := f.read(file)
	return exists
}

// readJSON reports whether a file exists, and has the expected layout.
func (f *folder) readJSON(file string, to any) bool {
	content, _ := f.read(file)
	return json.Unmarshal(content, to) == nil
}

func (f *folder) write(file string, content []byte) {
	f.changes = append(f.changes, change{file: file, content: content})
}

func (f *folder) writeJSON(file string, value any) { f.write(file, encode(value)) }

func (f *folder) remove(file string) { f.fail(file, fs.ErrNotExist) }

func (f *folder) fail(file string, err error) {
	f.changes = append(f.changes, change{file: file, err: err})
}

// save makes the changes on disk, in order and each atomically. It makes none if a step has failed.
func (f *folder) save(open *state.Folder) error {
	for _, c := range f.changes {
		if c.err != nil && !errors.Is(c.err, fs.ErrNotExist) {
			return c.err
		}
	}
	for _, c := range f.changes {
		var err error
		if c.err == nil {
			err = open.Write(c.file, c.content)
		} else {
			err = open.Remove(c.file)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// An object is a JSON object. A step edits some of its fields, and keeps the others as they are.
type object map[string]json.RawMessage

// get decodes a field, and reports whether it is there and not null.
func (o object) get(field string, to any) bool {
	return o.has(field) && json.Unmarshal(o[field], to) == nil
}

func (o object) has(field string) bool { return o[field] != nil && string(o[field]) != "null" }

func (o object) set(field string, value any) { o[field] = encode(value) }

func encode(value any) []byte {
	text, _ := json.Marshal(value) // cannot fail for what was decoded from JSON
	return text
}
