package batch

import (
	"bufio"
	"encoding/csv"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"caucus/ml/table"
	"caucus/node/api"
)

const utf8Mark = "\ufeff"

// csvPath is where the answers go as they come. A workbook is made of them at the end.
func (s *scoring) csvPath() string {
	if isWorkbook(s.Save) {
		return s.Save + ".part"
	}
	return s.Save
}

// prepare makes sure that no answers are overwritten, and takes over those of the last run.
func (s *scoring) prepare() error {
	path := s.csvPath()
	switch info, err := os.Stat(path); {
	case path != s.Save && exists(s.Save):
		return fmt.Errorf("%s is there already: delete it, or choose another name", s.Save)
	case err != nil || s.Resume && info.Size() == 0:
		return nil
	case !s.Resume:
		return fmt.Errorf("%s is there already: delete it, or add --resume to go on with it", path)
	}
	if s.Check && isJournal(s.journalPath()) { // there is none if the last run had no --check
		s.journal, _ = openJournal(s.journalPath(), 0)
	}
	end, err := s.takeOver(path)
	if err != nil {
		return err
	}
	if s.journal == nil {
		s.removeJournal() // it would lack the rows of this run
	}
	if s.Check && s.journal == nil && end > 0 {
		s.Say("Note: the last run has not kept its rows to check, so those are chosen by their votes. To get all, delete %s and begin again.", path)
	}
	if err := os.Truncate(path, end); err != nil || end == 0 {
		return err
	}
	s.out, err = os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	return err
}

// takeOver skips the rows that have their answers, and returns how many bytes these have. The last row may be
// only half written, so that one is asked again.
func (s *scoring) takeOver(path string) (end int64, err error) {
	file, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer file.Close()
	answered, start, err := s.readAnswers(file)
	if err != nil {
		return 0, err
	}
	header, _ := answered.Read() // a broken one does not fit
	copied, ok := s.takeHeader(header)
	if !ok {
		return 0, fmt.Errorf("%s belongs to another file than %s, or to another --like: choose another name", path, s.Data)
	}
	for cells, err := answered.Read(); err == nil; {
		last, lastEnd := cells, start+answered.InputOffset()
		if cells, err = answered.Read(); err != nil { // the end, or half a row
			break
		}
		if asked, err := s.in.Next(); err != nil || !isCopy(last, asked, copied) {
			return 0, fmt.Errorf("%s has changed since %s was begun: delete the answers, and begin again", s.Data, path)
		}
		end = lastEnd
		s.countEarlier(last)
	}
	return end, nil
}

// countEarlier counts a row that the last run has answered.
func (s *scoring) countEarlier(cells []string) {
	switch {
	case s.sample != nil: // the cells have no votes
		s.summary.before++
		s.sample.written.addEarlier(cells)
	case s.journal != nil:
		s.summary.add(cells, s.journal.take(s.summary.rows))
	default:
		s.summary.add(cells, s.summary.guessDoubt(cells))
	}
}

// takeHeader reports whether answers with these columns fit the question. For each of the first columns it returns
// which one of the file it has, or -1.
func (s *scoring) takeHeader(header []string) (copied []int, ok bool) {
	if s.sample != nil {
		s.sample.labels = s.card.Classes
		l := s.sample.layout(s.in.Header())
		s.sample.written.idColumns = s.sample.idColumns(l)
		return l.copied, slices.Equal(header, s.sample.names)
	}
	own := len(s.in.Header())
	end := own + slices.Index(header[min(own, len(header)):], "prediction")
	if end < own || len(header) < end+3 || !slices.Equal(header[:own], s.in.Header()) {
		return nil, false
	}
	names := header[own:end]
	s.Sure = len(names) > 0 && slices.Contains([]string{api.SureColumn, api.OffColumn}, names[len(names)-1])
	if s.summary.hasSure = s.Sure; s.Sure {
		names = names[:len(names)-1]
	}
	for _, name := range names {
		s.labels = append(s.labels, strings.TrimPrefix(name, "probability_"))
	}
	for _, name := range header[end+2:] {
		s.summary.members = append(s.summary.members, table.WithoutGuard(name))
	}
	s.header, s.Probabilities = header, s.labels != nil
	for i := range own {
		copied = append(copied, i)
	}
	return copied, true
}

func isCopy(answered, asked []string, copied []int) bool {
	for i, k := range copied {
		if k >= 0 && answered[i] != asked[k] {
			return false
		}
	}
	return true
}

// readAnswers reads a file of answers exactly as it was written. Its first line begins at start.
func (s *scoring) readAnswers(file *os.File) (r *csv.Reader, start int64, err error) {
	const all = 1 << 62
	in := bufio.NewReader(io.NewSectionReader(file, 0, all))
	if first, _ := in.Peek(len(utf8Mark)); string(first) == utf8Mark {
		start = int64(len(first))
		in.Discard(len(first))
	}
	if r = csv.NewReader(in); s.sample != nil {
		r.Comma = s.sample.separator
		return r, start, nil
	}
	layout, err := table.Open(io.NewSectionReader(file, 0, all), table.Layout{Clean: true})
	if err != nil {
		return nil, 0, fmt.Errorf("%s: %w", file.Name(), err)
	}
	r.Comma = layout.Separator()
	return r, start, nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
