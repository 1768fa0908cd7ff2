package batch

import (
	"context"
	"io"
	"maps"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
)

// checkPersons refuses a submission for the persons of the training table, if the node has only guessed them.
func (j *job) checkPersons(ctx context.Context) error {
	if j.card.PersonColumn == "" || j.sample.input == nil {
		return nil
	}
	column := ml.FindName(j.sample.input.names, j.card.PersonColumn)
	if column < 0 {
		return nil
	}
	ids, err := j.distinctCells(column)
	if err != nil {
		return err
	}
	return j.client.CheckPersons(ctx, slices.DeleteFunc(ids, table.IsMissing))
}

// distinctCells returns the first distinct cells of an input column.
func (j *job) distinctCells(column int) ([]string, error) {
	rows, err := j.input.rows(j.Layout)
	if err != nil {
		return nil, err
	}
	seen := map[string]bool{}
	for len(seen) < sampleRows {
		cells, err := rows.Next()
		if err == io.EOF {
			break
		}
		if err != nil {
			return nil, err
		}
		seen[strings.Clone(cells[column])] = true
	}
	return slices.Collect(maps.Keys(seen)), nil
}
