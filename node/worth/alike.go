package worth

import (
	"math"

	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/node/team"
)

// Asked about the means of groups, even a good model looks worse than it is. So where the rows of all are alike,
// only a large gain shows that the team is worse.
const (
	gainIfAlike = 0.2 // as leastGain
	byChance    = 3   // standard errors
)

// alike reports whether the columns of numbers have the same means for all voters, but for chance.
func (s *sample) alike(v *team.View) bool {
	own, ownRows := columnMeans(v.Self)
	deviations, compared := map[string]float64{}, false
	for j, name := range s.List {
		var numbers []float64
		for _, row := range s.Values {
			if x, ok := row[j].Number(); ok {
				numbers = append(numbers, x)
			}
		}
		deviations[ml.ColumnKey(name)] = stat.StdDev(numbers, nil)
	}
	for _, m := range v.Voters[1:] {
		if !m.CanVote() {
			continue
		}
		means, rows := columnMeans(m)
		for key, mine := range own {
			mean, ok := means[key]
			if !ok || math.Abs(mean-mine) > byChance*deviations[key]*math.Sqrt(1/rows+1/ownRows) {
				return false
			}
			compared = true
		}
	}
	return compared
}

// columnMeans returns the mean of each column of numbers, and the number of rows, as the groups of a member tell.
func columnMeans(m *team.Member) (means map[string]float64, rows float64) {
	if m.Groups == nil {
		return nil, 0
	}
	means, columns := map[string]float64{}, m.Groups.ColumnsOf(m.Card.Card)
	for g, size := range m.Groups.Rows {
		rows += float64(size)
		for j, value := range m.Groups.MeanRow(columns, g) {
			if x, ok := value.Number(); ok {
				key := ml.ColumnKey(columns[j].Name)
				means[key] += (x - means[key]) * float64(size) / rows
			}
		}
	}
	return means, rows
}

// isBiased reports whether answers are too high or too low on average, by more than chance.
func isBiased(said, truth answers) bool {
	offs := make([]float64, len(said))
	for l := range truth[0] {
		for k := range offs {
			offs[k] = said[k][l] - truth[k][l]
		}
		if mean, deviation := stat.MeanStdDev(offs, nil); math.Abs(mean) > byChance*stat.StdErr(deviation, float64(len(offs))) {
			return true
		}
	}
	return false
}
