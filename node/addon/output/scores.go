package output

import (
	"bytes"
	"crypto/sha256"
	"encoding/csv"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"caucus/cluster/state"
)

// SaveScores saves a leaderboard as CSV, unless the earlier one was edited. Its content cannot tell an edited score
// from an outdated one, so the directory checksums records what was last saved at each path. It may be "".
func (f File) SaveScores(scores []byte, checksums string) error {
	if err := f.Check(); err != nil {
		return err
	}
	record := checksumPath(checksums, f.Path)
	f.Kind.name = "a leaderboard as Caucus saved it, so replacing it could erase your edits"
	f.Kind.matches = func(r io.Reader) bool {
		old, err := io.ReadAll(r)
		if err != nil {
			return false
		}
		if saved, err := os.ReadFile(record); err == nil {
			return string(saved) == checksum(old) || bytes.Equal(old, scores)
		}
		return isSuperseded(old, scores)
	}
	if err := f.SaveBytes(scores); err != nil || record == "" {
		return err
	}
	_ = os.MkdirAll(checksums, 0o700) // Replace then fails too
	if err := state.Replace(record, []byte(checksum(scores))); err != nil {
		os.Remove(record) // it is outdated, and saving works without one
	}
	return nil
}

func checksum(content []byte) string { return fmt.Sprintf("%x", sha256.Sum256(content)) }

// checksumPath returns the file in dir that has the checksum of the output at path, or "".
func checksumPath(dir, path string) string {
	absolute, err := filepath.Abs(followLinks(path))
	if err != nil || dir == "" {
		return ""
	}
	return filepath.Join(dir, checksum([]byte(absolute)))
}

// isSuperseded judges a leaderboard without a checksum, as from an earlier release or another machine. It reports
// whether each of its rows is in the new one too, unchanged but for its rank, or with more submissions.
func isSuperseded(old, scores []byte) bool {
	const name, submissions, note = 1, 4, 5 // see scoresHeader
	oldRows, oldErr := csv.NewReader(bytes.NewReader(old)).ReadAll()
	rows, err := csv.NewReader(bytes.NewReader(scores)).ReadAll()
	if oldErr != nil || err != nil || !scoresHeader.Match(old) {
		return false
	}
	for _, was := range oldRows {
		i := slices.IndexFunc(rows, func(now []string) bool {
			before, err := strconv.Atoi(was[submissions])
			after, _ := strconv.Atoi(now[submissions])
			keepsNote := was[note] == "" || was[note] == now[note]
			hasResubmitted := err == nil && now[name] == was[name] && after > before
			return keepsNote && (hasResubmitted || slices.Equal(was[name:note], now[name:note]))
		})
		if i < 0 {
			return false
		}
		rows = slices.Delete(rows, i, i+1)
	}
	return true
}
