package batch

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"slices"
	"strings"

	"caucus/ml/picture"
	"caucus/ml/table"
	"caucus/node/api"
)

// picturesAtOnce is how many pictures one question has: few enough for a progress bar, and for a slow network.
const picturesAtOnce = 16

// ErrNoPictures says that the team predicts from a table.
var ErrNoPictures = errors.New("the team predicts from a table. For pictures, start a node with a folder: caucus serve photos/")

// cells returns each picture as the node gets it. One that cannot be read is empty.
func cells(ctx context.Context, c *api.Client, files []picture.File) (cells, notes []string) {
	return picture.Each(files, nil, func(path string) (string, error) { return picture.Cell(ctx, path, c.IsLocal) })
}

// testPictures returns the pictures of a folder or of a table with their right answers.
func testPictures(ctx context.Context, c *api.Client, path, column string, areKept bool) (test api.TestTable, notes []string, err error) {
	var files []picture.File
	var leftOut []string
	if picture.IsFolder(path) {
		files, notes, err = picture.Labelled(path, picture.Test)
	} else {
		test.Here = !areKept && asksNobody(ctx, c)
		files, err = listed(path, column, test.Here)
		files, notes = picture.WithLabel(files)
	}
	if err != nil {
		return test, nil, err
	}
	test.CSV = picture.Names(files, 2)
	test.Pictures, leftOut = cells(ctx, c, files)
	return test, append(notes, leftOut...), nil
}

// asksNobody reports whether a node is on this machine, and has --here or no teammates.
func asksNobody(ctx context.Context, c *api.Client) bool {
	if !c.IsLocal {
		return false
	}
	card, _ := c.Card(ctx) // an error comes again with the question
	team, _ := c.Members(ctx)
	return card.Here || card.Asks == "" && len(team.Members) == 1
}

// listed returns the pictures that a table names. Unless they stay here, they must be in its folder.
func listed(path, label string, stayHere bool) ([]picture.File, error) {
	files, err := picture.Listed(path, label, nil)
	if files == nil && err == nil {
		err = errors.New("the team predicts from pictures, and this table names none that are beside it. Name a folder of pictures")
	}
	if err != nil || stayHere {
		return files, err
	}
	return files, picture.CheckInside(path, files)
}

// readPictures is as read, for a team of pictures. The rows are those of a table, or the names of the files.
func (s *scoring) readPictures(ctx context.Context, file *os.File) (err error) {
	var rows io.Reader = file
	if picture.IsFolder(s.Data) || picture.HasEnding(s.Data) {
		s.pictures, err = picture.All(s.Data)
		rows = strings.NewReader(picture.Names(s.pictures, 1))
		if s.sample != nil {
			s.sample.folder = s.pictures
		}
	} else {
		s.options.Here = s.options.Here || asksNobody(ctx, s.client) // also if somebody joins meanwhile
		s.pictures, err = listed(s.Data, "", s.options.Here && s.client.IsLocal)
		if s.sample != nil && err == nil {
			s.sample.asked, _ = openExcerpt(s.Data, s.Layout) // it was read just now
		}
	}
	if s.pictures == nil || err != nil {
		return cmp.Or(err, errors.New("there is no picture in it"))
	}
	if s.in, err = table.Open(rows, table.Layout{Clean: true}); err == nil {
		s.forms, s.progress = slices.Repeat([]table.Form{{Text: true}}, len(s.in.Header())), s.Progress("asking")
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
