package picture

import (
	"encoding/csv"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
)

// A list is a table that has the names of pictures in a column, as contests have it.
type list struct {
	names  []string // of the columns
	header []string // as it is in the file: the index of pandas has no name
	rows   [][]string
	column int // with the pictures
	pathOf func(name string) string
}

// readList returns nil if the first row names no picture.
func readList(path string) (*list, error) {
	const searched = 100 // columns
	files, name := within(path)
	file, err := files.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	rows, err := table.Open(file, table.Layout{Clean: true})
	if err != nil {
		return nil, err
	}
	var l *list
	for cells, err := rows.Next(); err != io.EOF; cells, err = rows.Next() {
		if err != nil {
			return nil, err
		}
		if l == nil {
			l = &list{names: rows.Names(), header: rows.Header()}
			if l.column, l.pathOf = locate(path, cells[:min(len(cells), searched)]); l.pathOf == nil {
				return nil, nil
			}
		}
		l.rows = append(l.rows, slices.Clone(cells))
	}
	return l, nil
}

// others returns the names of the columns, but for that of the pictures and one more.
func (l *list) others(but int) (names []string) {
	for j, name := range l.names {
		if j != l.column && j != but && l.header[j] != "" {
			names = append(names, name)
		}
	}
	return names
}

// oneHot returns the label of each row if each label has a column of 0 and 1, and how many rows have exactly one.
func (l *list) oneHot() (labels []string, found int) {
	labels = make([]string, len(l.rows))
	for i, cells := range l.rows {
		var ones []string
		for j, cell := range cells {
			switch cell = strings.TrimSuffix(strings.TrimSpace(cell), ".0"); {
			case j == l.column || cell == "0" || cell == "" || l.header[j] == "":
			case cell == "1":
				ones = append(ones, strings.TrimSpace(l.names[j]))
			default:
				return nil, 0
			}
		}
		if len(ones) == 1 {
			labels[i] = ones[0]
			found++
		}
	}
	return labels, found
}

// Listed returns the picture of each row of a list. Of any other table it returns nil. label names the column with the
// labels; by default it has a usual name, or is the last, or each label has one.
// isFeature, if not nil, reports the columns from which a model could learn in place of the pictures.
func Listed(path, label string, isFeature func(name string) bool) (files []File, err error) {
	l, err := readList(path)
	if l == nil {
		return nil, err
	}
	answer := ml.FindName(l.names, label)
	if label == "" {
		if answer = ml.LabelColumn(l.names); answer < 0 {
			answer = len(l.names) - 1
		}
	}
	labels, found := l.oneHot()
	isOneHot := found > 0 && filepath.Base(path) == classesFile || len(l.others(-1)) > 1 && 10*found > 9*len(l.rows)
	if !isOneHot && isFeature != nil && slices.ContainsFunc(l.others(answer), isFeature) {
		return nil, nil
	}
	for i, cells := range l.rows {
		file := File{Path: l.pathOf(cells[l.column])}
		if isOneHot && label == "" {
			file.Label = labels[i]
		} else if answer >= 0 && answer != l.column {
			file.Label = strings.TrimSpace(cells[answer])
		}
		files = append(files, file)
	}
	return files, nil
}

// Columns returns the name of a list's column with the pictures, and those of all others but the label.
func Columns(path, label string) (pictures string, others []string) {
	l, _ := readList(path)
	if l == nil {
		return "", nil
	}
	return l.names[l.column], l.others(ml.FindName(l.names, label))
}

var (
	pictureFolder = regexp.MustCompile(`(?i)image|img|photo|picture|train|test|val`)

	// onNetwork matches the start of //host/share and \??\UNC\host. To look at such a path, Windows logs in at that host.
	onNetwork = regexp.MustCompile(`^[/\\][/\\?]+`)
)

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
			pathOf = func(name string) string {
				return filepath.Join(folder, onNetwork.ReplaceAllString(strings.TrimSpace(name), "")+ending)
			}
			for j, cell := range cells {
				if onNetwork.MatchString(strings.TrimSpace(cell)) {
					continue
				}
				if _, err := fs.Stat(within(pathOf(cell))); err == nil && HasEnding(pathOf(cell)) {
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
