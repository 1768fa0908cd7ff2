package output

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"os"
	"slices"
	"strconv"
)

// SaveScores saves a leaderboard as CSV. If the earlier one may have been edited, it is copied to backup, which is
// otherwise "". Without a record in checksums, an edited score looks like an outdated one.
func (f File) SaveScores(scores []byte, checksums Checksums) (backup string, err error) {
	if err := f.Check(); err != nil {
		return "", err
	}
	var old []byte
	info, err := os.Stat(f.Path)
	if err == nil && info.Mode().IsRegular() && !f.IsStdout() {
		if old, err = os.ReadFile(f.Path); err != nil {
			return "", err
		}
	}
	switch isRecorded, isUnchanged := checksums.Compare(f.Path); {
	case len(old) == 0, isUnchanged, bytes.Equal(old, scores):
	case isRecorded, !isSuperseded(old, scores):
		if backup, err = f.KeepCopy(); err != nil {
			return "", fmt.Errorf("%s may have your edits, and no copy can be kept: %w", f.Path, err)
		}
	}
	if err := f.SaveBytes(scores); err != nil {
		return "", err
	}
	checksums.Record(f.Path, scores)
	return backup, nil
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
