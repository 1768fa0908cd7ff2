package settings

import (
	"cmp"
	"crypto/sha256"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"caucus/cluster/state"
)

// Absolute returns s with absolute paths, so that it means the same in another working directory.
func (s Settings) Absolute() Settings {
	for _, k := range KeysWith(Path) {
		switch field := s.Value(k).Addr().Interface().(type) {
		case *string:
			*field = absolute(*field)
		case *[]string:
			*field = slices.Clone(*field)
			for i, path := range *field {
				(*field)[i] = absolute(path)
			}
		}
	}
	if path, isFile := strings.CutPrefix(s.Upstream, "@"); isFile {
		s.Upstream = "@" + absolute(path)
	}
	return s
}

func absolute(path string) string {
	if path == "" || path == Flowers {
		return path
	}
	whole, _ := filepath.Abs(path) // fails only without a working directory
	return cmp.Or(whole, path)
}

// Files returns the files that s names.
func (s Settings) Files() (paths []string) {
	s = s.Absolute()
	for _, k := range KeysWith(Path) {
		switch value := s.Value(k).Interface().(type) {
		case string:
			paths = append(paths, value)
		case []string:
			paths = append(paths, value...)
		}
	}
	if path, isFile := strings.CutPrefix(s.Upstream, "@"); isFile {
		paths = append(paths, path)
	}
	return slices.DeleteFunc(paths, func(path string) bool { return path == "" || path == Flowers })
}

// existingFiles joins neighbouring pieces with commas until each names a file. It returns nil if pieces are left over.
func existingFiles(pieces []string) (paths []string) {
	for len(pieces) > 0 {
		n := len(pieces)
		for n > 0 && !state.Exists(strings.Join(pieces[:n], ",")) {
			n--
		}
		if n == 0 {
			return nil
		}
		paths = append(paths, strings.Join(pieces[:n], ","))
		pieces = pieces[n:]
	}
	return paths
}

// HasTableOf reports whether both settings name the same table or, if one has none, the same model file.
func (s Settings) HasTableOf(other Settings) bool {
	if s.Data != "" && other.Data != "" {
		return IsSameFile(s.Data, other.Data)
	}
	return IsSameFile(s.ModelFile, other.ModelFile)
}

// IsSameFile reports whether two paths lead to one file, or to exact copies, such as a table and its upload.
func IsSameFile(pathA, pathB string) bool {
	a, errA := os.Stat(pathA)
	b, errB := os.Stat(pathB)
	switch {
	case errA != nil || errB != nil:
		return false
	case os.SameFile(a, b):
		return true
	case !a.Mode().IsRegular() || !b.Mode().IsRegular() || a.Size() != b.Size():
		return false
	}
	sumA, errA := Checksum(pathA)
	sumB, errB := Checksum(pathB)
	return errA == nil && errB == nil && sumA == sumB
}

// Checksum returns the SHA-256 hash of a file, as raw bytes.
func Checksum(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	hash := sha256.New()
	_, err = io.Copy(hash, file)
	return string(hash.Sum(nil)), err
}

// StartOf returns up to size bytes from the start of a regular file, or nil if the file cannot be read.
func StartOf(path string, size int64) []byte {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() { // a pipe can be read only once
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	start, _ := io.ReadAll(io.LimitReader(file, size))
	return start
}
