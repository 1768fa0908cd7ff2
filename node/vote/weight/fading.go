package weight

import (
	"cmp"
	"slices"

	"gonum.org/v1/gonum/stat"
)

// Fading says how the self weight falls on rows unlike this node's training rows, which may be somebody else's. The zero
// value is the rule for classification.
type Fading struct {
	OutlierDensity float64 `json:"outlier_density,omitempty"` // replaces minOwnDensity unless 0: see ValidationSet.OutlierDensity
	ShiftShare     float64 `json:"shift_share,omitempty"`     // the share of the self weight that ValidationSet.RaiseForCentroids added
	MaxShift       float64 `json:"max_shift,omitempty"`       // how far teammates may move this node's number; 0 means no limit
}

// OwnRowScore returns how much a row resembles this node's training rows, from 0 to 1. It scales the whole self weight.
func (f Fading) OwnRowScore(row Location) float64 {
	return min(1, row.OwnDensity/cmp.Or(f.OutlierDensity, minOwnDensity))
}

// Foreignness is 0 if this node has at least its usual share of the training rows near the row, and 1 if it has none. It
// says how much of Fading.ShiftShare is withheld.
func (l Location) Foreignness() float64 { return max(0, 1-l.OwnDensity) }

// OutlierDensity returns the density below which a row is unlikely to be this node's: the outlierShare quantile of its own
// training rows (e), but at most minOwnDensity.
func (e ValidationSet) OutlierDensity() float64 {
	if len(e) == 0 {
		return minOwnDensity
	}
	sorted := slices.Sorted(slices.Values(e.ownDensities()))
	return min(minOwnDensity, max(sorted[int(outlierShare*float64(len(sorted)))], tiny))
}

// RaiseForCentroids corrects a self weight that was fitted on centroids. They show whether teammates predict too high or
// too low, but hide how they err within a cluster, and they err more the more their features differ from this node's. So
// the share covariateShift of the team's part goes to this node. The rest is halved, unless this node's table is so small
// that its own model is the greater risk. shiftShare is the added share of the raised weight.
func (e ValidationSet) RaiseForCentroids(fitted float64, hasSmallTable bool) (raised, shiftShare float64) {
	kept := 1 - e.covariateShift()
	if !hasSmallTable {
		kept *= keptOnCentroids
	}
	added := (1 - kept) * (1 - fitted)
	return fitted + added, added / max(fitted+added, tiny)
}

// covariateShift measures how much this node's rows (e) keep to themselves, from 0 to 1. It is 1 - 1/density: 0.5 if this
// node has twice its usual share of the rows near its own. It is 0 if the rows look like everyone else's (see alikeUpTo).
func (e ValidationSet) covariateShift() float64 {
	excess := e.ownDensities()
	for k := range excess {
		excess[k]--
	}
	if ZScore(excess) < alikeUpTo {
		return 0
	}
	return 1 - 1/(1+stat.Mean(excess, nil))
}

func (e ValidationSet) ownDensities() []float64 {
	densities := make([]float64, len(e))
	for k, row := range e {
		densities[k] = row.Density[0]
	}
	return densities
}
