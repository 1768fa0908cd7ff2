package dataset

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/ml/picture"
	"caucus/ml/table"
)

// openPictures reads a folder that has one folder for each label, or a table that has nothing to learn from but the
// names of pictures. For any other file it returns nil.
func openPictures(path string, info os.FileInfo, o Options) (*Table, error) {
	if info.IsDir() {
		files, notes, err := picture.Labelled(path, picture.Train)
		if err != nil {
			return nil, err
		}
		return ofPictures(files, notes, o)
	}
	if !info.Mode().IsRegular() || !strings.HasSuffix(strings.ToLower(path), ".csv") {
		return nil, nil
	}
	isFeature := func(name string) bool { return ml.FindName(o.Drop, name) < 0 && !IDName.MatchString(name) }
	files, _ := picture.Listed(path, o.Label, isFeature) // reading it as a table says what is wrong
	if files = slices.DeleteFunc(files, func(f picture.File) bool { return f.Label == "" }); len(files) == 0 {
		return nil, nil
	}
	return ofPictures(files, []string{"It learns from the pictures that " + path + " names."}, o)
}

// ofPictures makes a row of each picture that can be read: its look.
func ofPictures(files []picture.File, notes []string, o Options) (*Table, error) {
	looks, leftOut := picture.Each(files, o.Layout.Progress, picture.Look)
	f := &file{Table: &table.Table{Notes: append(notes, leftOut...)}, options: o}
	t := &Table{Target: ml.PictureTarget, Columns: picture.LookColumns()}
	var answers []string
	for i, look := range looks {
		if look != nil {
			answers = append(answers, files[i].Label)
		}
	}
	t.Labels = ml.SortLabels(slices.Clone(answers))
	switch {
	case o.As == AsNumber:
		return nil, errors.New("pictures have labels, and no numbers: leave out --as number")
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
