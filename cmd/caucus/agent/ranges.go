package agent

import (
	"math"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/ml/train"
)

// addExtremes gives a model that was trained elsewhere the extremes of its rows, so that its card can have trimmed
// ranges. Without rows, the card has none, unless the model brings its own.
func (d *draft) addExtremes() {
	model, ok := d.Model.(ml.Trimmable)
	switch {
	case !ok || d.lacksPersons:
	case d.parent.rows != nil:
		d.Model = model.WithExtremesOf(d.describeParentRows())
	case d.Table != nil && !train.IsFittedOn(d.Model, d.Table):
		d.Model = model.WithExtremesOf(ml.Card{Columns: d.Table.Columns, Number: d.Table.NumberCard()})
	}
}

// describeParentRows returns the extremes of a notebook's rows. d.Table may lack some of their columns.
func (d *draft) describeParentRows() (described ml.Card) {
	rows := d.parent.rows
	individuals := d.parent.persons
	if d.Table != nil {
		rows = table.Pick(rows, d.Table.InFile)
		individuals = d.Table.Individuals
		described.Number = d.Table.NumberCard()
	}
	numbers := make([]float64, len(rows))
	for j, c := range d.Model.Card().Columns {
		if c.Text {
			continue
		}
		for i, row := range rows {
			x, ok := row.At(j).Number()
			if !ok {
				x = math.NaN()
			}
			numbers[i] = x
		}
		described.Columns = append(described.Columns, c.WithExtremes(numbers, individuals))
	}
	return described
}
