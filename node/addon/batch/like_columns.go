package batch

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
)

// A layout says which columns of a sample get answers, and which ones are copied from the asked file.
type layout struct {
	copied  []int       // for each column, the one of the file that it gets, or -1
	answer  int         // the column for the prediction, or -1
	ofLabel map[int]int // the columns for probabilities, with the index of their label
	inOrder bool        // these are not named like their labels, but numbered
}

// layout decides what the columns of the sample are for. The answers go into those that the file lacks, and all others
// are copied. A column of the file gets answers only if it is a mere filler there, or if they have no other place.
func (s *sample) layout(header []string) layout {
	l := layout{answer: -1}
	for _, name := range s.names {
		l.copied = append(l.copied, ml.FindName(header, name))
	}
	l.ofLabel, l.inOrder = s.labelColumns(l.copied)
	lacksLabel := false
	for i := range l.ofLabel {
		lacksLabel = lacksLabel || l.copied[i] < 0
	}
	l.answer = s.answerColumn(l, lacksLabel)
	hasPlace := lacksLabel || l.answer >= 0
	for i := range l.ofLabel {
		if l.copied[i] >= 0 && hasPlace && !s.isFiller(i) {
			delete(l.ofLabel, i)
		} else {
			l.copied[i] = -1
		}
	}
	if l.answer >= 0 {
		l.copied[l.answer] = -1
	}
	return l
}

// answerColumn returns the column for the prediction, or -1 if the sample wants only probabilities.
func (s *sample) answerColumn(l layout, lacksLabel bool) int {
	isOther := func(i int) bool { _, isLabel := l.ofLabel[i]; return !isLabel }
	target, last := ml.FindName(s.names, s.card.Target), len(s.names)-1
	if target >= 0 && l.copied[target] < 0 {
		return target
	}
	hasID := false
	for i, place := range l.copied {
		hasID = hasID || place >= 0 && s.isID(i)
	}
	lacked := s.lastColumn(func(i int) bool { return l.copied[i] < 0 && isOther(i) })
	canAnswer := lacked >= 0 && (!s.isID(lacked) || hasID && s.hasAnswers(lacked) && l.ofLabel == nil && s.names[lacked] != "")
	isTargetFiller := target >= 0 && s.isFiller(target)
	switch {
	case canAnswer && (!isTargetFiller || s.isNamedPrediction(lacked) || s.isBlank(target)):
		return lacked
	case lacksLabel && !isTargetFiller:
		return -1
	case s.isNamedPrediction(last) && (target < 0 || !s.isPlaceholder(target)):
		return last
	case target >= 0 && lacked < 0 && isOther(last) && s.isLastForAnswers(target):
		return last
	case target >= 0:
		return target
	}

	// The file has all columns, or lacks only one that may be an id.
	placeholder := s.lastColumn(func(i int) bool { return isOther(i) && s.isPlaceholder(i) })
	best := s.lastColumn(isOther)
	switch {
	case placeholder >= 0:
		return placeholder
	case l.ofLabel != nil && (best != last || s.isID(best) || s.isFeature(best)):
		return -1
	case lacked == last && s.hasAnswers(lacked) && len(s.values[best]) > 1:
		return lacked
	case lacked < 0 || !s.isID(best) && s.hasAnswers(best):
		return best
	}
	return lacked
}

// isLastForAnswers reports whether the last column gets the answers although the file has it, and another one is
// named like the target. The values decide: a copy of the last column would not look like the sample, or is a filler.
func (s *sample) isLastForAnswers(target int) bool {
	last := len(s.names) - 1
	if !s.hasAnswers(last) || s.isFeature(last) {
		return false
	}
	if !s.isFiller(target) {
		if s.isRepeated(target) {
			return s.isFiller(last) || !s.isRepeated(last) && !s.isID(last)
		}
		return s.isPlaceholder(last)
	}
	return s.isBlank(target) && !s.isBlank(last) && !s.isID(last) && (s.isFiller(last) || !s.isRepeated(last))
}

// isBlank reports whether a column of the sample has no value at all.
func (s *sample) isBlank(column int) bool {
	return !slices.ContainsFunc(s.values[column], func(cell string) bool { return !ml.Parse(cell).IsUnknown() })
}

// lastColumn returns the last one of some columns, or -1. It takes an id only if all of them are ids.
func (s *sample) lastColumn(isOne func(column int) bool) int {
	found := -1
	for i := range s.names {
		if isOne(i) && (found < 0 || s.isID(found) || !s.isID(i)) {
			found = i
		}
	}
	return found
}

// labelColumns returns the columns that may be for probabilities, with the index of their label, or nil. They are named
// like a label, also behind a prefix, or are numbered. Those that the file has count only if they could hold
// probabilities: with the labels home and away, the columns home and away may name two teams.
func (s *sample) labelColumns(copied []int) (ofLabel map[int]int, inOrder bool) {
	var lacked, possible []int
	for i := range s.names {
		if copied[i] < 0 {
			lacked = append(lacked, i)
		}
		if copied[i] < 0 || s.hasAnswers(i) && !s.isFeature(i) && !s.isID(i) {
			possible = append(possible, i)
		}
	}
	for _, columns := range [][]int{lacked, possible} {
		named := s.namedLikeLabels(columns, s.prefix(columns))
		if numbered := s.numberedLabels(columns); len(numbered) > len(named) {
			return numbered, true
		}
		if len(named) > 1 && len(named) == len(s.labels) {
			return named, false
		}
		if len(named) > max(1, len(ofLabel)) || len(named) == 1 && slices.Equal(columns, lacked) && ofLabel == nil {
			ofLabel = named
		}
	}
	return ofLabel, false
}

// namedLikeLabels returns the label of each of some columns whose name is a label, with or without the prefix.
func (s *sample) namedLikeLabels(columns []int, prefix string) map[int]int {
	ofLabel := map[int]int{}
	for _, i := range columns {
		if k := ml.FindName(s.labels, strings.TrimPrefix(s.names[i], prefix)); k >= 0 {
			ofLabel[i] = k
		}
	}
	return ofLabel
}

// prefix returns what stands before the labels, if several columns have one: Status_ in Status_C and Status_D.
func (s *sample) prefix(columns []int) string {
	seen := map[string]bool{}
	for _, i := range columns {
		for _, label := range s.labels {
			end := len(s.names[i]) - len(label)
			if end < 0 || !strings.EqualFold(s.names[i][end:], label) {
				continue
			}
			prefix := s.names[i][:end]
			if seen[prefix] {
				return prefix
			}
			seen[prefix] = true
		}
	}
	return ""
}

var endsWithNumber = regexp.MustCompile(`^(.*?)(\d+)$`)

// numberedLabels finds the columns Class_1 to Class_3 for the labels 0 to 2, and the other way round. It returns nil
// unless both count up by one, from 0 or 1, and each label has a column. Labels that are words have no certain order.
func (s *sample) numberedLabels(columns []int) map[int]int {
	if len(s.labels) < 2 || s.labels[0] != "0" && s.labels[0] != "1" {
		return nil
	}
	firstLabel, _ := strconv.Atoi(s.labels[0])
	for k, label := range s.labels {
		if label != strconv.Itoa(firstLabel+k) {
			return nil
		}
	}
	byPrefix := map[string]map[int]int{}
	for _, i := range columns {
		if parts := endsWithNumber.FindStringSubmatch(s.names[i]); parts != nil {
			if byPrefix[parts[1]] == nil {
				byPrefix[parts[1]] = map[int]int{}
			}
			number, _ := strconv.Atoi(parts[2])
			byPrefix[parts[1]][i] = number - (1 - firstLabel)
		}
	}
	if len(byPrefix) != 1 {
		return nil
	}
	for _, ofLabel := range byPrefix {
		indexes := slices.Compact(slices.Sorted(maps.Values(ofLabel)))
		if n := len(s.labels); len(ofLabel) == n && len(indexes) == n && indexes[0] == 0 && indexes[n-1] == n-1 {
			return ofLabel
		}
	}
	return nil
}
