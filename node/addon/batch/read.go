package batch

import (
	"context"
	"fmt"
	"math"
	"net/http"
	"os"

	"caucus/ml/picture"
	"caucus/ml/table"
	"caucus/node/api"
)

// A Test is a file of rows with their right answers, or a folder of pictures.
type Test struct {
	Path, Column, Sheet string
	IsKept              bool // by the node, so its pictures may go to members who join later
}

// Read reads a test for the node with this card. It also returns what people should know.
func (t Test) Read(ctx context.Context, c *api.Client, card api.Card) (test api.TestTable, notes []string, err error) {
	if card.IsPictures() {
		return testPictures(ctx, c, t.Path, t.Column, t.IsKept)
	}
	if picture.IsFolder(t.Path) && table.Parts(t.Path) == nil {
		return test, nil, ErrNoPictures
	}
	file, err := os.Open(t.Path)
	if err != nil {
		return test, nil, err
	}
	defer file.Close()
	test.Label = t.Column
	rows, err := table.Open(file, table.Layout{Sheet: t.Sheet})
	if err == nil {
		test.CSV, _, err = rows.Part(math.MaxInt, math.MaxInt) // all
	}
	if err != nil {
		return test, nil, fmt.Errorf("%s: %w", t.Path, err)
	}
	return test, rows.Notes(), nil
}

// What a browser can hold.
const pageBytes, pagePictures = 256 << 20, 2000

// Read returns the rows that File.Answer would ask about, for the page, which asks itself.
func Read(ctx context.Context, path string, card api.Card) (*api.File, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	unseen := Screen{Progress: func(string) func(float64) { return nil }}
	s := scoring{File: File{Data: path, Screen: unseen}, card: card, client: &api.Client{}}
	if err := s.read(ctx, file); err != nil {
		return nil, err
	}
	text, _, err := s.in.Part(math.MaxInt, pageBytes)
	if _, more, _ := s.in.Part(1, 1); err == nil && more > 0 || len(s.pictures) > pagePictures {
		return nil, api.NewProblem(http.StatusRequestEntityTooLarge, "this is too much for the page. Take a part, or a terminal: caucus consensus FILE --save OUT.csv")
	}
	pictures, notes := cells(ctx, s.client, s.pictures)
	return &api.File{CSV: text, Forms: s.forms, Mark: s.mark != "", Notes: append(s.summary.notes, notes...), Pictures: pictures}, err
}
