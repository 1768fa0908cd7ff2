package state

import (
	"encoding/json"
	"errors"
)

// A File is the name of a JSON file in a state directory, with the type of its content:
//
//	const scoresFile state.File[map[string]float64] = "scores.json"
type File[T any] string

// ErrDamaged matches the error of [File.Load] for a file that can be read, but not decoded.
var ErrDamaged = errors.New("the file is damaged")

// A decodeError has the message of the JSON decoder, and matches ErrDamaged.
type decodeError struct{ error }

func (e decodeError) Unwrap() []error { return []error{ErrDamaged, e.error} }

// Load returns the file's content. With an error it returns the zero value, and never a part of the content. The error
// matches fs.ErrNotExist if the file is missing, ErrDamaged if it cannot be decoded, and otherwise ErrUnreadable.
func (f File[T]) Load(dir Files) (T, error) {
	var content, zero T
	text, err := dir.ReadFile(string(f))
	if err != nil {
		return zero, err
	}
	if err := json.Unmarshal(text, &content); err != nil {
		return zero, decodeError{err}
	}
	return content, nil
}

// LoadOrZero is Load for a file that a node can do without: if it is missing or damaged, the result is the zero value.
// [Folder.CheckReadable] reports an unreadable one.
func (f File[T]) LoadOrZero(dir Files) T {
	content, _ := f.Load(dir)
	return content
}

// Save replaces the file's content, as [Folder.Write] does. After an error, the file stays as it was.
func (f File[T]) Save(folder *Folder, content T) error {
	text, err := json.Marshal(content)
	if err != nil {
		return err
	}
	return folder.Write(string(f), text)
}

// SaveOrRetry is like Save, but retries a failed write, as [Folder.WriteOrRetry] does.
func (f File[T]) SaveOrRetry(folder *Folder, content T) error {
	text, err := json.Marshal(content)
	if err != nil {
		return err
	}
	return folder.WriteOrRetry(string(f), text)
}
