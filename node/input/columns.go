package input

import (
	"slices"

	"caucus/ml"
	"caucus/node/api"
)

// ReadColumns is like Read for rows that all have a value for each name in header. The result may share them.
func ReadColumns(own ml.Card, names Names, header []string, rows []ml.Row) (Rows, error) {
	// Arrange one row whose values are their own indexes. It shows where each column goes.
	indexes := api.Features{ByName: make(map[string]ml.Value, len(header))}
	inOrder := make(ml.Row, len(header))
	for j, name := range header {
		inOrder[j] = ml.Number(float64(j))
		indexes.ByName[name] = inOrder[j]
	}
	features := []api.Features{indexes}
	r, err := arrange(own, names, features)
	if err != nil {
		return Rows{}, err
	}
	if err := checkDensity(own, len(rows), len(rows)*len(header)); err != nil {
		return Rows{}, err
	}
	r.MarkAsList(features)
	sources := r.Values[0]
	r.Values = rows
	if !slices.Equal(sources, inOrder) { // a copy takes 2 to 6% of a node's time for a batch
		r.Values = pickColumns(rows, sources)
	}
	r.markPercentages(own.Columns, names)
	r.settleDates(own.Columns, names)
	return r, nil
}

// pickColumns copies rows. sources has the index of each new column, or a missing value for one that rows lack.
func pickColumns(rows []ml.Row, sources ml.Row) []ml.Row {
	picked := make([]ml.Row, len(rows))
	for i, row := range rows {
		picked[i] = make(ml.Row, len(sources))
		for j, source := range sources {
			if index, isGiven := source.Number(); isGiven {
				picked[i][j] = row[int(index)]
			}
		}
	}
	return picked
}
