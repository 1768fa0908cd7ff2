// Package picture reads pictures and makes rows of them. It knows nothing of teams.
//
//	file ──> limits ──> upright ─┬─> its look: 219 numbers, from which models learn as from any row
//	                             └─> its pixels: at most 1,024 a side and no tags, for models that take the file
package picture

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	_ "image/gif" // image.Decode knows the formats that are imported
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

// maxSide limits the pixels that are passed on.
const maxSide = 1024

// decoded is what is left of a file.
type decoded struct {
	look   []float64
	small  *image.RGBA // of which it is made
	pixels []byte      // a JPEG or PNG file without tags; nil unless it was asked for
}

// IsFile reports whether something is no folder, pipe, socket or device. Unlike IsRegular, it holds for the files
// of OneDrive, which Go calls irregular.
func IsFile(info fs.FileInfo) bool { return info.Mode().Type()&^fs.ModeIrregular == 0 }

// readFile reads a file, unless it is too large for a picture.
func readFile(path string) ([]byte, error) {
	info, err := fs.Stat(within(path))
	switch {
	case err != nil:
		return nil, errors.Unwrap(err) // the caller names the file
	case !IsFile(info):
		return nil, errors.New("it is no ordinary file")
	case uint64(info.Size()) > MaxBytes:
		return nil, ErrTooLarge
	}
	return fs.ReadFile(within(path))
}

// Read returns the likeness of a file.
func Read(path string) (*Likeness, error) {
	file, err := readFile(path)
	if err != nil {
		return nil, err
	}
	p, err := decode(context.Background(), file, false)
	if err != nil {
		return nil, err
	}
	return &Likeness{p.look, ringsOf(p.small)}, nil
}

func damaged(reason any) error {
	return fmt.Errorf("it is damaged, or of a rare kind (%v): save it again as JPEG or PNG", reason)
}

func decodeNow(file []byte, withPixels, sampled bool) (p decoded, err error) {
	defer func() {
		if reason := recover(); reason != nil { // a mistake in a decoder must not stop the node
			err = damaged(reason)
		}
	}()
	source, format, err := image.Decode(completed(file))
	switch {
	case err == nil:
	case format == "webp" && string(file[12:16]) == "VP8X" && file[20]&2 != 0:
		return p, errors.New("it is an animated WebP file: save one frame as JPEG or PNG")
	case format == "jpeg" && count(file, progressiveFrame) > 0 && count(file, restartInterval) > 0:
		return p, errors.New("it is a progressive JPEG file with restart markers: save it as one that is not progressive")
	default:
		return p, damaged(err)
	}
	if format == "webp" {
		widenRange(source)
	}
	orientation := orientationOf(file, format)
	p.small = turn(resize(source, lookSide, lookSide, 2, sampled), orientation)
	p.look = lookOf(p.small)
	if withPixels {
		p.pixels, err = clean(file, format, source, orientation)
	}
	return p, err
}

// completed adds what a JPEG file may lack: webcams leave out the standard Huffman tables, and some panoramas the end.
// Its own tables and its own end count, if it has them.
func completed(file []byte) io.Reader {
	if file[0] != 0xff {
		return bytes.NewReader(file)
	}
	return io.MultiReader(bytes.NewReader(standardStart()), bytes.NewReader(file[2:]), bytes.NewReader([]byte{0xff, endOfImage}))
}

// standardStart is the first marker of a JPEG file, and the standard Huffman tables as package jpeg writes them.
var standardStart = sync.OnceValue(func() []byte {
	file, _ := Content(Sample().String())
	at := bytes.Index(file, []byte{0xff, huffmanTables})
	return slices.Concat(file[:2], file[at:bytes.Index(file, []byte{0xff, startOfScan})])
})

// clean returns a file that has nothing but pixels. Those of a small and upright picture stay exactly as they are.
func clean(file []byte, format string, source image.Image, orientation int) ([]byte, error) {
	size := source.Bounds().Size()
	long := max(size.X, size.Y)
	stays := long <= maxSide && orientation == upright
	if stays && format == "jpeg" {
		return withoutTags(file), nil
	}
	if long > maxSide {
		size = size.Mul(maxSide).Div(long)
	}
	result := source
	if _, isLossy := source.(*image.YCbCr); !stays || isLossy {
		result = turn(resize(source, max(size.X, 1), max(size.Y, 1), 1, false), orientation)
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
