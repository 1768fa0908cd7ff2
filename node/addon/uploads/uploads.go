// Package uploads keeps what the owner of a node uploads on its page: tables, and folders of pictures.
//
// An upload is written under a hidden name, and gets its own when it is whole.
package uploads

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"caucus/cluster/state"
	"caucus/ml/picture"
	"caucus/node/api"
)

// MaxBytes is the most that one upload may have. What reads it later has limits of its own.
const MaxBytes = 2 << 30

// Dir is the name of the folder with the uploads, in the state folder of a node.
const Dir = "files"

const unfinished = ".unfinished" // the folder of uploads that are on their way

// A Store is the uploads of one node.
type Store struct {
	dir    string
	prefix *regexp.Regexp // of the paths of uploads

	mu   sync.Mutex
	used []string // paths, also of files that were typed in a terminal
}

// Open returns the uploads in a folder, and deletes what a killed node has left of one.
func Open(dir string) *Store {
	_ = os.RemoveAll(filepath.Join(dir, unfinished)) // else the next start does it
	return &Store{dir: dir, prefix: regexp.MustCompile(regexp.QuoteMeta(strings.ToValidUTF8(dir, "")) + `.(` + unfinished + `.\d+.)?`)}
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
		return "", api.NewProblem(http.StatusNotFound, fmt.Sprintf("there is no upload %q: upload it first", name))
	}
	return path, nil
}

// Short takes the folder of the uploads out of a text: on the page, they have only names.
func (s *Store) Short(text string) string { return s.prefix.ReplaceAllString(text, "") }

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
		return api.NewProblem(http.StatusConflict, fmt.Sprintf("your node uses %s. Choose other data or another test first", name))
	}
	return os.RemoveAll(path)
}

// fieldEscapes undoes what browsers and curl make of a quote in the name of a field, and the page of a percent sign.
var fieldEscapes = strings.NewReplacer("%22", `"`, "%25", "%")

// writeBody writes the body of a request: a file, or a form that is a folder. There the name of each field is the
// path of a file, such as cat/1.jpg.
func writeBody(path string, r *http.Request) error {
	form, err := r.MultipartReader()
	if err != nil {
		return write(path, r.Body)
	}
	for {
		part, err := form.NextPart()
		if err == io.EOF { // an error that only wraps it is a form that broke off
			return nil
		} else if err != nil {
			return fmt.Errorf("the form cannot be read: %w. Upload the folder again", err)
		}
		inside, err := filepath.Localize(fieldEscapes.Replace(part.FormName()))
		if err != nil || inside == "." || strings.Contains(part.FormName(), `\`) {
			return fmt.Errorf("%.100q is no path inside a folder: name each field like cat/1.jpg", part.FormName())
		}
		file := filepath.Join(path, inside)
		_ = os.MkdirAll(filepath.Dir(file), 0o700) // else the next line fails
		if err := write(file, part); err != nil {
			return err
		}
	}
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
		return state.CannotWrite(filepath.Base(path), err)
	} else if err != nil {
		return fmt.Errorf("%s has not come whole: %w. Upload it again", filepath.Base(path), err)
	}
	return nil
}

// Borrow writes the body of a request as Put does, lets use read it, and deletes it.
func (s *Store) Borrow(name string, r *http.Request, use func(path string) error) error {
	if checkName(name) != nil {
		name = "file"
	}
	_ = os.MkdirAll(filepath.Join(s.dir, unfinished), 0o700) // else the next line fails
	temp, err := os.MkdirTemp(filepath.Join(s.dir, unfinished), "")
	if err != nil {
		return state.CannotWrite(s.dir, err)
	}
	defer os.RemoveAll(temp)
	path := filepath.Join(temp, name)
	if err := writeBody(path, r); err != nil {
		return err
	}
	if size(path) == 0 {
		return fmt.Errorf("%s is empty: choose a table, or a folder with pictures", name)
	}
	return use(path)
}

// Put keeps the body of a request. If its name is in use it gets another one, such as ship-2.csv.
func (s *Store) Put(name string, r *http.Request) (upload api.Upload, err error) {
	if err := checkName(name); err != nil {
		return upload, err
	}
	err = s.Borrow(name, r, func(whole string) error {
		s.mu.Lock()
		defer s.mu.Unlock()
		upload = api.Upload{Name: s.freeName(name), Bytes: size(whole)}
		path := filepath.Join(s.dir, upload.Name)
		if _, err := os.Stat(path); err == nil { // a folder cannot be replaced in one step
			_ = state.Rename(path, whole+".old") // else the next line fails
		}
		err := place(whole, path)
		if err != nil {
			_ = state.Rename(whole+".old", path) // there may be none
		}
		return err
	})
	return upload, err
}

// place moves a whole upload to the others. Only there can a list be checked, since it may name their pictures.
func place(whole, path string) error {
	if err := state.Rename(whole, path); err != nil {
		return state.CannotWrite(path, err)
	}
	if listed, _ := picture.Listed(path, "", nil); picture.CheckInside(path, listed) != nil { // most tables name no pictures
		return errors.Join(fmt.Errorf("%s names pictures that are no uploads. Upload the folder that has them", filepath.Base(whole)), os.Remove(path))
	}
	return nil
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
