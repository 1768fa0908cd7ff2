package consensus

import (
	"fmt"
	"slices"

	"caucus/node/input"
	"caucus/node/team"
)

// isDecoded reports whether the named column is one-hot, and some voter gets a category in its place.
func isDecoded(voters []*team.Member, asked input.Rows, name string) bool {
	return slices.ContainsFunc(voters, func(m *team.Member) bool {
		return m.Profile != nil && asked.IsDummyFor(name, m.Columns, m.Names)
	})
}

// oneHotNotes warns of one-hot columns that no model takes as they are. Decoding them loses information.
func oneHotNotes(view *team.View, asked input.Rows) []string {
	const text = "one-hot columns such as %.100q were decoded. Better send the original column: " +
		"a dropped category counts as missing, and vote weights and explanations differ"
	for _, name := range asked.List {
		if !view.HasColumn(name) && isDecoded(view.Voters, asked, name) {
			return []string{fmt.Sprintf(text, name)}
		}
	}
	return nil
}
