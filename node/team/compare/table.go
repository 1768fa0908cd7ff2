package compare

import (
	"cmp"
	"slices"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api"
)

// maxLines limits the lines shown for one column. In a larger team, similar members share a line.
const maxLines = 5

// Table compares the members' training tables side by side: sizes, targets and columns, with differing columns first. It
// adds some less certain differences, which are shown only when the user asks for this comparison.
func Table(files []*File, differences []api.Difference) api.Comparison {
	differences = append(slices.Clip(differences), collect(files, oddColumns)...)
	var keys, team []string
	lines := map[string][]line{}
	for _, f := range files {
		if !f.hasSameTarget(files[0]) {
			continue
		}
		team = append(team, f.Name)
		size := ml.Column{Name: "(rows)", Min: float64(f.Rows), Max: float64(f.Rows), Typical: float64(f.Rows)}
		answer := ml.Column{Name: cmp.Or(f.Target, "(answer)"), Text: true, Values: f.Labels}
		if n := f.Number; n != nil {
			answer = ml.Column{Name: answer.Name, Min: n.Min, Max: n.Max, Typical: n.Typical, Form: n.Form}
		}
		for j, c := range append([]ml.Column{size, answer}, f.Columns...) {
			key := f.Names.Key(c.Name)
			if j < 2 {
				key = namePlaceholder + string(rune(j))
			}
			if lines[key] == nil {
				keys = append(keys, key)
			}
			lines[key] = addLine(lines[key], f.Name, c, len(files) > maxLines)
		}
	}
	var first, differing, alike []api.SideBySide
	for j, key := range keys {
		c := sideBySide(lines[key], team)
		isNamed := func(d api.Difference) bool { return slices.Contains(d.Columns, c.Name) }
		switch {
		case j < 2 || slices.ContainsFunc(differences, isNamed):
			c.Notable = true
			first = append(first, c)
		case c.Notable:
			differing = append(differing, c)
		default:
			alike = append(alike, c)
		}
	}
	return api.Comparison{Differences: differences, Columns: slices.Concat(first, differing, alike)}
}

// A line is one line of the comparison: the members that have similar values in a column. first is the column of the first of
// these members, and all is that column widened to the range of all of them.
type line struct {
	first, all ml.Column
	members    []string
}

// addLine adds a line that describes a member's column. If shared is set, the member is merged into a line with similar
// values instead, or into the last line once there are maxLines.
func addLine(lines []line, member string, c ml.Column, shared bool) []line {
	for i := 0; shared && i < len(lines); i++ {
		l := &lines[i]
		if !isAlike(&l.first, &c) {
			if i < maxLines-1 || l.first.Text != c.Text {
				continue
			}
			l.all.Values = []string{"other categories"}
		}
		l.members = append(l.members, member)
		l.all.Min, l.all.Max = min(l.all.Min, c.Min), max(l.all.Max, c.Max)
		l.all.Typical += (c.Typical - l.all.Typical) / float64(len(l.members))
		return lines
	}
	return append(lines, line{c, c, []string{member}})
}

func isAlike(a, b *ml.Column) bool {
	if a.Text != b.Text || !a.Text {
		return a.Text == b.Text && (isNear(a, b) || a.Min == b.Min && a.Max == b.Max)
	}
	return missing(a.CommonCategories(), b.Values) <= b.Hidden && missing(b.CommonCategories(), a.Values) <= a.Hidden
}

func sideBySide(lines []line, team []string) api.SideBySide {
	out, lacking := api.SideBySide{Name: lines[0].first.Name}, slices.Clone(team)
	for _, l := range lines {
		c := ml.Card{Columns: []ml.Column{l.all}}.Rounded().Columns[0]
		v := api.Values{Who: phrase.Excerpt(l.members, 3), Text: values(&c)}
		if hasRange(&c) {
			v.Text += ", median " + cell(&c, c.Typical)
			v.Range = []float64{c.Min, c.Typical, c.Max}
		}
		out.Values = append(out.Values, v)
		out.Notable = out.Notable || !isAlike(&lines[0].first, &l.first)
		lacking = slices.DeleteFunc(lacking, func(member string) bool { return slices.Contains(l.members, member) })
	}
	if len(lacking) > 0 {
		out.Values, out.Notable = append(out.Values, api.Values{Who: phrase.Excerpt(lacking, 3), Text: "not used"}), true
	}
	return out
}
