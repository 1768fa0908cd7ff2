package images

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"image"
	"image/color"
	"image/gif"
	"image/jpeg"
	"image/png"
	"math"
	"slices"
	"strings"
	"testing"

	"golang.org/x/image/bmp"
	"gonum.org/v1/gonum/floats"

	"caucus/internal/must"
	"caucus/ml"
)

// flag draws a picture that looks different from each side.
func flag(width, height int) *image.NRGBA {
	out := image.NewNRGBA(image.Rect(0, 0, width, height))
	quarters := []color.NRGBA{{255, 0, 0, 255}, {0, 0, 255, 255}, {0, 0, 0, 255}, {255, 255, 255, 255}}
	for y := range height {
		for x := range width {
			out.SetNRGBA(x, y, quarters[2*y/height*2+2*x/width])
		}
	}
	return out
}

func encode(t testing.TB, format string, picture image.Image) []byte {
	var file bytes.Buffer
	encoders := map[string]func() error{
		"jpeg": func() error { return jpeg.Encode(&file, picture, &jpeg.Options{Quality: 95}) },
		"png":  func() error { return png.Encode(&file, picture) },
		"gif":  func() error { return gif.Encode(&file, picture, nil) },
		"bmp":  func() error { return bmp.Encode(&file, picture) },
	}
	must.NoError(t, encoders[format]())
	return file.Bytes()
}

const place = "52.5163 N 13.3777 E"

// tagged adds an orientation and a place to a file, wherever its format has room.
func tagged(file []byte, orientation int) []byte {
	exif := slices.Concat([]byte("MM\x00\x2a\x00\x00\x00\x08\x00\x01\x01\x12\x00\x03\x00\x00\x00\x01\x00"), []byte{byte(orientation), 0, 0}, []byte(place))
	if file[0] != 0xff {
		const header = 33
		return slices.Concat(file[:header], chunk("eXIf", exif), chunk("tEXt", []byte("Place\x00"+place)), file[header:], []byte(place))
	}
	segment := func(marker byte, content string) []byte {
		return append(binary.BigEndian.AppendUint16([]byte{0xff, marker}, uint16(2+len(content))), content...)
	}
	end := len(file) - 2
	return slices.Concat(file[:2], segment(0xe1, "Exif\x00\x00"+string(exif)), segment(0xe1, "xmp "+place), segment(0xed, place),
		file[2:end], segment(0xfe, place), file[end:], []byte(place))
}

func chunk(kind string, content []byte) []byte {
	out := slices.Concat(binary.BigEndian.AppendUint32(nil, uint32(len(content))), []byte(kind), content)
	return binary.BigEndian.AppendUint32(out, crc32.ChecksumIEEE(out[4:]))
}

func read(t *testing.T, file []byte) (look []float64, pixels image.Image) {
	t.Helper()
	p, err := decode(t.Context(), file, true)
	if err == nil {
		pixels, _, err = image.Decode(bytes.NewReader(p.pixels))
	}
	must.NoError(t, err)
	if bytes.Contains(p.pixels, []byte(place)) {
		t.Error("the place is passed on")
	}
	return p.embedding, pixels
}

// Model files have learnt from looks, and members of other releases compute them.
func TestEmbeddingMatchesGoldenValues(t *testing.T) {
	look, _ := read(t, encode(t, "png", flag(96, 96)))
	want := map[int]float64{0: 1, 1: 0, 8: 1, 47: 1, 48: 0, 192: 0.5, 194: 0.5, 210: 0.5, 218: 0.5}
	for i, x := range want {
		if look[i] != x {
			t.Errorf("number %d is %v, not %v", i, look[i], x)
		}
	}
	if sum := floats.Sum(look); len(look) != 219 || EmbeddingColumns()[0].Name != ml.FirstEmbeddingColumn || math.Abs(sum-32.8341) > 0.001 {
		t.Errorf("%d numbers add up to %.4f", len(look), sum)
	}
}

func TestEmbeddingIsRobustToFormatAndSize(t *testing.T) {
	want, _ := read(t, encode(t, "png", flag(96, 96)))
	transparent := flag(96, 96)
	for y := 48; y < 96; y++ {
		clear(transparent.Pix[transparent.PixOffset(48, y):transparent.PixOffset(96, y)])
	}
	for name, file := range map[string][]byte{
		"jpeg": encode(t, "jpeg", flag(192, 192)), "gif": encode(t, "gif", flag(96, 96)), "bmp": encode(t, "bmp", flag(96, 96)),
		"wide": encode(t, "png", flag(1200, 300)), "transparent in place of white": encode(t, "png", transparent),
	} {
		if got, _ := read(t, file); floats.Distance(got, want, 2) > 0.5 {
			t.Errorf("%s: its look is %.2f away", name, floats.Distance(got, want, 2))
		}
	}
}

func TestEXIFOrientationIsApplied(t *testing.T) {
	// For each orientation, the top corners of the upright picture: Red, Blue, blacK or White.
	for orientation, want := range []string{0: "RB", 1: "RB", 2: "BR", 3: "WK", 4: "KW", 5: "RK", 6: "KR", 7: "WB", 8: "BW", 9: "RB"} {
		for _, format := range []string{"jpeg", "png"} {
			look, pixels := read(t, tagged(encode(t, format, flag(64, 32)), orientation))
			size, got := pixels.Bounds().Size(), ""
			for _, x := range []int{0, size.X - 1} {
				r, _, b, _ := pixels.At(x, 0).RGBA()
				got += string("KBRW"[r>>15*2+b>>15])
			}
			inLook := string("KBRW"[int(look[0]+0.5)*2+int(look[2]+0.5)])
			if onItsSide := orientation >= 5 && orientation <= 8; got != want || inLook != want[:1] || onItsSide != (size.Y == 64) {
				t.Errorf("%s, %d: %s in %v, and %s in the look; want %s", format, orientation, got, size, inLook, want)
			}
		}
	}
}

func TestSmallImagesKeepPixelsAndLargeOnesShrink(t *testing.T) {
	for _, format := range []string{"jpeg", "png"} {
		file := encode(t, format, flag(1024, 30))
		if p, _ := decode(t.Context(), tagged(file, upright), true); format == "jpeg" && !bytes.Equal(p.pixels, file) {
			t.Error("the JPEG file is not as it was without tags")
		}
		before, _, _ := image.Decode(bytes.NewReader(file))
		if _, after := read(t, tagged(file, upright)); !bytes.Equal(encode(t, "bmp", before), encode(t, "bmp", after)) {
			t.Errorf("%s: the pixels have changed", format)
		}
		_, small := read(t, tagged(encode(t, format, image.NewGray(image.Rect(0, 0, 3000, 30))), 6))
		if _, isGray := small.(*image.Gray); !isGray || small.Bounds().Size() != image.Pt(10, 1024) {
			t.Errorf("%s: a large grey picture became a %T of %v", format, small, small.Bounds())
		}
	}
}

func TestDecodeErrorsNameTheCause(t *testing.T) {
	good := encode(t, "png", flag(64, 64))
	huge := slices.Concat(good[:8], chunk("IHDR", []byte{0, 0, 0x27, 0x10, 0, 0, 0x19, 0x65, 8, 2, 0, 0, 0})) // only a header
	for want, file := range map[string][]byte{
		"10000 x 6501 pixels":  huge,
		"larger than 20 MB":    append(good, make([]byte, MaxBytes)...),
		"export it as JPEG":    []byte("\x00\x00\x00\x18ftypheic\x00\x00\x00\x00"),
		"it is damaged":        good[:len(good)/2],
		"animated WebP":        []byte("RIFF\x16\x00\x00\x00WEBPVP8X\x0a\x00\x00\x00\x02\x00\x00\x00\x07\x00\x00\x07\x00\x00"),
		"with restart markers": slices.Insert(greyJPEG(64, 1, 0x11), 2, segment(0xdd, 0, 1)...),
		"it is not a JPEG":     []byte("<html>"),
	} {
		if _, err := decode(t.Context(), file, true); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func FuzzTags(f *testing.F) {
	f.Add(tagged(encode(f, "jpeg", flag(8, 8)), 6))
	f.Add(tagged(encode(f, "png", flag(8, 8)), 6))
	f.Fuzz(func(t *testing.T, file []byte) {
		for _, format := range []string{"jpeg", "png", "webp"} {
			if orientation := orientationOf(file, format); orientation < 1 || orientation > 8 {
				t.Errorf("the orientation is %d", orientation)
			}
		}
		if len(file) >= 2 && len(stripMetadata(file)) > len(file)+2 {
			t.Error("the file has grown")
		}
	})
}

func TestFinePatternsAreAveraged(t *testing.T) {
	stripes, plain := image.NewRGBA(image.Rect(0, 0, 1536, 1536)), image.NewGray(image.Rect(0, 0, 48, 48))
	for i := range stripes.Pix {
		if x := i / 4 % 8; x == 3 || x == 4 || i%4 == 3 {
			stripes.Pix[i] = 255
		}
	}
	plain.Pix = bytes.Repeat([]byte{64}, len(plain.Pix))
	want, _ := read(t, encode(t, "png", plain))
	for _, format := range []string{"jpeg", "bmp"} {
		if got, _ := read(t, encode(t, format, stripes)); floats.Distance(got, want, 2) > 0.1 {
			t.Errorf("%s: its look is %.2f away from that of its mean", format, floats.Distance(got, want, 2))
		}
	}
}

func TestAJPEGNeedsNeitherItsEndNorTheStandardTables(t *testing.T) {
	file := encode(t, "jpeg", flag(64, 64))
	want, _ := read(t, file)
	tables, scan := bytes.Index(file, []byte{0xff, 0xc4}), bytes.Index(file, []byte{0xff, 0xda})
	for _, lacking := range [][]byte{file[:len(file)-2], slices.Concat(file[:tables], file[scan:])} {
		if got, err := decode(t.Context(), lacking, true); err != nil || !slices.Equal(got.embedding, want) {
			t.Errorf("it has another look; %v", err)
		}
	}
}
