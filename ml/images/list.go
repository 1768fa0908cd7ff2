package images

import (
	"encoding/csv"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/tablefile"
)

// A list is a table with image file names in one column, as is common in competitions.
type list struct {
	names  []string // column names
	header []string // the raw header, in which a pandas index column has no name
	rows   [][]string
	column int // index of the column with the file names
	pathOf func(name string) string
}

// readList reads the table at path. It returns nil if no cell of the first row names an existing image.
func readList(path string) (*list, error) {
	const searched = 100 // number of columns searched for a file name
	files, name := resolve(path)
	file, err := files.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	rows, err := tablefile.Open(file, tablefile.Layout{Clean: true})
	if err != nil {
		return nil, err
	}
	var l *list
	for cells, err := range rows.All() {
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

// others returns the names of all named columns, except the image column and the column at index except.
func (l *list) others(except int) (names []string) {
	for j, name := range l.names {
		if j != l.column && j != except && l.header[j] != "" {
			names = append(names, name)
		}
	}
	return names
}

// oneHot reads each row's label from one-hot columns, and counts the rows with exactly one 1. It returns nil if a cell is
// not 0, 1 or empty.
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

// ReadFileList reads a table of image file names, such as Kaggle's train.csv, and returns each row's image and label.
// If label is "", the labels come from one-hot columns, a column with a typical label name, or the last column.
//
// It returns nil for an ordinary table: one that names no images, or has a feature column besides the image and the
// label. isFeature says which columns are features; if it is nil, none is.
func ReadFileList(path, label string, isFeature func(name string) bool) (files []File, err error) {
	l, err := readList(path)
	if l == nil {
		return nil, err
	}
	answer := ml.FindName(l.names, label)
	if label == "" {
		if answer = ml.GuessTargetColumn(l.names); answer < 0 {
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

// Columns returns the name of the table's column of image files, and the names of its other columns except label.
func Columns(path, label string) (pictures string, others []string) {
	l, _ := readList(path)
	if l == nil {
		return "", nil
	}
	return l.names[l.column], l.others(ml.FindName(l.names, label))
}

var (
	imageFolder = regexp.MustCompile(`(?i)image|img|photo|picture|train|test|val`)

	// onNetwork matches the start of a network path, such as //host/share or \??\UNC\host. These must not be followed: even
	// os.Stat on one makes Windows log in to that host.
	onNetwork = regexp.MustCompile(`^[/\\][/\\?]+`)
)

// locate finds the cell of a row that names an image, with or without extension, and returns a function from such names to
// paths. For test.csv it searches test/ first, because train/ may have the same file names.
func locate(path string, cells []string) (column int, pathOf func(name string) string) {
	folders, purpose := []string{filepath.Dir(path), ""}, strings.ToLower(imageFolder.FindString(filepath.Base(path)))
	for _, name := range subfolders(folders[0]) {
		folder, position := filepath.Join(filepath.Dir(path), name), len(folders)
		if purpose != "" && strings.Contains(strings.ToLower(name), purpose) {
			position = 0
		}
		if imageFolder.MatchString(name) {
			folders = slices.Insert(folders, position, folder, filepath.Join(folder, name)) // unzipping often creates train/train
		}
	}
	for _, folder := range folders {
		for _, ext := range []string{"", ".jpg", ".png", ".jpeg"} {
			pathOf = func(name string) string {
				return filepath.Join(folder, onNetwork.ReplaceAllString(strings.TrimSpace(name), "")+ext)
			}
			for j, cell := range cells {
				if onNetwork.MatchString(strings.TrimSpace(cell)) {
					continue
				}
				if _, err := fs.Stat(resolve(pathOf(cell))); err == nil && HasExtension(pathOf(cell)) {
					return j, pathOf
				}
			}
		}
	}
	return 0, nil
}

// CheckInside fails unless all files are within the folder of the table that lists them, since an untrusted table could
// name private files. The argument list is the table's path.
func CheckInside(list string, files []File) error {
	folder := realPath(filepath.Dir(list))
	for _, file := range files {
		target := realPath(file.Path)
		if below, _ := filepath.Rel(folder, target); !filepath.IsLocal(below) {
			return fmt.Errorf("the list names %q, which is outside its folder, so no image is sent. If that is intended, move the list to a folder above its images", target)
		}
	}
	return nil
}

// realPath returns the absolute path with symlinks resolved. Its last elements need not exist.
func realPath(path string) string {
	path, _ = filepath.Abs(path)
	if target, err := filepath.EvalSymlinks(path); err == nil || path == filepath.Dir(path) {
		return target
	}
	return filepath.Join(realPath(filepath.Dir(path)), filepath.Base(path))
}

// Names returns a CSV table with the path of each image and, if columns is 2, its label.
func Names(files []File, columns int) string {
	lines := [][]string{[]string{ml.ImageColumn().Name, ml.ImageTarget}[:columns]}
	for _, file := range files {
		if strings.IndexAny(file.Path, "=+-@") == 0 { // a spreadsheet would treat this path as a formula
			file.Path = "./" + file.Path
		}
		lines = append(lines, []string{file.Path, file.Label}[:columns])
	}
	var text strings.Builder
	_ = csv.NewWriter(&text).WriteAll(lines) // writes to a Builder cannot fail

	return strings.ToValidUTF8(text.String(), "\ufffd") // on Linux, a file's name may have any bytes
}
