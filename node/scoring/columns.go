package scoring

import (
	"slices"

	"caucus/ml"
	"caucus/node/input"
	"caucus/node/team"
)

// ownColumns returns the features of this node's table, including those that only teammates use (--ignore). Without
// a table, it returns those of the card.
func (e *Evaluator) ownColumns(card ml.Card) input.Names {
	if e.Table == nil {
		return input.NewNames(ml.Names(card.Columns))
	}
	return input.NewNames(slices.Concat(ml.Names(e.Table.Columns), e.Table.Ignored))
}

// givenColumns returns the columns in which the rows have values about as often as this node's table. A column that
// the table does not train on is expected in every row.
func (e *Evaluator) givenColumns(rows input.Rows) input.Names {
	const minShare = 0.75 // of the expected number of values
	expected := slices.Repeat([]float64{float64(rows.Len())}, len(rows.List))
	if e.Table != nil {
		for _, c := range e.Table.Columns {
			if j := rows.Find(c.Name); j >= 0 && c.Filled > 0 {
				expected[j] *= float64(c.Filled) / float64(e.Table.Len())
			}
		}
	}
	given := input.NewNames(nil)
	for j, name := range rows.List {
		values := 0.0
		for _, row := range rows.Values {
			if !row[j].IsUnknown() {
				values++
			}
		}
		if values > minShare*expected[j] {
			given.Add(name)
		}
	}
	return given
}

// lacksFeature reports for each row whether it lacks a feature of m that is in own (see ownColumns) but not in given
// (see givenColumns). Other features do not count, or m could escape the leakage review by declaring one that nobody has.
func lacksFeature(m *team.Member, rows input.Rows, given, own input.Names) []bool {
	lacks := make([]bool, rows.Len())
	if m.LentInUse.IsPredictions() || m.Lacks(given) == "" {
		return lacks
	}
	foreign := m.Lacking(own)
	for _, feature := range m.Lacking(given) {
		if slices.Contains(foreign, feature) {
			continue
		}
		j := rows.FindFor(m.Names, m.Columns[feature].Name)
		for k, row := range rows.Values {
			if j < 0 || row[j].IsUnknown() {
				lacks[k] = true
			}
		}
	}
	return lacks
}
