package batch

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"

	"caucus/ml"
	"caucus/ml/tablefile"
	"caucus/node/api"
)

// A Test locates a labelled test set: a table, or a folder of images.
type Test struct {
	Path, Column, Sheet string
	Persisted           bool // the node will store the test, so its images may reach members who join later
	MaxBytes            int  // of a table, as a file and as CSV; by default api.MaxTest
}

// Read loads the test set as images or as CSV, whichever the model card calls for. It also returns notes for the user.
func (t Test) Read(ctx context.Context, c *api.Client, card api.Card) (test api.TestTable, notes []string, err error) {
	if card.IsImageModel() {
		return testImages(ctx, c, t.Path, t.Column, t.Persisted)
	}
	if tablefile.Parts(t.Path) == nil && HasImages(t.Path) {
		return test, nil, ErrImagesUnsupported
	}
	file, err := os.Open(t.Path)
	if err != nil {
		return test, nil, err
	}
	defer file.Close()
	if info, err := file.Stat(); err == nil && info.Size() > int64(t.limit()) {
		return test, nil, fmt.Errorf("%s: %w", t.Path, api.TestTooLarge(t.limit()))
	}
	if test, notes, err = t.readTable(file, card); err != nil {
		return test, nil, fmt.Errorf("%s: %w", t.Path, err)
	}
	return test, notes, nil
}

func (t Test) limit() int { return cmp.Or(t.MaxBytes, api.MaxTest) }

// readTable converts a table to CSV. It takes Parquet only from an *os.File.
func (t Test) readTable(file io.Reader, card api.Card) (test api.TestTable, notes []string, err error) {
	layout := tablefile.Layout{Sheet: t.Sheet, Names: ml.Names(card.Columns), SkipRangeIndex: t.Persisted && card.ID == ""}
	rows, err := tablefile.Open(file, layout)
	if err != nil {
		return test, nil, err
	}
	text, _, err := rows.Part(math.MaxInt, t.limit())
	if len(text) >= t.limit() {
		return test, nil, api.TestTooLarge(t.limit())
	}
	return api.TestTable{CSV: text, Label: t.Column}, rows.Notes(), err
}

// maxTableBytes and maxTableImages limit a file for POST /table, whose reply is in memory.
const maxTableBytes, maxTableImages = 256 << 20, 2000

// Read parses an input file as File.Predict does, and returns its rows.
func Read(ctx context.Context, path string, card api.Card) (*api.File, error) {
	file, err := openPath(ctx, path)
	if err != nil {
		return nil, err
	}
	defer file.close()
	if file.size > maxTableBytes && !card.IsImageModel() {
		return nil, tableTooLarge()
	}
	noProgress := func(string) func(float64) { return nil }
	in := newSource(file, tablefile.Layout{}, card, noProgress)
	if err := in.open(nil); err != nil {
		return nil, err
	}
	text, _, err := in.rows.Part(math.MaxInt, maxTableBytes)
	_, more, _ := in.rows.Part(1, 1)
	hasMoreRows := err == nil && more > 0
	if hasMoreRows || len(in.images.files) > maxTableImages {
		return nil, tableTooLarge()
	}
	pictures, notes := imageCells(ctx, in.images.files, false)
	notes = append(in.notes.Texts(), notes...)
	return &api.File{CSV: text, Forms: in.forms, NeedsBOM: in.bom != "", Notes: notes, Pictures: pictures}, err
}

func tableTooLarge() error {
	const text = "this route takes at most %d MB, also after conversion to CSV, or %s images. " +
		"Split this file, or use a terminal: caucus consensus FILE --save OUT.csv"
	return api.NewProblem(http.StatusRequestEntityTooLarge, fmt.Sprintf(text, maxTableBytes>>20, thousands(maxTableImages)))
}
