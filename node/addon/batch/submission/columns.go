package submission

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
)

// columnRoles says which columns of the sample submission get predictions, and which are copied from the input file.
type columnRoles struct {
	copied  []int       // for each sample column, the index of the input column to copy, or -1
	answer  int         // index of the prediction column, or -1
	ofLabel map[int]int // maps each probability column to the index of its label
	inOrder bool        // the probability columns were matched to labels by number, not by name
}

// roles decides which columns of the sample submission get predictions: normally those that the input file lacks. A
// column that both files have is copied from the input. It gets predictions instead if the input has only a dummy value
// in it (see isFiller), or if no other column can take them.
func (s *Sample) roles(header []string) columnRoles {
	r := columnRoles{answer: -1}
	for _, name := range s.names {
		r.copied = append(r.copied, ml.FindName(header, name))
	}
	r.ofLabel, r.inOrder = s.labelColumns(r.copied)
	lacksLabel := false
	for i := range r.ofLabel {
		lacksLabel = lacksLabel || r.copied[i] < 0
	}
	r.answer = s.answerColumn(r, lacksLabel)
	hasOutputColumn := lacksLabel || r.answer >= 0
	for i := range r.ofLabel {
		if r.copied[i] >= 0 && hasOutputColumn && !s.isFiller(i) {
			delete(r.ofLabel, i)
		} else {
			r.copied[i] = -1
		}
	}
	if r.answer >= 0 {
		r.copied[r.answer] = -1
	}
	return r
}

// answerColumn returns the sample submission's column for the prediction, or -1 if only probabilities are wanted.
// lacksLabel says that the sample has a probability column that the input file lacks.
func (s *Sample) answerColumn(r columnRoles, lacksLabel bool) int {
	isOther := func(i int) bool { _, isLabel := r.ofLabel[i]; return !isLabel }
	target := ml.FindName(s.names, s.card.Target)
	last := len(s.names) - 1
	if target >= 0 && r.copied[target] < 0 {
		return target
	}
	hasID := false
	for i, source := range r.copied {
		hasID = hasID || source >= 0 && s.isID(i)
	}
	missing := s.lastColumn(func(i int) bool { return r.copied[i] < 0 && isOther(i) })
	canAnswer := false
	if missing >= 0 {
		isSpareID := hasID && s.hasAnswers(missing) && r.ofLabel == nil && s.names[missing] != ""
		canAnswer = !s.isID(missing) || isSpareID
	}
	isTargetFiller := target >= 0 && s.isFiller(target)
	switch {
	case canAnswer && (!isTargetFiller || s.isNamedPrediction(missing) || s.isBlank(target)):
		return missing
	case lacksLabel && !isTargetFiller:
		return -1
	case s.isNamedPrediction(last) && (target < 0 || !s.isPlaceholder(target)):
		return last
	case target >= 0 && missing < 0 && isOther(last) && s.isLastForAnswers(target):
		return last
	case target >= 0:
		return target
	}

	// From here on, the input file has all candidate columns of the sample submission, except perhaps an ID.
	placeholder := s.lastColumn(func(i int) bool { return isOther(i) && s.isPlaceholder(i) })
	best := s.lastColumn(isOther)
	switch {
	case placeholder >= 0:
		return placeholder
	case r.ofLabel != nil && (best != last || s.isID(best) || s.isFeature(best)):
		return -1
	case missing == last && s.hasAnswers(missing) && len(s.values[best]) > 1:
		return missing
	case missing < 0 || !s.isID(best) && s.hasAnswers(best):
		return best
	}
	return missing
}

// idColumns returns the sample submission's ID columns or, if none looks like an ID, all columns that get no
// predictions.
func (s *Sample) idColumns(r columnRoles) []int {
	var ids, others []int
	for i := range s.names {
		if _, isLabel := r.ofLabel[i]; isLabel || i == r.answer {
			continue
		}
		others = append(others, i)
		if s.isID(i) {
			ids = append(ids, i)
		}
	}
	if ids == nil {
		return others
	}
	return ids
}

// isLastForAnswers chooses between two columns that both the sample submission and the input file have: the last one,
// and the one named like the target. It reports whether the predictions go in the last. Signs of that are that its
// cells differ between the two files, or that the input has only a dummy value in it.
func (s *Sample) isLastForAnswers(target int) bool {
	last := len(s.names) - 1
	if !s.hasAnswers(last) || s.isFeature(last) {
		return false
	}
	if !s.isFiller(target) {
		if s.equalsInput(target) {
			return s.isFiller(last) || !s.equalsInput(last) && !s.isID(last)
		}
		return s.isPlaceholder(last)
	}
	return s.isBlank(target) && !s.isBlank(last) && !s.isID(last) && (s.isFiller(last) || !s.equalsInput(last))
}

// isBlank reports whether a column of the sample submission has no value at all.
func (s *Sample) isBlank(column int) bool {
	return !slices.ContainsFunc(s.values[column], func(cell string) bool { return !ml.Parse(cell).IsUnknown() })
}

// lastColumn returns the sample submission's last column for which matches is true, or -1. It returns an ID column only
// if no other column matches.
func (s *Sample) lastColumn(matches func(column int) bool) int {
	found := -1
	for i := range s.names {
		if matches(i) && (found < 0 || s.isID(found) || !s.isID(i)) {
			found = i
		}
	}
	return found
}

// labelColumns maps the sample submission's probability columns, such as Class_1 or Status_C, to label indexes, or
// returns nil. A column that the input file also has counts only if its values could be probabilities: with the labels
// "home" and "away", the columns of those names may hold football teams.
func (s *Sample) labelColumns(copied []int) (ofLabel map[int]int, inOrder bool) {
	var missing, possible []int
	for i := range s.names {
		if copied[i] < 0 {
			missing = append(missing, i)
		}
		if copied[i] < 0 || s.hasAnswers(i) && !s.isFeature(i) && !s.isID(i) {
			possible = append(possible, i)
		}
	}
	for _, columns := range [][]int{missing, possible} {
		named := s.namedLikeLabels(columns, s.prefix(columns))
		if numbered := s.numberedLabels(columns); len(numbered) > len(named) {
			return numbered, true
		}
		if len(named) > 1 && len(named) == len(s.labels) {
			return named, false
		}
		if len(named) > max(1, len(ofLabel)) || len(named) == 1 && slices.Equal(columns, missing) && ofLabel == nil {
			ofLabel = named
		}
	}
	return ofLabel, false
}

// namedLikeLabels maps columns to the indexes of the labels that they are named after: C or Status_C to that of label C.
func (s *Sample) namedLikeLabels(columns []int, prefix string) map[int]int {
	ofLabel := map[int]int{}
	for _, i := range columns {
		if k := ml.FindName(s.labels, strings.TrimPrefix(s.names[i], prefix)); k >= 0 {
			ofLabel[i] = k
		}
	}
	return ofLabel
}

// prefix returns the text that precedes a label in several column names, such as Status_ in Status_C and Status_D.
func (s *Sample) prefix(columns []int) string {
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

// numberedLabels maps numbered columns to label indexes where the numbering is off by one: Class_1..Class_3 for the
// labels 0..2, or Class_0..Class_2 for 1..3. It returns nil unless the labels are consecutive numbers (text labels have
// no reliable order) and each has a column.
func (s *Sample) numberedLabels(columns []int) map[int]int {
	if len(s.labels) < 2 || s.labels[0] != "0" && s.labels[0] != "1" {
		return nil
	}
	firstLabel, _ := strconv.Atoi(s.labels[0])
	for k, label := range s.labels {
		if label != strconv.Itoa(firstLabel+k) {
			return nil
		}
	}
	ofLabel, prefixes := map[int]int{}, map[string]bool{}
	for _, i := range columns {
		if parts := endsWithNumber.FindStringSubmatch(s.names[i]); parts != nil {
			prefixes[parts[1]] = true
			number, _ := strconv.Atoi(parts[2])
			ofLabel[i] = number - (1 - firstLabel)
		}
	}
	indexes := slices.Compact(slices.Sorted(maps.Values(ofLabel)))
	n := len(s.labels)
	hasEachLabel := len(indexes) == n && indexes[0] == 0 && indexes[n-1] == n-1
	if len(prefixes) == 1 && len(ofLabel) == n && hasEachLabel {
		return ofLabel
	}
	return nil
}
