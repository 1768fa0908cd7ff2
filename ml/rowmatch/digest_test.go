package rowmatch

import (
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
)

func TestOrderDigestExistsOnlyForIrregularTargetOrder(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for name, c := range map[string]struct {
		rows      int
		label     func(row int) int
		irregular bool
	}{
		"shuffled":            {120, func(int) int { return random.IntN(2) }, true},
		"a rare label":        {1000, func(int) int { return random.IntN(20) / 19 }, true},
		"many labels":         {80, func(int) int { return random.IntN(100) }, true},
		"few rows":            {30, func(int) int { return random.IntN(2) }, false},
		"sorted":              {150, func(row int) int { return row / 50 }, false},
		"sorted, many labels": {1000, func(row int) int { return row / 10 }, false},
		"in turn":             {1000, func(row int) int { return row % 7 }, false},
		"in blocks":           {3000, func(row int) int { return row / 60 % 3 }, false},
		"sorted twice":        {2000, func(row int) int { return row % 1000 / 100 }, false},
	} {
		var y []int
		for row := range c.rows {
			y = append(y, c.label(row))
		}
		if got := OrderDigest(make([]string, 100), y, nil) != nil; got != c.irregular {
			t.Errorf("%s: it has a hash: %v", name, got)
		}
	}
	var long, short []float64
	for range 100 {
		x := random.Float64()
		long, short = append(long, x), append(short, float64(float32(x)))
	}
	if OrderDigest(nil, nil, long) == nil || !slices.Equal(OrderDigest(nil, nil, long), OrderDigest(nil, nil, short)) {
		t.Error("the digits of the numbers matter")
	}
}

func TestPersonDigestCoversIDsAndTargetsInAnyOrder(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	var ids []string
	var numbers []float64
	for row := range 200 {
		ids = append(ids, "P"+strconv.Itoa(row))
		numbers = append(numbers, random.Float64())
	}
	digest := PersonDigest(ids, nil, nil, numbers)
	if digest == nil || PersonDigest(ids, nil, nil, slices.Sorted(slices.Values(numbers))) != nil {
		t.Error("only targets that rise with the id can be guessed")
	}
	slices.Reverse(ids)
	slices.Reverse(numbers)
	if !slices.Equal(digest, PersonDigest(ids, nil, nil, numbers)) {
		t.Error("the order of the rows changes the digest")
	}
	numbers[0] = math.Nextafter(numbers[0], 1)
	if !slices.Equal(digest, PersonDigest(ids, nil, nil, numbers)) {
		t.Error("a rounding error changes the digest")
	}
	doubled := slices.Clone(numbers)
	for i := range doubled {
		doubled[i] *= 2
	}
	if slices.Equal(digest, PersonDigest(ids, nil, nil, doubled)) {
		t.Error("the ranking of the targets suffices for the digest")
	}
	ids[0] = "P200" // it keeps its position among the ids
	if slices.Equal(digest, PersonDigest(ids, nil, nil, numbers)) {
		t.Error("another id does not change the digest")
	}
}
