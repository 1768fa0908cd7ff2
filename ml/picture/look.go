package picture

import (
	"image"
	"math"
	"slices"
	"strconv"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
)

// A look is a part of format 5: all members must compute the same, and model files have learnt from it.
const (
	lookSide   = 48 // pixels
	grid       = 4  // squares a side
	squareSide = lookSide / grid
	directions = 9
	shades     = 3 // of red, of green and of blue

	lookSize = grid*grid*(3+directions) + shades*shades*shades
)

// LookColumns returns the columns of a look. Their range is the same for all pictures, so none is far off.
func LookColumns() []ml.Column {
	columns := make([]ml.Column, lookSize)
	for i := range columns {
		columns[i] = ml.Column{Name: "(look " + strconv.Itoa(i+1) + ")", Picture: true, Max: 1}
	}
	return columns
}

// lookOf returns the mean colour of each square, the directions of the edges in each, and how much there is of each
// colour. All are from 0 to 1.
func lookOf(small *image.RGBA) []float64 {
	var brightness [lookSide][lookSide]float64
	means, colours := make([]float64, grid*grid*3), make([]float64, shades*shades*shades)
	for y := range lookSide {
		for x := range lookSide {
			colour := 0
			for c, value := range small.Pix[small.PixOffset(x, y):][:3] {
				means[squareOf(x, y)*3+c] += float64(value) / (255 * squareSide * squareSide)
				brightness[y][x] += float64(value) / (255 * 3)
				colour = colour*shades + int(value)*shades/256
			}
			colours[colour] += 1.0 / (lookSide * lookSide)
		}
	}
	look := slices.Concat(means, edgesOf(&brightness), colours)
	for i, x := range look {
		if i >= len(means) { // these are shares, and small ones tell much
			x = math.Sqrt(x)
		}
		look[i] = math.Round(x*1e4) / 1e4 // processors differ in the last digits
	}
	return look
}

func squareOf(x, y int) int { return y/squareSide*grid + x/squareSide }

// edgesOf returns for each square which share of its edges has each direction: a histogram of oriented gradients.
func edgesOf(brightness *[lookSide][lookSide]float64) []float64 {
	const faint = 0.02 * squareSide * squareSide // so that the noise of a plain square counts little
	const last = lookSide - 1
	edges := make([]float64, grid*grid*directions)
	for y := range lookSide {
		for x := range lookSide {
			right := (brightness[y][min(x+1, last)] - brightness[y][max(x-1, 0)]) / 2
			down := (brightness[min(y+1, last)][x] - brightness[max(y-1, 0)][x]) / 2
			strength := math.Sqrt(right*right + down*down)
			direction, beyond := math.Modf((math.Atan2(down, right)/math.Pi + 1) * directions)
			square := edges[squareOf(x, y)*directions:]
			square[int(direction)%directions] += strength * (1 - beyond)
			square[int(direction+1)%directions] += strength * beyond
		}
	}
	for square := range slices.Chunk(edges, directions) {
		floats.Scale(1/(floats.Sum(square)+faint), square)
	}
	return edges
}
