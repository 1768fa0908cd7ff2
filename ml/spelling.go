package ml

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"caucus/ml/table"
)

// ColumnKey returns the same key for all spellings of a name: HoursPerWeek, hours_per_week and
// "Hours per week", or SepalLengthCm, sepal_length and "sepal length (cm)".
func ColumnKey(name string) string {
	key := strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, norm.NFC.String(name))
	if isFlower(key) {
		return strings.TrimSuffix(key, "cm")
	}
	if key == "" {
		return name
	}
	return key
}

// LabelKey normalises a label so that its spellings compare equal: Yes and yes, or 007 and 7. It also drops % and currency
// signs. Distinct labels, such as 1.1 and 1.10, may share a key; MatchLabel tells them apart.
func LabelKey(label string) string {
	key := strings.ToLower(table.Key(label))
	bare := strings.Trim(key, "$€£% ")
	if strings.Trim(bare, "0123456789.,e+-") != "" || strings.TrimRight(bare, "+-") != bare { // <5 and 5+ are not 5
		return key
	}
	return cmp.Or(canonicalNumber(bare), key)
}

// FoldCategory returns a category in lower case, without spaces around it and without the apostrophe of '+ve.
func FoldCategory(category string) string {
	return strings.ToLower(table.UnescapeFormula(strings.TrimSpace(category)))
}

// MatchLabel returns the index of label in labels, or -1. An exact match wins. A different spelling matches only if it is
// unambiguous.
func MatchLabel(labels []string, label string) int {
	if i := match(labels, label, LabelKey); i >= 0 || !isPercent(label) && !slices.ContainsFunc(labels, isPercent) {
		return i
	}
	return match(labels, label, func(label string) string { // also match 10% with 0.1: pandas reads a spreadsheet's 10% as 0.1
		key := LabelKey(label)
		if x, ok := ReadNumber(key); ok && isPercent(label) {
			return Number(table.Shift(x, -2)).String()
		}
		return key
	})
}

// FindName returns the index of a column name in names, or -1. A different spelling matches if it is unambiguous.
func FindName(names []string, name string) int { return match(names, name, ColumnKey) }

// NameFinder returns FindName for one list of names, in constant time. Use it in a loop over columns.
func NameFinder(names []string) func(name string) int {
	exact := make(map[string]int, len(names))
	alike := make(map[string][]int, len(names))
	for i, name := range slices.Backward(names) { // the first of equal names wins
		exact[name] = i
		key := ColumnKey(name)
		alike[key] = append(alike[key], i)
	}
	return func(name string) int {
		if i, ok := exact[name]; ok {
			return i
		}
		if found := alike[ColumnKey(name)]; len(found) == 1 {
			return found[0]
		}
		return -1
	}
}

func match(words []string, word string, key func(string) string) int {
	if i := slices.Index(words, word); i >= 0 {
		return i
	}
	found, want := -1, key(word)
	for i, w := range words {
		if key(w) != want {
			continue
		}
		if found >= 0 {
			return -1
		}
		found = i
	}
	return found
}

// Label returns a label as the model card spells it, such as setosa for Iris-setosa.
func (c Card) Label(label string) string {
	if i := MatchLabel(c.Labels, label); i >= 0 {
		return c.Labels[i]
	}
	if c.Number != nil {
		return c.Number.answer(label)
	}
	if slices.Equal(c.Labels, []string{"0", "1"}) { // a model file stores a Boolean target so
		if i := MatchLabel([]string{"False", "True"}, label); i >= 0 {
			return c.Labels[i]
		}
	}
	c.Labels = []string{label}
	return c.Canonical().Labels[0]
}

var labelNames = []string{"label", "target", "class", "species", "outcome", "diagnosis", "survived"}

// GuessTargetColumn returns the index of the column whose name suggests that it is the target, or -1.
func GuessTargetColumn(names []string) int {
	for _, usual := range labelNames {
		if i := slices.IndexFunc(names, func(name string) bool { return ColumnKey(name) == usual }); i >= 0 {
			return i
		}
	}
	return -1
}

// SortLabels sorts labels and removes duplicates, so that all members index them alike. If all labels are numbers, they are
// sorted numerically.
func SortLabels(labels []string) []string {
	slices.Sort(labels)
	labels = slices.Compact(labels)
	numbers := map[string]float64{}
	for _, l := range labels {
		x, err := strconv.ParseFloat(l, 64)
		if err != nil {
			return labels
		}
		numbers[l] = x
	}
	slices.SortStableFunc(labels, func(a, b string) int { return cmp.Compare(numbers[a], numbers[b]) })
	return labels
}

// AreNumbers reports whether all labels are numbers.
func AreNumbers(labels []string) bool {
	return !slices.ContainsFunc(labels, func(l string) bool {
		_, err := strconv.ParseFloat(l, 64)
		return err != nil
	})
}
