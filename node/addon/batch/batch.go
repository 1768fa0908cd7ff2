// Package batch answers every row of a file, and writes the answers as a CSV file or a workbook.
// It also reads the files that the page sends, so that the page takes what the terminal takes.
package batch

import (
	"cmp"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"caucus/ml/picture"
	"caucus/ml/table"
	"caucus/node/api"
)

// A File says which file is asked, and how its answers are written.
type File struct {
	Data          string // the file, or a folder of pictures
	Save          string // the file for the answers; empty: standard output
	Check         bool   // write the rows to check into another file
	Resume        bool   // go on where the last run stopped
	Probabilities bool   // write one for each label
	Sure          bool   // write how sure each answer is
	Like          string // a file that shows how the answers should look
	Layout        table.Layout
	Screen
}

// A Screen shows what happens to a file.
type Screen struct {
	Say      func(format string, args ...any)
	Progress func(what string) func(part float64)
	Escaped  func(*os.File) io.Writer // for answers that may reach a terminal
}

// scoring answers every row of a file. The node gets some rows at a time, so the file may be larger
// than the memory.
type scoring struct {
	File
	card    api.Card
	client  *api.Client
	options api.Options
	in      *table.Reader
	forms   []table.Form // of the columns; nil if the file can be read only once
	mark    string       // at the beginning of the answers, if the file has one, too
	out     *os.File     // nil until there is an answer
	header  []string     // of the answers
	labels  []string     // whose probabilities have a column
	sample  *sample      // how the answers should look, or nil
	journal *journal     // nil without --check, or if the first rows were asked without it
	summary summary

	pictures []picture.File // of each row, if the team predicts from pictures
	progress func(part float64)
}

// Answer asks a node about each row. connect finds the node.
func (f File) Answer(ctx context.Context, connect func() (*api.Client, error), o api.Options) (err error) {
	s := scoring{File: f, options: o}
	if f.Like != "" {
		if s.sample, err = readSample(f.Like); err != nil {
			return err
		}
		s.sample.Screen, s.sample.probabilities = f.Screen, f.Probabilities
		s.Probabilities, s.options.For = true, cmp.Or(o.For, api.ForAnyone) // a contest asks about everybody
	}
	noWorkbooks := []string{".xls", ".ods", ".json", ".parquet", ".gz", ".zip"}
	if slices.Contains(noWorkbooks, strings.ToLower(filepath.Ext(f.Save))) {
		s.Say("Note: %s will be a CSV file, in spite of its name. For a workbook, end the name with .xlsx", f.Save)
	}
	if s.client, err = connect(); err != nil {
		return err
	}
	if s.card, err = s.client.Card(ctx); err != nil {
		return err
	}
	if s.sample != nil {
		s.sample.card = s.card.Card
	}
	s.summary = summary{Screen: f.Screen, keep: f.Check, number: s.card.Number != nil, hasSure: f.Sure, isLike: f.Like != ""}
	s.summary.reasons, s.summary.silent = map[string]string{}, map[string]int{}
	return s.score(ctx)
}

func (s *scoring) score(ctx context.Context) error {
	file, err := os.Open(s.Data)
	if err != nil {
		return err
	}
	defer file.Close()
	if err := s.read(ctx, file); err != nil {
		return fmt.Errorf("%s: %w", s.Data, err)
	}
	defer s.closeJournal()
	if err := s.prepare(); err != nil {
		return err
	}
	err = s.ask(ctx)
	if s.Save != "" && s.out != nil {
		err = errors.Join(err, s.out.Close())
	}
	for _, note := range s.summary.notes { // also before an error: they may explain it
		s.Say("Note: %s", note)
	}
	if done := s.summary.before + s.summary.rows; err != nil && s.Save != "" && done > 0 {
		s.Say("\n%s has the answers for %s. To go on, run the same command with --resume.", s.csvPath(), countRows(done))
	}
	if err == nil && isWorkbook(s.Save) {
		err = s.saveWorkbook(ctx)
	}
	if err != nil {
		return err
	}
	s.summary.show()
	if s.sample != nil {
		s.sample.check()
	}
	if len(s.summary.doubts) > 0 { // they are kept only for --check
		if err := s.saveDoubts(); err != nil {
			return err
		}
	}
	s.removeJournal()
	return nil
}

// read looks through the whole file, so that all parts of it are read in the same way. Then it begins
// to read it again.
func (s *scoring) read(ctx context.Context, file *os.File) error {
	if s.card.IsPictures() {
		return s.readPictures(ctx, file)
	}
	if picture.IsFolder(s.Data) && table.Parts(s.Data) == nil || picture.HasEnding(s.Data) {
		return ErrNoPictures
	}
	info, err := file.Stat()
	if err != nil {
		return err
	}
	s.Layout.Size = info.Size()
	var rows io.Reader = file
	if picture.IsFile(info) || info.IsDir() {
		if s.sample != nil {
			s.sample.asked, _ = openExcerpt(s.Data, s.Layout) // reading it whole says what is wrong
		}
		s.Layout.Progress = s.Progress("looking through the file")
		whole, err := table.Open(file, s.Layout)
		if err != nil {
			return err
		}
		if s.forms, err = table.Look(whole); err != nil {
			return err
		}
		if s.summary.notes = whole.Notes(); whole.NeedsMark() {
			s.mark = utf8Mark
		}
		if _, err := file.Seek(0, io.SeekStart); err != nil {
			return err
		}
		s.Layout.Progress = s.Progress("asking")
	} else if s.sample != nil {
		s.sample.asked, rows = peekExcerpt(file, s.Layout)
	}
	s.in, err = table.Open(rows, s.Layout)
	return err
}

// create begins the file with the answers.
func (s *scoring) create() (err error) {
	if s.Save == "" {
		s.out = os.Stdout
		return nil
	}
	if s.removeJournal(); s.Check {
		if s.journal, err = openJournal(s.journalPath(), os.O_CREATE|os.O_EXCL); err != nil {
			return fmt.Errorf("--check needs a file for its notes: %w. Choose another name for --save", err)
		}
	}
	if s.out, err = os.Create(s.csvPath()); err == nil {
		_, err = s.out.WriteString(s.mark)
	}
	return err
}

// saveDoubts writes the rows to check, the least certain first.
func (s *scoring) saveDoubts() error {
	path := strings.TrimSuffix(s.Save, filepath.Ext(s.Save)) + "-to-check.csv"
	file, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644) // somebody may have corrected the last one
	if errors.Is(err, os.ErrExist) {
		return fmt.Errorf("the answers are saved, but %s is there already: move it away for the next --check", path)
	}
	if err != nil {
		return err
	}
	file.WriteString(s.mark) // an error comes again below
	w := csv.NewWriter(file)
	w.Comma = s.in.Separator()
	w.Write(s.header)
	doubts := s.summary.leastCertain()
	for _, d := range doubts {
		w.Write(d.cells)
	}
	w.Flush()
	if err := cmp.Or(w.Error(), file.Close()); err != nil {
		os.Remove(path)
		return fmt.Errorf("the answers are saved, but not the rows to check: %w. Try again with --resume", err)
	}
	s.Say("To check: %s in %s, the least certain first.", countRows(len(doubts)), path)
	return nil
}

// ask asks about the next rows while the last ones are answered: that doubles the speed.
func (s *scoring) ask(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var last chan reply
	most, done := 5000, s.summary.before+s.summary.rows
	if s.pictures != nil {
		most = picturesAtOnce
	}
	for {
		text, rows, err := s.in.Part(most, 1<<19)
		if err != nil {
			return fmt.Errorf("%s: %w", s.Data, err)
		}
		next, question := make(chan reply, 1), api.Table{
			CSV: text, Forms: s.forms, Members: s.summary.members, Labels: s.labels, Options: s.options,
			Probabilities: s.Probabilities, Sure: s.Sure, Exact: s.sample != nil,
		}
		if s.pictures != nil {
			question.Pictures = s.nextPictures(ctx, done, rows)
			done += rows
		}
		if rows > 0 {
			go func() {
				scored, err := s.client.ScoreTable(ctx, question)
				next <- reply{scored, err}
			}()
		}
		if last != nil {
			if err := s.take(<-last); err != nil {
				return err
			}
		}
		if rows == 0 && s.summary.rows == 0 {
			return fmt.Errorf("%s has no rows below its first line", s.Data)
		}
		if rows == 0 {
			return nil
		}
		if last = next; question.Members == nil { // this reply names them for the others
			if err := s.take(<-last); err != nil {
				return err
			}
			last = nil
		}
	}
}

type reply struct {
	api.ScoredTable
	err error
}

// take writes answers into the file.
func (s *scoring) take(scored reply) (err error) {
	if scored.err != nil {
		return scored.err
	}
	answered, err := table.Open(strings.NewReader(scored.Header+scored.Rows), table.Layout{Clean: true})
	if err != nil {
		return err
	}
	if s.summary.members == nil {
		if err := s.takeColumns(scored.ScoredTable, answered.Header()); err != nil {
			return err
		}
	}
	text, first := scored.Rows, s.out == nil
	if first {
		if err := s.create(); err != nil {
			return err
		}
		text = scored.Header + text
	}
	var rows [][]string
	for {
		cells, err := answered.Next()
		if err == io.EOF {
			break
		}
		if err != nil {
			return err
		}
		rows = append(rows, slices.Clone(cells))
	}
	if scored.Doubts == nil { // an older node does not name them, so a later run guesses as well as this one
		s.removeJournal()
	}
	if s.journal != nil { // first, so that it lacks no row that has its answer
		if err := s.journal.add(s.summary.rows, scored.Doubts); err != nil {
			return err
		}
	}
	if s.sample != nil {
		err = s.sample.write(s.Escaped(s.out), rows, first)
	} else {
		_, err = io.WriteString(s.Escaped(s.out), text)
	}
	if err == nil { // only rows that are written count
		s.summary.hear(scored.ScoredTable, rows)
	}
	return err
}

// takeColumns learns from the first answers which columns all of them have.
func (s *scoring) takeColumns(scored api.ScoredTable, header []string) error {
	s.summary.members, s.labels, s.header = scored.Members, scored.Labels, header
	switch {
	case scored.Number && s.Probabilities && s.sample == nil:
		return errors.New("the team predicts a number, and that has no probabilities: leave out --probabilities")
	case s.Probabilities && s.labels == nil && !scored.Number:
		return errors.New("this node is too old for --probabilities and --like: update caucus there")
	case s.Sure && scored.Sure == "":
		return errors.New("this node is too old for --sure: update caucus there")
	case s.sample != nil:
		return s.sample.match(header[:len(s.in.Header())], s.labels)
	}
	return nil
}
