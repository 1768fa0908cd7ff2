package onnx

import (
	"errors"
	"fmt"
	"math"

	"caucus/ml"
)

// maxIndexed limits the memory for loose matching. A column with more than its share of categories matches only exactly.
const maxIndexed = 500_000

// declaredInput describes a column by its element type and, for strings, the lists of IDs in which the graph looks it up.
func (m *Model) declaredInput(kind int, lists [][]float64) ml.Input {
	switch kind {
	case typeBool:
		return ml.Input{Type: ml.TypeBool}
	case typeString:
		var categories []string
		for _, ids := range lists {
			if len(categories)+len(ids) > maxIndexed/len(m.kinds) {
				return ml.Input{Type: ml.TypeString}
			}
			for _, id := range ids {
				if isStringID(id) && id != firstStringID {
					categories = append(categories, m.file.strings.text(id))
				}
			}
		}
		return ml.NewInput(ml.TypeString, categories)
	}
	return ml.Input{Type: ml.TypeFloat} // a tensor stores integers as floats too
}

// appendCells appends a row as the graph's input values. It panics if a value has the wrong type.
func (m *Model) appendCells(cells []float64, row ml.Row) []float64 {
	if len(row) != len(m.kinds) {
		fail("the row has %d values, but the model has %d features", len(row), len(m.kinds))
	}
	for i, v := range row {
		x, isNumber := v.Number()
		if !isNumber || m.inputs[i].Type != ml.TypeFloat {
			x = m.encodeCell(i, v)
		}
		if m.kinds[i] == typeFloat {
			x = float64(float32(x))
		}
		cells = append(cells, x)
	}
	return cells
}

// encodeCell converts v to the type of a column, and returns it as a tensor stores it.
func (m *Model) encodeCell(column int, v ml.Value) float64 {
	in := m.inputs[column]
	converted, err := in.Convert(v)
	if converted == nil && err == nil {
		converted, err = in.Convert(m.file.missing.At(column))
	}
	if err != nil {
		fail("%s %v", m.card.Columns[column].Name, err)
	}
	if in.Type == ml.TypeString {
		s, _ := converted.(string) // ONNX has "" for a missing string
		if id, ok := m.file.strings.find(s); ok {
			return id
		}
		return unknownString
	}
	switch converted {
	case nil:
		return math.NaN()
	case true:
		return 1
	case false:
		return 0
	}
	return converted.(float64)
}

// explain returns the message for a row's error. For an unknown category, it names the column and the value.
func (m *Model) explain(row ml.Row, err error) string {
	if errors.Is(err, errUnknownCategory) {
		for i, v := range row {
			if m.kinds[i] == typeString && m.encodeCell(i, v) == unknownString {
				return fmt.Sprintf("the model was not trained on the %s %q", m.card.Columns[i].Name, v.Original())
			}
		}
	}
	return err.Error()
}
