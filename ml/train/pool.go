package train

import (
	"cmp"
	"fmt"
	"slices"

	"caucus/ml"
	"caucus/ml/algorithms"
	"caucus/ml/dataset"
)

// With Options.MinRows, a model treats the categories and words of fewer rows or persons as missing. Neither its file nor
// its predictions can then reveal them.

// pooled returns columns without the categories of fewer than minRows rows.
func pooled(columns []ml.Column, minRows int) []ml.Column {
	columns = slices.Clone(columns)
	for j, c := range columns {
		columns[j] = c.WithoutRareTexts(minRows)
	}
	return columns
}

// checkPooled returns an error if pooling has left nothing to train on.
func checkPooled(columns []ml.Column, minRows int) error {
	isUsable := func(c ml.Column) bool { return !c.Text || c.IsFreeText() || len(c.Values) > 0 }
	if minRows == 0 || slices.ContainsFunc(columns, isUsable) {
		return nil
	}
	return fmt.Errorf("no feature is left, since no category has %d rows or persons. Add rows, or lower the minimum (--groups)", minRows)
}

// encoderFor returns the encoder for training a model like m on t. Unlike m.encoder, it refuses none of t's values.
func (m *Model) encoderFor(t *dataset.Dataset) *ml.Encoder {
	return ml.NewEncoder(pooled(t.Columns, m.minRows))
}

// pool returns d without the words of too few rows, for training a model like m.
func (m *Model) pool(d algorithms.Data) algorithms.Data {
	d.MinRows = m.minRows
	if m.minRows == 0 || d.Words == nil {
		return d
	}
	users := map[string][]int32{} // up to m.minRows individuals for each word
	for row, words := range d.Words {
		individual := int32(row)
		if d.Individuals != nil {
			individual = d.Individuals[row]
		}
		for _, word := range words {
			if len(users[word]) < m.minRows && !slices.Contains(users[word], individual) {
				users[word] = append(users[word], individual)
			}
		}
	}
	isRare := func(word string) bool { return len(users[word]) < m.minRows }
	for row, words := range d.Words {
		d.Words[row] = slices.DeleteFunc(words, isRare)
	}
	return d
}

// RestsOn implements ml.BuiltIn.
func (m *Model) RestsOn(minRows int) bool {
	if minRows <= m.minRows {
		return true
	}
	isTooSpecific := func(c ml.Column) bool {
		isConstant := c.Min == c.Max
		return c.IsFreeText() || !c.Text && !c.Picture && !isConstant && c.Support < minRows
	}
	target := cmp.Or(m.card.Number, &ml.NumberCard{}).Column()
	return m.card.RareCategories(minRows) == nil && !slices.ContainsFunc(m.card.Columns, isTooSpecific) && !isTooSpecific(target)
}
