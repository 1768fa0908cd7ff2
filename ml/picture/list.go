package picture

import (
	"encoding/csv"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
)

// Listed returns the picture of each row of a table that has their names in a column, as contests have it. Of any
// other table it returns nil. label names the column with the labels; by default it has a usual name, or is the last.
// isFeature, if not nil, reports the columns from which a model could learn in place of the pictures.
func Listed(path, label string, isFeature func(name string) bool) (files []File, err error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	rows, err := table.Open(file, table.Layout{Clean: true})
	if err != nil {
		return nil, err
	}
	names := rows.Names()
	answer := ml.FindName(names, label)
	if label == "" {
		if answer = ml.LabelColumn(names); answer < 0 {
			answer = len(names) - 1
		}
	}
	var features []int
	for j, name := range names {
		if j != answer && isFeature != nil && rows.Header()[j] != "" && isFeature(name) {
			features = append(features, j)
		}
	}
	var column int
	var pathOf func(name string) string
	for len(features) <= 1 {
		cells, err := rows.Next()
		if err == io.EOF {
			break
		} else if err != nil {
			return nil, err
		}
		if pathOf == nil {
			if column, pathOf = locate(path, cells); pathOf == nil || features != nil && features[0] != column {
				break
			}
		}
		if files = append(files, File{Path: pathOf(cells[column])}); answer >= 0 && answer != column {
			files[len(files)-1].Label = strings.TrimSpace(cells[answer])
		}
	}
	return files, nil
}

var pictureFolder = regexp.MustCompile(`(?i)image|img|photo|picture|train|test|val`)

// locate finds the cell of a row that names a picture, and how such a name becomes a path. Its ending may be left out.
// For test.csv, it looks in test/ first: train/ may have the same names.
func locate(path string, cells []string) (column int, pathOf func(name string) string) {
	folders, purpose := []string{filepath.Dir(path), ""}, strings.ToLower(pictureFolder.FindString(filepath.Base(path)))
	for _, name := range subfolders(folders[0]) {
		folder, place := filepath.Join(filepath.Dir(path), name), len(folders)
		if purpose != "" && strings.Contains(strings.ToLower(name), purpose) {
			place = 0
		}
		if pictureFolder.MatchString(name) {
			folders = slices.Insert(folders, place, folder, filepath.Join(folder, name)) // a zip file leaves train/train
		}
	}
	for _, folder := range folders {
		for _, ending := range []string{"", ".jpg", ".png", ".jpeg"} {
			pathOf = func(name string) string { return filepath.Join(folder, strings.TrimSpace(name)+ending) }
			for j, cell := range cells {
				if _, err := os.Stat(pathOf(cell)); err == nil && HasEnding(pathOf(cell)) {
					return j, pathOf
				}
			}
		}
	}
	return 0, nil
}

// CheckInside refuses a list that names a picture outside its own folder. Somebody else may have written it.
func CheckInside(list string, files []File) error {
	folder := realPath(filepath.Dir(list))
	for _, file := range files {
		target := realPath(file.Path)
		if below, _ := filepath.Rel(folder, target); !filepath.IsLocal(below) {
			return fmt.Errorf("the list names %q, which is outside its folder, so no picture is sent. If you mean it, move the list to a folder above its pictures", target)
		}
	}
	return nil
}

// realPath returns an absolute path without links. Its end need not exist.
func realPath(path string) string {
	path, _ = filepath.Abs(path)
	if target, err := filepath.EvalSymlinks(path); err == nil || path == filepath.Dir(path) {
		return target
	}
	return filepath.Join(realPath(filepath.Dir(path)), filepath.Base(path))
}

// Names returns a table with the path of each picture, and its label if there are two columns.
func Names(files []File, columns int) string {
	lines := [][]string{[]string{ml.PictureColumn().Name, ml.PictureTarget}[:columns]}
	for _, file := range files {
		if strings.IndexAny(file.Path, "=+-@") == 0 { // a spreadsheet would take it for a formula
			file.Path = "./" + file.Path
		}
		lines = append(lines, []string{file.Path, file.Label}[:columns])
	}
	var text strings.Builder
	_ = csv.NewWriter(&text).WriteAll(lines) // a Builder takes all
	return text.String()
}
