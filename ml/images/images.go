// Package images finds and decodes image files, and turns them into rows for models. It does not depend on teams.
//
//	file ──> limits ──> upright ─┬─> embedding: 219 numbers, which models use like any other row
//	                             └─> sanitized copy: at most 1,024 pixels a side, no metadata, for models that take files
package images

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	_ "image/gif" // registers the format with image.Decode
	"image/jpeg"
	"image/png"
	"io"
	"io/fs"
	"slices"
	"sync"

	_ "golang.org/x/image/bmp"
	"golang.org/x/image/draw"
	_ "golang.org/x/image/webp"
)

// maxSide is the maximum width and height, in pixels, of an image that is sent to a model or another node.
const maxSide = 1024

// decoded is the result of decoding an image file.
type decoded struct {
	embedding []float64
	thumbnail *image.RGBA // the thumbnail that the embedding is computed from
	pixels    []byte      // a JPEG or PNG file without metadata; nil unless requested
}

// IsFile reports whether info describes a file, and not a folder, pipe, socket or device. Unlike IsRegular, it accepts
// OneDrive files, which Go marks as irregular.
func IsFile(info fs.FileInfo) bool { return info.Mode().Type()&^fs.ModeIrregular == 0 }

// readFile reads a file, unless it is too large for an image.
func readFile(path string) ([]byte, error) {
	info, err := fs.Stat(resolve(path))
	switch {
	case err != nil:
		return nil, errors.Unwrap(err) // strip the path, which the caller adds to the message
	case !IsFile(info):
		return nil, errors.New("it is not a regular file")
	case uint64(info.Size()) > MaxBytes:
		return nil, ErrTooLarge
	}
	return fs.ReadFile(resolve(path))
}

// Read decodes the image at path and returns its descriptor.
func Read(path string) (*Descriptor, error) {
	file, err := readFile(path)
	if err != nil {
		return nil, err
	}
	p, err := decode(context.Background(), file, false)
	if err != nil {
		return nil, err
	}
	return &Descriptor{p.embedding, ringsOf(p.thumbnail)}, nil
}

func damaged(reason any) error {
	return fmt.Errorf("it is damaged, or in an unsupported format (%v): save it again as JPEG or PNG", reason)
}

func decodeNow(file []byte, withPixels, sampled bool) (p decoded, err error) {
	defer func() {
		if reason := recover(); reason != nil { // a panic in a decoder must not crash the node
			err = damaged(reason)
		}
	}()
	source, format, err := image.Decode(repairJPEG(file))
	switch {
	case err == nil:
	case format == "webp" && string(file[12:16]) == "VP8X" && file[20]&2 != 0:
		return p, errors.New("it is an animated WebP file: save one frame as JPEG or PNG")
	case format == "jpeg" && countSegments(file, progressiveFrame) > 0 && countSegments(file, restartInterval) > 0:
		return p, errors.New("it is a progressive JPEG file with restart markers: save it as a non-progressive JPEG")
	default:
		return p, damaged(err)
	}
	if format == "webp" {
		widenRange(source)
	}
	orientation := orientationOf(file, format)
	p.thumbnail = makeUpright(resize(source, thumbSide, thumbSide, 2, sampled), orientation)
	p.embedding = embed(p.thumbnail)
	if withPixels {
		p.pixels, err = sanitize(file, format, source, orientation)
	}
	return p, err
}

// repairJPEG adds what some JPEG files lack: webcams omit the standard Huffman tables, and some panoramas the end marker.
// The file's own tables and end marker take precedence. Other formats pass through unchanged.
func repairJPEG(file []byte) io.Reader {
	if file[0] != 0xff {
		return bytes.NewReader(file)
	}
	return io.MultiReader(bytes.NewReader(standardStart()), bytes.NewReader(file[2:]), bytes.NewReader([]byte{0xff, endOfImage}))
}

// standardStart returns JPEG's start marker and the standard Huffman tables, cut from a file that package jpeg has written.
var standardStart = sync.OnceValue(func() []byte {
	file, _ := Content(Sample().String())
	at := bytes.Index(file, []byte{0xff, huffmanTables})
	return slices.Concat(file[:2], file[at:bytes.Index(file, []byte{0xff, startOfScan})])
})

// sanitize returns the image upright, within maxSide and without metadata. It resamples only if it has to.
func sanitize(file []byte, format string, source image.Image, orientation int) ([]byte, error) {
	size := source.Bounds().Size()
	long := max(size.X, size.Y)
	stays := long <= maxSide && orientation == upright
	if stays && format == "jpeg" {
		return stripMetadata(file), nil
	}
	if long > maxSide {
		size = size.Mul(maxSide).Div(long)
	}
	result := source
	if _, isLossy := source.(*image.YCbCr); !stays || isLossy {
		result = makeUpright(resize(source, max(size.X, 1), max(size.Y, 1), 1, false), orientation)
	}
	if _, isGray := source.(*image.Gray); isGray { // a model may expect one channel
		gray := image.NewGray(result.Bounds())
		draw.Draw(gray, gray.Rect, result, gray.Rect.Min, draw.Src)
		result = gray
	}
	var out bytes.Buffer
	if format == "jpeg" {
		err := jpeg.Encode(&out, result, &jpeg.Options{Quality: 92})
		return out.Bytes(), err
	}
	err := (&png.Encoder{CompressionLevel: png.BestSpeed}).Encode(&out, result)
	return out.Bytes(), err
}
