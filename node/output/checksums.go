package output

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"caucus/cluster/state"
)

// Checksums is a directory that records what the user last saved at each path, and from which inputs. That tells their
// own output from an edited one, or from a teammate's. With "", nothing is recorded.
type Checksums string

// Record notes that the file at path has this content. It is best effort: without a record, the file is only kept.
func (c Checksums) Record(path string, content []byte, inputs ...string) {
	record := c.recordOf(path)
	if record == "" || state.MakeDir(filepath.Dir(string(c)), string(c)) != nil {
		return
	}
	if err := state.Replace(record, []byte(checksum(content, inputs))); err != nil {
		os.Remove(record) // it is outdated
	}
}

// Compare reports whether path has a record, and whether the file and the inputs still match it.
func (c Checksums) Compare(path string, inputs ...string) (isRecorded, isUnchanged bool) {
	saved, err := os.ReadFile(c.recordOf(path))
	if err != nil {
		return false, false
	}
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false, false
	}
	content, err := os.ReadFile(path)
	return true, err == nil && string(saved) == checksum(content, inputs)
}

// recordOf returns the file that has the checksum for path, or "".
func (c Checksums) recordOf(path string) string {
	absolute, err := filepath.Abs(followLinks(path))
	if err != nil || c == "" {
		return ""
	}
	return filepath.Join(string(c), checksum([]byte(absolute), nil))
}

func checksum(content []byte, inputs []string) string {
	hash := sha256.New()
	hash.Write(content)
	hash.Write([]byte(strings.Join(inputs, "\x00")))
	return fmt.Sprintf("%x", hash.Sum(nil))
}
