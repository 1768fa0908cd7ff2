package batch

import (
	"errors"
	"fmt"
	"os"
	"slices"

	"caucus/cluster/state"
	"caucus/internal/output"
	"caucus/ml/tablefile"
)

// A mismatchError says that an existing output does not have the rows of the input.
type mismatchError struct{ error }

// errRestart asks for a new run, after the existing output was emptied.
var errRestart = errors.New("the output must be recomputed")

// legacyDifference says how an earlier release read the Parquet input differently, if the output has its rows in that
// way. Otherwise it returns "".
func (j *job) legacyDifference() string {
	layout := j.Layout
	layout.Partitioned = false
	if j.matchesReading(layout, (*tablefile.Reader).Next) {
		return "with part 10 before part 2, as Caucus read them up to 0.9.0"
	}
	layout.SkipRangeIndex = true
	if j.matchesReading(layout, (*tablefile.Reader).NextInUTC) {
		return "without their index or exact timestamps, as Caucus read them before 0.8.0"
	}
	return ""
}

// matchesReading reports whether the output has the rows that next reads from the input with this layout.
func (j *job) matchesReading(layout tablefile.Layout, next func(*tablefile.Reader) ([]string, error)) bool {
	if !j.in.IsParquet() || j.format == parquetFormat {
		return false
	}
	in, err := j.input.rows(layout)
	if err != nil {
		return false
	}
	legacy := job{File: j.File, format: j.format, in: in, card: j.card, sample: j.sample, spelling: j.spelling}
	legacy.summary = summary{File: &File{}, silent: map[string]int{}}
	_, err = legacy.skipFinished(func() ([]string, error) { return next(in) })
	return err == nil
}

// hidesOrder reports whether an earlier release read the input's parts in another order, and the output does not show
// which one it has: it is a submission that copies no id. An empty file then marks unfinished output as ours.
func (j *job) hidesOrder() bool {
	if j.sample == nil || j.sample.input == nil || j.format == parquetFormat {
		return false
	}
	old := tablefile.Parts(j.Data)
	if old == nil || slices.Equal(old, j.Layout.Parts(j.Data)) {
		return false
	}
	varies := func(k int) bool { return k >= 0 && len(j.sample.input.values[k]) > 1 }
	return !slices.ContainsFunc(j.sample.layout(j.in.Header()).copied, varies)
}

func (j *job) orderMarker() output.File { return j.outputAt(j.Save+".order.part", output.Predictions) }

func (j *job) hasOrderMarker() bool {
	info, err := os.Stat(j.orderMarker().Path)
	return err == nil && info.Size() == 0
}

// restartOutput empties the output and returns errRestart. It keeps a copy, since the user may have edited it.
func (j *job) restartOutput(difference string) error {
	path := j.csvPath()
	backup := path + ".old"
	for n := 2; state.Exists(backup); n++ {
		backup = fmt.Sprint(path, ".old", n)
	}
	why := fmt.Sprintf("%s has the rows of %s %s", path, j.Data, difference)
	if err := j.outputAt(path, output.Resumed).MoveContent(j.outputAt(backup, output.Predictions)); err != nil {
		return fmt.Errorf("%s. Keeping a copy before recomputing it: %w", why, err)
	}
	j.Say("Note: %s. All rows are predicted again, and the earlier ones are kept in %s.", why, backup)
	return errRestart
}
