package images

import (
	"image"
	"math"
	"slices"
	"strconv"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
)

// These constants define the embedding. Don't change them: all members, and all model files from format 5 on, depend on them.
const (
	thumbSide  = 48 // width and height of the thumbnail, in pixels
	grid       = 4  // the thumbnail is divided into grid x grid squares
	squareSide = thumbSide / grid
	directions = 9
	shades     = 3 // colour histogram bins per RGB channel

	embeddingSize = grid*grid*(3+directions) + shades*shades*shades
)

// EmbeddingColumns returns the columns of an embedding. Their range is always 0 to 1, so no image is out of range.
func EmbeddingColumns() []ml.Column {
	columns := make([]ml.Column, embeddingSize)
	for i := range columns {
		columns[i] = ml.Column{Name: "(look " + strconv.Itoa(i+1) + ")", Picture: true, Max: 1}
	}
	return columns
}

// embed returns a thumbnail's embedding: the mean colour of each grid square, the edge directions in each square, and a
// colour histogram. All values are between 0 and 1.
func embed(small *image.RGBA) []float64 {
	var brightness [thumbSide][thumbSide]float64
	means, colours := make([]float64, grid*grid*3), make([]float64, shades*shades*shades)
	for y := range thumbSide {
		for x := range thumbSide {
			colour := 0
			for c, value := range small.Pix[small.PixOffset(x, y):][:3] {
				means[squareOf(x, y)*3+c] += float64(value) / (255 * squareSide * squareSide)
				brightness[y][x] += float64(value) / (255 * 3)
				colour = colour*shades + int(value)*shades/256
			}
			colours[colour] += 1.0 / (thumbSide * thumbSide)
		}
	}
	embedding := slices.Concat(means, edgesOf(&brightness), colours)
	for i, x := range embedding {
		if i >= len(means) { // the square root gives small histogram bins more weight
			x = math.Sqrt(x)
		}
		embedding[i] = math.Round(x*1e4) / 1e4 // round, because CPUs differ in the last digits
	}
	return embedding
}

func squareOf(x, y int) int { return y/squareSide*grid + x/squareSide }

// edgesOf returns a normalized histogram of oriented gradients (HOG) for each grid square.
func edgesOf(brightness *[thumbSide][thumbSide]float64) []float64 {
	const faint = 0.02 * squareSide * squareSide // added to the divisor, so that noise in a plain square is not scaled up
	const last = thumbSide - 1
	edges := make([]float64, grid*grid*directions)
	for y := range thumbSide {
		for x := range thumbSide {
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
