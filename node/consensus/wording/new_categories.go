package wording

import (
	"slices"

	"caucus/ml"
	"caucus/node/input"
	"caucus/node/note"
	"caucus/node/team"
)

// valueNote warns about a column's odd values; its text is empty if there are none. Of the categories that no model card
// lists, such as a new clinic or a typo, it names the most frequent. Cards omit rare categories, so an unlisted one is
// not necessarily new.
func valueNote(voters []*team.Member, asked input.Rows, column int) note.Note {
	known, isRelied := listedCategories(voters, asked.List[column])
	if known == nil {
		return note.Note{Text: oddValueNote(voters, asked, column)}
	}
	commonest, count := unlistedCategories(known, asked.Values, column)
	if count == 0 {
		return note.Note{}
	}
	odd := oddValueNote(voters, input.Rows{Names: asked.Names, Values: []ml.Row{commonest}}, column)
	if odd == "" { // a teammate's numeric column may accept that value, and not the others
		odd = oddValueNote(voters, asked, column)
	}
	const rare, warning = "rare or absent in the training data", "these predictions can be worse than the validation score"
	isMost := asked.IsBulk() && 2*count > asked.Len()
	switch name := known[0].Name; {
	case odd == "" && isMost:
		return note.Warning("in most rows, %s has a category that is %s, so %s", name, rare, warning)
	case odd == "" && !hasOtherType(voters, name):
		n := note.Warning("the category %.100q of %s is %s", commonest[column], name, rare)
		if asked.IsBulk() { // a file has some rare categories, as the validation rows had
			return n.AsHint()
		}
		return n
	case odd != "" && (isMost || isRelied && asked.IsBulk()): // in a single row, it is most likely a typo
		return note.Warning("%s. No model was validated on a new %s, so %s", odd, name, warning)
	}
	return note.Note{Text: odd}
}

// unlistedCategories counts the rows whose category none of the known columns has, and returns one with the most frequent.
func unlistedCategories(known []voterColumn, rows []ml.Row, column int) (commonest ml.Row, total int) {
	const maxDistinct = 200 // checking an unlisted category is slow, and every row may have another
	counts, most := map[string]int{}, 0
	for i, row := range rows {
		if len(counts) == maxDistinct {
			return commonest, total * len(rows) / i
		}
		category := row[column].String()
		if counts[category] == 0 && slices.ContainsFunc(known, func(c voterColumn) bool { return c.check(row[column]) == "" }) {
			continue
		}
		total++
		counts[category]++
		if counts[category] > most {
			commonest, most = row, counts[category]
		}
	}
	return commonest, total
}

// listedCategories returns the voters' categorical columns with this name, and whether some model relies on it. If a card
// lists at least half of the categories, its column is returned as if it had no others.
func listedCategories(voters []*team.Member, name string) (known []voterColumn, isRelied bool) {
	for _, m := range voters {
		onCard := m.Column(name)
		if onCard == nil || !onCard.Text {
			continue
		}
		c := *onCard
		if c.Hidden <= len(c.Values) {
			c.Hidden = 0
		}
		known = append(known, voterColumn{&ml.Checker{Column: &c}, m.IsServer()})
		isRelied = isRelied || slices.Contains(m.Facts.ImportantFeatures(), c.Name)
	}
	return known, isRelied
}

// hasOtherType reports whether some voter has the column, but lists no categories because it is numeric or untyped there.
func hasOtherType(voters []*team.Member, name string) bool {
	return slices.ContainsFunc(voters, func(m *team.Member) bool {
		c := m.Column(name)
		return c != nil && !c.Text
	})
}
