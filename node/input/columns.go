package input

import (
	"caucus/ml"
	"caucus/node/api"
)

// ReadColumns is like Read for rows that all have a value for each name in header.
func ReadColumns(own ml.Card, names Names, header []string, rows []ml.Row) (Rows, error) {
	// Arrange one row whose values are their own indexes. It shows where each column goes.
	indexes := api.Features{ByName: make(map[string]ml.Value, len(header))}
	for j, name := range header {
		indexes.ByName[name] = ml.Number(float64(j))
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
	r.Values = make([]ml.Row, len(rows))
	for i, row := range rows {
		r.Values[i] = make(ml.Row, len(sources))
		for j, source := range sources {
			if index, isGiven := source.Number(); isGiven {
				r.Values[i][j] = row[int(index)]
			}
		}
	}
	r.markPercentages(own.Columns, names)
	return r, nil
}
