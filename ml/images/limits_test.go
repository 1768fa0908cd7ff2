package images

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"image"
	"runtime"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
)

func segment(marker byte, content ...byte) []byte {
	return append(binary.BigEndian.AppendUint16([]byte{0xff, marker}, uint16(2+len(content))), content...)
}

// greyJPEG writes a square progressive JPEG file that has the same scan several times. sampling has a byte for each channel.
func greyJPEG(side, scans int, sampling ...byte) []byte {
	frame := []byte{8, byte(side >> 8), byte(side), byte(side >> 8), byte(side), byte(len(sampling))}
	for i, blocks := range sampling {
		frame = append(frame, byte(i), blocks, 0)
	}
	var everyScan []byte
	for i := range sampling {
		everyScan = slices.Concat(everyScan, segment(0xda, 1, byte(i), 0, 0, 0, 0), make([]byte, side*side/512+1))
	}
	file := slices.Concat([]byte{0xff, 0xd8}, segment(0xdb, make([]byte, 65)...), segment(0xc2, frame...),
		segment(0xc4, append([]byte{0, 1}, make([]byte, 16)...)...))
	if len(sampling) == 4 {
		file = append(file, segment(0xee, []byte("Adobe\x00\x64\x00\x00\x00\x00\x00")...)...)
	}
	return slices.Concat(file, bytes.Repeat(everyScan, scans), []byte{0xff, 0xd9})
}

func pngHeader(width, height uint32, depth, interlaced byte) []byte {
	size := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, width), height)
	return append([]byte("\x89PNG\r\n\x1a\n"), chunk("IHDR", append(size, depth, 6, 0, 0, interlaced))...)
}

func TestCostlyUntrustedImagesAreRejectedByHeader(t *testing.T) {
	const tooMuch = "the limit without the password"
	for name, c := range map[string]struct {
		file []byte
		want string
	}{
		"a scan again and again": {greyJPEG(64, 2000, 0x11), "it has 2000 scans"},
		"progressive CMYK":       {greyJPEG(7000, 1, 0x11, 0x11, 0x11, 0x11), tooMuch},
		"progressive colour":     {greyJPEG(7000, 1, 0x11, 0x11, 0x11), tooMuch},
		"16 bits":                {pngHeader(7000, 7000, 16, 0), tooMuch},
		"interlaced":             {pngHeader(7000, 7000, 8, 1), tooMuch},
		"one long row":           {pngHeader(50_000_000, 1, 8, 0), tooMuch},
		"lossless WebP":          {[]byte("RIFF\x12\x00\x00\x00WEBPVP8L\x05\x00\x00\x00\x2f\x57\xdb\xd5\x06\x00"), tooMuch},
	} {
		if _, err := decode(Untrusted(t.Context()), c.file, true); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %s", name, err, c.want)
		}
	}
}

func TestDecoderMemoryStaysWithinEstimate(t *testing.T) {
	for name, file := range map[string][]byte{
		"grey": greyJPEG(800, 10, 0x11), "colour": greyJPEG(800, 1, 0x22, 0x11, 0x11), "CMYK": greyJPEG(800, 1, 0x11, 0x11, 0x11, 0x11),
		"jpeg": encode(t, "jpeg", flag(800, 800)), "bmp": encode(t, "bmp", flag(800, 800)), "gif": encode(t, "gif", flag(400, 400)),
		"16 bits": encode(t, "png", image.NewNRGBA64(image.Rect(0, 0, 800, 800))), "row": encode(t, "png", flag(200_000, 2)),
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, _, err := image.Decode(bytes.NewReader(file))
		runtime.ReadMemStats(&after)
		if _, counted, _ := measure(file); err != nil || int64(after.TotalAlloc-before.TotalAlloc) > counted*11/10 {
			t.Errorf("%s: it took %d bytes, and %d were counted; %v", name, after.TotalAlloc-before.TotalAlloc, counted, err)
		}
	}
}

func TestUntrustedDecodesDoNotBlockTrustedOnes(t *testing.T) {
	file := encode(t, "png", flag(8, 8))
	must.NoError(t, untrustedSem.Acquire(t.Context(), 1))
	defer untrustedSem.Release(1)
	read(t, file)
	ctx, leave := context.WithCancel(Untrusted(t.Context()))
	go leave()
	if _, err := decode(ctx, file, false); !errors.Is(err, context.Canceled) {
		t.Errorf("a second stranger who has gone gets %v", err)
	}
}

func TestJPEGOf50MegapixelsFitsUntrustedMemoryLimit(t *testing.T) {
	file := encode(t, "jpeg", flag(16, 16))
	frame := bytes.Index(file, []byte{0xff, 0xc0})
	copy(file[frame+5:], []byte{6144 >> 8, 0, 8160 >> 8, 8160 & 0xff})
	if pixels, memory, err := measure(file); err != nil || pixels != 8160*6144 || memory > untrustedMemory {
		t.Errorf("%d pixels take %d bytes; %v", pixels, memory, err)
	}
}
