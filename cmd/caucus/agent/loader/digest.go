package loader

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"caucus/cmd/caucus/settings"
	"caucus/ml/images"
)

// Digests has a hash of each file or folder from which a node gets data, by its absolute path.
type Digests map[string]string

// isPipe stands in for the hash of a file that can be read only once.
const isPipe = "pipe"

// DigestsOf hashes the tables and models that s names. Call it before they are read, so that no edit goes unnoticed.
func DigestsOf(s settings.Settings) Digests {
	s = s.Without(settings.Config, settings.TokenFile, settings.MetricsTokenFile, settings.LLMKeyFile)
	digests := Digests{}
	for _, path := range s.Files() {
		digests[path] = digestOf(path)
	}
	return digests
}

// Renew returns the digests for new settings, or an error if a file that those read has changed. While lending is off,
// the file of --answers is not read, and keeps its digest.
func (before Digests) Renew(s settings.Settings) (Digests, error) {
	read := s
	if !s.Lend {
		read = s.Without(settings.Answers)
	}
	now := DigestsOf(read)
	if err := before.CheckUnchanged(now); err != nil {
		return nil, err
	}
	for _, path := range s.Only(settings.Answers).Files() {
		if digest, ok := before[path]; ok {
			now[path] = digest
		}
	}
	return now, nil
}

// CheckUnchanged returns an error if a file is in both sets, and may have other content now.
func (before Digests) CheckUnchanged(now Digests) error {
	for path, digest := range now {
		old, wasRead := before[path]
		switch {
		case !wasRead:
		case old == isPipe:
			return fmt.Errorf("%s is a pipe, which cannot be read again. Restart the node with the new settings", path)
		case old != digest:
			const text = "%s has changed or moved since the node read it. " +
				"Check what it would share now, and restart the node with the new settings"
			return fmt.Errorf(text, path)
		}
	}
	return nil
}

// HasChanged reports whether a file that s names has other content than when it was read. A pipe has not.
func (before Digests) HasChanged(s settings.Settings) bool {
	return slices.ContainsFunc(s.Files(), func(path string) bool {
		old, wasRead := before[path]
		return wasRead && old != isPipe && old != digestOf(path)
	})
}

// digestOf hashes a file's content, or a folder's listing. It ignores errors, which reading the data reports.
func digestOf(path string) string {
	info, err := os.Stat(path)
	switch {
	case err != nil && images.IsFolder(path): // a folder in a zip file
		return digestOf(filepath.Dir(path))
	case err != nil:
		return ""
	case info.IsDir(): // it may have gigabytes of other files
		hash := sha256.New()
		writeListing(hash, path, nil)
		return string(hash.Sum(nil))
	case !images.IsFile(info):
		return isPipe
	}
	sum, _ := settings.Checksum(path)
	return sum
}

// writeListing writes the name, size and time of each file below path, except for hidden ones. It follows links, unless
// they lead to one of parents.
func writeListing(w io.Writer, path string, parents []os.FileInfo) {
	info, err := os.Stat(path)
	isSame := func(parent os.FileInfo) bool { return os.SameFile(parent, info) }
	if err != nil || slices.ContainsFunc(parents, isSame) {
		return
	}
	if !info.IsDir() {
		fmt.Fprintln(w, path, info.Size(), info.ModTime().UnixNano())
		return
	}
	entries, _ := os.ReadDir(path)
	for _, entry := range entries {
		if !strings.HasPrefix(entry.Name(), ".") {
			writeListing(w, filepath.Join(path, entry.Name()), append(parents, info))
		}
	}
}
