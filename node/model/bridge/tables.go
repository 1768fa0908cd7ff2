package bridge

import (
	"fmt"
	"math"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/api/columnar"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/wire"
)

// encodeRows returns the body of POST /columns. Python gets the same values as through POST /predict.
func encodeRows(features []ml.Column, rows []ml.Row) ([]byte, error) {
	for _, row := range rows {
		if len(row) != len(features) {
			return nil, fmt.Errorf("the model takes %d features, not %d", len(features), len(row))
		}
	}
	columns := numericColumns(features, rows)
	for j := range features {
		if columns[j].Numbers != nil {
			continue
		}
		input := contract.Input{Column: features[j]}
		columns[j].Cells = make([]any, len(rows))
		for i, row := range rows {
			columns[j].Cells[i], _ = input.Convert(row[j], caucusFormat) // only a declared type can fail
		}
	}
	return columnar.Encode(len(rows), columns, nil)
}

var caucusFormat wire.Format = wire.Caucus{}

// numericColumns leaves a column empty if a float64 cannot stand for one of its cells: a text, a long id, or a code such
// as 01067.
func numericColumns(features []ml.Column, rows []ml.Row) []columnar.Column {
	const maxExactInteger = 1 << 53
	columns := make([]columnar.Column, len(features))
	for j := range features {
		if !features[j].Text {
			columns[j].Numbers = make([]float64, len(rows))
		}
	}
	for i, row := range rows {
		for j, v := range row {
			x, isNumber := v.Number()
			switch c := &columns[j]; {
			case c.Numbers == nil:
			case v.HasOriginal() && table.IsCode(v.Original()), math.Abs(x) >= maxExactInteger:
				c.Numbers = nil
			case isNumber:
				c.Numbers[i] = x
			case v.IsUnknown():
				c.Numbers[i] = math.NaN()
			default:
				c.Numbers = nil
			}
		}
	}
	return columns
}

// The columns of a reply.
const (
	errorColumn = iota
	trainedColumn
	predictionColumn
	firstProbability
)

// decodeVotes reads the reply to POST /columns.
func decodeVotes(card ml.Card, reply []byte, rows int) ([]ml.Prediction, error) {
	votes, err := columnar.Decode(reply, nil)
	if err != nil {
		return nil, err
	}
	if width := firstProbability + len(card.Labels); len(votes) != rows || len(votes[0]) != width {
		return nil, fmt.Errorf("it has %d rows and %d columns, not %d and %d", len(votes), len(votes[0]), rows, width)
	}
	predictions := make([]ml.Prediction, rows)
	for i, vote := range votes {
		p := &predictions[i]
		x, hasPrediction := vote[predictionColumn].Number()
		switch {
		case !hasPrediction:
			p.Abstain = fmt.Sprintf("the server says: %.200s", wire.ToJSON(vote[errorColumn].String()))
			continue
		case card.Number != nil:
			p.Number = x
		case x < 0 || x >= float64(len(card.Labels)):
			return nil, fmt.Errorf("it has the class index %v, but there are %d classes", x, len(card.Labels))
		default:
			p.Label = int(x)
			p.Probabilities = probabilitiesIn(vote[firstProbability:])
		}
		p.Trained = vote[trainedColumn] == ml.Number(1)
	}
	return predictions, nil
}

// probabilitiesIn returns nil if the cells are missing, or are other scores than probabilities.
func probabilitiesIn(cells ml.Row) []float64 {
	if cells[0].IsUnknown() {
		return nil
	}
	scores := make([]float64, len(cells))
	for k, cell := range cells {
		scores[k], _ = cell.Number()
	}
	return contract.Normalize(scores)
}
