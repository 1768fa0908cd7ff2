package picture

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	"runtime/debug"
	"slices"

	"golang.org/x/sync/semaphore"
)

// The limits of one picture.
const (
	MaxBytes        = 20 << 20
	maxPixels       = 65_000_000 // sensors of "64 MP" have a few more than that name says
	maxScans        = 32         // of a JPEG file. Each goes over all pixels; libjpeg writes 10, and 18 for CMYK
	strangersMemory = 250 << 20  // to decode it
)

// ErrTooLarge says that a file has more than MaxBytes.
var ErrTooLarge = fmt.Errorf("it has more than %d MB: save it smaller, or as JPEG", MaxBytes>>20)

// The owner's pictures are decoded together while they have maxPixels in all. Strangers have a queue of their own.
var (
	ownersPixels  = semaphore.NewWeighted(maxPixels)
	strangersTurn = semaphore.NewWeighted(1)
)

type strangerKey struct{}

// FromStranger marks a context. Its pictures are decoded one at a time and in little memory, and no others wait for them.
func FromStranger(ctx context.Context) context.Context {
	return context.WithValue(ctx, strangerKey{}, true)
}

// decode reads a picture, unless that would take too much time or memory. It waits while others are read.
func decode(ctx context.Context, file []byte, withPixels bool) (decoded, error) {
	pixels, memory, err := measure(file)
	if err != nil {
		return decoded{}, err
	}
	queue, weight := ownersPixels, pixels
	if ctx.Value(strangerKey{}) != nil {
		if memory > strangersMemory {
			return decoded{}, fmt.Errorf("reading it takes %d MB, and %d are the most without the password: save it smaller", memory>>20, strangersMemory>>20)
		}
		queue, weight = strangersTurn, 1
	}
	if err := queue.Acquire(ctx, weight); err != nil {
		return decoded{}, err
	}
	defer queue.Release(weight)
	if memory > strangersMemory/5 { // it must not lie beside the garbage of others, nor they beside its
		debug.FreeOSMemory()
		defer debug.FreeOSMemory()
	}
	return decodeNow(file, withPixels, ctx.Value(sampledKey{}) != nil)
}

// measure returns how many pixels a picture has, and how many bytes its decoder needs. It reads only headers.
func measure(file []byte) (pixels, memory int64, err error) {
	if len(file) > MaxBytes {
		return 0, 0, ErrTooLarge
	}
	if len(file) > 12 && string(file[4:8]) == "ftyp" {
		return 0, 0, errors.New("it is a HEIC or AVIF file: export it as JPEG. An iPhone takes JPEG with Settings > Camera > Formats > Most Compatible")
	}
	size, format, err := image.DecodeConfig(bytes.NewReader(file))
	pixels = int64(size.Width) * int64(size.Height)
	switch {
	case errors.Is(err, image.ErrFormat):
		return 0, 0, errors.New("it is no JPEG, PNG, GIF, WebP or BMP file: save it as one of these")
	case err != nil:
		return 0, 0, damaged(err)
	case pixels <= 0:
		return 0, 0, damaged("no pixels")
	case pixels > maxPixels:
		return 0, 0, fmt.Errorf("it has %d x %d pixels, and %d million are the most: save it smaller", size.Width, size.Height, maxPixels/1_000_000)
	case format == "jpeg" && count(file, startOfScan) > maxScans:
		return 0, 0, fmt.Errorf("it has %d scans, and %d are the most: save it as a JPEG that is not progressive", count(file, startOfScan), maxScans)
	}
	const margin = 32 // decoders work on whole blocks, and keep some rows twice
	padded := float64(size.Width+margin) * float64(size.Height+margin)
	return pixels, int64(padded * bytesPerPixel(file, format)), nil
}

// bytesPerPixel returns the most that the decoder of a format allocates for a file with a valid header.
func bytesPerPixel(file []byte, format string) float64 {
	switch format {
	case "jpeg":
		return jpegBytesPerPixel(file)
	case "png":
		const bitDepth, interlaced = 24, 28 // places in the header. An interlaced picture is there twice
		return float64(4 * max(1, file[bitDepth]/8) * (1 + file[interlaced]))
	case "webp":
		return 8
	}
	return 4
}

// jpegBytesPerPixel returns 1.5 for a usual photo, whose two colour channels have half its width and height.
func jpegBytesPerPixel(file []byte) (need float64) {
	const firstChannel, channelSize = 10, 3 // in a frame. A channel is its name, its blocks across and down, and a table
	for marker, frame := range segments(file) {
		if marker < firstFrame || marker > progressiveFrame {
			continue
		}
		blocks := func(channel []byte) float64 { return float64(channel[1]>>4) * float64(channel[1]&0xf) }
		for channel := range slices.Chunk(frame[firstChannel:], channelSize) {
			need += blocks(channel) / blocks(frame[firstChannel:])
		}
		if marker == progressiveFrame {
			need *= 5 // it keeps a coefficient of four bytes for each sample
		}
		if frame[firstChannel] == 'R' || count(file, adobeApp) > 0 {
			need += 4 // it may be RGB or CMYK, which are copied
		}
		break
	}
	return need
}
