package submission

import (
	"slices"
	"strings"
	"testing"

	"caucus/ml"
)

// A column of a made-up contest has cells in the sample, and in the asked file. nil: the file lacks it.
type madeUpColumn struct {
	name           string
	inSample, file []string
}

// contests calls try with many samples and files, in which one column is meant for the prediction.
func contests(answers []string, try func(columns []madeUpColumn, answer int)) {
	same := func(cell string) []string { return slices.Repeat([]string{cell}, 6) }
	counting, irregular, words := strings.Fields("1 2 3 4 5 6"), strings.Fields("17 31 40 52 77 90"), strings.Fields("k l m n o p")
	bits, odds := strings.Fields("0 1 1 0 1 0"), strings.Fields("0.2 0.4 0.7 0.1 0.3 0.9")
	reversed := slices.Clone(answers)
	slices.Reverse(reversed)
	ids := [][]madeUpColumn{
		{},
		{{"Id", counting, counting}},
		{{"parcel", irregular, irregular}},
		{{"Key", words, words}},
		{{"Id", counting, nil}},
		{{"Key", words, nil}},
	}
	extras := [][]madeUpColumn{
		{},
		{{"fold", bits, bits}},
		{{"age", irregular, irregular}},
		{{"winner", answers, answers}},
		{{"comment", same(""), same("")}},
		{{"winner", same(""), same("")}},
		{{"home", words, words}, {"away", words, words}},
		{{"home", odds, odds}, {"away", odds, odds}},
		{{"season", same("1"), same("1")}},
	}
	for _, name := range []string{"winner", "prediction", "Result", "class_id"} {
		for _, inSample := range [][]string{answers, same(answers[0]), same("")} {
			for _, inFile := range [][]string{nil, same(""), same(answers[0]), reversed} {
				answer := []madeUpColumn{{name, inSample, inFile}}
				for _, id := range ids {
					for _, extra := range extras {
						if len(extra) == 0 || extra[0].name != name {
							try(slices.Concat(id, extra, answer), len(id)+len(extra))
							try(slices.Concat(id, answer, extra), len(id))
							try(slices.Concat(answer, extra, id), 0)
						}
					}
				}
			}
		}
	}
}

// obviousAnswer returns the one column that the file lacks, or else the last. It returns -1 if the file lacks several.
func obviousAnswer(columns []madeUpColumn) int {
	found := len(columns) - 1
	lacked := 0
	for i, c := range columns {
		if c.file == nil {
			found, lacked = i, lacked+1
		}
	}
	if lacked > 1 {
		return -1
	}
	return found
}

func madeUpSample(columns []madeUpColumn, rows int, labels []string) *Sample {
	excerptOf := func(cellsOf func(madeUpColumn) []string) *excerpt {
		present := slices.DeleteFunc(slices.Clone(columns), func(c madeUpColumn) bool { return cellsOf(c) == nil })
		var names []string
		for _, c := range present {
			names = append(names, c.name)
		}
		e := newExcerpt(names, ',')
		for i := range rows {
			var row []string
			for _, c := range present {
				row = append(row, cellsOf(c)[i])
			}
			e.add(row)
		}
		return e
	}
	return &Sample{
		excerpt: *excerptOf(func(c madeUpColumn) []string { return c.inSample }),
		input:   excerptOf(func(c madeUpColumn) []string { return c.file }),
		labels:  labels, card: ml.Card{Target: "winner", Columns: []ml.Column{{Name: "age"}}},
	}
}

// isAmbiguous reports whether the same files could as well mean another column: the sample leaves both the target
// and the last column empty, or the answers are numbers that all differ, and have the name of an id.
func isAmbiguous(s *Sample, answer int) bool {
	target := ml.FindName(s.names, "winner")
	return target >= 0 && s.isBlank(target) && s.isBlank(answer) || s.names[answer] == "class_id" && s.labels == nil
}

func TestSamplePredictionColumnIsTheObviousOne(t *testing.T) {
	for _, c := range []struct{ labels, answers []string }{
		{nil, strings.Fields("70 85 60 75 90 65")},
		{[]string{"away", "home"}, strings.Fields("home away away home away home")},
		{[]string{"0", "1", "2"}, strings.Fields("0 1 2 1 0 2")},
	} {
		contests(c.answers, func(columns []madeUpColumn, answer int) {
			if obviousAnswer(columns) != answer {
				return
			}
			s := madeUpSample(columns, 6, c.labels)
			if l := s.roles(s.input.names); (l.answer != answer || len(l.ofLabel) > 0) && !isAmbiguous(s, answer) {
				t.Errorf("%v: the prediction is in column %d, and probabilities in %v", columns, l.answer, l.ofLabel)
			}
		})
	}
}
