package images

import (
	"image"

	"golang.org/x/image/draw"
	"golang.org/x/image/math/f64"
)

// resize scales source to width x height on a white background. The high-quality scalers of package draw would need 200 MB
// more memory. So a large image is first averaged down to 2^halvings times the target size, and then halved repeatedly.
// If sampled is set, that first step skips pixels instead of averaging them; see WithEmbeddingOf.
func resize(source image.Image, width, height, halvings int, sampled bool) *image.RGBA {
	switch size := source.Bounds().Size(); {
	case size.X <= 2*width && size.Y <= 2*height: // small enough that bilinear scaling uses every pixel
	case halvings > 0:
		source = resize(source, 2*width, 2*height, halvings-1, sampled)
	case !sampled:
		source = average(source, image.Rect(0, 0, width, height))
	}
	out := image.NewRGBA(image.Rect(0, 0, width, height))
	draw.Draw(out, out.Rect, image.White, image.Point{}, draw.Src)
	draw.ApproxBiLinear.Scale(out, out.Rect, source, source.Bounds(), draw.Over, nil)
	return out
}

// average downscales source, so that each pixel is the mean of the source pixels that it covers.
func average(source image.Image, to image.Rectangle) image.Image {
	from := source.Bounds()
	if photo, ok := source.(*image.YCbCr); ok { // it is faster to convert to RGB after downscaling
		out, last := image.NewYCbCr(to, image.YCbCrSubsampleRatio444), from.Dx()-1
		boxFilter(out.Y, to, 1, from.Dy(), func(y int) []uint8 { return photo.Y[photo.YOffset(0, y) : photo.YOffset(last, y)+1] })
		boxFilter(out.Cb, to, 1, from.Dy(), func(y int) []uint8 { return photo.Cb[photo.COffset(0, y) : photo.COffset(last, y)+1] })
		boxFilter(out.Cr, to, 1, from.Dy(), func(y int) []uint8 { return photo.Cr[photo.COffset(0, y) : photo.COffset(last, y)+1] })
		return out
	}
	out, row := image.NewRGBA(to), image.NewRGBA(image.Rect(0, 0, from.Dx(), 1))
	boxFilter(out.Pix, to, 4, from.Dy(), func(y int) []uint8 {
		draw.Draw(row, row.Rect, source, from.Min.Add(image.Pt(0, y)), draw.Src)
		return row.Pix
	})
	return out
}

// boxFilter downscales an image into out by averaging. rows is its height; row(y) returns a row, one byte per channel.
func boxFilter(out []uint8, to image.Rectangle, channels, rows int, row func(y int) []uint8) {
	span := func(i, from, to int) (start, end int) { return i * from / to, max((i+1)*from/to, i*from/to+1) }
	columns := make([]uint32, len(row(0)))
	for y := range to.Dy() {
		top, bottom := span(y, rows, to.Dy())
		clear(columns)
		for y := top; y < bottom; y++ {
			for i, value := range row(y) {
				columns[i] += uint32(value)
			}
		}
		for x := range to.Dx() {
			left, right := span(x, len(columns)/channels, to.Dx())
			area := uint32((right - left) * (bottom - top))
			for c := range channels {
				sum := area / 2 // makes the division below round to nearest
				for i := left; i < right; i++ {
					sum += columns[i*channels+c]
				}
				out[(y*to.Dx()+x)*channels+c] = uint8(sum / area)
			}
		}
	}
}

// makeUpright rotates and mirrors an image according to its Exif orientation.
func makeUpright(source *image.RGBA, orientation int) *image.RGBA {
	w, h := float64(source.Rect.Dx()), float64(source.Rect.Dy())
	moves := [...]f64.Aff3{ // the affine transform for each Exif orientation
		1: {1, 0, 0, 0, 1, 0}, 2: {-1, 0, w, 0, 1, 0}, 3: {-1, 0, w, 0, -1, h}, 4: {1, 0, 0, 0, -1, h},
		5: {0, 1, 0, 1, 0, 0}, 6: {0, -1, h, 1, 0, 0}, 7: {0, -1, h, -1, 0, w}, 8: {0, 1, 0, -1, 0, w},
	}
	if orientation >= 5 { // orientations 5 to 8 swap width and height
		w, h = h, w
	}
	out := image.NewRGBA(image.Rect(0, 0, int(w), int(h)))
	draw.NearestNeighbor.Transform(out, moves[orientation], source, source.Rect, draw.Src, nil)
	return out
}

// widenRange converts a lossy WebP image from video range (black 16, white 235) to the full range of 0 to 255, which
// package image assumes.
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
