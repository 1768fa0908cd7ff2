package contest

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/table"
)

// How many rows are hidden.
const (
	hiddenPercent = 30
	mostHidden    = 2000
)

// LeastRows are needed for a test: the figure of fewer would tell of single answers.
const LeastRows = 10

// lastFile has the terms on which a table was handed out at the last start. It is gone if none was.
const lastFile = "last.json"

// terms are what the owner of a table has agreed to.
type terms struct {
	Content string   `json:"content"` // a digest
	HasTest bool     `json:"has_test"`
	Dropped []string `json:"dropped"`
}

// HasHandedOut reports whether a node has handed out a table at its last start.
func HasHandedOut(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, lastFile))
	return err == nil
}

// A Source is the table of who hands out.
type Source struct {
	File, Sheet string
	Whole       *dataset.Table // of that file
	Test        string         // the file of --test; empty: some rows are hidden

	// What its owner has typed now, and not only some time ago.
	HandOutTyped, DropTyped bool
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
	whole := from.Whole
	agreed := terms{digest(all.text(',')), from.Test != "", whole.Dropped}
	if err := from.check(dir, agreed, all.names); err != nil {
		return nil, nil, err
	}
	numberless := all.without(all.counters()).pick(whole.InFile)
	now := recordOf(numberless)
	all = all.pick(whole.InFile)
	all.header[slices.Index(all.names, whole.AnswerName)] = whole.AnswerName // else it may have none
	kept := all.without(whole.Dropped)
	earlier, err := readRecords(dir, now)
	if err == nil && from.Test != "" {
		err = now.hideThoseOf(from.Test, all, whole, earlier)
	} else if err == nil {
		err = now.hide(whole, kept.without([]string{whole.AnswerName}).keys(), earlier)
	}
	if err != nil {
		return nil, nil, err
	}
	places := map[bool][]int{}
	for i, isHidden := range now.Hidden {
		places[isHidden] = append(places[isHidden], i)
	}
	if places[false] == nil {
		return nil, nil, fmt.Errorf("all rows of %s are in the test, so none is left to hand out. Leave out --test: then Caucus hides some", from.File)
	}
	out = &Table{Offer: Offer{Target: whole.AnswerName, As: asOf(whole.Numbers != nil)}, CSV: kept.pick(places[false]).text(',')}
	out.Digest, out.Rows, out.Hidden, out.Columns = out.digest(), len(places[false]), len(places[true]), kept.names
	out.record, out.terms = now, agreed
	if from.Test == "" {
		hidden = &Test{IsHidden: true, file: kept.pick(places[true]), label: whole.AnswerName}
		hidden.ids = numberless.pick(places[true]).keys()
		if whole.Units != nil {
			hidden.units = pick(whole.Units, places[true])
		}
	}
	return out, hidden, nil
}

// check refuses to hand out more than its owner has agreed to. Nodes that run would fetch it at once.
func (from Source) check(dir string, now terms, columns []string) error {
	var last terms
	text, _ := os.ReadFile(filepath.Join(dir, lastFile)) // the first time there is none
	_ = json.Unmarshal(text, &last)
	isBack := func(name string) bool { return ml.FindName(columns, name) >= 0 && ml.FindName(now.Dropped, name) < 0 }
	switch back := slices.IndexFunc(last.Dropped, isBack); {
	case !from.HandOutTyped && now.Content != last.Content:
		return fmt.Errorf("%s has changed since you handed it out. To hand out the new one, add --hand-out. That may begin a new board. To keep it to yourself, add --hand-out=false", from.File)
	case !from.HandOutTyped && now.HasTest && !last.HasTest:
		return errors.New("with a test of your own, members get your hidden rows, too. If you want that, add --hand-out. " +
			"On the page, switch handing out off, choose the test, and switch it on again")
	case !from.DropTyped && back >= 0:
		return fmt.Errorf("members would get the column %s, which you have kept to yourself so far. Add --drop %q, or --drop= to hand out all columns", last.Dropped[back], strings.Join(last.Dropped, ","))
	}
	return nil
}

// hide chooses the hidden rows. keys must not depend on the answers: else a member could try out with which answer a
// row would have been hidden.
func (r *record) hide(whole *dataset.Table, keys []uint64, earlier []*record) error {
	seen := map[uint64]uint64{}
	for i, key := range keys {
		keys[i] = table.Mix(key + seen[key]) // equal rows get different ones
		seen[key]++
	}
	order, pasts := byKey(keys), make([]past, len(keys))
	for _, old := range earlier {
		old.mark(pasts, r, order)
	}
	units := unitsOf(whole)
	rowsOf, pastOfUnit := map[int32][]int{}, map[int32]past{}
	for i, unit := range units {
		rowsOf[unit], pastOfUnit[unit] = append(rowsOf[unit], i), max(pastOfUnit[unit], pasts[i])
	}
	candidates := slices.SortedFunc(maps.Keys(rowsOf), func(a, b int32) int { return cmp.Compare(keys[rowsOf[a][0]], keys[rowsOf[b][0]]) })
	wanted, hidden := min(mostHidden, len(keys)*hiddenPercent/100), 0
	for _, allowed := range []past{wasHidden, isNew} {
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
	case hidden >= LeastRows:
		return nil
	case earlier != nil:
		return fmt.Errorf("only %d rows can be hidden: the others may be rows that you have handed out before. "+
			"Name a test of your own: --test FILE. For another class, begin a new node: --name NAME", hidden)
	}
	return fmt.Errorf("only %d of the %d rows can be hidden, and a test needs %d. Take a larger table, or name a test of your own: --test FILE", hidden, len(keys), LeastRows)
}

// unitsOf returns the same number for rows that are hidden together: those of one person, and copies.
func unitsOf(t *dataset.Table) []int32 {
	if t.Units != nil {
		return t.Units
	}
	keys := make([]uint64, t.Len())
	for i := range keys {
		keys[i] = table.Hash(0, fmt.Sprint(t.Row(i)))
	}
	units, first, byChance := make([]int32, t.Len()), map[uint64]int32{}, areEqualByChance(keys)
	for i, key := range keys {
		if _, ok := first[key]; !ok || byChance {
			first[key] = int32(i)
		}
		units[i] = first[key]
	}
	return units
}

// areEqualByChance reports whether equal rows are common. Then they are no copies, unless the table says so.
func areEqualByChance(keys []uint64) bool { return 10*len(count(keys)) < 9*len(keys) }

func asOf(isNumber bool) string {
	if isNumber {
		return dataset.AsNumber
	}
	return dataset.AsLabels
}
