package images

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

// Resource limits for decoding one image.
const (
	MaxBytes        = 20 << 20
	maxPixels       = 65_000_000 // "64 MP" sensors have slightly more than 64 million
	maxScans        = 32         // limits decoding time: each JPEG scan visits all pixels; libjpeg writes 10 scans, or 18 for CMYK
	untrustedMemory = 250 << 20  // decoder memory, in bytes, for a client without the password
)

// ErrTooLarge says that a file has more than MaxBytes.
var ErrTooLarge = fmt.Errorf("it is larger than %d MB: downscale it, or save it as JPEG", MaxBytes>>20)

// Pictures are decoded concurrently, up to maxPixels in total. Those from clients without the password (see Untrusted) wait
// in a separate queue, one at a time.
var (
	trustedSem   = semaphore.NewWeighted(maxPixels)
	untrustedSem = semaphore.NewWeighted(1)
)

type untrustedKey struct{}

// Untrusted marks ctx as a request from a client without the password. Such images are decoded one at a time with a
// memory limit, and never block trusted requests.
func Untrusted(ctx context.Context) context.Context {
	return context.WithValue(ctx, untrustedKey{}, true)
}

// decode checks an image against the resource limits, waits for the decoding semaphore, and decodes it.
func decode(ctx context.Context, file []byte, withPixels bool) (decoded, error) {
	pixels, memory, err := measure(file)
	if err != nil {
		return decoded{}, err
	}
	queue, weight := trustedSem, pixels
	if ctx.Value(untrustedKey{}) != nil {
		if memory > untrustedMemory {
			return decoded{}, fmt.Errorf("decoding it takes %d MB, and the limit without the password is %d: downscale it", memory>>20, untrustedMemory>>20)
		}
		queue, weight = untrustedSem, 1
	}
	if err := queue.Acquire(ctx, weight); err != nil {
		return decoded{}, err
	}
	defer queue.Release(weight)
	if memory > untrustedMemory/5 { // collect garbage before and after a large image to limit peak memory
		debug.FreeOSMemory()
		defer debug.FreeOSMemory()
	}
	return decodeNow(file, withPixels, ctx.Value(sampledKey{}) != nil)
}

// measure returns how many pixels an image has, and how many bytes its decoder needs. It reads only headers.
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
		return 0, 0, errors.New("it is not a JPEG, PNG, GIF, WebP or BMP file: convert it to one of these")
	case err != nil:
		return 0, 0, damaged(err)
	case pixels <= 0:
		return 0, 0, damaged("no pixels")
	case pixels > maxPixels:
		return 0, 0, fmt.Errorf("it has %d x %d pixels, and the limit is %d million: downscale it", size.Width, size.Height, maxPixels/1_000_000)
	case format == "jpeg" && countSegments(file, startOfScan) > maxScans:
		return 0, 0, fmt.Errorf("it has %d scans, and the limit is %d: save it as a non-progressive JPEG", countSegments(file, startOfScan), maxScans)
	}
	const margin = 32 // extra pixels, because decoders round up to whole blocks and buffer some rows
	padded := float64(size.Width+margin) * float64(size.Height+margin)
	return pixels, int64(padded * bytesPerPixel(file, format)), nil
}

// bytesPerPixel returns the maximum memory per pixel that decoding a file needs. The file's header must be valid.
func bytesPerPixel(file []byte, format string) float64 {
	switch format {
	case "jpeg":
		return jpegBytesPerPixel(file)
	case "png":
		const bitDepth, interlaced = 24, 28 // byte offsets in the header; interlacing doubles the memory
		return float64(4 * max(1, file[bitDepth]/8) * (1 + file[interlaced]))
	case "webp":
		return 8
	}
	return 4
}

// jpegBytesPerPixel estimates the JPEG decoder's memory per pixel: 1.5 for a typical photo with 4:2:0 chroma subsampling.
func jpegBytesPerPixel(file []byte) (need float64) {
	const firstChannel, channelSize = 10, 3 // in the frame header, each channel has 3 bytes: ID, sampling factors, table
	for marker, frame := range segments(file) {
		if marker < firstFrame || marker > progressiveFrame {
			continue
		}
		blocks := func(channel []byte) float64 { return float64(channel[1]>>4) * float64(channel[1]&0xf) }
		for channel := range slices.Chunk(frame[firstChannel:], channelSize) {
			need += blocks(channel) / blocks(frame[firstChannel:])
		}
		if marker == progressiveFrame {
			need *= 5 // progressive decoding also stores a 4-byte coefficient per sample
		}
		if frame[firstChannel] == 'R' || countSegments(file, adobeApp) > 0 {
			need += 4 // the decoder makes an extra copy of RGB and CMYK images
		}
		break
	}
	return need
}
