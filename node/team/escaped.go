package team

import (
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
)

// Spreadsheets escape a cell such as +ve with an apostrophe. This node reads '+ve as +ve. Releases before 0.7.0 keep the
// apostrophe, and so does a notebook on 0.7.0. This file gives such members their own spelling.

// mayBeEscaped reports whether a file may have text with an apostrophe before it.
func mayBeEscaped(text string) bool { return table.LooksLikeFormula(table.UnescapeFormula(text)) }

// spelledAs returns text with or without its apostrophe, whichever known has. If it has both or neither, text stays.
func spelledAs(known []string, text string) string {
	if !mayBeEscaped(text) {
		return text
	}
	bare := table.UnescapeFormula(text)
	for _, spelling := range []string{text, bare, "'" + bare} {
		if slices.Contains(known, spelling) {
			return spelling
		}
	}
	return text
}

// withEscapesOf returns rows with the apostrophes that a member's columns have. It does not modify rows.
func withEscapesOf(columns []ml.Column, rows []ml.Row) []ml.Row {
	out, copied := rows, false
	for i, row := range rows {
		for j := range columns {
			text, _ := row.At(j).Text()
			if !columns[j].Text || !mayBeEscaped(text) {
				continue
			}
			if !copied {
				out, copied = ml.CloneRows(rows), true
			}
			if strings.HasPrefix(strings.TrimSpace(row[j].Original()), "'") { // decides for a category that the card omits
				text = "'" + table.UnescapeFormula(text)
			}
			out[i][j] = ml.Text(spelledAs(columns[j].Values, text))
		}
	}
	return out
}

// mayHaveEscapes reports whether a member may spell one of the card's classes or categories with an apostrophe.
func (c Card) mayHaveEscapes() bool {
	inColumn := func(column ml.Column) bool { return slices.ContainsFunc(column.Values, mayBeEscaped) }
	return slices.ContainsFunc(c.Labels, mayBeEscaped) || slices.ContainsFunc(c.Columns, inColumn)
}

// withEscapesOf returns c with the apostrophes that a member's classes and categories have.
func (c Card) withEscapesOf(member ml.Card) Card {
	respell := func(own, known []string) []string {
		out := slices.Clone(own)
		for i, text := range own {
			if spelling := spelledAs(known, text); !slices.Contains(own, spelling) {
				out[i] = spelling
				c.Lends = false // on the member's release, a copy of this model would not know that spelling
			}
		}
		return out
	}
	c.Labels = respell(c.Labels, member.Labels)
	c.Columns = slices.Clone(c.Columns)
	for j, column := range c.Columns {
		if k := member.Find(column.Name); k >= 0 {
			c.Columns[j].Values = respell(column.Values, member.Columns[k].Values)
		}
	}
	return c
}
