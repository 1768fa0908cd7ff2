package lentpredictions

import (
	"fmt"
	"slices"

	"caucus/ml"
	"caucus/ml/rowmatch"
)

// With --id, a file has a second record for each row, whose key is made from rowmatch.IDHash. Readers that don't match by
// id never look it up.

// associationCells limits the sample of the lent rows from which their rowmatch.Association is computed.
const associationCells = 200_000

// idRecords is what a Writer keeps to key its records by id.
type idRecords struct {
	column string
	cells  []string // the id of each row

	sample            []ml.Row // every stride-th row
	samplePredictions []ml.Prediction
	stride            int
}

// UseIDs makes the file match rows by the given column, too. Call it before Add. rows is the number of rows to come.
func (w *Writer) UseIDs(column string, rows int) error {
	if limit := MaxRows(w.card) / 2; rows > limit {
		return fmt.Errorf("too many rows: with an id column, this model can lend predictions for at most %s. Lend fewer rows", ml.CountRows(limit))
	}
	w.ids = &idRecords{column: column, stride: 1 + rows*len(w.card.Columns)/associationCells}
	return nil
}

// keepSample is called for the row with the given index. r may be nil.
func (r *idRecords) keepSample(index int, row ml.Row, p ml.Prediction) {
	if r != nil && index%r.stride == 0 && p.Abstain == "" {
		r.sample, r.samplePredictions = append(r.sample, slices.Clone(row)), append(r.samplePredictions, p)
	}
}

// Association returns what readers need to tell the lent rows from others with the same ids. It needs UseIDs.
func (w *Writer) Association() rowmatch.Association {
	read := Model{card: w.card}
	stored := make([]ml.Prediction, len(w.ids.sample))
	for i, p := range w.ids.samplePredictions {
		stored[i] = read.decode(w.encode(p)[keySize:]) // rounded as readers get it
	}
	return rowmatch.NewAssociation(w.card, w.keyed, w.ids.sample, stored)
}

// CountWithoutID returns the number of rows whose id is missing or repeated. It needs UseIDs.
func (w *Writer) CountWithoutID() int {
	_, unusable := rowmatch.UniqueIDs(w.ids.cells)
	return unusable
}

// recordsByID returns a copy of each row's record, with the key of its id.
func (w *Writer) recordsByID(salt hash) (records [][]byte) {
	if w.ids == nil {
		return nil
	}
	ids, _ := rowmatch.UniqueIDs(w.ids.cells)
	for i, id := range ids {
		if id != "" {
			records = append(records, slices.Concat(keyOf(salt, rowmatch.IDHash(id)), w.records[i][keySize:]))
		}
	}
	return records
}

// WithIDs returns a model for exactly these rows, which looks a row up by its id if its cells are not found. An empty id
// matches nothing. ok is false if the lender's association shows that the answers for these ids belong to other rows.
func (m *Model) WithIDs(rows []ml.Row, ids []string, lent rowmatch.Association) (_ ml.Model, ok bool) {
	byID := *m
	byID.ids = ids
	var matched []ml.Row
	var predictions []ml.Prediction
	for i, row := range rows {
		if p := m.decode(byID.findByID(i)); p.Abstain == "" {
			matched, predictions = append(matched, row), append(predictions, p)
		}
	}
	return &byID, !lent.Rejects(m.card, matched, predictions)
}

func (m *Model) findByID(index int) []byte {
	if index >= len(m.ids) || m.ids[index] == "" {
		return nil
	}
	return m.findHash(rowmatch.IDHash(m.ids[index]))
}
