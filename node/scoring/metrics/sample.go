package metrics

import (
	"math"

	"caucus/ml/table"
)

// maxKept limits the numbers that an Accumulator keeps for the AUC and the tests, at 8 bytes each. Three members with two
// classes reach it with about 700,000 rows. Beyond that, it keeps a sample of the cases.
const maxKept = 16_000_000

// keep adds the latest row to the sample, if its case belongs there.
func (b *Accumulator) keep(actual truth) {
	lines := b.lines()
	if b.isSampled(actual.caseID) {
		b.targets.Add(actual.value(), actual.caseID)
		for _, p := range lines {
			p.keepLast()
		}
	}
	for _, p := range lines {
		p.hasLast = false
	}
	if len(b.targets.Values)*len(lines)*(1+len(b.classes)) > maxKept {
		b.halveSample()
	}
}

// isSampled uses Fibonacci hashing, so that the sample does not follow a period in the file.
func (b *Accumulator) isSampled(caseID int) bool {
	return uint64(caseID)*0x9E3779B97F4A7C15 <= math.MaxUint64>>b.halvings
}

func (b *Accumulator) halveSample() {
	b.halvings++
	var rows []int
	for i, caseID := range b.targets.Cases {
		if b.isSampled(caseID) {
			rows = append(rows, i)
		}
	}
	b.targets.Values = table.Pick(b.targets.Values, rows)
	b.targets.Cases = table.Pick(b.targets.Cases, rows)
	for _, p := range b.lines() {
		p.kept.Values = table.Pick(p.kept.Values, rows)
		for class, probabilities := range p.kept.Probabilities {
			p.kept.Probabilities[class] = table.Pick(probabilities, rows)
		}
	}
}
