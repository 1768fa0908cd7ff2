package compare

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api"
)

// otherCodes returns why f seems to have other codes for this node's classes, such as 1/2 for 0/1, or "". Members may
// also rightly know different classes. The less the labels look like codes of each other, the more the rows must be alike.
func otherCodes(files []*File, f *File) string {
	own := files[0]
	if len(own.Labels) < 2 || len(f.Labels) != len(own.Labels) || missing(f.Labels, own.Labels) == 0 {
		return ""
	}
	if slices.ContainsFunc(files, func(third *File) bool { return hasClassesOfBoth(third, own, f) }) {
		return ""
	}
	var isRecoded bool
	switch {
	case areOtherTruthValues(own.Labels, f.Labels) || areAbbreviations(own.Labels, f.Labels):
		isRecoded = true
	case areRenumbered(own.Labels, f.Labels) || areRenumbered(f.Labels, own.Labels):
		distance, _ := rowDistance(own, f, anyColumn)
		isRecoded = distance < maxRenumberedDistance
	case haveDisjointLabels(files, f):
		isRecoded = isOnePopulation(own, f)
	}
	if !isRecoded {
		return ""
	}
	const text = "its classes are %s, and this node's are %s. They seem to be codes for the same classes, so use the same labels"
	return fmt.Sprintf(text, phrase.Excerpt(f.Labels, 5), phrase.Excerpt(own.Labels, 5))
}

// hasClassesOfBoth reports whether a third member tells a class that only a has from one that only b has.
func hasClassesOfBoth(third, a, b *File) bool {
	isOnlyIn := func(f, other *File) bool {
		return slices.ContainsFunc(third.Labels, func(label string) bool {
			return ml.MatchLabel(f.Labels, label) >= 0 && ml.MatchLabel(other.Labels, label) < 0
		})
	}
	return third.OtherTask == "" && isOnlyIn(a, b) && isOnlyIn(b, a)
}

// haveDisjointLabels reports whether f has as many labels as this node, but none of them. It is false if a third member
// has yet others, as when a team shares out the classes.
func haveDisjointLabels(files []*File, f *File) bool {
	own, n := files[0], len(f.Labels)
	if n < 2 || n != len(own.Labels) || missing(f.Labels, own.Labels) < n {
		return false
	}
	return !slices.ContainsFunc(files, func(third *File) bool {
		return third.OtherTask == "" && missing(third.Labels, own.Labels) > 0 && missing(third.Labels, f.Labels) > 0
	})
}

var truthValues = [][]string{{"no", "yes"}, {"n", "y"}, {"false", "true"}, {"f", "t"}}

// areOtherTruthValues reports whether two pairs of labels have none in common, and one of them leaves no room for a third.
func areOtherTruthValues(a, b []string) bool {
	isEither := func(pair []string) bool { return missing(pair, a) == 0 || missing(pair, b) == 0 }
	return len(a) == 2 && missing(a, b) == 2 && slices.ContainsFunc(truthValues, isEither)
}

// areAbbreviations reports whether each label of one list begins a longer word in the other, as B and M begin benign and
// malignant.
func areAbbreviations(a, b []string) bool {
	abbreviates := func(short, long []string) bool {
		return !slices.ContainsFunc(short, func(label string) bool { return countLonger(long, label) != 1 })
	}
	return abbreviates(a, b) || abbreviates(b, a)
}

// countLonger counts the words that begin with a prefix, and go on with a letter.
func countLonger(words []string, prefix string) (n int) {
	for _, word := range words {
		rest, ok := strings.CutPrefix(strings.ToLower(word), strings.ToLower(prefix))
		if ok && strings.IndexFunc(rest, unicode.IsLetter) == 0 {
			n++
		}
	}
	return n
}

// areRenumbered reports whether a counts its classes from 0, and b counts them from 1, or has -1 and 1.
func areRenumbered(a, b []string) bool {
	countsFrom := func(labels []string, first int) bool {
		for i := range labels {
			if ml.MatchLabel(labels, strconv.Itoa(first+i)) < 0 {
				return false
			}
		}
		return true
	}
	isSigned := len(b) == 2 && missing([]string{"-1", "1"}, b) == 0
	return countsFrom(a, 0) && (countsFrom(b, 1) || isSigned)
}

// isOnePopulation reports whether two tables have the same rows but for sampling error, even in the features that tell
// their classes apart. Other classes would have moved those. Any feature of an image does.
func isOnePopulation(a, b *File) bool {
	separatesClasses := func(c ml.Column) bool { return c.Picture || c.Tells >= minTells }
	overall, _ := rowDistance(a, b, anyColumn)
	inKeyFeatures, isKnown := rowDistance(a, b, separatesClasses)
	return isKnown && max(overall, inKeyFeatures) < maxSampleDistance
}

// possibleCodes asks about a member that has similar rows and as many labels, but none in common. With weak features,
// nothing tells other codes from other classes.
func possibleCodes(files []*File, f *File) []api.Difference {
	own := files[0]
	if f.OtherTask != "" || f.Doubt.Text != "" || !haveDisjointLabels(files, f) || !hasSimilarRows(own, f) {
		return nil
	}
	const text = namePlaceholder + " has the classes %s, and you have %s. If they mean the same, use the same class labels."
	return []api.Difference{{Kind: api.InLabels, Text: fmt.Sprintf(text, phrase.Excerpt(f.Labels, 5), phrase.Excerpt(own.Labels, 5))}}
}
