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
	mine, its := own.mainLabels(), f.mainLabels()
	if !areRenumbered(mine, its) && areRenumbered(own.Labels, f.Labels) { // the first class is a minor one
		mine, its = own.Labels, f.Labels
	}
	if len(mine) != len(its) || !haveRivalClasses(files, f) {
		return ""
	}
	var isRecoded bool
	switch {
	case areOtherTruthValues(mine, its) || areAbbreviations(mine, its):
		isRecoded = true
	case areClassesSharedOut(files, f):
	case areRenumbered(mine, its):
		distance, _ := rowDistance(own, f, anyColumn)
		isRecoded = len(mine) == 2 || f.IsMatchedByID || distance < maxRenumberedDistance
	case missing(its, own.Labels) == len(its):
		isRecoded = f.IsMatchedByID || isOnePopulation(own, f) || isOneBinaryTask(own, f)
	}
	if !isRecoded {
		return ""
	}
	const text = "its classes are %s, and this node's are %s. They seem to be codes for the same classes, so use the same labels"
	return fmt.Sprintf(text, phrase.Excerpt(f.Labels, 5), phrase.Excerpt(own.Labels, 5))
}

// UnconfirmedClasses returns the classes of f that this node lacks, if they may be other codes for classes that f lacks.
func UnconfirmedClasses(files []*File, f *File) []string {
	hasOwnClasses := missing(files[0].mainLabels(), f.Labels) == 0
	if hasOwnClasses || !haveRivalClasses(files, f) || areClassesSharedOut(files, f) {
		return nil
	}
	isOwn := func(label string) bool { return ml.MatchLabel(files[0].Labels, label) >= 0 }
	return slices.DeleteFunc(f.mainLabels(), isOwn)
}

// MinorClasses returns the sorted classes that another sample may lack: those with very few rows, or far fewer than the
// second largest, such as a stray code. y has the index in labels of each row's class.
func MinorClasses(labels []string, y []int) (minor []string) {
	counts := make([]int, len(labels))
	for _, class := range y {
		counts[class]++
	}
	ascending := slices.Sorted(slices.Values(counts))
	for class, label := range labels {
		second := ascending[max(len(labels)-2, 0)]
		if counts[class] < min(ml.MinRows, second) || minorFactor*counts[class] < second {
			minor = append(minor, label)
		}
	}
	slices.Sort(minor)
	return minor
}

// mainLabels returns a copy of the labels without the minor classes.
func (f *File) mainLabels() []string {
	isMinor := func(label string) bool { _, is := slices.BinarySearch(f.Minor, label); return is }
	return slices.DeleteFunc(slices.Clone(f.Labels), isMinor)
}

// haveRivalClasses reports whether f and this node each have a class that the other lacks, and no third member has both.
func haveRivalClasses(files []*File, f *File) bool {
	mine, its := files[0].mainLabels(), f.mainLabels()
	haveEachOthers := missing(mine, f.Labels)+missing(its, files[0].Labels) == 0
	if min(len(mine), len(its)) < 2 || missing(mine, its) == 0 || missing(its, mine) == 0 || haveEachOthers {
		return false
	}
	return !slices.ContainsFunc(files, func(third *File) bool {
		labels := third.mainLabels()
		unknown := missing(labels, slices.Concat(mine, its))
		return third.OtherTask == "" && missing(labels, mine) > unknown && missing(labels, its) > unknown
	})
}

// areClassesSharedOut reports whether a third member has a class that neither f nor this node has.
func areClassesSharedOut(files []*File, f *File) bool {
	known := slices.Concat(files[0].Labels, f.Labels)
	return slices.ContainsFunc(files, func(third *File) bool {
		return third.OtherTask == "" && missing(third.mainLabels(), known) > 0
	})
}

// haveDisjointLabels reports whether f has as many labels as this node, but none of them, and no third member explains that.
func haveDisjointLabels(files []*File, f *File) bool {
	n := len(f.mainLabels())
	return n > 0 && n == len(files[0].mainLabels()) && len(UnconfirmedClasses(files, f)) == n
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

// areRenumbered reports whether one list counts its classes from 0, and the other counts as many from 1, or has -1 and 1.
func areRenumbered(a, b []string) bool {
	countsFrom := func(labels []string, first int) bool {
		for i := range labels {
			if ml.MatchLabel(labels, strconv.Itoa(first+i)) < 0 {
				return false
			}
		}
		return true
	}
	if !countsFrom(a, 0) {
		a, b = b, a
	}
	isSigned := len(b) == 2 && missing([]string{"-1", "1"}, b) == 0
	return len(a) == len(b) && countsFrom(a, 0) && (countsFrom(b, 1) || isSigned)
}

// isOnePopulation reports whether two tables have the same rows but for sampling error, even in the features that tell
// their classes apart. Other classes would have moved those. Any feature of an image does.
func isOnePopulation(a, b *File) bool {
	least := minTells
	if len(a.mainLabels()) == 2 {
		least = minBinaryTells
	}
	separatesClasses := func(c ml.Column) bool { return c.Picture || c.Tells >= least }
	overall, _ := rowDistance(a, b, anyColumn)
	inKeyFeatures, isKnown := rowDistance(a, b, separatesClasses)
	return isKnown && max(overall, inKeyFeatures) < maxSampleDistance
}

// isOneBinaryTask reports whether two tables with two classes each, and none in common, probably have other names for the
// same two. Cards cannot tell that from four classes, but it is far more common, and a vote would spoil most predictions.
func isOneBinaryTask(a, b *File) bool {
	if len(a.mainLabels()) != 2 || a.IsImageModel() {
		return false
	}
	return !areConsecutive(slices.Concat(a.mainLabels(), b.mainLabels())) && medianDistance(a, b) < maxSiteDistance
}

// areConsecutive reports whether the labels are one series in any order, such as 2, 3, 4 or G1, G2, G3.
func areConsecutive(labels []string) bool {
	stem := strings.TrimRight(labels[0], "0123456789")
	var numbers []int
	for _, label := range labels {
		digits, hasStem := strings.CutPrefix(label, stem)
		n, err := strconv.Atoi(digits)
		if !hasStem || err != nil {
			return false
		}
		numbers = append(numbers, n)
	}
	return slices.Max(numbers)-slices.Min(numbers) == len(numbers)-1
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
