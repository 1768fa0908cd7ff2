package score

import (
	"context"
	"encoding/csv"
	"fmt"
	"os"
	"slices"
	"strings"

	"caucus/cmd/caucus/terminal"
	"caucus/ml"
	"caucus/ml/picture"
	"caucus/ml/table"
	"caucus/node/api"
)

// picturesAtOnce is how many pictures one question has: few enough for a progress bar, and for a slow network.
const picturesAtOnce = 16

// Cell returns a picture as a node gets it. A node on this machine gets a link. Another one gets only the pixels.
func Cell(ctx context.Context, c *api.Client, path string) (string, error) {
	if c.IsLocal {
		return picture.Link(path)
	}
	file, err := picture.ReadFile(path)
	if err != nil {
		return "", err
	}
	p, err := picture.Decode(ctx, file, true)
	return picture.Inline(p.Pixels), err
}

// cells returns the Cell of each file. That of a file which cannot be read is empty.
func cells(ctx context.Context, c *api.Client, files []picture.File) (cells, notes []string) {
	cells = make([]string, len(files))
	problems := picture.Each(len(files), nil, func(i int) error {
		cell, err := Cell(ctx, c, files[i].Path)
		if err == nil {
			cells[i] = cell
		}
		return err
	})
	return cells, picture.LeftOut(files, problems)
}

// TestTable returns the pictures of a folder or of a table with their right answers. column is as --label.
func TestTable(ctx context.Context, c *api.Client, path, column string) (test api.TestTable, err error) {
	var files []picture.File
	var notes, leftOut []string
	if picture.IsFolder(path) {
		files, notes, err = picture.Labelled(path, picture.Test)
	} else {
		files, err = listed(path, column)
	}
	if err != nil {
		return test, err
	}
	test.CSV = namesOf(files, true)
	test.Pictures, leftOut = cells(ctx, c, files)
	terminal.Notes(append(notes, leftOut...))
	return test, nil
}

// listed returns the pictures that a table names.
func listed(path, label string) ([]picture.File, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	rows, err := table.Open(file, table.Layout{Clean: true})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	files, _, err := picture.Listed(path, rows, picture.LabelColumn(rows.Names(), label))
	if files == nil && err == nil {
		err = fmt.Errorf("this team predicts from pictures, and %s names none that are beside it. Name a folder of pictures", path)
	}
	return files, err
}

// namesOf returns a table with the path of each picture, and perhaps its label.
func namesOf(files []picture.File, labelled bool) string {
	lines := [][]string{{ml.PictureColumn().Name, ml.PictureTarget}}
	for _, file := range files {
		if strings.IndexAny(file.Path, "=+-@") == 0 { // a spreadsheet would take it for a formula
			file.Path = "./" + file.Path
		}
		lines = append(lines, []string{file.Path, file.Label})
	}
	for i := 0; !labelled && i < len(lines); i++ {
		lines[i] = lines[i][:1]
	}
	var text strings.Builder
	_ = csv.NewWriter(&text).WriteAll(lines) // a Builder takes all
	return text.String()
}

// readPictures is read for a team of pictures. The rows are those of a table, or the names of the files.
func (s *scoring) readPictures() (err error) {
	s.progress = terminal.Progress("asking")
	var text []byte
	if !picture.IsFolder(s.Data) && !picture.HasEnding(s.Data) {
		if s.pictures, err = listed(s.Data, ""); err != nil {
			return err
		}
		if text, err = os.ReadFile(s.Data); err != nil {
			return err
		}
	} else {
		if s.pictures, err = picture.All(slices.Insert(s.More, 0, s.Data)...); err != nil {
			return err
		}
		text = []byte(namesOf(s.pictures, false))
	}
	if s.pictures == nil {
		return fmt.Errorf("there is no picture in %s", s.Data)
	}
	if s.in, err = table.Open(strings.NewReader(string(text)), table.Layout{Clean: true}); err == nil {
		s.forms = slices.Repeat([]table.Form{{Text: true}}, len(s.in.Header()))
	}
	return err
}

// nextPictures returns the pictures of the next rows.
func (s *scoring) nextPictures(ctx context.Context, from, rows int) []string {
	s.progress(float64(from+rows) / float64(len(s.pictures)))
	found, notes := cells(ctx, s.client, s.pictures[from:from+rows])
	s.summary.notes = append(s.summary.notes, notes...)
	return found
}
