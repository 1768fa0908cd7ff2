package batch

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"slices"
	"strings"

	"caucus/ml/images"
	"caucus/ml/table"
	"caucus/ml/tablefile"
	"caucus/node/api"
	"caucus/node/note"
)

// imagesPerRequest is small enough for a smooth progress bar and for a slow network.
const imagesPerRequest = 16

// ErrImagesUnsupported is returned if the input is images, but the team predicts from a table.
var ErrImagesUnsupported = errors.New("the team uses tabular data. To classify images, start a node with a folder: caucus serve photos/")

// imageCells encodes each image for a request (see images.Cell). An unreadable one gets an empty cell and a note.
func imageCells(ctx context.Context, c *api.Client, files []images.File) (cells, notes []string) {
	return images.Each(files, nil, func(path string) (string, error) { return images.Cell(ctx, path, c.IsLocal) })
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
	test.Pictures, leftOut = imageCells(ctx, c, files)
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

// openImages is openInput for a team that predicts from images. For a folder, the input rows are the file names.
func (j *job) openImages(ctx context.Context, file *os.File) (err error) {
	var rows io.Reader = file
	if images.IsFolder(j.Data) || images.HasExtension(j.Data) {
		j.images, err = images.All(j.Data)
		names := images.Names(j.images, 1)
		if j.shortenNames != nil {
			names = j.shortenNames(names)
		}
		rows = strings.NewReader(names)
		if j.sample != nil {
			j.sample.folder = j.images
		}
	} else {
		j.options.Here = j.options.Here || staysLocal(ctx, j.client) // keep the images here even if a member joins during the run
		j.images, err = listed(j.Data, "", j.options.Here && j.client.IsLocal)
		if j.sample != nil && err == nil {
			j.sample.input, _ = openExcerpt(j.Data, j.Layout) // ignore the error: listed has just read this file
		}
	}
	if j.images == nil || err != nil {
		return cmp.Or(err, errors.New("it contains no image"))
	}
	if j.in, err = tablefile.Open(rows, tablefile.Layout{Clean: true}); err == nil {
		j.forms, j.progress = slices.Repeat([]table.Form{{Text: true}}, len(j.in.Header())), j.Progress("asking")
	}
	return err
}

// nextImages encodes the images of the next request, j.images[from:from+rows], and advances the progress bar.
func (j *job) nextImages(ctx context.Context, from, rows int) []string {
	j.progress(float64(from+rows) / float64(len(j.images)))
	found, notes := imageCells(ctx, j.client, j.images[from:from+rows])
	j.summary.notes = append(j.summary.notes, note.Warnings(notes...)...)
	return found
}

// HasImages reports whether path is a folder with images.
func HasImages(path string) bool {
	files, _ := images.All(path)
	return images.IsFolder(path) && files != nil
}
