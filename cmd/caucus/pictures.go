package main

import (
	"context"
	"fmt"
	"slices"

	"caucus/cmd/caucus/score"
	"caucus/ml"
	"caucus/ml/picture"
	"caucus/node/api"
)

// arePictures reports whether what was typed names several pictures, or a folder with some.
func arePictures(args []string) bool {
	if len(args) == 1 && picture.IsFolder(args[0]) {
		files, _ := picture.All(args[0]) // else it is a word of a row
		return files != nil
	}
	return len(args) > 1 && !slices.ContainsFunc(args, func(arg string) bool { return !picture.HasEnding(arg) || !exists(arg) })
}

// withPicture returns the row that was typed, or the picture that it names if the team predicts from pictures.
func withPicture(ctx context.Context, c *api.Client, row api.Features, args []string) (api.Features, error) {
	if len(args) != 1 || !picture.HasEnding(args[0]) && !exists(args[0]) {
		return row, nil
	}
	card, err := c.Card(ctx)
	switch {
	case err != nil:
		return row, err
	case !card.IsPictures() && len(card.Columns) > 1 && exists(args[0]) && picture.HasEnding(args[0]):
		return row, usageError("%s is a picture, and %s predicts from a table. For pictures, start a node with a folder: caucus serve photos/", args[0], card.Name)
	case !card.IsPictures():
		return row, nil
	}
	cell, err := score.Cell(ctx, c, args[0])
	if err != nil {
		return row, fmt.Errorf("%s: %w", args[0], err)
	}
	return api.Features{List: ml.Row{ml.Text(cell)}}, nil
}
