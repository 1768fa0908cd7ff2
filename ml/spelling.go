package ml

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode"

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
	}, name)
	if isFlower(key) {
		return strings.TrimSuffix(key, "cm")
	}
	if key == "" {
		return name
	}
	return key
}

// LabelKey returns the same key for all that can be spellings of one label: Yes and yes, or 007 and 7.
// Release 0.1.0 wrote 10% as 10 and €5 as 5, so they are, too. Two labels of one table may have the
// same key, as 1.1 and 1.10 do: MatchLabel keeps them apart.
func LabelKey(label string) string {
	key := strings.ToLower(table.Key(label))
	bare := strings.Trim(key, "$€£% ")
	if strings.Trim(bare, "0123456789.,e+-") != "" || strings.TrimRight(bare, "+-") != bare { // <5 and 5+ are not 5
		return key
	}
	return cmp.Or(usualNumber(bare), key)
}

// MatchLabel returns the place of a label among others, or -1. The same text wins. Another spelling
// counts if it can mean only one of them.
func MatchLabel(labels []string, label string) int {
	if i := match(labels, label, LabelKey); i >= 0 || !isPercent(label) && !slices.ContainsFunc(labels, isPercent) {
		return i
	}
	return match(labels, label, func(label string) string { // 0.2.0 read 10% in a spreadsheet as 0.1
		key := LabelKey(label)
		if x, ok := ReadNumber(key); ok && isPercent(label) {
			return Number(table.Shift(x, -2)).String()
		}
		return key
	})
}

// FindName does the same for the name of a column.
func FindName(names []string, name string) int { return match(names, name, ColumnKey) }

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

// Label returns a label in the spelling of c: setosa for Iris-setosa.
func (c Card) Label(label string) string {
	if i := MatchLabel(c.Labels, label); i >= 0 {
		return c.Labels[i]
	}
	if c.Number != nil {
		return c.Number.answer(label)
	}
	c.Labels = []string{label}
	return c.Usual().Labels[0]
}

var labelNames = []string{"label", "target", "class", "species", "outcome", "diagnosis", "survived"}

// LabelColumn returns the place of a column that most likely has the right answers, judged by its
// name, or -1.
func LabelColumn(names []string) int {
	for _, usual := range labelNames {
		if i := slices.IndexFunc(names, func(name string) bool { return ColumnKey(name) == usual }); i >= 0 {
			return i
		}
	}
	return -1
}

// SortLabels sorts labels, as numbers if all of them are, and drops what is there twice. So all
// members number them in the same way.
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
