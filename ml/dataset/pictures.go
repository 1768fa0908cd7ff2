package dataset

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/ml/picture"
	"caucus/ml/table"
)

// openFolder reads a folder of pictures that has one folder for each label.
func openFolder(path string, o Options) (*Table, error) {
	files, notes, err := picture.Labelled(path, picture.Train)
	if err != nil {
		return nil, err
	}
	return ofPictures(files, notes, o)
}

// listedPictures returns the pictures of a table that has nothing to learn from but their names. Of any other table,
// or if it cannot be read, it returns nil.
func listedPictures(path string, o Options) []picture.File {
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	rows, err := table.Open(file, table.Layout{Clean: true})
	if err != nil {
		return nil
	}
	names := rows.Names()
	label := picture.LabelColumn(names, o.Label)
	var features []int
	for j, name := range names {
		if j != label && ml.FindName(o.Drop, name) < 0 && !IDName.MatchString(name) && rows.Header()[j] != "" {
			features = append(features, j)
		}
	}
	if len(features) > 1 || label < 0 {
		return nil
	}
	files, column, _ := picture.Listed(path, rows, label)
	if len(features) == 1 && features[0] != column {
		return nil
	}
	return slices.DeleteFunc(files, func(f picture.File) bool { return f.Label == "" })
}

// ofPictures makes a row of each picture that can be read: its look.
func ofPictures(files []picture.File, notes []string, o Options) (*Table, error) {
	if o.As == AsNumber {
		return nil, errors.New("pictures have labels, and no numbers: leave out --as number")
	}
	looks := make([][]float64, len(files))
	problems := picture.Each(len(files), o.Layout.Progress, func(i int) error {
		content, err := picture.ReadFile(files[i].Path)
		if err != nil {
			return err
		}
		p, err := picture.Decode(context.Background(), content, false)
		looks[i] = p.Look
		return err
	})
	f := &file{Table: &table.Table{Notes: append(notes, picture.LeftOut(files, problems)...)}, options: o}
	t := &Table{Target: ml.PictureTarget, Columns: picture.LookColumns()}
	var answers []string
	for i, look := range looks {
		if look != nil {
			answers = append(answers, files[i].Label)
		}
	}
	t.Labels = ml.SortLabels(slices.Clone(answers))
	switch {
	case answers == nil:
		return nil, withNotes(errors.New("no picture can be read"), f.Notes)
	case len(t.Labels) > maxLabels:
		return nil, fmt.Errorf("the pictures have %d labels, and %d are the most: take fewer", len(t.Labels), maxLabels)
	case len(t.Labels) == 1 && !o.InTeam:
		f.note("All your pictures are %s. You need teammates who have others.", t.Labels[0])
	}
	for _, answer := range answers {
		t.Y = append(t.Y, slices.Index(t.Labels, answer))
	}
	t.addLooks(slices.DeleteFunc(looks, func(look []float64) bool { return look == nil }))
	t.Units = f.together(t)
	t.Notes = f.Notes
	return t, nil
}

func (t *Table) addLooks(looks [][]float64) {
	for j := range t.Columns {
		cells := &table.Column{Name: t.Columns[j].Name, Numbers: make([]float64, len(looks))}
		for i, look := range looks {
			cells.Numbers[i] = look[j]
		}
		t.cells, t.Columns[j].Typical = append(t.cells, cells), stat.Mean(cells.Numbers, nil)
	}
}
