// Package uploads stores the tables and image folders that a node's owner uploads in the web UI.
//
// An upload is written to a temporary folder, and moved to its final name once it is complete.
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
	"sync/atomic"
	"unicode"

	"caucus/cluster/machine"
	"caucus/cluster/state"
	"caucus/ml/images"
	"caucus/node/api"
)

// dirName is the name of the folder with the uploads of a node.
const dirName = "files"

const unfinished = ".unfinished" // subfolder for uploads in progress

// A Store manages the uploads of one node.
type Store struct {
	dir        string         // the folder for all new uploads
	roamingDir string         // in the state directory; differs from dir only on Windows, where saved settings may name files in it
	prefix     *regexp.Regexp // matches the folder part of an upload's path

	changes atomic.Int64 // counts what may have changed the result of List

	mu   sync.Mutex
	used []string // paths of the files that the node uses, including files named on the command line
}

// Open returns the store of the node with this state directory, and deletes partial uploads left by a killed node.
func Open(m *machine.Machine, folder *state.Folder) *Store {
	s := &Store{dir: m.NonRoaming(folder.Path(dirName)), roamingDir: folder.Path(dirName)}
	var patterns []string
	for _, dir := range s.dirs() {
		_ = os.RemoveAll(filepath.Join(dir, unfinished)) // ignore the error: the next start tries again
		patterns = append(patterns, regexp.QuoteMeta(strings.ToValidUTF8(dir, "")))
	}
	s.prefix = regexp.MustCompile(`(` + strings.Join(patterns, "|") + `).(` + unfinished + `.\d+.)?`)
	return s
}

func (s *Store) dirs() []string { return slices.Compact([]string{s.dir, s.roamingDir}) }

// locate returns the path of an upload: in dir if it is there, and otherwise in roamingDir, where it need not exist.
func (s *Store) locate(name string) string {
	if path := filepath.Join(s.dir, name); state.Exists(path) {
		return path
	}
	return filepath.Join(s.roamingDir, name)
}

// Use sets the files that the node is using. The store will neither replace nor delete them.
func (s *Store) Use(paths ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.changes.Add(1)
	s.used = slices.DeleteFunc(paths, func(path string) bool { return !filepath.IsAbs(path) })
}

// inUse reports whether the node uses the upload. It ignores case, like Windows and macOS, and detects Windows short names.
func (s *Store) inUse(name string) bool {
	return slices.ContainsFunc(s.used, func(path string) bool {
		return strings.EqualFold(filepath.Base(path), name) || sameFile(s.locate(name), path)
	})
}

func sameFile(a, b string) bool {
	x, _ := os.Stat(a) // ignore the error: os.SameFile returns false for a missing file
	y, _ := os.Stat(b)
	return a == b || os.SameFile(x, y)
}

// checkName returns an error unless name is a plain file name that is valid on every operating system.
func checkName(name string) error {
	odd := func(r rune) bool { return unicode.IsControl(r) || strings.ContainsRune(`/\:*?"<>|`, r) }
	if len(name) > 200 || !filepath.IsLocal(name) || strings.Trim(name, ". ") != name || strings.ContainsFunc(name, odd) {
		return fmt.Errorf(`%.60q is not a valid file name: use at most 200 characters, none of / \ : * ? " < > |, and no leading or trailing dot`, name)
	}
	return nil
}

// Path returns the path of the named upload. It also finds, by base name, any file that the node uses.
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
	path := s.locate(name)
	if !state.Exists(path) {
		return "", api.NewProblem(http.StatusNotFound, fmt.Sprintf("there is no upload %q: upload it first", name))
	}
	return path, nil
}

// StripDir removes the uploads folder from the paths in text, because the web page shows only file names.
func (s *Store) StripDir(text string) string { return s.prefix.ReplaceAllString(text, "") }

// List returns the uploads, sorted by name.
func (s *Store) List() []api.Upload {
	s.mu.Lock()
	defer s.mu.Unlock()
	uploads := []api.Upload{}
	var names []string
	for _, dir := range s.dirs() {
		entries, _ := os.ReadDir(dir) // ignore the error: the first upload creates the folder
		for _, entry := range entries {
			names = append(names, entry.Name())
		}
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if checkName(name) == nil {
			uploads = append(uploads, api.Upload{Name: name, Bytes: size(s.locate(name)), InUse: s.inUse(name)})
		}
	}
	return uploads
}

func size(path string) (bytes int64) {
	_ = filepath.Walk(path, func(_ string, info fs.FileInfo, err error) error { // unreadable files are skipped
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
		return api.NewProblem(http.StatusConflict, fmt.Sprintf("your node is using %s. Choose other data or another test set first", name))
	}
	s.changes.Add(1)
	return os.RemoveAll(path)
}

// fieldEscapes unescapes the name of a form field. Browsers and curl escape quotes, and our page escapes percent signs.
var fieldEscapes = strings.NewReplacer("%22", `"`, "%25", "%")

// writeBody saves the request's body at path. A multipart form becomes a folder, in which each field's name is the path of
// a file, such as cat/1.jpg.
func writeBody(path string, r *http.Request) error {
	form, err := r.MultipartReader()
	if err != nil {
		return write(path, r.Body)
	}
	for {
		part, err := form.NextPart()
		if err == io.EOF { // not errors.Is: a wrapped io.EOF means that the form was truncated
			return nil
		} else if err != nil {
			return fmt.Errorf("the form cannot be read: %w. Upload the folder again", err)
		}
		inside, err := filepath.Localize(fieldEscapes.Replace(part.FormName()))
		if err != nil || inside == "." || strings.Contains(part.FormName(), `\`) {
			return fmt.Errorf("%.100q is not a path inside a folder: name each field like cat/1.jpg", part.FormName())
		}
		file := filepath.Join(path, inside)
		_ = os.MkdirAll(filepath.Dir(file), 0o700) // ignore the error: write will report it
		if err := write(file, part); err != nil {
			return err
		}
	}
}

func write(path string, content io.Reader) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("the folder has %s twice: rename one of them", filepath.Base(path))
	} else if err == nil {
		_, err = io.Copy(file, content)
		err = cmp.Or(err, file.Close())
	}
	if _, isDisk := errors.AsType[*fs.PathError](err); isDisk {
		return state.CannotWrite(filepath.Base(path), err)
	} else if err != nil {
		return fmt.Errorf("the upload of %s is incomplete: %w. Upload it again", filepath.Base(path), err)
	}
	return nil
}

// withTemp saves the request's body under a temporary path, passes that path to the callback, and then deletes it.
func (s *Store) withTemp(name string, r *http.Request, use func(path string) error) error {
	if checkName(name) != nil {
		name = "file"
	}
	_ = os.MkdirAll(filepath.Join(s.dir, unfinished), 0o700) // ignore the error: MkdirTemp will report it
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
		return fmt.Errorf("%s is empty: choose a table, or a folder of images", name)
	}
	return use(path)
}

// Put saves the request's body as an upload. If the node uses a file of that name, it picks another, such as ship-2.csv.
func (s *Store) Put(name string, r *http.Request) (upload api.Upload, err error) {
	defer s.changes.Add(1)
	if err := checkName(name); err != nil {
		return upload, err
	}
	err = s.withTemp(name, r, func(whole string) error {
		s.mu.Lock()
		defer s.mu.Unlock()
		upload = api.Upload{Name: s.freeName(name), Bytes: size(whole)}
		path := filepath.Join(s.dir, upload.Name)
		if state.Exists(path) { // move the old upload aside: a rename cannot replace a folder
			_ = state.Rename(path, whole+".old") // ignore the error: install will report it
		}
		err := install(whole, path)
		if err != nil {
			_ = state.Rename(whole+".old", path) // restore the old upload, if there was one
		} else if replaced := filepath.Join(s.roamingDir, upload.Name); !sameFile(replaced, path) {
			_ = os.RemoveAll(replaced) // ignore the error: the new upload is found first
		}
		return err
	})
	return upload, err
}

// install moves a complete upload to path, and rejects a table that lists images outside the uploads folder. The check
// comes after the move, because the table may name other uploads by relative paths.
func install(whole, path string) error {
	if err := state.Rename(whole, path); err != nil {
		return state.CannotWrite(path, err)
	}
	if listed, _ := images.ReadFileList(path, "", nil); images.CheckInside(path, listed) != nil { // ignore the error: most tables list no images
		return errors.Join(fmt.Errorf("%s names images that were not uploaded. Upload the folder that contains them", filepath.Base(whole)), os.Remove(path))
	}
	return nil
}

// freeName returns name or, if the node is using a file of that name, an unused one such as ship-2.csv for ship.csv.
func (s *Store) freeName(name string) string {
	stem, _, _ := strings.Cut(name, ".")
	for n, free := 2, name; ; n, free = n+1, fmt.Sprint(stem, "-", n, name[len(stem):]) {
		if _, missing := s.find(free); !s.inUse(free) && (free == name || missing != nil) {
			return free
		}
	}
}
