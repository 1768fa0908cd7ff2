package picture

import (
	"image"

	"golang.org/x/image/draw"
	"golang.org/x/image/math/f64"
)

// resize returns a picture of another size. What is transparent becomes white. A large one is sampled at twice or
// four times that size, and then halved: the kernels of package draw would take 200 MB more.
func resize(source image.Image, width, height, halvings int) *image.RGBA {
	if size := source.Bounds().Size(); halvings > 0 && (size.X > 2*width || size.Y > 2*height) {
		source = resize(source, 2*width, 2*height, halvings-1)
	}
	out := image.NewRGBA(image.Rect(0, 0, width, height))
	draw.Draw(out, out.Rect, image.White, image.Point{}, draw.Src)
	draw.ApproxBiLinear.Scale(out, out.Rect, source, source.Bounds(), draw.Over, nil)
	return out
}

// turn returns a picture upright.
func turn(source *image.RGBA, orientation int) *image.RGBA {
	w, h := float64(source.Rect.Dx()), float64(source.Rect.Dy())
	moves := [...]f64.Aff3{ // for each orientation, where a point goes
		1: {1, 0, 0, 0, 1, 0}, 2: {-1, 0, w, 0, 1, 0}, 3: {-1, 0, w, 0, -1, h}, 4: {1, 0, 0, 0, -1, h},
		5: {0, 1, 0, 1, 0, 0}, 6: {0, -1, h, 1, 0, 0}, 7: {0, -1, h, -1, 0, w}, 8: {0, 1, 0, -1, 0, w},
	}
	if orientation >= 5 { // it lies on its side
		w, h = h, w
	}
	out := image.NewRGBA(image.Rect(0, 0, int(w), int(h)))
	draw.NearestNeighbor.Transform(out, moves[orientation], source, source.Rect, draw.Src, nil)
	return out
}

// widenRange mends the colours of a lossy WebP picture. Its black is 16 and its white 235, as in video, but package
// image takes them for 0 and 255.
func widenRange(source image.Image) {
	planes, ok := source.(*image.YCbCr)
	if withAlpha, has := source.(*image.NYCbCrA); has {
		planes, ok = &withAlpha.YCbCr, true
	}
	if !ok {
		return
	}
	widen := func(plane []uint8, from, to, width int) {
		for i, value := range plane {
			plane[i] = uint8(min(max(to+(int(value)-from)*255/width, 0), 255))
		}
	}
	widen(planes.Y, 16, 0, 219)
	widen(planes.Cb, 128, 128, 224)
	widen(planes.Cr, 128, 128, 224)
}
