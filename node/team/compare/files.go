package compare

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/question"
)

// A File is what a member has told of its table, and what is known against it.
type File struct {
	ml.Card
	Name       string
	Names      question.Names           // of its columns
	IsConstant func(column string) bool // it has that column, too, with one value
	Same       []ml.Column              // these columns
	HasTable   bool                     // so it has measured the next one
	Standard   []string                 // see Standardised
	OtherTask  string                   // why it does not vote
	Doubt      Doubt
}

// column returns the column of f that another file has under some name, or nil.
func (f *File) column(name string, in *File) *ml.Column {
	if j := f.Names.Of(in.Names, name); j >= 0 {
		return &f.Columns[j]
	}
	return nil
}

// isAbout reports whether two files are meant for the same task, even if they cannot vote together.
func (f *File) isAbout(own *File) bool {
	return f.OtherTask == "" || ml.ColumnKey(f.Target) == ml.ColumnKey(own.Target)
}

// who stands for the name of a member in a text, until all are known that differ so.
const who = "\x00"

// Differences lists where files seem to mean something else than the first one. What costs a vote comes first.
func Differences(files []*File) []api.Difference {
	return collect(files, otherMeaning, otherSpellings, otherScales, otherUnits, otherNames, otherWords)
}

// collect lists what the finders say of each file. Members that differ in the same way share a line, which has the
// values of the first of them.
func collect(files []*File, finders ...func([]*File, *File) []api.Difference) []api.Difference {
	list, places := []api.Difference{}, map[string]int{}
	for _, find := range finders {
		for _, f := range files {
			for _, d := range find(files, f) {
				key := d.Kind + cmp.Or(strings.Join(d.Columns, who), d.Text)
				if _, ok := places[key]; !ok {
					places[key], list = len(list), append(list, d)
				}
				list[places[key]].Members = append(list[places[key]].Members, f.Name)
			}
		}
	}
	for i, d := range list {
		name := d.Members[0]
		if len(d.Members) > 1 {
			name += " (like " + someOf(d.Members[1:], 2) + ")"
		}
		list[i].Text = strings.Replace(d.Text, who, name, 1)
	}
	return list
}

// otherMeaning finds the one thing that may be wrong with the answers of a file. Without a doubt of the exam, that is
// as many labels, all different, on rows that are alike. A team with three sets of labels has shared them out.
func otherMeaning(files []*File, f *File) []api.Difference {
	own, n := files[0], len(f.Labels)
	isThird := func(o *File) bool {
		return o.OtherTask == "" && missing(o.Labels, own.Labels) > 0 && missing(o.Labels, f.Labels) > 0
	}
	switch {
	case f.OtherTask != "":
		return []api.Difference{{Kind: api.InTask, Text: who + " does not vote here: " + f.OtherTask}}
	case f.Doubt.Text != "" && f.Number != nil && !f.Doubt.Stops:
		return []api.Difference{{Kind: api.InAnswer, Text: who + " " + f.Doubt.Text}}
	case f.Doubt.Text != "":
		return []api.Difference{{Kind: api.InLabels, Text: who + " " + f.Doubt.Text}}
	case n < 2 || n != len(own.Labels) || missing(f.Labels, own.Labels) < n:
		return nil
	case slices.ContainsFunc(files, isThird) || !hasAlikeRows(own, f):
		return nil
	}
	const text = who + " has the labels %s, and you have %s. If they mean the same, use the same labels."
	return []api.Difference{{Kind: api.InLabels, Text: fmt.Sprintf(text, someOf(f.Labels, 5), someOf(own.Labels, 5))}}
}

// missing counts the words that are not among others, in any spelling.
func missing(words, others []string) (n int) {
	var keys []string
	for _, word := range words[:min(len(words), ml.MaxChoices)] {
		if slices.Contains(others, word) {
			continue
		}
		for len(keys) < min(len(others), ml.MaxChoices) {
			keys = append(keys, ml.LabelKey(others[len(keys)]))
		}
		if !slices.Contains(keys, ml.LabelKey(word)) {
			n++
		}
	}
	return n
}

// someOf lists the first names or words.
func someOf(words []string, most int) string {
	if len(words) > most+1 {
		return fmt.Sprintf("%s and %d more", someOf(words[:most], most), len(words)-most)
	}
	return fmt.Sprintf("%.200s", strings.Join(words, ", "))
}
