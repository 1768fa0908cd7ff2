package batch

import (
	"errors"
	"fmt"
	"os"
	"slices"

	"caucus/cluster/state"
	"caucus/internal/output"
	"caucus/ml/tablefile"
	"caucus/node/note"
)

// errRestart asks for a new run, after the existing output was emptied.
var errRestart = errors.New("the output must be recomputed")

// hidesOrder reports whether the input's parts have two plausible orders, by name and by number, and the output does not
// show which one it has: it is a submission that copies no id. An empty file then marks unfinished output as ordered by number.
func (j *job) hidesOrder() bool {
	if j.sample == nil || j.sample.input == nil || j.format == parquetFormat {
		return false
	}
	byName := tablefile.Parts(j.Data)
	if byName == nil || slices.Equal(byName, j.Layout.Parts(j.Data)) {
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
func (j *job) restartOutput() error {
	path := j.csvPath()
	backup := path + ".old"
	for n := 2; state.Exists(backup); n++ {
		backup = fmt.Sprint(path, ".old", n)
	}
	why := fmt.Sprintf("%s has the rows of %s without an id, so nothing shows whether part 2 or part 10 came first", path, j.Data)
	if err := j.outputAt(path, output.Resumed).MoveContent(j.outputAt(backup, output.Predictions)); err != nil {
		return fmt.Errorf("%s. Keeping a copy before recomputing it: %w", why, err)
	}
	j.Show(note.Notice("%s. All rows are predicted again, and the earlier ones are kept in %s.", why, backup))
	return errRestart
}
