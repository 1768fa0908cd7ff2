package compare

import (
	"cmp"
	"slices"
	"strings"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/node/api"
	"caucus/node/input"
)

// A File describes a member's training table, from its card and from this node's checks.
type File struct {
	ml.Card
	Name       string
	Names      input.Names              // index of the column names
	IsConstant func(column string) bool // reports whether the table has this column with a single value
	Constant   []ml.Column              // the columns that have a single value
	HasTable   bool                     // the member has its training rows; without them, Standard is unknown
	Standard   []string                 // names of the standardised columns, sorted
	OtherTask  string                   // why the member cannot vote with this node; empty if it can
	Doubt      Mismatch

	Minor         []string // see MinorClasses
	IsMatchedByID bool     // it lends predictions for this node's rows, whatever its own features are

	Centroids       *centroids.Set // nil without a table
	CentroidColumns []ml.Column    // what the centroids refer to
	Signature       Signature
}

// column returns f's column that corresponds to the column called name in the file in, or nil.
func (f *File) column(name string, in *File) *ml.Column {
	if j := f.Names.FindFor(in.Names, name); j >= 0 {
		return &f.Columns[j]
	}
	return nil
}

// hasSameTarget reports whether two files are meant for the same task, even if they cannot vote together.
func (f *File) hasSameTarget(own *File) bool {
	return f.OtherTask == "" || ml.ColumnKey(f.Target) == ml.ColumnKey(own.Target)
}

// namePlaceholder marks where collect inserts the names of the affected members into a message.
const namePlaceholder = "\x00"

// Differences lists likely mismatches between this node's file, files[0], and the others; those that block a vote first.
func Differences(files []*File) []api.Difference {
	return collect(files, otherMeaning, possibleCodes, otherSpellings, otherScales, otherUnits, otherNames, otherCategories)
}

// collect runs each check on each member's table, and returns the differences found. Members with the same difference share
// one entry, whose text quotes the values of the first of them.
func collect(files []*File, finders ...func([]*File, *File) []api.Difference) []api.Difference {
	list, indexes := []api.Difference{}, map[string]int{}
	for _, find := range finders {
		for _, f := range files {
			for _, d := range find(files, f) {
				key := d.Kind + cmp.Or(strings.Join(d.Columns, namePlaceholder), d.Text)
				if _, ok := indexes[key]; !ok {
					indexes[key], list = len(list), append(list, d)
				}
				list[indexes[key]].Members = append(list[indexes[key]].Members, f.Name)
			}
		}
	}
	for i, d := range list {
		name := d.Members[0]
		if len(d.Members) > 1 {
			name += " (like " + phrase.Excerpt(d.Members[1:], 2) + ")"
		}
		list[i].Text = strings.Replace(d.Text, namePlaceholder, name, 1)
	}
	return list
}

// otherMeaning reports that f cannot vote with this node, or that its predictions for rows with known targets suggest
// that its target means something else.
func otherMeaning(_ []*File, f *File) []api.Difference {
	switch {
	case f.OtherTask != "":
		return []api.Difference{{Kind: api.InTask, Text: namePlaceholder + " does not vote here: " + f.OtherTask}}
	case f.Doubt.Text == "":
		return nil
	case f.Number != nil && !f.Doubt.Swapped:
		return []api.Difference{{Kind: api.InAnswer, Text: namePlaceholder + " " + f.Doubt.Text}}
	}
	return []api.Difference{{Kind: api.InLabels, Text: namePlaceholder + " " + f.Doubt.Text}}
}

// hasSameClasses reports whether two files have the same set of classes. In regression, they have.
func hasSameClasses(a, b *File) bool {
	return missing(a.Labels, b.Labels)+missing(b.Labels, a.Labels) == 0
}

// missing counts the words that are not among others, in any spelling.
func missing(words, others []string) (n int) {
	var keys []string
	for _, word := range words[:min(len(words), ml.MaxCategories)] {
		if slices.Contains(others, word) {
			continue
		}
		for len(keys) < min(len(others), ml.MaxCategories) {
			keys = append(keys, ml.LabelKey(others[len(keys)]))
		}
		if !slices.Contains(keys, ml.LabelKey(word)) {
			n++
		}
	}
	return n
}
