package split

import (
	"cmp"
	"os"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/ml/tablefile"
)

// This file finds hidden rows in training data that was prepared for scikit-learn: one-hot encoded, cast to float32, partly
// imputed, or without column names.

// countEncoded returns how many rows of known are in training and pass isSecret. One table must be a subset of the other.
// source returns the file that known was made from, or nil.
func countEncoded(known *record, source func() *textTable, training TrainingRows, isSecret func(row) bool) int {
	if slices.Equal(known.Names, training.cells.Names) { // a file with the same header, target included, is not encoded
		return 0
	}
	known = known.pick(known.indexes(func(r row) bool { return !r.IsAbsent }))
	old := withOneHot(asFloat32(known, source()), training.cells.Names)
	now := asFloat32(training.cells, training.text)
	found := map[int]bool{}
	add := func(i int) {
		if isSecret(known.Rows[i]) {
			found[i] = true
		}
	}
	for _, i := range rowmatch.FindSubset(now, old) {
		add(i)
	}
	for i := range rowmatch.FindSubset(old, now) {
		add(i)
	}
	if len(found) < MinRows { // so few can match by chance
		return 0
	}
	return len(found)
}

// asFloat32 replaces r's cell hashes with float32Hash. A hash cannot be rounded, so that needs the cells of source. If source
// is nil, categories and numbers of up to six digits have the right hash anyway.
func asFloat32(r *record, source *textTable) rowmatch.Version {
	v := r.hashed()
	if source == nil {
		return v
	}
	v.Cells = slices.Clone(v.Cells)
	for k, name := range source.names {
		j := slices.Index(v.Names, name)
		if j < 0 {
			continue
		}
		rounded := map[uint32]uint32{}
		for i := range source.rows {
			cell := source.cell(i, k)
			if hash := rowmatch.CellHash(cell); rounded[hash] == 0 {
				rounded[hash] = float32Hash(cell)
			}
		}
		v.Cells[j] = make([]uint32, v.Len)
		for i, hash := range r.Cells[j] {
			v.Cells[j][i] = cmp.Or(rounded[hash], hash)
		}
	}
	return v
}

// float32Hash hashes a cell as a float32 array has it. Other text stays as it is.
func float32Hash(cell string) uint32 {
	value, err := ml.Input{Type: ml.TypeFloat}.Convert(ml.Text(cell))
	if x, ok := value.(float64); ok {
		cell = strconv.FormatFloat(x, 'f', -1, 32)
	} else if err == nil {
		cell = ""
	}
	return rowmatch.CellHash(cell)
}

// withOneHot adds to v each of the named columns that pandas.get_dummies would make of it, such as town_Oslo.
func withOneHot(v rowmatch.Version, names []string) rowmatch.Version {
	out := v
	out.Names = slices.Clone(v.Names)
	out.Cells = slices.Clone(v.Cells)
	zero, one := rowmatch.CellHash("0"), rowmatch.CellHash("1")
	for j, column := range v.Names {
		for _, name := range names {
			category, ok := strings.CutPrefix(name, column+"_")
			if !ok {
				continue
			}
			hash := float32Hash(category)
			cells := slices.Repeat([]uint32{zero}, v.Len)
			for i, cell := range v.Cells[j] {
				if cell == hash {
					cells[i] = one
				}
			}
			out.Names = append(out.Names, name)
			out.Cells = append(out.Cells, cells)
		}
	}
	return out
}

// rereadTextTable returns the table in a regular file, or nil if it cannot be read any more.
func rereadTextTable(path, sheetName string) *textTable {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	s, err := readTextTable(path, tablefile.Layout{Sheet: sheetName}, false)
	if err != nil {
		return nil
	}
	return s
}
