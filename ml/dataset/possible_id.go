package dataset

import (
	"regexp"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
)

// askAboutPersons names a column that may identify persons, although the evidence is too weak to group by it.
// docs/development/decisions/diagnostics.md has its error rates.
func (f *file) askAboutPersons(target *table.Column, originals []int32) {
	for _, c := range f.earlyColumns() {
		if f.mayBeID(c) && hasAlikeTargets(c, target, originals) {
			f.note("The score may be too optimistic for new values of %q. If each is one person or object, state that (--person).", c.Name)
			return
		}
	}
}

// unexplainedID returns a column such as record_id or case_id whose rows have similar targets, or nil. Its name does not
// tell what it numbers, so it may be persons.
func (f *file) unexplainedID(target *table.Column) *table.Column {
	for _, c := range f.earlyColumns() {
		key := ml.ColumnKey(c.Name)
		isNamed := IsIDName(c.Name) && strings.HasSuffix(key, "id") && !thingID.MatchString(key)
		if isNamed && f.mayBeID(c) && idsRepeat(idsIn(c)) && hasAlikeTargets(c, target, nil) {
			return c
		}
	}
	return nil
}

// thingID matches the ids of locations, products and the like, which a model usually meets again.
var thingID = regexp.MustCompile(`(` + locationNouns + `|county|zone|area|route|movie|book|song|brand|model|category|type|team)id$`)

// earlyColumns returns the columns in which to look for ids, which come early in a wide table.
func (f *file) earlyColumns() []*table.Column {
	const maxColumns = 50
	columns := slices.Concat(f.dropped, f.Columns)
	return columns[:min(len(columns), maxColumns)]
}

// mayBeID rules out lists of answers, sentences, and measurements such as cholesterol. Numbers need the name or the
// position of an id.
func (f *file) mayBeID(c *table.Column) bool {
	if c.Texts != nil {
		return len(c.Words) > 0 && !hasLists(c) && meanWords(c) < freeTextWords
	}
	if !isWhole(c) {
		return false
	}
	isNamed := hasPersonName(c) || IsIDName(c.Name) || rowName.MatchString(c.Name) || locationName.MatchString(ml.ColumnKey(c.Name))
	return isNamed || f.isFirst(c)
}

// hasLists reports whether the texts combine a smaller set of items, as the answers to a multiple-choice question do.
func hasLists(c *table.Column) bool {
	words := c.Words[:min(len(c.Words), 1000)]
	items := map[string]bool{}
	for _, text := range words {
		for _, item := range itemSeparator.Split(text, -1) {
			items[item] = true
		}
	}
	return isList(c) || 2*len(items) <= len(words)
}

var itemSeparator = regexp.MustCompile(`\s*[,;|+/]\s*`)

// hasAlikeTargets reports whether c divides the first rows into many small groups with similar targets. A number
// must not do that by its size, as an age does.
func hasAlikeTargets(c, target *table.Column, originals []int32) bool {
	const maxRows, minGroups = 5000, 20
	values := make([]ml.Value, min(c.Len(), maxRows))
	for i := range values {
		if originals == nil || int(originals[i]) == i { // duplicates are alike in any column
			values[i] = c.Value(i)
		}
	}
	first, groups := rowmatch.FirstRows(values)
	if groups < minGroups || 10*groups > 6*len(first) || 10*largestGroup(first) > len(first) {
		return false
	}
	pairs := newPairs(first)
	alike := pairs.similarity(target)
	if c.Texts == nil {
		alike -= max(0, neighbours(c, first).similarity(target))
	}
	return alike > max(minSimilarity, pairs.noise())
}
