package team

import (
	"math"
	"slices"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/input"
)

// Rows parses the rows of a request, using the columns of v.Schema.
func (v *View) Rows(features []api.Features) (input.Rows, error) {
	return input.Read(v.Schema.Card.Card, v.Schema.Names, features)
}

// usualNumbers returns, for each column of v.Schema, the range of numbers that all voters can take without conversion; see
// NeedsNoConversion. It returns nil unless all voters have the same column names and types, in the same order.
func (v *View) usualNumbers() []ml.Span {
	usual := slices.Repeat([]ml.Span{{Low: math.Inf(-1), High: math.Inf(1)}}, len(v.Schema.Columns))
	alike := func(a, b ml.Column) bool { return a.Name == b.Name && a.Text == b.Text && a.TextDate == b.TextDate }
	for _, m := range v.Voters {
		if m.Profile == nil {
			continue
		}
		if !slices.EqualFunc(m.Columns, v.Schema.Columns, alike) {
			return nil
		}
		for j, others := range usual {
			own := m.Columns[j].PassThroughRange()
			usual[j] = ml.Span{Low: max(own.Low, others.Low), High: min(own.High, others.High)}
		}
	}
	return usual
}

// NeedsNoConversion reports whether every voter can take the rows unchanged, and no value looks like a mistake. This is
// the common case, in which a round skips the conversion and the checks for each member.
func (v *View) NeedsNoConversion(asked input.Rows) bool {
	if v.usual == nil || asked.FromFile || asked.Padded != nil || !slices.Equal(asked.List, v.Schema.Names.List) {
		return false
	}
	for _, row := range asked.Values {
		for j, usual := range v.usual {
			if x, ok := row[j].Number(); ok && (x < usual.Low || x > usual.High) {
				return false
			}
			if word, ok := row[j].Text(); ok && !(v.Self.Columns[j].Text && slices.Contains(v.Self.Columns[j].Values, word)) {
				return false
			}
		}
	}
	return true
}

// OfflineExpert names an offline member that has most of the training rows similar to row, or returns "".
func (v *View) OfflineExpert(row input.Rows) string {
	if v.missed == nil {
		return ""
	}
	location := v.withAway().Locate(row, nil)[0]
	for i, m := range v.missed {
		if location.Similarity[i] > 0.5 {
			return m.Name
		}
	}
	return ""
}

// HasColumn reports whether any voter gets a column with this name.
func (v *View) HasColumn(name string) bool {
	return slices.ContainsFunc(v.Voters, func(m *Member) bool { return m.Profile != nil && (m.Receives(name) || m.isConstant(name)) })
}

// Decodes reports whether a column of the asked rows is one-hot, and some voter gets a category in its place.
func (v *View) Decodes(asked input.Rows, name string) bool {
	return slices.ContainsFunc(v.Voters, func(m *Member) bool {
		return m.Profile != nil && asked.IsDummyFor(name, m.Columns, m.Names)
	})
}

// IsRead reports whether some voter gets a column of the asked rows, as it is or decoded. For a client without the password,
// only this node's card counts.
func (v *View) IsRead(asked input.Rows, name string, isOwner bool) bool {
	if isOwner {
		return v.HasColumn(name) || v.Decodes(asked, name)
	}
	return v.Schema.Names.Has(name) || asked.IsDummyFor(name, v.Schema.Columns, v.Schema.Names)
}
