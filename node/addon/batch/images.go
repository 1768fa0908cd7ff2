package batch

import (
	"cmp"
	"context"
	"errors"
	"io"
	"strings"

	"caucus/ml/images"
	"caucus/node/api"
	"caucus/node/note"
)

// imagesPerRequest is small enough for a smooth progress bar and for a slow network.
const imagesPerRequest = 16

// ErrImagesUnsupported is returned if the input is images, but the team predicts from a table.
var ErrImagesUnsupported = errors.New("the team uses tabular data. To classify images, start a node with a folder: caucus serve photos/")

// imageCells encodes each image for a request (see images.Cell). An unreadable one gets an empty cell and a note.
func imageCells(ctx context.Context, files []images.File, areLinked bool) (cells, notes []string) {
	return images.Each(files, nil, func(path string) (string, error) { return images.Cell(ctx, path, areLinked) })
}

// testImages reads a labelled test set of images from a folder, or from a table that lists them.
func testImages(ctx context.Context, c *api.Client, path, column string, persisted bool) (test api.TestTable, notes []string, err error) {
	var files []images.File
	var leftOut []string
	if images.IsFolder(path) {
		files, notes, err = images.Labelled(path, images.Test)
	} else {
		test.Here = !persisted && staysLocal(ctx, c)
		files, err = listed(path, column, test.Here)
		files, notes = images.WithLabel(files)
	}
	if err != nil {
		return test, nil, err
	}
	test.CSV = images.Names(files, 2)
	test.Pictures, leftOut = imageCells(ctx, files, c.IsLocal)
	return test, append(notes, leftOut...), nil
}

// staysLocal reports whether images sent to the node stay on this machine. They do if the node runs on this machine, and
// either has --here, or has neither teammates nor a remote model server.
func staysLocal(ctx context.Context, c *api.Client) bool {
	if !c.IsLocal {
		return false
	}
	card, _ := c.Card(ctx) // ignore errors: the prediction request will report them
	team, _ := c.Members(ctx)
	return card.Here || card.Asks == "" && len(team.Members) == 1
}

// listed returns the image files named in the table at path. Unless stayHere is set, they may be sent to other machines,
// so files outside the table's folder are refused.
func listed(path, label string, stayHere bool) ([]images.File, error) {
	files, err := images.ReadFileList(path, label, nil)
	if files == nil && err == nil {
		err = errors.New("the team classifies images, but this table names no image files next to it. Name a folder of images")
	}
	if err != nil || stayHere {
		return files, err
	}
	return files, images.CheckInside(path, files)
}

// An imageSource has one image for each row of a source, if the team predicts from images.
type imageSource struct {
	areLinked    bool                     // the node is on this machine, so a request may refer to the files
	stayHere     bool                     // no image leaves this machine, so a list may name any file
	shortenNames func(text string) string // removes a temporary folder from the images' paths; may be nil

	files    []images.File
	progress func(part float64)
}

// find sets s.files, and returns the table that has a row for each. For a folder, the rows are the file names.
func (s *imageSource) find(in *openedFile) (rows io.Reader, err error) {
	if in.isImages() {
		s.files, err = images.All(in.path)
		names := images.Names(s.files, 1)
		if s.shortenNames != nil {
			names = s.shortenNames(names)
		}
		rows = strings.NewReader(names)
	} else {
		s.files, err = listed(in.path, "", s.stayHere)
		rows = in.file
	}
	if s.files == nil || err != nil {
		return nil, cmp.Or(err, errors.New("it contains no image"))
	}
	return rows, nil
}

// encode returns the cells of s.files[from:to] for a request, and advances the progress bar.
func (s *imageSource) encode(ctx context.Context, from, to int) ([]string, note.List) {
	s.progress(float64(to) / float64(len(s.files)))
	cells, notes := imageCells(ctx, s.files[from:to], s.areLinked)
	return cells, note.Warnings(notes...)
}

// HasImages reports whether path is a folder with images.
func HasImages(path string) bool {
	files, _ := images.All(path)
	return images.IsFolder(path) && files != nil
}
