package batch

import (
	"bufio"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"caucus/internal/output"
	"caucus/ml/table"
	"caucus/ml/tablefile"
	"caucus/node/api"
	"caucus/node/note"
)

const utf8BOM = "\ufeff"

const notMadeFrom = "%s was not made from %s, or was made with another --like: choose another name"

func (j *job) outputAt(path string, kind output.Kind) output.File {
	return output.File{Path: path, Kind: kind, Protected: j.Protected}
}

// prepareOutput refuses to overwrite an existing output file. With --resume, it finds where that file continues.
func (j *job) prepareOutput() error {
	path := j.csvPath()
	if j.format != csvFormat {
		if err := j.outputAt(j.Save, output.Predictions).Check(); err != nil {
			return err
		}
	}
	resumed := j.outputAt(path, output.Resumed)
	if err := resumed.Check(); err != nil {
		return err
	}
	switch {
	case j.outputAt(path, output.Predictions).Check() == nil: // there is nothing to resume
		return nil
	case !j.Resume:
		return fmt.Errorf("%s already exists: delete it, or add --resume to continue it", path)
	}
	if j.Check && isJournal(j.journalPath()) { // there is no journal if the previous run lacked --check
		j.journal, _ = openJournal(j.journalPath(), 0)
	}
	at, err := j.skipFinished()
	if err != nil {
		return err
	}
	if j.summary.resumed > 0 && j.hidesOrder() && !j.hasOrderMarker() {
		return j.restartOutput()
	}
	if j.journal == nil {
		j.removeJournal() // this run keeps no journal, so one from an earlier run would miss this run's uncertain rows
	}
	if j.Check && j.journal == nil && at.end > 0 {
		j.Show(note.Notice("the last run did not record its rows to check, so they are chosen by their votes. To get all, delete %s and start again.", path))
	}
	j.resumeAt = at
	if j.summary.resumed+j.summary.rows > 0 {
		j.earlier = j.readRecord()
	}
	if at.end > 0 {
		return nil
	}
	file, err := resumed.Append(0) // the header is truncated, and the first reply writes it again
	if err != nil {
		return err
	}
	return output.Close(file)
}

// nextCopied returns the cells that stand for the next input row in the CSV output.
func (j *job) nextCopied() (cells []string, err error) {
	if !j.isCompact() {
		return j.in.Next()
	}
	j.skipped, err = j.in.NextRaw()
	return []string{checksum(j.skipped)}, err
}

// skipFinished skips an input row for each complete row that the output already has, and returns where it continues.
func (j *job) skipFinished() (at resumePoint, err error) {
	path := j.csvPath()
	file, err := os.Open(path)
	if err != nil {
		return at, err
	}
	defer file.Close()
	answered, start, err := j.readOutput(file)
	if err != nil {
		return at, err
	}
	header, _ := answered.Read() // restoreHeader rejects an unreadable header
	wantsSure, wantsProbabilities := j.Sure, j.Probabilities
	copied, ok := j.restoreHeader(header)
	switch {
	case !ok:
		return at, fmt.Errorf(notMadeFrom, path, j.Data)
	case wantsSure && !j.Sure:
		return at, j.otherRun("its rows were predicted without --sure")
	case wantsProbabilities && !j.Probabilities && !j.summary.number:
		return at, j.otherRun("its rows were predicted without --probabilities")
	}
	size, hasLineBreak, err := endOf(file)
	if !hasLineBreak && strings.Contains(strings.Join(j.summary.members, ""), "\r") { // all rows were read as the header
		return at, fmt.Errorf("cannot resume %s: its lines end with CR alone. Save it as a standard CSV file", path)
	}
	at = resumePoint{end: start + answered.InputOffset(), copied: copied, separator: answered.Comma}
	if isTruncated := at.end == size && !hasLineBreak; err != nil || isTruncated {
		return resumePoint{}, err
	}
	for {
		cells, err := answered.Read()
		end := start + answered.InputOffset()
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
		input, err := j.nextCopied()
		if err != nil || !isCopy(cells, input, copied) {
			line, _ := answered.FieldPos(0)
			return at, j.otherRowsError(line)
		}
		j.followOutput(j.savedPrediction(cells))
		j.keepForRecheck(input, cells)
		at.end = end
		j.countEarlier(cells)
	}
}

// otherRowsError says that a line of the CSV output is no copy of its input row.
func (j *job) otherRowsError(line int) error {
	detail := fmt.Sprintf("line %d: undo the change in either file", line)
	if j.isCompact() { // its lines have only checksums
		detail = fmt.Sprintf("row %d: restore the input", line-1)
	}
	const text = "the rows of %s differ from those in %s, at %s, or save under another name to predict all rows again"
	return fmt.Errorf(text, j.Data, j.csvPath(), detail)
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

// finishWithoutReply ends a run that had no row to predict, as when the earlier run had finished.
func (j *job) finishWithoutReply() error {
	switch {
	case j.resumeAt.tail != "":
		return j.editedTailError()
	case j.summary.resumed+j.summary.rows == 0:
		return fmt.Errorf("%s has no rows below its header", j.Data)
	case j.sample == nil:
		return nil
	}
	// A submission does not name the columns of the replies, which the final checks and a workbook need.
	j.labels = j.classes()
	j.header = slices.Concat(j.in.Header(), j.labels, []string{"prediction", "agreement"})
	return j.sample.makePlan(j.in.Header(), j.labels)
}

// countEarlier adds an output row of the previous run to the summary.
func (j *job) countEarlier(cells []string) {
	if j.isCompact() && j.Check {
		cells = append(table.AppendFormatted(nil, j.skipped), cells[1:]...)
	}
	switch {
	case j.sample != nil: // --like output has no vote columns to count
		j.summary.resumed++
		j.sample.written.addID(cells)
	case j.journal != nil:
		j.summary.add(cells, j.journal.take(j.summary.rows))
	default:
		j.summary.add(cells, j.summary.guessDoubt(cells))
	}
}

// restoreHeader restores the column settings from a previous run's output header, and reports whether that header fits the
// input. copied[i] is the index of the input column that output column i copies, or -1.
func (j *job) restoreHeader(header []string) (copied []int, ok bool) {
	if j.sample != nil {
		j.sample.labels = j.classes()
		l := j.sample.layout(j.in.Header())
		j.sample.savedAnswer = l.answer
		j.sample.written.idColumns = j.sample.idColumns(l)
		return l.copied, slices.Equal(header, j.sample.names)
	}
	inputs := len(j.copiedHeader())
	end := inputs + slices.Index(header[min(inputs, len(header)):], "prediction")
	if end < inputs || len(header) < end+3 || !slices.Equal(header[:inputs], j.copiedHeader()) {
		return nil, false
	}
	names := header[inputs:end]
	j.Sure = len(names) > 0 && slices.Contains([]string{api.SureColumn, api.OffColumn}, names[len(names)-1])
	if j.Sure {
		names = names[:len(names)-1]
	}
	for _, name := range names {
		class := strings.TrimPrefix(name, "probability_")
		j.labels = append(j.labels, class)
		j.followOutput(class)
	}
	for _, name := range header[end+2:] {
		if bare := strings.TrimSuffix(name, api.MemberSuffix); slices.Contains(header[inputs:end+2], bare) {
			name = bare
		}
		j.summary.members = append(j.summary.members, table.UnescapeFormula(name))
	}
	j.header = slices.Concat(j.in.Header(), header[inputs:])
	j.Probabilities = j.labels != nil
	for i := range inputs {
		copied = append(copied, i)
	}
	return copied, true
}

func isCopy(answered, asked []string, copied []int) bool {
	for i, k := range copied {
		if k >= 0 && answered[i] != strings.ReplaceAll(asked[k], "\r\n", "\n") { // as csv.Reader does in a quoted cell
			return false
		}
	}
	return true
}

// readOutput returns a reader for the unmodified cells of an output file. start is the length of its byte order mark.
func (j *job) readOutput(file *os.File) (r *csv.Reader, start int64, err error) {
	const all = 1 << 62
	in := bufio.NewReader(io.NewSectionReader(file, 0, all))
	if first, _ := in.Peek(len(utf8BOM)); string(first) == utf8BOM {
		start = int64(len(first))
		in.Discard(len(first))
	}
	if r = csv.NewReader(in); j.sample != nil {
		r.Comma = j.sample.separator
		return r, start, nil
	}
	if j.isCompact() {
		return r, start, nil
	}
	layout, err := tablefile.Open(io.NewSectionReader(file, 0, all), tablefile.Layout{Clean: true})
	if err != nil {
		return nil, 0, fmt.Errorf("%s: %w", file.Name(), err)
	}
	r.Comma = layout.Separator()
	return r, start, nil
}
