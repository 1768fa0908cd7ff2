package rowmatch_test

import (
	"math"
	"slices"
	"strconv"
	"testing"

	"caucus/ml"
	"caucus/ml/rowmatch"
)

// numbered is a table of so many rows, in which a row's target is its index.
type numbered int

func (n numbered) Len() int              { return int(n) }
func (numbered) Row(int) ml.Row          { return nil }
func (numbered) TargetText(i int) string { return strconv.Itoa(i) }

func TestFindToleratesMissingValuesButNotDifferentOnes(t *testing.T) {
	row := func(numbers ...float64) rowmatch.Encoded { return rowmatch.Encoded{Numbers: numbers} }
	own := []rowmatch.Encoded{row(1, 21), row(1, 32), row(1, 43), row(1, 54)}
	index := rowmatch.NewIndex(rowmatch.Training{
		Rows: numbered(len(own)), Encode: func(i int) rowmatch.Encoded { return own[i] }, Width: 2, Numbers: []float64{0, 1, 2, 3},
	})
	asked := []rowmatch.Encoded{row(1, 21), row(1, math.NaN()), row(1, 44), row(1, 99)}
	got := index.Find(asked, []string{"0", "1", "2", "3"}, map[int]int{})
	if want := []int{0, 1, -1, -1}; !slices.Equal(got, want) {
		t.Errorf("found the rows %v, want %v", got, want)
	}
}
