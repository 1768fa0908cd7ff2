package picture

import (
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

// Listed returns the picture of each row of a table that has their names in a column, as contests have it, and the
// place of that column. If there is none, files is nil. label is the place of the column with the labels, or -1.
func Listed(path string, rows *table.Reader, label int) (files []File, column int, err error) {
	const tried = 10 // rows; most of them must name a file
	var all [][]string
	var find func(name string) string
	for {
		cells, err := rows.Next()
		if err != nil && err != io.EOF {
			return nil, -1, fmt.Errorf("%s: %w", path, err)
		}
		if err == nil {
			all = append(all, slices.Clone(cells))
		}
		if find == nil && (err == io.EOF || len(all) == tried) {
			if column, find = locate(path, all); find == nil {
				return nil, -1, nil
			}
		}
		if err == io.EOF {
			break
		}
	}
	for _, cells := range all {
		file := File{Path: find(cells[column])}
		if label >= 0 && label != column {
			file.Label = strings.TrimSpace(cells[label])
		}
		files = append(files, file)
	}
	return files, column, nil
}

// LabelColumn returns the place of the column with this name, else of the one that most likely has the labels, or -1.
func LabelColumn(names []string, name string) int {
	if name != "" {
		return ml.FindName(names, name)
	}
	if i := ml.LabelColumn(names); i >= 0 || len(names) == 1 {
		return i
	}
	return len(names) - 1
}

// locate finds the column that names pictures, and how a name becomes a path. The ending may be left out.
func locate(path string, rows [][]string) (column int, find func(name string) string) {
	for _, folder := range foldersBeside(path) {
		for _, ending := range []string{"", ".jpg", ".png", ".jpeg"} {
			find = func(name string) string {
				if name = strings.TrimSpace(name) + ending; filepath.IsAbs(name) {
					return name
				}
				return filepath.Join(folder, name)
			}
			found := map[int]int{}
			for _, cells := range rows {
				for j, cell := range cells {
					if _, err := os.Stat(find(cell)); err == nil && HasEnding(find(cell)) {
						found[j]++
					}
					if 2*found[j] > len(rows) {
						return j, find
					}
				}
			}
		}
	}
	return -1, nil
}

var pictureFolder = regexp.MustCompile(`(?i)image|img|photo|picture|train|test|val`)

// foldersBeside returns where the pictures of a table may be. For test.csv, test/ comes first: train/ may have the
// same names.
func foldersBeside(path string) []string {
	stem := strings.ToLower(strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)))
	var named, others []string
	parents := []string{filepath.Dir(path)}
	for range 2 {
		var found []string
		for _, parent := range parents {
			for _, name := range subfolders(parent) {
				folder, word := filepath.Join(parent, name), strings.ToLower(pictureFolder.FindString(name))
				if word == "" {
					continue
				}
				if found = append(found, folder); strings.Contains(stem, word) || strings.Contains(strings.ToLower(name), stem) {
					named = append(named, folder)
				} else {
					others = append(others, folder)
				}
			}
		}
		parents = found
	}
	return slices.Concat(named, []string{filepath.Dir(path)}, others)
}
