package upstream

import (
	"math"

	"caucus/ml"
	"caucus/ml/images"
	"caucus/ml/table"
	"caucus/node/model/upstream/naming"
)

// This file makes up test rows.

// sampleTexts are sentences, since apps often refuse a text that is very short.
var sampleTexts = [2]string{"This is a good example and I like it very much", "That was a bad test and nothing worked at all"}

// samples returns two synthetic rows that should get different labels: each column's minimum and maximum if known, and
// otherwise the measurements of a small and a large Iris flower.
func samples(columns []ml.Column) []ml.Row {
	small, large := make(ml.Row, len(columns)), make(ml.Row, len(columns))
	for i, c := range columns {
		switch {
		case c.Picture:
			small[i], large[i] = images.Sample(), images.Sample()
		case len(c.Values) > 0:
			small[i], large[i] = category(c.Values[0]), category(c.Values[len(c.Values)-1])
		case c.Text:
			small[i], large[i] = ml.Text(sampleTexts[0]), ml.Text(sampleTexts[1])
		case c.Date != "":
			small[i], large[i] = c.DateValue(c.Min), c.DateValue(c.Max)
		case c.Min < c.Max:
			small[i], large[i] = ml.Number(c.Min), ml.Number(c.Max)
		default:
			small[i] = ml.Number([]float64{5.1, 3.5, 1.4, 0.2}[i%4])
			large[i] = ml.Number([]float64{6.3, 3.3, 6.0, 2.5}[i%4])
		}
	}
	return []ml.Row{small, large}
}

// searchSamples is like samples, with a letter for each free text. These rows decide which format a server gets, so
// others would change the votes of some apps.
func searchSamples(columns []ml.Column) []ml.Row {
	rows := samples(columns)
	for j := range columns {
		if rows[0][j] == ml.Text(sampleTexts[0]) {
			rows[0][j], rows[1][j] = ml.Text("a"), ml.Text("b")
		}
	}
	return rows
}

// category returns a text as a file would give it, in which True is a Boolean.
func category(text string) ml.Value { return ml.Text(text).WithOriginal(text) }

// testRows returns rows, or others if the format g has other columns, with values that its schema allows.
func (s *Server) testRows(g *candidate, rows []ml.Row) []ml.Row {
	own := s.Card().Columns
	isReordered := naming.CountCommon(own, g.Columns) > 0 && !naming.SameOrder(own, g.Columns)
	if len(g.Columns) > 0 && (len(g.Columns) != len(rows[0]) || isReordered) {
		rows = samples(s.cardOf(g).Columns)
	}
	rows = ml.CloneRows(rows)
	for i, row := range rows {
		g.Fields.Fit(row, i > 0)
	}
	return rows
}

// ExampleColumn returns a column of which only one value is known. Test rows then have values near it.
func ExampleColumn(name, value string) ml.Column {
	x, isNumber := ml.Parse(value).Number()
	if !isNumber || table.IsCode(value) {
		return ml.Column{Name: name, Text: true, Values: []string{value}}
	}
	other := x / 2
	switch {
	case x == 0:
		other = 1
	case x == math.Trunc(x):
		other = math.Trunc(other)
	}
	return ml.Column{Name: name, Min: min(x, other), Max: max(x, other), Typical: x}
}
