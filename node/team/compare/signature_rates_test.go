//go:build bench

package compare_test

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/gonum/floats"
)

// longestTexts returns the column with the most words per cell, or -1 if none has five.
func longestTexts(all rows) int {
	best, most := -1, 5*len(all)
	for j := range all[0] {
		words := 0
		for _, row := range all {
			words += len(strings.Fields(row[j]))
		}
		if words >= most && len(groupBy(all, j)) > len(all)/2 {
			best, most = j, words
		}
	}
	return best
}

// vectorize counts the exclusions among members that share matrices of word counts, and of TF-IDF.
func (s *study) vectorize(all rows, text int, sites []rows) {
	half := min(len(all)/2, 200)
	a, b := all[:half], all[half:2*half]
	for _, isWeighted := range []bool{false, true} {
		common := newVectorizer(a, text, isWeighted)
		s.compareMatrices("honest, one vectorizer, at random", common(a), common(b))
		s.compareMatrices("honest, one vectorizer, 30 rows", common(a), common(b[:30]))
		if len(sites) >= 2 {
			s.compareMatrices("honest, one vectorizer, by site", common(sites[0]), common(sites[1]))
		}
		s.compareMatrices("faulty, own vectorizers", common(a), newVectorizer(b, text, isWeighted)(b))
	}
}

func (s *study) compareMatrices(kind string, parts ...rows) {
	matrices := *s
	matrices.header = make([]string, max(len(parts[0][0]), len(parts[1][0])))
	matrices.target = 0
	if len(parts[0][0]) == len(parts[1][0]) {
		matrices.count(kind, matrices.unnamed(), parts...)
	}
}

// newVectorizer takes the 300 most common words in alphabetical order, as scikit-learn does. Its rows begin with a class.
func newVectorizer(training rows, text int, isWeighted bool) func(rows) rows {
	words := func(row []string) []string { return strings.Fields(strings.ToLower(row[text])) }
	documents := map[string]int{}
	for _, row := range training {
		for _, word := range slices.Compact(slices.Sorted(slices.Values(words(row)))) {
			documents[word]++
		}
	}
	vocabulary := slices.SortedFunc(maps.Keys(documents), func(a, b string) int {
		return cmp.Or(documents[b]-documents[a], cmp.Compare(a, b))
	})
	vocabulary = slices.Sorted(slices.Values(vocabulary[:min(len(vocabulary), 300)]))
	return func(part rows) (matrix rows) {
		for i, row := range part[:min(len(part), 200)] {
			values := make([]float64, len(vocabulary))
			for _, word := range words(row) {
				if j, ok := slices.BinarySearch(vocabulary, word); ok {
					values[j]++
				}
			}
			if isWeighted && floats.Sum(values) > 0 {
				for j, word := range vocabulary {
					values[j] *= 1 + math.Log(float64(1+len(training))/float64(1+documents[word]))
				}
				floats.Scale(1/floats.Norm(values, 2), values)
			}
			cells := []string{[]string{"no", "yes"}[i%2]}
			for _, x := range values {
				cells = append(cells, strconv.FormatFloat(x, 'g', 4, 64))
			}
			matrix = append(matrix, cells)
		}
		return matrix
	}
}
