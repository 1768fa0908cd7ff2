package detect

import (
	"math"
	"math/rand/v2"

	"caucus/ml"
	"caucus/ml/images"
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

// probeRows returns the usual number of variedRows.
func (k *Known) probeRows(card ml.Card) []ml.Row { return k.variedRows(card, probeRows) }

// variedRows returns n rows that should get different predictions: training rows if possible, or else a mix of
// extremes and midpoints.
func (k *Known) variedRows(card ml.Card, n int) []ml.Row {
	rows := k.Training.trainingTrial(card, n).Rows
	card.Columns = k.withExamples(card.Columns)
	extremes := samples(card.Columns)
	random := rand.New(rand.NewPCG(1, 2))
	for len(rows) < n {
		row := make(ml.Row, len(card.Columns))
		for j, c := range card.Columns {
			row[j] = extremes[random.IntN(2)][j]
			if c.Min < c.Max && c.Date == "" && random.IntN(3) == 0 {
				row[j] = ml.Number(c.Min + math.Floor((c.Max-c.Min)/2))
			}
		}
		rows = append(rows, row)
	}
	return rows
}

// withExamples returns the columns with the values of a pasted command as their ranges, if nothing better is known.
func (k *Known) withExamples(columns []ml.Column) []ml.Column {
	if k.Stated.Request != nil && k.Stated.Request.Examples != nil {
		return k.Stated.Request.Examples
	}
	return columns
}
