// Package files keeps what the owner of a node uploads on its page: tables, and folders of pictures.
//
// An upload is written under a hidden name, and gets its own when it is whole.
package files

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"mime/multipart"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"unicode"

	"caucus/cluster/identity"
	"caucus/ml/picture"
	"caucus/node/api"
)

// MaxBytes is the most that one upload may have. What reads it later has limits of its own.
const MaxBytes = 2 << 30

const unfinished = ".unfinished" // the folder of uploads that are on their way

// A Store is the uploads of one node.
type Store struct {
	dir  string
	mu   sync.Mutex
	used []string // paths, also of files that were typed in a terminal
}

// Open returns the uploads in a folder, and deletes what a killed node has left of one.
func Open(dir string) *Store {
	_ = os.RemoveAll(filepath.Join(dir, unfinished)) // else the next start does it
	return &Store{dir: dir}
}

// Use says which files the node needs. They are neither replaced nor deleted.
func (s *Store) Use(paths ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.used = slices.DeleteFunc(paths, func(path string) bool { return !filepath.IsAbs(path) })
}

// inUse ignores capital letters, as Windows and a Mac do. Windows also has a short name for each file.
func (s *Store) inUse(name string) bool {
	file, _ := os.Stat(filepath.Join(s.dir, name))
	return slices.ContainsFunc(s.used, func(path string) bool {
		used, _ := os.Stat(path)
		return strings.EqualFold(filepath.Base(path), name) || os.SameFile(file, used)
	})
}

// checkName allows what is one file on every system.
func checkName(name string) error {
	odd := func(r rune) bool { return unicode.IsControl(r) || strings.ContainsRune(`/\:*?"<>|`, r) }
	if len(name) > 200 || !filepath.IsLocal(name) || strings.Trim(name, ". ") != name || strings.ContainsFunc(name, odd) {
		return fmt.Errorf(`%.60q cannot be the name of an upload: use at most 200 letters, none of / \ : * ? " < > |, and no dot at its ends`, name)
	}
	return nil
}

// Path returns where the upload with this name is. A file that the node uses is found by its name, too.
func (s *Store) Path(name string) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := slices.IndexFunc(s.used, func(path string) bool { return filepath.Base(path) == name }); i >= 0 {
		return s.used[i], nil
	}
	return s.find(name)
}

func (s *Store) find(name string) (string, error) {
	if err := checkName(name); err != nil {
		return "", err
	}
	path := filepath.Join(s.dir, name)
	if _, err := os.Stat(path); err != nil {
		return "", api.NewProblem(404, fmt.Sprintf("there is no upload %q: upload it first", name))
	}
	return path, nil
}

// Short takes the folder of the uploads out of a message: on the page, they have only names.
func (s *Store) Short(text string) string {
	return strings.ReplaceAll(text, s.dir+string(filepath.Separator), "")
}

// List returns the uploads, by name.
func (s *Store) List() []api.Upload {
	s.mu.Lock()
	defer s.mu.Unlock()
	uploads := []api.Upload{}
	entries, _ := os.ReadDir(s.dir) // before the first one there is no folder
	for _, entry := range entries {
		if name := entry.Name(); checkName(name) == nil {
			uploads = append(uploads, api.Upload{Name: name, Bytes: size(filepath.Join(s.dir, name)), InUse: s.inUse(name)})
		}
	}
	return uploads
}

func size(path string) (bytes int64) {
	_ = filepath.Walk(path, func(_ string, info fs.FileInfo, err error) error { // what cannot be read does not count
		if err == nil && !info.IsDir() {
			bytes += info.Size()
		}
		return nil
	})
	return bytes
}

// Delete deletes an upload that is not in use.
func (s *Store) Delete(name string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	path, err := s.find(name)
	if err != nil {
		return err
	}
	if s.inUse(name) {
		return api.NewProblem(409, fmt.Sprintf("your node uses %s. Choose other data or another test first", name))
	}
	return os.RemoveAll(path)
}

// PutFile keeps a file. If its name is in use it gets another one, such as ship-2.csv.
func (s *Store) PutFile(name string, content io.Reader) (api.Upload, error) {
	return s.put(name, func(path string) error { return write(path, content) })
}

// PutFolder is PutFile for a folder. The name of each field of the form is the path of a file in it, such as cat/1.jpg.
func (s *Store) PutFolder(name string, form *multipart.Reader) (api.Upload, error) {
	return s.put(name, func(folder string) error {
		for {
			part, err := form.NextPart()
			if err == io.EOF { // an error that only wraps it is a form that broke off
				return nil
			} else if err != nil {
				return fmt.Errorf("the form cannot be read: %w. Upload the folder again", err)
			}
			inside, err := filepath.Localize(part.FormName())
			if err != nil || inside == "." || strings.Contains(part.FormName(), `\`) {
				return fmt.Errorf("%.100q is no path inside a folder: name each field like cat/1.jpg", part.FormName())
			}
			path := filepath.Join(folder, inside)
			if err := cmp.Or(identity.CannotWrite(name, os.MkdirAll(filepath.Dir(path), 0o700)), write(path, part)); err != nil {
				return err
			}
		}
	})
}

func write(path string, content io.Reader) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("the folder has %s twice: give one of them another name", filepath.Base(path))
	} else if err == nil {
		_, err = io.Copy(file, content)
		err = cmp.Or(err, file.Close())
	}
	if _, isDisk := errors.AsType[*fs.PathError](err); isDisk {
		return identity.CannotWrite(filepath.Base(path), err)
	} else if err != nil {
		return fmt.Errorf("%s has not come whole: %w. Upload it again", filepath.Base(path), err)
	}
	return nil
}

func (s *Store) put(name string, fill func(path string) error) (upload api.Upload, err error) {
	if err := checkName(name); err != nil {
		return upload, err
	}
	_ = os.MkdirAll(filepath.Join(s.dir, unfinished), 0o700) // else the next line fails
	temp, err := os.MkdirTemp(filepath.Join(s.dir, unfinished), "")
	if err != nil {
		return upload, identity.CannotWrite(s.dir, err)
	}
	defer os.RemoveAll(temp)
	whole := filepath.Join(temp, name)
	if err := fill(whole); err != nil {
		return upload, err
	}
	if upload.Bytes = size(whole); upload.Bytes == 0 {
		return upload, fmt.Errorf("%s is empty: choose a table, or a folder with pictures", name)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	upload.Name = s.freeName(name)
	path := filepath.Join(s.dir, upload.Name)
	_ = identity.Rename(path, filepath.Join(temp, ".old")) // mostly there is none
	if err := identity.Rename(whole, path); err != nil {
		return upload, identity.CannotWrite(path, err)
	}
	if listed, _ := picture.Listed(path, "", nil); picture.CheckInside(path, listed) != nil { // most tables name no pictures
		return upload, errors.Join(fmt.Errorf("%s names pictures that are no uploads. Upload the folder that has them", name), os.Remove(path))
	}
	return upload, nil
}

// freeName returns the name itself unless that is in use, else one that no upload has.
func (s *Store) freeName(name string) string {
	stem, _, _ := strings.Cut(name, ".")
	for n, free := 2, name; ; n, free = n+1, fmt.Sprint(stem, "-", n, name[len(stem):]) {
		if _, missing := s.find(free); !s.inUse(free) && (free == name || missing != nil) {
			return free
		}
	}
}
