package cli

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"caucus/cluster/state"
	"caucus/cmd/caucus/terminal/describe"
	"caucus/ml"
	"caucus/ml/images"
	"caucus/ml/tablefile"
	"caucus/node/addon/batch"
	"caucus/node/api"
)

// isTableFile reports whether an argument names a table rather than a feature value.
func isTableFile(arg string) bool {
	switch strings.ToLower(filepath.Ext(arg)) {
	case ".csv", ".tsv", ".xlsx": // accept a missing file too, so that a typo gets the right error
		return state.Exists(arg) || !strings.ContainsAny(arg, "= ") && !strings.Contains(arg, "://")
	case ".txt", ".tab", ".dat", ".data", ".test", ".arff", ".gz", ".zip", ".xls", ".ods", ".json", ".jsonl", ".ndjson", ".parquet":
		return state.Exists(arg)
	}
	return tablefile.Layout{Partitioned: true}.Parts(arg) != nil
}

// namesInput reports whether the only argument of consensus is a path, readable or not, rather than a row.
func (a *asker) namesInput(ctx context.Context, arg string, saves bool) bool {
	if arg == batch.Stdin || isTableFile(arg) || batch.HasImages(arg) {
		return true
	}
	if images.HasExtension(arg) {
		return saves
	}
	row, _ := readRow([]string{arg})
	name, _, isNamed := strings.Cut(arg, "=")
	_, isText := ml.Parse(arg).Text()
	looksLikePath := state.Exists(arg) || strings.ContainsAny(name, `/\`)
	if !isNamed && isText && len(row.List) == 1 {
		looksLikePath = looksLikePath || saves || filepath.Ext(arg) != ""
	}
	if !looksLikePath {
		return false
	}
	if _, err := a.client(ctx); err != nil {
		return false // predicting the row reports it
	}
	card := a.card
	switch {
	case card.IsImageModel():
		return false
	case isNamed: // sales/year=2024, but not km/h=50
		return ml.FindName(ml.Names(slices.Concat(card.Columns, card.Others)), name) < 0 && state.Exists(filepath.Dir(name))
	}
	return saves || len(card.Columns) > 1 // any text can be the value of a single feature
}

// readRow reads one row from the command line: 5.1 3.5 1.4 0.2, or Sex=female Age=29.
func readRow(args []string) (row api.Features, err error) {
	if len(args) == 1 {
		if isTableFile(args[0]) && state.Exists(args[0]) {
			return row, usageError("%s is a file, but this command takes one row. To predict a whole file: caucus consensus %[1]q", args[0])
		}
		// Split at commas only if no part is text: a text value may contain commas.
		isText := func(s string) bool { _, text := ml.Parse(s).Text(); return text }
		if parts := strings.Split(args[0], ","); !slices.ContainsFunc(parts, isText) {
			args = parts
		}
	}
	for _, arg := range args {
		name, value, named := strings.Cut(arg, "=")
		if named {
			if row.ByName == nil {
				row.ByName = map[string]ml.Value{}
			}
			row.ByName[strings.TrimSpace(name)] = ml.ParseCell(value)
		} else {
			row.List = append(row.List, ml.ParseCell(arg))
		}
	}
	switch {
	case len(args) == 0:
		return row, usageError("no input row: give its feature values in column order, or as NAME=VALUE")
	case row.List != nil && row.ByName != nil:
		return row, usageError("give all values as NAME=VALUE, or none. Quote a value that contains a space: NAME=\"two words\"")
	}
	return row, nil
}

// readRow is like the function readRow. If there are no arguments, its error has an example with the node's own features.
func (a *asker) readRow(ctx context.Context, args []string) (api.Features, error) {
	if len(args) > 0 {
		return readRow(args)
	}
	if c, err := a.locate(ctx); err == nil {
		ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
		defer cancel()
		if card, err := c.Card(ctx); err == nil && len(card.Columns) > 0 {
			command, _ := describe.ExampleCommand(card.Card)
			example := strings.TrimPrefix(command, programName()+" consensus ")
			return api.Features{}, usageError("no input row. Add one, such as: %s", clean(example))
		}
	}
	return readRow(nil)
}

// withImage returns the row that was typed, or the image that it names if the team predicts from images.
func (a *asker) withImage(ctx context.Context, row api.Features, args []string) (api.Features, error) {
	if len(args) != 1 || !images.HasExtension(args[0]) && !state.Exists(args[0]) {
		return row, nil
	}
	c, err := a.client(ctx)
	switch card := a.card; {
	case err != nil:
		return row, err
	case !card.IsImageModel() && len(card.Columns) > 1 && state.Exists(args[0]) && images.HasExtension(args[0]):
		return row, batch.ErrImagesUnsupported
	case !card.IsImageModel():
		return row, nil
	}
	cell, err := images.Cell(ctx, args[0], c.IsLocal)
	if err != nil {
		return row, fmt.Errorf("%s: %w", args[0], err)
	}
	return api.Features{List: ml.Row{ml.Text(cell)}}, nil
}
