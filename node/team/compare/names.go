package compare

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api"
)

// otherNames finds columns that two files seem to name differently: each is in only one file, and their values are similar.
// If several candidates fit, it takes the one at the same position, or none.
func otherNames(files []*File, f *File) (found []api.Difference) {
	own := files[0]
	mine, its := onlyIn(own, f), onlyIn(f, own)
	if len(mine)*len(its) > 50*50 || !f.hasSameTarget(own) { // among too many candidates, values match by chance
		return nil
	}
	pairs, fitsMine, fitsIts := [][2]int{}, map[int]int{}, map[int]int{}
	for _, i := range mine {
		for _, j := range its {
			if mayBeTheSame(&own.Columns[i], &f.Columns[j], i == j) {
				pairs = append(pairs, [2]int{i, j})
				fitsMine[i]++
				fitsIts[j]++
			}
		}
	}
	for _, p := range pairs {
		if fitsMine[p[0]] == 1 && fitsIts[p[1]] == 1 || p[0] == p[1] && len(own.Columns) == len(f.Columns) {
			a, b := own.Columns[p[0]].Name, f.Columns[p[1]].Name
			const text = namePlaceholder + " has %.60s, and you have %.60s, with similar values. If they are the same feature, use one name."
			found = append(found, api.Difference{Kind: api.InName, Columns: []string{a, b}, Text: fmt.Sprintf(text, b, a)})
		}
	}
	return found
}

// oddColumns suggests that two columns are the same if the two files agree in all other column names. It skips a pair that
// otherNames already reports.
func oddColumns(files []*File, f *File) []api.Difference {
	own := files[0]
	mine, its := onlyIn(own, f), onlyIn(f, own)
	if len(mine) != 1 || len(its) != 1 || !f.hasSameTarget(own) || otherNames(files, f) != nil {
		return nil
	}
	a, b := &own.Columns[mine[0]], &f.Columns[its[0]]
	const text = namePlaceholder + " has %.60s (%s), and you have %.60s (%s). If they are the same feature, use one name and one encoding."
	return []api.Difference{{Kind: api.InName, Columns: []string{a.Name, b.Name}, Text: fmt.Sprintf(text, b.Name, values(b), a.Name, values(a))}}
}

// onlyIn returns the indexes of f's columns that the other file lacks, even under another spelling or one-hot encoded.
func onlyIn(f, other *File) (indexes []int) {
	for j, c := range f.Columns {
		if !other.Names.Has(c.Name) && !other.IsConstant(c.Name) {
			indexes = append(indexes, j)
		}
	}
	return indexes
}

// mayBeTheSame reports whether two differently named columns have similar values. Binary columns all look alike, so they
// must be at the same position. Columns of a series (pixel_3 and pixel_4, city_Rome and city_Paris) never match.
func mayBeTheSame(a, b *ml.Column, samePosition bool) bool {
	const digits = "0123456789_"
	isFlag := a.Min == 0 && a.Max == 1 || len(a.Values) == 2
	stem, _, _ := strings.Cut(a.Name, "_")
	if strings.TrimRight(a.Name, digits) == strings.TrimRight(b.Name, digits) ||
		isFlag && (!samePosition || strings.HasPrefix(b.Name, stem+"_")) {
		return false
	}
	if a.Text && b.Text {
		return len(a.Values) > 0 && len(b.Values) > 0 && 2*missing(a.CommonCategories(), b.CommonCategories()) < len(a.CommonCategories())
	}
	return hasRange(a) && hasRange(b) && (a.Date == "") == (b.Date == "") && isSimilar(a, b)
}

// otherCategories finds columns in which two files seem to encode the same categories differently.
func otherCategories(files []*File, f *File) (found []api.Difference) {
	own := files[0]
	if !f.hasSameTarget(own) {
		return nil
	}
	for j := range own.Columns {
		switch a, b := &own.Columns[j], f.column(own.Columns[j].Name, own); {
		case b == nil || areDates(a, b) || areDates(b, a):
		case own.IsServer() && a.IsUntyped() || f.IsServer() && b.IsUntyped():
		case a.Text != b.Text && !isOneCategory(a) && !isOneCategory(b):
			found = append(found, inColumn(api.InCategories, a, b, "It is categorical in one table and numeric in the other. Use the same encoding in both."))
		case hasOtherCodes(a, b) || hasOtherCodes(b, a) || hasOtherCategories(a, b):
			found = append(found, inColumn(api.InCategories, a, b, "If these categories mean the same, use the same values in both tables."))
		}
	}
	return found
}

// areDates reports whether a text column may hold the same kind of dates as a date column. Notebooks leave dates unparsed.
func areDates(texts, dates *ml.Column) bool {
	isDate := func(value string) bool {
		_, asInFile := time.Parse(dates.Date, value)
		_, asSent := time.Parse(time.DateOnly, value[:min(len(value), len(time.DateOnly))])
		return asInFile == nil || asSent == nil
	}
	mayHaveDates := texts.TextDate != "" || len(texts.Values) == 0 || slices.ContainsFunc(texts.Values, isDate)
	return texts.Text && dates.Date != "" && mayHaveDates
}

// otherSpellings finds labels of two files that differ only in a plural ending or in word separators. It does no fuzzier
// matching, since labels that differ in one letter are too often different classes.
func otherSpellings(files []*File, f *File) (found []api.Difference) {
	if possibleCodes(files, f) != nil { // that names all classes
		return nil
	}
	own, byForm := files[0], map[string]string{}
	for _, mine := range own.Labels {
		for _, form := range wordForms(mine) {
			byForm[form] = mine
		}
	}
	for _, its := range f.Labels {
		mine, ok := byForm[wordForms(its)[0]]
		if ok && len(mine) >= 3 && ml.MatchLabel(own.Labels, its) < 0 && ml.MatchLabel(f.Labels, mine) < 0 && f.OtherTask == "" {
			const text = namePlaceholder + " has the class %.60q, and you have %.60q. They count as two classes. If they are the same, use one label."
			found = append(found, api.Difference{Kind: api.InLabels, Text: fmt.Sprintf(text, its, mine)})
		}
	}
	return found
}

var betweenWords = regexp.MustCompile(`(\pL)[ _-]+(\pL)`)

// wordForms returns a label without separators, followed by its possible plurals and singulars.
func wordForms(label string) []string {
	w := betweenWords.ReplaceAllString(strings.ToLower(label), "$1$2")
	return []string{w, w + "s", w + "es", strings.TrimSuffix(w, "s"), strings.TrimSuffix(w, "es")}
}

// isOneCategory reports whether a numeric column may really be one constant category, such as "1Fam" read as 1 with unit
// "Fam".
func isOneCategory(c *ml.Column) bool { return c.Min == c.Max && c.Form.Unit != "" }

// hasOtherCodes reports whether a is coded as 0 and 1, and b as 1 and 2 or as -1 and 1.
func hasOtherCodes(a, b *ml.Column) bool {
	isPair := func(c *ml.Column, low, high float64) bool {
		return c.Min == low && c.Max == high && (c.Typical == low || c.Typical == high)
	}
	return isPair(a, 0, 1) && (isPair(b, 1, 2) || isPair(b, -1, 1))
}

// hasOtherCategories reports whether two columns seem to name the same categories differently, such as m/f and male/female.
// It allows for the rare categories that a model card omits.
func hasOtherCategories(a, b *ml.Column) bool {
	const limit = 12 // a column with more categories holds names, which may well differ
	x, y := len(a.Values)+a.Hidden, len(b.Values)+b.Hidden
	if min(len(a.Values), len(b.Values)) == 0 || max(x, y) > limit || max(x-y, y-x) > 1 {
		return false
	}
	lacking := min(missing(a.Values, b.Values)-b.Hidden, missing(b.Values, a.Values)-a.Hidden)
	return 2*lacking > min(x, y) || lacking > 0 && x == y && x > 2 && a.Hidden+b.Hidden == 0
}

func inColumn(kind string, own, its *ml.Column, advice string) api.Difference {
	text := fmt.Sprintf("%.60s: %s here, %s at %s. %s", own.Name, values(own), values(its), namePlaceholder, advice)
	return api.Difference{Kind: kind, Columns: []string{own.Name}, Text: text}
}

// values formats the range of a column, or its common categories.
func values(c *ml.Column) string {
	switch {
	case c.Picture:
		return "pictures"
	case c.Text:
		return cmp.Or(phrase.Excerpt(c.Values, 5), "texts")
	case c.Min == 0 && c.Max == 0:
		return "unknown"
	case c.Min == c.Max:
		return cell(c, c.Min)
	}
	return strings.TrimSpace(fmt.Sprintf("%s to %s %.20s", cell(c, c.Min), cell(c, c.Max), c.Form.Unit))
}

// cell formats x in the column's own format, for example as a date.
func cell(c *ml.Column, x float64) string {
	return fmt.Sprintf("%.40s", ml.Column{Date: c.Date, Form: c.Form, Typical: x}.Example())
}
