package dataset

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"gonum.org/v1/gonum/stat"

	"caucus/internal/advice"
	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/images"
	"caucus/ml/table"
	"caucus/ml/tablefile"
)

// openImages reads a folder with one subfolder per label, or a table whose only feature is the file name of an image.
// For any other file it returns nil.
func openImages(path string, info os.FileInfo, o Options) (*Dataset, error) {
	if images.IsFolder(path) {
		files, notes, err := images.Labelled(path, images.Train)
		if err != nil {
			return nil, err
		}
		return fromImages(files, notes, o)
	}
	if !mayListImages(path, info) {
		return nil, nil
	}
	isFeature := func(name string) bool { return ml.FindName(o.Drop, name) < 0 && !IsIDName(name) }
	files, _ := images.ReadFileList(path, o.Label, isFeature) // ignore the error: Open reports it when it reads the file as a table
	if !slices.ContainsFunc(files, func(f images.File) bool { return f.Label != "" }) {
		return nil, nil
	}
	notes := []string{"The model is trained on the images listed in " + path + "."}
	_, others := images.Columns(path, o.Label)
	for _, name := range others {
		if column := (ml.Column{Name: name, Text: true}); ml.ColumnKey(name) != "id" && column.HasPersonName() {
			notes = append(notes, fmt.Sprintf("Cross-validation does not group images by %s. For a new one, the model may be much worse.", name))
		}
	}
	return fromImages(files, notes, o)
}

var needsQuotes = regexp.MustCompile(`[^\pL\pN,.-]+`)

// noteImageColumn says how to train on images, if the table at path lists image files beside other features.
func (t *Dataset) noteImageColumn(path string) {
	pictures, others := images.Columns(path, t.Target)
	if pictures == "" {
		return
	}
	label := needsQuotes.ReplaceAllString(t.Target, "_") // avoids shell quoting; column names match in any spelling
	drop := needsQuotes.ReplaceAllString(strings.Join(others, ","), "_")
	fix := advice.Train(label, drop)
	t.Notes = append(t.Notes, fmt.Sprintf("%s names image files, which are read only if there is no other feature. %s", pictures, fix))
	t.Advice = append(t.Advice, fix)
}

func mayListImages(path string, info os.FileInfo) bool {
	return images.IsFile(info) && strings.HasSuffix(strings.ToLower(path), ".csv")
}

// fromImages builds a dataset with one row per readable image. The features are the image's embedding.
func fromImages(files []images.File, notes []string, o Options) (*Dataset, error) {
	if o.Person != "" && !IsNoPersons(o.Person) && !slices.Contains(o.Optional, o.Person) {
		return nil, errors.New("images cannot be grouped by person (--person= clears the setting)")
	}
	files, unlabelled := images.WithLabel(files)
	notes = append(notes, unlabelled...)
	pictures, leftOut := images.Each(files, o.Layout.Progress, images.Read)
	f := &file{Table: &tablefile.Table{Notes: append(notes, leftOut...)}, options: o}
	t := &Dataset{Target: ml.ImageTarget, Columns: images.EmbeddingColumns()}
	t.Columns[0].Averaged = true
	var answers []string
	for i, p := range pictures {
		if p != nil {
			answers = append(answers, files[i].Label)
		}
	}
	t.Labels = ml.SortLabels(slices.Clone(answers))
	switch {
	case o.As == Regression:
		return nil, fmt.Errorf("images support only classification. %w", advice.DetectTask)
	case answers == nil:
		return nil, withNotes(errors.New("no image can be read"), f.Notes)
	case len(t.Labels) > maxLabels:
		return nil, fmt.Errorf("the images have %d classes, and the limit is %d: use fewer", len(t.Labels), maxLabels)
	case len(t.Labels) == 1 && !o.InTeam:
		f.note("All your images have the class %s. You need teammates with other classes.", t.Labels[0])
	}
	for _, answer := range answers {
		t.Y = append(t.Y, slices.Index(t.Labels, answer))
	}
	pictures = slices.DeleteFunc(pictures, func(p *images.Descriptor) bool { return p == nil })
	t.addEmbeddings(pictures)
	if t.Units = f.nearCopies(t, pictures); t.Units == nil {
		f.groupRows(t)
	} else {
		t.Individuals = t.Units
	}
	t.Notes = f.Notes
	return t, nil
}

func (t *Dataset) addEmbeddings(pictures []*images.Descriptor) {
	for j := range t.Columns {
		cells := &table.Column{Name: t.Columns[j].Name, Numbers: make([]float64, len(pictures))}
		for i, p := range pictures {
			cells.Numbers[i] = p.Embedding[j]
		}
		t.cells, t.Columns[j].Typical = append(t.cells, cells), stat.Mean(cells.Numbers, nil)
	}
}

// nearCopies returns a group id for each image. Near-duplicates get the same id, so that cross-validation keeps them in one
// fold. It returns nil if near-duplicates are rare.
func (f *file) nearCopies(t *Dataset, pictures []*images.Descriptor) []int32 {
	atOnce := max(200, min(512, 3_000_000/t.Len())) // compare fewer images at a time in a large set, to save time
	rows, byLabel := make([][]int32, len(t.Labels)), make([][]*images.Descriptor, len(t.Labels))
	for row, y := range t.Y {
		rows[y], byLabel[y] = append(rows[y], int32(row)), append(byLabel[y], pictures[row])
	}
	units, copies := make([]int32, t.Len()), 0
	var fewScenes []string
	for y, some := range byLabel {
		scenes, sizes := images.GroupNearDuplicates(some, atOnce), make([]int, len(some))
		for _, first := range scenes {
			sizes[first]++
		}
		maxSize := len(some) * 3 / 4
		for i, first := range scenes {
			if sizes[first] > maxSize { // leave such a large group apart: holding it out would leave too few images of this label
				first = i
			}
			if first != i {
				copies++
			}
			units[rows[y][i]] = rows[y][first]
		}
		slices.Sort(sizes)
		if n := len(some); n >= 6 && sizes[n-1]+sizes[n-2] > maxSize {
			fewScenes = append(fewScenes, t.Labels[y])
		}
	}
	if copies >= max(3, t.Len()/20) {
		f.note("%d of %d images seem to be near-duplicates, such as rotated copies or frames of one clip. "+
			"Cross-validation keeps them in the same fold.", copies, t.Len())
	} else {
		units = nil
	}
	if fewScenes != nil {
		f.note("The images of %s show only one or two scenes. The model may not generalise to other people, places or lighting: add more scenes.", phrase.And(fewScenes, 12))
	}
	return units
}
