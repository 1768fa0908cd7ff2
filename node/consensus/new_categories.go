package consensus

import (
	"fmt"
	"slices"

	"caucus/ml"
	"caucus/node/question"
	"caucus/node/team"
)

// warnNewCategories warns about categories that no model card lists, such as a new clinic or a typo. It extends note, the
// column's warning so far, which may be empty. Cards omit rare categories, so an unlisted one is not necessarily new.
func warnNewCategories(note string, voters []*team.Member, asked question.Rows, column int) string {
	known, isRelied := listedCategories(voters, asked.List[column])
	if known == nil {
		return note
	}
	isUnlisted := func(row ml.Row) bool {
		return !slices.ContainsFunc(known, func(c voterColumn) bool { return c.check(row[column]) == "" })
	}
	first := slices.IndexFunc(asked.Values, isUnlisted)
	if first < 0 {
		return note
	}
	const rare, warning = "rare or absent in the training data", "these predictions can be worse than the validation score"
	isMost := asked.IsBulk() && holdsForMost(asked.Values, isUnlisted)
	switch name := known[0].Name; {
	case note == "" && isMost:
		return fmt.Sprintf("in most rows, %s has a category that is %s, so %s", name, rare, warning)
	case note == "" && !hasOtherType(voters, name):
		return fmt.Sprintf("the category %.100q of %s is %s", asked.Values[first][column], name, rare)
	case note != "" && (isMost || isRelied && asked.IsBulk()): // in a single row, it is most likely a typo
		return fmt.Sprintf("%s. No model was validated on a new %s, so %s", note, name, warning)
	}
	return note
}

// listedCategories returns the voters' categorical columns with this name, and whether some model relies on it. If a card
// lists at least half of the categories, its column is returned as if it had no others.
func listedCategories(voters []*team.Member, name string) (known []voterColumn, isRelied bool) {
	for _, m := range voters {
		onCard := columnOf(m, name)
		if onCard == nil || !onCard.Text {
			continue
		}
		c := *onCard
		if c.Hidden <= len(c.Values) {
			c.Hidden = 0
		}
		known = append(known, voterColumn{&c, m.IsServer()})
		isRelied = isRelied || slices.Contains(m.Facts.Relied(), c.Name)
	}
	return known, isRelied
}

// hasOtherType reports whether some voter has the column, but lists no categories because it is numeric or untyped there.
func hasOtherType(voters []*team.Member, name string) bool {
	return slices.ContainsFunc(voters, func(m *team.Member) bool {
		c := columnOf(m, name)
		return c != nil && !c.Text
	})
}

// holdsForMost reports whether more than half of the first 200 rows pass a test.
func holdsForMost(rows []ml.Row, test func(ml.Row) bool) bool {
	sample, passed := rows[:min(len(rows), 200)], 0
	for _, row := range sample {
		if test(row) {
			passed++
		}
	}
	return 2*passed > len(sample)
}
