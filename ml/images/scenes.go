package images

import (
	"cmp"
	"image"
	"math"
	"math/cmplx"
	"math/rand/v2"
	"slices"

	"gonum.org/v1/gonum/floats"
)

// A Descriptor holds the feature vectors used to find near-duplicate images. It never leaves this machine.
type Descriptor struct {
	Embedding []float64 // robust to shifts and to small movements in the image
	rings     []float64 // robust to rotation, mirroring and brightness changes
}

// ringsOf returns features that survive rotation and mirroring: for each colour and each of five concentric rings, the
// magnitudes of the first Fourier coefficients around the ring.
func ringsOf(small *image.RGBA) []float64 {
	const rings, harmonics, radius, centre = 5, 4, 22, (thumbSide - 1) / 2.0
	var sums [rings][3][harmonics]complex128
	var area [rings]float64
	brightness := 1.0
	for i := range thumbSide * thumbSide {
		x, y := float64(i%thumbSide)-centre, float64(i/thumbSide)-centre
		distance := math.Sqrt(x*x + y*y)
		ring := int(distance * rings / radius)
		if ring >= rings {
			continue
		}
		area[ring]++
		for c, value := range small.Pix[4*i:][:3] {
			brightness += float64(value)
			wave := complex(float64(value), 0)
			for h := range harmonics {
				sums[ring][c][h] += wave
				wave *= complex(x/distance, y/distance)
			}
		}
	}
	out := make([]float64, 0, rings*3*harmonics)
	for ring, colours := range sums {
		for _, sum := range slices.Concat(colours[0][:], colours[1][:], colours[2][:]) {
			out = append(out, cmplx.Abs(sum)/area[ring]/brightness)
		}
	}
	return out
}

// A pair is two images and their distance. ratio is distance/r, where r is how far an image is from its 30th nearest
// neighbour (a nearer one in a small set); the smaller r of the two counts. A low ratio means that they are unusually close.
type pair struct {
	a, b            int
	distance, ratio float64
}

// GroupNearDuplicates finds near-duplicates among images of one label: rotated, mirrored or shifted copies, or frames
// of one video. It returns each image's group as the index of the group's first image. A set of more than leafSize
// images is split into parts, and only images in the same part are compared. For its accuracy, see
// docs/development/decisions/diagnostics.md.
func GroupNearDuplicates(pictures []*Descriptor, leafSize int) []int {
	const (
		copyByEmbedding, copyByRings, stillClose = 0.35, 0.25, 0.8 // thresholds for pair.ratio
		samePicture, nextFrame                   = 0.35, 0.65      // thresholds for the distance between embeddings
	)
	var scenes []int
	var embeddings, rings [][]float64
	for i, p := range pictures {
		scenes, embeddings, rings = append(scenes, i), append(embeddings, p.Embedding), append(rings, p.rings)
	}
	join := func(p pair) {
		a, b := findRoot(scenes, p.a), findRoot(scenes, p.b)
		scenes[max(a, b)] = min(a, b)
	}
	hasCopy := map[int]bool{}
	likely := slices.Repeat([]pair{{ratio: stillClose}}, len(pictures)) // possible duplicates; entry i is image i's closest pair
	record := func(p pair, isCopy bool) {
		if isCopy {
			join(p)
			hasCopy[p.a] = true
		}
		if p.ratio < likely[p.a].ratio {
			likely[p.a] = p
		}
	}
	neighbours(rings, leafSize, func(p pair) { record(p, p.ratio < copyByRings) })
	neighbours(embeddings, leafSize, func(p pair) {
		record(p, p.ratio < copyByEmbedding || p.distance < samePicture)
		if p.distance < nextFrame {
			likely = append(likely, p)
		}
	})
	if len(hasCopy) > 4+len(pictures)/4 { // duplicates are common in this set, so accept weaker evidence
		for _, p := range likely {
			join(p)
		}
	}
	for i := range scenes {
		scenes[i] = findRoot(scenes, i)
	}
	return scenes
}

// neighbours calls visit for each point and each of its approximate nearest neighbours, using two random projection trees.
func neighbours(points [][]float64, leafSize int, visit func(pair)) {
	random := rand.New(rand.NewPCG(0, 0))
	var search func(part []int)
	along := make([]float64, len(points))
	search = func(part []int) {
		if len(part) <= leafSize {
			compareAll(points, part, visit)
			return
		}
		from, to := points[part[random.IntN(len(part))]], points[part[random.IntN(len(part))]]
		for _, i := range part {
			along[i] = floats.Dot(points[i], to) - floats.Dot(points[i], from)
		}
		slices.SortFunc(part, func(a, b int) int { return cmp.Compare(along[a], along[b]) })
		search(part[:len(part)/2])
		search(part[len(part)/2:])
	}
	search(random.Perm(len(points)))
	if len(points) > leafSize {
		search(random.Perm(len(points)))
	}
}

func compareAll(points [][]float64, part []int, visit func(pair)) {
	const nearest = 30
	squares, reach, distances := make([]float64, len(part)), make([]float64, len(part)), make([][]float64, len(part))
	for i, a := range part {
		squares[i] = floats.Dot(points[a], points[a])
	}
	for i, a := range part {
		distances[i] = make([]float64, len(part))
		for j, b := range part {
			distances[i][j] = math.Sqrt(max(0, squares[i]+squares[j]-2*floats.Dot(points[a], points[b])))
		}
		reach[i] = slices.Sorted(slices.Values(distances[i]))[min(nearest, (len(part)+1)/3)]
	}
	for i, a := range part {
		for j, distance := range distances[i] {
			if i != j && distance <= reach[i] {
				visit(pair{a, part[j], distance, distance / min(reach[i], reach[j])})
			}
		}
	}
}

// findRoot returns the root of image i in the union-find forest scenes. The root is the first image of its group.
func findRoot(scenes []int, i int) int {
	for scenes[i] != i {
		scenes[i] = scenes[scenes[i]]
		i = scenes[i]
	}
	return i
}
