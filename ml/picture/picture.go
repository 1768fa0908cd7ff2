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
	"os"

	_ "golang.org/x/image/bmp"
	"golang.org/x/image/draw"
	_ "golang.org/x/image/webp"
)

// maxSide limits the pixels that are passed on.
const maxSide = 1024

// decoded is what is left of a file.
type decoded struct {
	look   []float64
	pixels []byte // a JPEG or PNG file without tags; nil unless it was asked for
}

// readFile reads a file, unless it is too large for a picture.
func readFile(path string) ([]byte, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return nil, errors.Unwrap(err) // the caller names the file
	case !info.Mode().IsRegular():
		return nil, errors.New("it is no ordinary file")
	case info.Size() > MaxBytes:
		return nil, ErrTooLarge
	}
	return os.ReadFile(path)
}

// Look returns the look of a file.
func Look(path string) ([]float64, error) {
	file, err := readFile(path)
	if err != nil {
		return nil, err
	}
	p, err := decode(context.Background(), file, false)
	return p.look, err
}

func damaged(reason any) error {
	return fmt.Errorf("it is damaged, or of a rare kind (%v): save it again as JPEG or PNG", reason)
}

func decodeNow(file []byte, withPixels bool) (p decoded, err error) {
	defer func() {
		if reason := recover(); reason != nil { // a mistake in a decoder must not stop the node
			err = damaged(reason)
		}
	}()
	source, format, err := image.Decode(bytes.NewReader(file))
	if err != nil {
		return p, damaged(err)
	}
	if format == "webp" {
		widenRange(source)
	}
	orientation := orientationOf(file, format)
	p.look = lookOf(turn(resize(source, lookSide, lookSide, 2), orientation))
	if withPixels {
		p.pixels, err = clean(file, format, source, orientation)
	}
	return p, err
}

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
		result = turn(resize(source, max(size.X, 1), max(size.Y, 1), 1), orientation)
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
