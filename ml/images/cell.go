package images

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

// A row stores an image as a text cell, either inline or as a link:
//
//	data:image/png;base64,iVBOR...     the file itself; the part before the comma is optional
//	file:SHA256:/home/ana/rose.jpg     a link to a file on the machine of the node
//
// A link works only if the file has that hash, so callers cannot use it to read an image that they do not already have.
const linkPrefix = "file:"

// Inline encodes an image file as a data: URL, for use as a cell in a row.
func Inline(file []byte) string {
	return "data:" + http.DetectContentType(file) + ";base64," + base64.StdEncoding.EncodeToString(file)
}

// Cell encodes the image at path as a table cell. A node on this machine gets a link to the file; a remote node gets the
// image itself, downscaled and without metadata.
func Cell(ctx context.Context, path string, isLocal bool) (string, error) {
	file, err := readFile(path)
	if err != nil {
		return "", err
	}
	path, _ = filepath.Abs(path) // cannot fail: the file was just read, so the working directory exists
	link := fmt.Sprintf("%s%x:%s", linkPrefix, sha256.Sum256(file), path)
	if isLocal {
		return link, nil
	}
	return Pixels(ctx, link)
}

// Pixels returns a cell that can be sent to another machine. It replaces a link with a sanitized inline copy (see Shrink).
func Pixels(ctx context.Context, cell string) (string, error) {
	if !IsLink(cell) {
		return cell, nil
	}
	return Shrink(ctx, cell)
}

// Shrink returns the image in cell as an inline cell: upright, at most maxSide pixels a side, and without metadata.
func Shrink(ctx context.Context, cell string) (string, error) {
	p, err := open(ctx, cell, true)
	if err != nil {
		return "", err
	}
	return Inline(p.pixels), nil
}

type sampledKey struct{}

// WithEmbeddingOf returns a context that makes Embed compute embeddings as they were computed for model's training
// images. A model without Column.Averaged was trained on images that were shrunk by skipping pixels, so it may rely on
// fine texture that averaging would remove.
func WithEmbeddingOf(ctx context.Context, model ml.Card) context.Context {
	if len(model.Columns) == embeddingSize && !model.Columns[0].Averaged {
		return context.WithValue(ctx, sampledKey{}, true)
	}
	return ctx
}

// Embed converts an image cell to a model's input: the embedding, plus one last value for the image itself. For a link,
// that value is the link. For an inline image, it is a downscaled copy if withPixels is set, and otherwise missing. On
// error, all values are missing.
func Embed(ctx context.Context, cell string, withPixels bool) (ml.Row, error) {
	row := make(ml.Row, embeddingSize+1)
	p, err := open(ctx, cell, withPixels && !IsLink(cell))
	if err != nil {
		return row, err
	}
	for j, x := range p.embedding {
		row[j] = ml.Number(x)
	}
	if IsLink(cell) {
		row[embeddingSize] = ml.Text(cell)
	} else if withPixels {
		row[embeddingSize] = ml.Text(Inline(p.pixels))
	}
	return row, nil
}

// Sample returns a synthetic single-colour image for probing a model.
func Sample() ml.Value {
	var file bytes.Buffer
	_ = jpeg.Encode(&file, image.NewYCbCr(image.Rect(0, 0, 64, 64), image.YCbCrSubsampleRatio420), nil) // cannot fail on a Buffer
	return ml.Text(Inline(file.Bytes()))
}

// IsLink reports whether a cell refers to a local file instead of holding the image inline.
func IsLink(cell string) bool { return strings.HasPrefix(cell, linkPrefix) }

// Content returns the bytes of the image file in an inline cell. It does not follow links.
func Content(cell string) ([]byte, error) {
	file, err := base64.StdEncoding.DecodeString(cell[strings.IndexByte(cell, ',')+1:])
	if err != nil || len(file) == 0 {
		return nil, fmt.Errorf("%.40q is not an image: send the file itself, or its content in base64", cell)
	}
	return file, nil
}

// open reads the image that a cell holds, or links to.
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
