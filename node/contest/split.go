package contest

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/table"
)

// How many rows are hidden.
const (
	hiddenPercent = 30
	mostHidden    = 2000
	leastHidden   = 10
)

// contentFile has a digest of the file that was handed out last.
const contentFile = "content"

// A Source is the table of who hands out.
type Source struct {
	File, Sheet string
	Whole       *dataset.Table // of that file
	Test        string         // the file of --test; empty: some rows are hidden
	IsWanted    bool           // its owner has said so today, and not only some time ago
}

// Split divides a table into the rows to hand out and those to hide. dir has the files of this package.
func Split(dir string, from Source) (out *Table, hidden *Test, err error) {
	if from.Whole.InFile == nil {
		return nil, nil, errors.New("--hand-out is for a table, and not for pictures. Let each bring their own, and measure all with --test FOLDER")
	}
	all, err := readSheet(from.File, table.Layout{Sheet: from.Sheet})
	if err != nil {
		return nil, nil, err
	}
	content := digest(all.text(','))
	if last, _ := os.ReadFile(filepath.Join(dir, contentFile)); !from.IsWanted && string(last) != content {
		return nil, nil, fmt.Errorf("%s has changed since you handed it out. To hand out the new one, add --hand-out. To keep it to yourself, add --hand-out=false", from.File)
	}
	whole := from.Whole
	all = all.pick(whole.InFile)
	answer := slices.Index(all.names, whole.AnswerName)
	all.header[answer] = whole.AnswerName // else it may have none
	kept, rows := all.without(whole.Dropped), &record{Names: all.names, Cells: all.hashes(), Hidden: make([]bool, whole.Len())}
	if from.Test != "" {
		err = rows.hideThoseOf(from.Test)
	} else {
		err = rows.hide(dir, whole, rowKeys(whole.Len(), kept.without([]string{whole.AnswerName}).hashes()...))
	}
	if err != nil {
		return nil, nil, err
	}
	places := map[bool][]int{}
	for i, isHidden := range rows.Hidden {
		places[isHidden] = append(places[isHidden], i)
	}
	if places[false] == nil {
		return nil, nil, fmt.Errorf("all rows of %s are in the test, so none is left to hand out. Leave out --test: then Caucus hides some", from.File)
	}
	out = &Table{Offer: Offer{Target: whole.AnswerName, As: asOf(whole.Numbers != nil)}, CSV: kept.pick(places[false]).text(',')}
	out.Digest, out.Rows, out.Hidden, out.record, out.content = out.digest(), len(places[false]), len(places[true]), rows, content
	if from.Test == "" {
		hidden = &Test{IsHidden: true, file: kept.pick(places[true]), label: whole.AnswerName}
	}
	return out, hidden, nil
}

// hide chooses the hidden rows. keys must not depend on the answers: else a member could try out with which answer a
// row would have been hidden.
func (r *record) hide(dir string, whole *dataset.Table, keys []uint64) error {
	seen := map[uint64]uint64{}
	for i, key := range keys {
		keys[i] = table.Mix(key + seen[key]) // equal rows get different ones
		seen[key]++
	}
	order := byKey(keys)
	pasts, err := pastOf(dir, r, order)
	if err != nil {
		return err
	}
	units := unitsOf(whole)
	rowsOf, pastOfUnit := map[int32][]int{}, map[int32]past{}
	for i, unit := range units {
		rowsOf[unit], pastOfUnit[unit] = append(rowsOf[unit], i), max(pastOfUnit[unit], pasts[i])
	}
	candidates := slices.SortedFunc(maps.Keys(rowsOf), func(a, b int32) int { return cmp.Compare(keys[rowsOf[a][0]], keys[rowsOf[b][0]]) })
	wanted, hidden := min(mostHidden, len(keys)*hiddenPercent/100), 0
	// If enough rows were hidden before, no other one is: it may be an edited row that was handed out.
	for _, allowed := range []past{wasHidden, unknown} {
		if hidden >= max(leastHidden, wanted/2) {
			break
		}
		for _, unit := range candidates {
			if pastOfUnit[unit] == allowed && hidden+len(rowsOf[unit]) <= wanted {
				for _, i := range rowsOf[unit] {
					r.Hidden[i] = true
				}
				hidden += len(rowsOf[unit])
			}
		}
	}
	switch {
	case hidden >= leastHidden:
		return nil
	case slices.Contains(pasts, wasHandedOut):
		return fmt.Errorf("only %d rows can be hidden, because you have handed out the others before. Add new rows, or name a test of your own: --test FILE", hidden)
	}
	return fmt.Errorf("only %d of the %d rows can be hidden, and a test needs %d. Take a larger table, or name a test of your own: --test FILE", hidden, len(keys), leastHidden)
}

// unitsOf returns the same number for rows that are hidden together: those of one person, and copies. If equal rows
// are common, and the table has not taken them for copies, they are equal by chance.
func unitsOf(t *dataset.Table) []int32 {
	if t.Units != nil {
		return t.Units
	}
	units, first := make([]int32, t.Len()), map[string]int32{}
	for i := range units {
		row := fmt.Sprint(t.Row(i))
		if _, ok := first[row]; !ok {
			first[row] = int32(i)
		}
		units[i] = first[row]
	}
	if 10*len(first) < 9*len(units) {
		for i := range units {
			units[i] = int32(i)
		}
	}
	return units
}

// hideThoseOf hides the rows that a test file has, too: they would give its answers away.
func (r *record) hideThoseOf(path string) error {
	test, err := readSheet(path, table.Layout{})
	if err != nil {
		return err
	}
	var own, other [][]uint32
	for j, column := range test.hashes() {
		if k := ml.FindName(r.Names, test.names[j]); k >= 0 && test.header[j] != "" { // a column without a name numbers the rows
			own, other = append(own, r.Cells[k]), append(other, column)
		}
	}
	left := count(rowKeys(len(test.rows), other...))
	for i, key := range rowKeys(len(r.Hidden), own...) {
		r.Hidden[i] = left[key] > 0 && len(own) > 1
		left[key]--
	}
	return nil
}

func asOf(isNumber bool) string {
	if isNumber {
		return dataset.AsNumber
	}
	return dataset.AsLabels
}
