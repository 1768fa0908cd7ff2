package picture

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"image"
	"image/jpeg"
	"net/http"
	"path/filepath"
	"strings"

	"caucus/ml"
)

// In a row, a picture is a text:
//
//	data:image/png;base64,iVBOR...     the file itself. What comes before the comma may be left out
//	file:SHA256:/home/ana/rose.jpg     a link to a file on the machine of the node
//
// A link opens only a file with that checksum. So it gives nobody a picture that they did not have.
const linkPrefix = "file:"

// Inline returns the cell that holds a file.
func Inline(file []byte) string {
	return "data:" + http.DetectContentType(file) + ";base64," + base64.StdEncoding.EncodeToString(file)
}

// Cell returns the cell of a file. A node on this machine gets a link. Another one gets only the pixels.
func Cell(ctx context.Context, path string, isLocal bool) (string, error) {
	file, err := readFile(path)
	if err != nil {
		return "", err
	}
	path, _ = filepath.Abs(path) // it could be read, so there is a working directory
	link := fmt.Sprintf("%s%x:%s", linkPrefix, sha256.Sum256(file), path)
	if isLocal {
		return link, nil
	}
	return Pixels(ctx, link)
}

// Pixels returns a cell that may leave this machine. A link becomes the pixels of its file.
func Pixels(ctx context.Context, cell string) (string, error) {
	if !IsLink(cell) {
		return cell, nil
	}
	return Shrink(ctx, cell)
}

// Shrink returns a cell with the pixels of any other: upright, small and without tags.
func Shrink(ctx context.Context, cell string) (string, error) {
	p, err := open(ctx, cell, true)
	if err != nil {
		return "", err
	}
	return Inline(p.pixels), nil
}

type sampledKey struct{}

// For returns a context in which looks are made as a model has learnt them. Release 0.5.0 did not average the pixels
// of a large picture, so its models may know labels by a grain that the mean lacks.
func For(ctx context.Context, model ml.Card) context.Context {
	if len(model.Columns) == lookSize && !model.Columns[0].Averaged {
		return context.WithValue(ctx, sampledKey{}, true)
	}
	return ctx
}

// Row returns the look of a picture, and behind it its cell: the link, or the pixels if they are needed.
// If the picture cannot be read, all values are unknown.
func Row(ctx context.Context, cell string, withPixels bool) (ml.Row, error) {
	row := make(ml.Row, lookSize+1)
	p, err := open(ctx, cell, withPixels && !IsLink(cell))
	if err != nil {
		return row, err
	}
	for j, x := range p.look {
		row[j] = ml.Number(x)
	}
	if IsLink(cell) {
		row[lookSize] = ml.Text(cell)
	} else if withPixels {
		row[lookSize] = ml.Text(Inline(p.pixels))
	}
	return row, nil
}

// Sample returns a made-up picture of one colour, with which a model can be tried.
func Sample() ml.Value {
	var file bytes.Buffer
	_ = jpeg.Encode(&file, image.NewYCbCr(image.Rect(0, 0, 64, 64), image.YCbCrSubsampleRatio420), nil) // a Buffer takes all
	return ml.Text(Inline(file.Bytes()))
}

// IsLink reports whether a cell is a link.
func IsLink(cell string) bool { return strings.HasPrefix(cell, linkPrefix) }

// Content returns the file that a cell holds. It follows no link.
func Content(cell string) ([]byte, error) {
	file, err := base64.StdEncoding.DecodeString(cell[strings.IndexByte(cell, ',')+1:])
	if err != nil || len(file) == 0 {
		return nil, fmt.Errorf("%.40q is no picture: send the file itself, or its content in base64", cell)
	}
	return file, nil
}

// open reads the picture that a cell holds, or links to.
func open(ctx context.Context, cell string, withPixels bool) (decoded, error) {
	if !IsLink(cell) {
		file, err := Content(cell)
		if err != nil {
			return decoded{}, err
		}
		return decode(ctx, file, withPixels)
	}
	sum, path, _ := strings.Cut(strings.TrimPrefix(cell, linkPrefix), ":")
	file, err := readFile(path)
	if err != nil || fmt.Sprintf("%x", sha256.Sum256(file)) != sum {
		return decoded{}, errors.New("its file was moved or changed")
	}
	return decode(ctx, file, withPixels)
}
