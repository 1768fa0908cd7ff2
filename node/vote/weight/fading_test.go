package weight_test

import (
	"math"
	"testing"

	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// setWithDensities returns 100 rows, near which this node has the given densities in turn.
func setWithDensities(densities ...float64) (set weight.ValidationSet) {
	for k := range 100 {
		set = append(set, weight.Row{Label: -1, Density: []float64{densities[k%len(densities)]}})
	}
	return set
}

func TestCovariateShiftRaisesTheSelfWeightOnOwnRows(t *testing.T) {
	for _, c := range []struct {
		name       string
		training   weight.ValidationSet
		rowDensity float64
		forMe      bool
		want       float64
	}{
		{"alike rows", setWithDensities(0.5, 1.55), 1, false, 0.2},
		{"twice the usual share", setWithDensities(1, 3), 2, false, 0.6},
		{"a row that may be a teammate's", setWithDensities(1, 3), 0.5, false, 0.4},
		{"the same row with --for me", setWithDensities(1, 3), 0.5, true, 0.6},
	} {
		f, row := weight.Formula{ForMe: c.forMe}, weight.Location{OwnDensity: c.rowDensity}
		f.SelfWeight, f.ShiftShare = c.training.RaiseForCentroids(0.2, true)
		own := vote.Ballot{Number: 1, Weight: 1, OwnRowScore: f.OwnRowScore(row), Foreignness: row.Foreignness()}
		if got := answer(f, ballots{own, {Number: 0, Weight: 9}}).Number; math.Abs(got-c.want) > 1e-9 {
			t.Errorf("%s: the self weight is %v, want %v", c.name, got, c.want)
		}
	}
}

func TestCentroidsMoveALargeTableHalfAsFar(t *testing.T) {
	for density, want := range map[float64]float64{1: 0.6, 0.5: 0.4} { // the row is this node's, or may be a teammate's
		var f weight.Formula
		f.SelfWeight, f.ShiftShare = setWithDensities(0.5, 1.55).RaiseForCentroids(0.2, false)
		row := weight.Location{OwnDensity: density}
		own := vote.Ballot{Number: 1, Weight: 1, OwnRowScore: f.OwnRowScore(row), Foreignness: row.Foreignness()}
		if got := answer(f, ballots{own, {Number: 0, Weight: 9}}).Number; math.Abs(got-want) > 1e-9 {
			t.Errorf("at the density %v, the self weight is %v, want %v", density, got, want)
		}
	}
}

func TestAnOwnerOfOutliersKeepsItsSelfWeightOnThem(t *testing.T) {
	outlier := weight.Location{OwnDensity: 0.003}
	for want, training := range map[float64]weight.ValidationSet{0.1: setWithDensities(1, 2), 1: setWithDensities(1, 2, 0.002)} {
		fading := weight.Fading{OutlierDensity: training.OutlierDensity()}
		if got := fading.OwnRowScore(outlier); math.Abs(got-want) > 1e-9 {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}
