package team

import (
	"slices"

	"caucus/node/api"
	"caucus/node/rows"
)

// Rows reads rows as people give them.
func (v *View) Rows(features []api.Features) (rows.Rows, error) {
	return rows.Read(v.Form.Card.Card, v.Form.Names, features)
}

// Expert names a member who is away, and knows most rows like this one. Mostly there is none.
func (v *View) Expert(row rows.Rows) string {
	if v.missed == nil {
		return ""
	}
	weights, _ := v.whole().Weights(row)
	for i, m := range v.missed {
		if weights[0][i] > 0.5 {
			return m.Name
		}
	}
	return ""
}

// HasColumn reports whether any voter has a column with this name.
func (v *View) HasColumn(name string) bool {
	return slices.ContainsFunc(v.Voters, func(m *Member) bool { return m.Profile != nil && (m.Names.Has(name) || m.isSame(name)) })
}
