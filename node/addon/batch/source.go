package batch

import (
	"context"
	"maps"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/images"
	"caucus/ml/table"
	"caucus/ml/tablefile"
	"caucus/node/api"
	"caucus/node/note"
)

// A source is the rows of an input file, as the model with this card reads them.
type source struct {
	file     *openedFile
	card     api.Card
	layout   tablefile.Layout
	progress func(what string) func(part float64)
	images   imageSource

	// open sets these.
	rows   *tablefile.Reader
	chunks *chunker     // of the rows that have not been read otherwise
	forms  []table.Form // each column's number or date format
	bom    string       // UTF-8 byte order mark to start the output with, or ""
	notes  note.List    // on how the file was read; also set after an error
}

// newSource returns a source whose passes over the file report to progress. Call open before reading it.
func newSource(file *openedFile, layout tablefile.Layout, card api.Card, progress func(string) func(float64)) *source {
	if !card.IsImageModel() {
		layout.Partitioned = true
		layout.Names = ml.Names(card.Columns)
		layout.KeepEmptyRows = true // so that the output lines up with the input
	}
	return &source{file: file, card: card, layout: layout, progress: progress}
}

// open finds the rows. check, unless it is nil, may refuse a table before it is scanned, which takes long.
func (s *source) open(check func(*source) error) error {
	var err error
	if s.card.IsImageModel() {
		err = s.openImages()
	} else {
		err = s.openTable(check)
	}
	if err != nil {
		return err
	}
	s.chunks = newChunker(s.rows, s.card, s.forms)
	return nil
}

func (s *source) openTable(check func(*source) error) (err error) {
	path := s.file.path
	isImageFolder := func() bool { return partsOf(path) == nil && HasImages(path) }
	if !s.file.isRemote && (images.HasExtension(path) || isImageFolder()) {
		return ErrImagesUnsupported
	}
	if check != nil {
		if err := check(s); err != nil {
			return err
		}
	}
	if err := s.scan(); err != nil {
		return err
	}
	s.rows, err = s.readWithProgress("asking")
	return err
}

// scan reads the whole table to detect each column's format, so that all chunks are parsed alike.
func (s *source) scan() error {
	whole, err := s.readWithProgress("scanning the file")
	if err != nil {
		return err
	}
	s.forms, err = tablefile.ScanForms(whole)
	s.notes = note.Warnings(whole.Notes()...)
	if whole.NeedsBOM() {
		s.bom = utf8BOM
	}
	return err
}

// readWithProgress returns a reader at the table's first row, whose progress has this title.
func (s *source) readWithProgress(title string) (*tablefile.Reader, error) {
	layout := s.layout
	layout.Progress = s.progress(title)
	return s.file.rows(layout)
}

// openImages is open for a team that predicts from images.
func (s *source) openImages() error {
	names, err := s.images.find(s.file)
	if err != nil {
		return err
	}
	if s.rows, err = tablefile.Open(names, tablefile.Layout{Clean: true}); err != nil {
		return err
	}
	s.forms = slices.Repeat([]table.Form{{Text: true}}, len(s.rows.Header()))
	s.images.progress = s.progress("asking")
	return nil
}

// fill puts a chunk into a request. first is the index of its first row. The notes name the images that are unreadable.
func (s *source) fill(ctx context.Context, request *api.Table, part chunk, first int) (notes note.List) {
	s.chunks.fill(request, part)
	if s.card.IsImageModel() {
		request.Pictures, notes = s.images.encode(ctx, first, first+part.rows)
	}
	return notes
}

// distinctCells returns the first distinct cells of a column, up to limit. Only the check of open may call it.
func (s *source) distinctCells(column, limit int) ([]string, error) {
	rows, err := s.file.rows(s.layout)
	if err != nil {
		return nil, err
	}
	seen := map[string]bool{}
	for cells, err := range rows.All() {
		if err != nil {
			return nil, err
		}
		seen[strings.Clone(cells[column])] = true
		if len(seen) == limit {
			break
		}
	}
	return slices.Collect(maps.Keys(seen)), nil
}
