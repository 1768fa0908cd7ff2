package batch

import (
	"slices"
	"strings"

	"caucus/ml"
)

// This file decides whether the output spells the Iris classes as the node's table does. It does, unless the sample
// submission or the resumed output has the standard names.

// classes returns the team's classes, as the output spells them.
func (j *job) classes() []string { return j.spelling.Apply(j.card.Classes) }

// followSample adapts the names of the target and the classes to the sample submission.
func (j *job) followSample() {
	if target := j.spelling.Target; target != "" && ml.FindName(j.sample.names, target) >= 0 {
		j.sample.card.Target = target
	}
	if slices.ContainsFunc(append(slices.Concat(j.sample.values...), j.sample.names...), j.endsInStandardName) {
		j.spelling = ml.Spelling{}
	}
}

// endsInStandardName reports whether a text such as setosa or p_setosa names a class unlike the node's table.
func (j *job) endsInStandardName(text string) bool {
	text = strings.ToLower(text)
	for standard, own := range j.spelling.Classes {
		if strings.HasSuffix(text, standard) && !strings.HasSuffix(text, strings.ToLower(own)) {
			return true
		}
	}
	return false
}

// followOutput keeps the spelling of a resumed output, given a class in it. The first that tells decides, since the
// user may have edited others.
func (j *job) followOutput(class string) {
	for standard, own := range j.spelling.Classes {
		if class == standard && !j.hasOwnClass {
			j.spelling = ml.Spelling{}
		}
		j.hasOwnClass = j.hasOwnClass || class == own
	}
}

// savedPrediction returns the prediction in a row of the output, or "" if it has only probabilities.
func (j *job) savedPrediction(cells []string) string {
	if j.sample == nil {
		return cells[len(cells)-len(j.summary.members)-2]
	}
	if j.sample.savedAnswer < 0 {
		return ""
	}
	return cells[j.sample.savedAnswer]
}
