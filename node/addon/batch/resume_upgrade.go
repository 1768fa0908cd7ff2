package batch

import (
	"errors"
	"fmt"
	"os"

	"caucus/internal/output"
	"caucus/ml/tablefile"
)

// A mismatchError says that an existing output does not have the rows of the input.
type mismatchError struct{ error }

// errRestart asks for a new run, after the existing output was emptied.
var errRestart = errors.New("the output must be recomputed")

// matchesLegacyReading reports whether the output has the input's rows as releases before 0.8.0 read them: without the
// time zones, the fractions of seconds and the named RangeIndex of a Parquet file.
func (j *job) matchesLegacyReading() bool {
	if !j.in.IsParquet() {
		return false
	}
	file, err := os.Open(j.Data)
	if err != nil {
		return false
	}
	defer file.Close()
	legacy := job{File: j.File, card: j.card, sample: j.sample}
	legacy.summary = summary{File: &File{}, silent: map[string]int{}}
	legacy.Layout.SkipRangeIndex = true
	if legacy.in, err = tablefile.Open(file, legacy.Layout); err != nil {
		return false
	}
	_, err = legacy.skipFinished(legacy.in.NextInUTC)
	return err == nil
}

// restartLegacyOutput empties the output and returns errRestart. It keeps a copy, since the user may have edited it.
func (j *job) restartLegacyOutput() error {
	path := j.csvPath()
	backup := path + ".old"
	why := fmt.Sprintf("%s has the rows of %s without their index or exact timestamps, as Caucus read them before 0.8.0",
		path, j.Data)
	if err := j.outputAt(path, output.Resumed).MoveContent(j.outputAt(backup, output.Predictions)); err != nil {
		return fmt.Errorf("%s. Keeping a copy before recomputing it: %w", why, err)
	}
	j.Say("Note: %s. All rows are predicted again, and the earlier ones are kept in %s.", why, backup)
	return errRestart
}
