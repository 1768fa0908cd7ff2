package rows

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"caucus/ml"
	"caucus/ml/picture"
)

// MostPictures is how many pictures are asked at once. Their pixels are in memory together.
const MostPictures = 32

// pictureNames are the columns of a question about pictures: the look, and last the file.
var pictureNames = sync.OnceValue(func() Names {
	return NewNames(ml.Names(append(picture.LookColumns(), ml.PictureColumn())))
})

// OfPictures makes a row of each cell, and returns why some cannot be read. All values of these are unknown.
// A link stays one until a member needs the pixels. Other pictures keep theirs, cleaned, if withPixels is true.
func OfPictures(ctx context.Context, cells []string, withPixels bool) (Rows, []error) {
	r := Rows{Names: pictureNames(), Values: make([]ml.Row, len(cells))}
	return r, picture.Each(len(cells), nil, func(i int) error {
		row, isLink := make(ml.Row, len(r.List)), picture.IsLink(cells[i])
		r.Values[i] = row
		p, err := picture.Open(ctx, cells[i], withPixels && !isLink)
		if err != nil {
			return err
		}
		for j, x := range p.Look {
			row[j] = ml.Number(x)
		}
		if isLink {
			row[len(p.Look)] = ml.Text(cells[i])
		} else if withPixels {
			row[len(p.Look)] = ml.Text(picture.Inline(p.Pixels))
		}
		return nil
	})
}

// ArePictures reports whether OfPictures has made the rows.
func (r Rows) ArePictures() bool { return len(r.List) > 0 && r.List[0] == ml.FirstOfLook }

// WithoutPixels returns rows that may be kept: of a picture, only its look and its link.
func (r Rows) WithoutPixels() Rows {
	if !r.ArePictures() {
		return r
	}
	r.Values = ml.CloneRows(r.Values)
	for _, row := range r.Values {
		if last := len(row) - 1; !picture.IsLink(row[last].String()) {
			row[last] = ml.Value{}
		}
	}
	return r
}

var errNoPictures = errors.New("this team predicts from pictures, and each row needs one. In a terminal, name a folder: caucus consensus photos/")

// takePictures puts the next pictures of the table in the place of the values of a part.
func (t *Table) takePictures(p *Part) error {
	if len(t.Pictures) < p.Len() {
		return errNoPictures
	}
	cells := t.Pictures[:p.Len()]
	t.Pictures = t.Pictures[p.Len():]
	var problems []error
	p.Rows, problems = OfPictures(context.Background(), cells, true)
	for i, err := range problems {
		if err == nil {
			continue
		}
		if p.Right[i] = ""; cells[i] != "" && len(t.Notes) < mostLeftOut {
			name := p.Cells[i][max(0, slices.IndexFunc(p.Cells[i], picture.HasEnding))]
			t.Notes = append(t.Notes, fmt.Sprintf("%.200s is left out: %v", cmp.Or(name, "a picture"), err))
		}
	}
	return nil
}

const mostLeftOut = 10 // pictures that notes name
