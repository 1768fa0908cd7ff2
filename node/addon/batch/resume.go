package batch

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"caucus/cluster/state"
	"caucus/node/note"
	"caucus/node/output"
)

const notMadeFrom = "%s was not made from %s, or was made with another --like: choose another name"

// errRestart asks for a new run, after the existing output was emptied.
var errRestart = errors.New("the output must be recomputed")

// A resumer reads the CSV output of an earlier run. It moves the source and the writer past the finished rows, and
// counts these in the summary.
type resumer struct {
	in      *source
	out     *fileWriter
	summary *summary
	show    note.Sink
	saved   savedRows
}

// resume returns the first of the finished rows.
func (r *resumer) resume() (savedRows, error) {
	out := r.out
	if out.logsDoubts && isJournal(out.journalPath()) { // there is no journal if the previous run lacked --check
		out.journal, _ = openJournal(out.journalPath(), 0)
	}
	at, err := r.skipFinished()
	if err != nil {
		return savedRows{}, err
	}
	if r.summary.resumed > 0 && out.needsOrderMarker() && !out.hasOrderMarker() {
		return savedRows{}, r.restart()
	}
	if out.journal == nil {
		out.removeJournal() // this run keeps no journal, so one from an earlier run would miss this run's uncertain rows
	}
	if at.end == 0 {
		return savedRows{}, r.emptyOutput() // the header is truncated, and the first reply writes it again
	}
	if out.logsDoubts && out.journal == nil {
		const text = "the last run did not record its rows to check, so they are chosen by their votes. " +
			"To get all, delete %s and start again."
		r.show(note.Notice(text, out.csvPath()))
	}
	out.resumeAt = at
	if r.summary.done() > 0 {
		out.recorder.earlier = out.recorder.read()
	}
	return r.saved, nil
}

func (r *resumer) emptyOutput() error {
	file, err := r.out.fileAt(r.out.csvPath(), output.Resumed).Append(0)
	if err != nil {
		return err
	}
	return output.Close(file)
}

// restart empties the output and returns errRestart. It keeps a copy, since the user may have edited it.
func (r *resumer) restart() error {
	path := r.out.csvPath()
	backup := path + ".old"
	for n := 2; state.Exists(backup); n++ {
		backup = fmt.Sprint(path, ".old", n)
	}
	const text = "%s has the rows of %s without an id, so nothing shows whether part 2 or part 10 came first"
	why := fmt.Sprintf(text, path, r.in.file.path)
	if err := r.out.fileAt(path, output.Resumed).MoveContent(r.out.fileAt(backup, output.Predictions)); err != nil {
		return fmt.Errorf("%s. Keeping a copy before recomputing it: %w", why, err)
	}
	r.show(note.Notice("%s. All rows are predicted again, and the earlier ones are kept in %s.", why, backup))
	return errRestart
}

// skipFinished skips an input row for each complete row that the output already has, and returns where it continues.
func (r *resumer) skipFinished() (at resumePoint, err error) {
	path := r.out.csvPath()
	file, err := os.Open(path)
	if err != nil {
		return at, err
	}
	defer file.Close()
	lines, start, err := readOutput(file, r.out.layout)
	if err != nil {
		return at, err
	}
	header, _ := lines.Read() // restoreColumns rejects an unreadable header
	wanted := *r.out.columns
	copied, err := r.restoreColumns(header)
	if err != nil {
		return at, err
	}
	size, hasLineBreak, err := endOf(file)
	isAllHeader := !hasLineBreak && strings.Contains(strings.Join(r.out.columns.members, ""), "\r")
	if isAllHeader {
		return at, fmt.Errorf("cannot resume %s: its lines end with CR alone. Save it as a standard CSV file", path)
	}
	at = resumePoint{end: start + lines.InputOffset(), copied: copied, separator: lines.Comma}
	if isTruncated := at.end == size && !hasLineBreak; err != nil || isTruncated {
		*r.out.columns = wanted // the header may lack members, or end within a name
		return resumePoint{}, err
	}
	for {
		cells, err := lines.Read()
		end := start + lines.InputOffset()
		isUnterminated := !hasLineBreak || errors.Is(err, csv.ErrQuote)
		switch {
		case err == io.EOF:
			return at, nil
		case end == size && isUnterminated:
			tail, err := io.ReadAll(io.NewSectionReader(file, at.end, size))
			at.tail = strings.TrimRight(string(tail), "\x00") // a power cut can leave zeros
			return at, err
		case err != nil:
			return at, fmt.Errorf("cannot resume %s: %w. Correct that line, or choose another name", path, err)
		}
		row, err := r.out.layout.skip(cells)
		if err != nil || !row.isCopy(copied) {
			line, _ := lines.FieldPos(0)
			return at, r.otherRowsError(line)
		}
		r.add(row)
		at.end = end
	}
}

// restoreColumns takes the columns from the output's header. It fails if they do not fit the input, or lack some that
// the user has asked for.
func (r *resumer) restoreColumns(header []string) (copied []int, err error) {
	wanted := *r.out.columns
	copied, ok := r.out.layout.restore(header)
	found := r.out.columns
	switch {
	case !ok:
		return nil, fmt.Errorf(notMadeFrom, r.out.csvPath(), r.in.file.path)
	case wanted.hasConfidence && !found.hasConfidence:
		return nil, r.out.otherRun("its rows were predicted without --sure")
	case wanted.hasProbabilities && !found.hasProbabilities && !found.isRegression:
		return nil, r.out.otherRun("its rows were predicted without --probabilities")
	}
	return copied, nil
}

// add takes note of a finished row.
func (r *resumer) add(row savedRow) {
	r.out.columns.followSpelling(row.prediction)
	if !r.in.card.IsImageModel() {
		r.saved.add(row)
	}
	if !r.out.layout.hasVotes() {
		r.summary.resumed++
		return
	}
	cells := row.output
	if r.summary.keepsDoubts {
		cells = row.fullRow()
	}
	if r.out.journal != nil {
		r.summary.add(cells, r.out.journal.take(r.summary.rows))
	} else {
		r.summary.add(cells, r.summary.guessDoubt(cells))
	}
}

// otherRowsError says that a line of the CSV output is no copy of its input row.
func (r *resumer) otherRowsError(line int) error {
	const text = "the rows of %s differ from those in %s, at %s, or save under another name to predict all rows again"
	return fmt.Errorf(text, r.in.file.path, r.out.csvPath(), r.out.layout.locate(line))
}

// endOf returns the size of a file that is not empty, and whether it ends with a line break.
func endOf(file *os.File) (size int64, hasLineBreak bool, err error) {
	info, err := file.Stat()
	if err != nil {
		return 0, false, err
	}
	var last [1]byte
	_, err = file.ReadAt(last[:], info.Size()-1)
	return info.Size(), last[0] == '\n', err
}
