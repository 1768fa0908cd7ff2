package input

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"caucus/ml"
	"caucus/ml/images"
	"caucus/ml/table"
)

// MaxImages limits the images in one round, since all their pixels are in memory at once.
const MaxImages = 32

// imageNames are the columns of a request with images: the embedding, followed by the file.
var imageNames = sync.OnceValue(func() Names {
	return NewNames(ml.Names(append(images.EmbeddingColumns(), ml.ImageColumn())))
})

// FromImages turns images (links or inline data) into rows of embeddings, in parallel. It returns an error or nil for
// each.
func FromImages(ctx context.Context, cells []string, withPixels bool) (Rows, []error) {
	r, problems := Rows{Names: imageNames(), Values: make([]ml.Row, len(cells))}, make([]error, len(cells))
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i, cell := range cells {
		group.Go(func() error {
			r.Values[i], problems[i] = images.Embed(ctx, cell, withPixels)
			return nil
		})
	}
	_ = group.Wait() // the errors are in problems
	return r, problems
}

// AreImages reports whether the rows come from FromImages.
func (r Rows) AreImages() bool { return len(r.List) > 0 && r.List[0] == ml.FirstEmbeddingColumn }

// WithoutPixels returns the rows in a form that may be stored: an image keeps only its embedding and its link.
func (r Rows) WithoutPixels() Rows {
	if !r.AreImages() {
		return r
	}
	r.Values = ml.CloneRows(r.Values)
	for _, row := range r.Values {
		if last := len(row) - 1; !images.IsLink(row[last].String()) {
			row[last] = ml.Value{}
		}
	}
	return r
}

var errNoImages = errors.New("this team classifies images, and each row needs one. In a terminal, name a folder: caucus consensus photos/")

// takeImages replaces the rows of p with the table's next images.
func (t *TableReader) takeImages(p *Chunk) error {
	if len(t.Images) < p.Len() {
		return errNoImages
	}
	cells := t.Images[:p.Len()]
	t.Images = t.Images[p.Len():]
	var problems []error
	p.Rows, problems = FromImages(images.WithEmbeddingOf(context.Background(), t.own), cells, true)
	p.IsList = true
	for i, err := range problems {
		if err == nil {
			continue
		}
		p.Unreadable++
		if p.Truth[i] = ""; cells[i] != "" && len(t.Notes) < maxImageNotes {
			row := table.AppendFormatted(nil, p.Cells[i])
			name := row[max(0, slices.IndexFunc(row, images.HasExtension))]
			t.Notes = append(t.Notes, fmt.Sprintf("%.200s is skipped: %v", cmp.Or(name, "an image"), err))
		}
	}
	return nil
}

const maxImageNotes = 10 // limit on the notes about unreadable images
