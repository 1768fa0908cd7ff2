package picture

import (
	"image"

	"golang.org/x/image/draw"
)

// resize returns a picture of another size. What is transparent becomes white.
func resize(source image.Image, width, height int) *image.RGBA {
	out, from := image.NewRGBA(image.Rect(0, 0, width, height)), source.Bounds()
	draw.Draw(out, out.Rect, image.White, image.Point{}, draw.Src)
	if from.Dx() < 2*width || from.Dy() < 2*height {
		draw.ApproxBiLinear.Scale(out, out.Rect, source, from, draw.Over, nil)
		return out
	}
	// Each pixel is the mean of a box. The kernels of package draw would take 200 MB more for a large photo.
	line := image.NewRGBA(image.Rect(0, 0, from.Dx(), 1))
	sums := make([][4]int, width)
	for y := range height {
		top, bottom := y*from.Dy()/height, (y+1)*from.Dy()/height
		clear(sums)
		for row := top; row < bottom; row++ {
			draw.Draw(line, line.Rect, source, from.Min.Add(image.Pt(0, row)), draw.Src)
			addLine(sums, line.Pix)
		}
		for x, sum := range sums {
			n := (bottom - top) * ((x+1)*from.Dx()/width - x*from.Dx()/width)
			white := 255*n - sum[3] // the colours are multiplied by alpha already
			for c := range 3 {
				out.Pix[out.PixOffset(x, y)+c] = uint8((sum[c] + white + n/2) / n)
			}
		}
	}
	return out
}

// addLine adds each RGBA pixel to the sum of its box.
func addLine(sums [][4]int, line []uint8) {
	pixels := len(line) / 4
	for x := range sums {
		r, g, b, a := sums[x][0], sums[x][1], sums[x][2], sums[x][3]
		for box := line[x*pixels/len(sums)*4 : (x+1)*pixels/len(sums)*4]; len(box) >= 4; box = box[4:] {
			r, g, b, a = r+int(box[0]), g+int(box[1]), b+int(box[2]), a+int(box[3])
		}
		sums[x] = [4]int{r, g, b, a}
	}
}

// turn returns a picture upright.
func turn(source *image.RGBA, orientation int) *image.RGBA {
	if orientation == upright {
		return source
	}
	size, onItsSide := source.Rect.Size(), orientation >= 5
	if onItsSide {
		size = image.Pt(size.Y, size.X)
	}
	out := image.NewRGBA(image.Rectangle{Max: size})
	for row := range source.Rect.Dy() {
		for column := range source.Rect.Dx() {
			x, y := column, row
			if onItsSide {
				x, y = y, x
			}
			switch orientation {
			case 2, 6:
				x = size.X - 1 - x
			case 3, 7:
				x, y = size.X-1-x, size.Y-1-y
			case 4, 8:
				y = size.Y - 1 - y
			}
			out.SetRGBA(x, y, source.RGBAAt(column, row))
		}
	}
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
