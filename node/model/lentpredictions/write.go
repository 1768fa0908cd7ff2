package lentpredictions

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"

	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/node/input"
)

// A Writer builds an answers file. Call Add for each chunk of rows, and then File.
type Writer struct {
	model   ml.Model
	card    ml.Card
	keyed   []int
	hashes  []hash
	records [][]byte   // one for each hash; File fills in the keys
	means   [][]byte   // a record for each group
	ids     *idRecords // nil without UseIDs

	abstained int
	reason    string // why the model abstained the first time
}

// Check returns an error if a model with this card cannot lend its answers to the given number of rows.
func Check(card ml.Card, rows int) error {
	switch {
	case card.IsImageModel():
		return errors.New("predictions can be lent for the rows of a table, but not for images")
	case !card.HasTarget() || len(card.Columns) == 0:
		return errors.New("the model's features and classes are not known yet. Pass its training table with --data")
	case rows == 0:
		return errors.New("there are no rows to predict")
	case rows > MaxRows(card):
		const text = "too many rows: this model can lend predictions for at most %s (%d MB). Lend fewer rows, or the model itself"
		return fmt.Errorf(text, ml.CountRows(MaxRows(card)), MaxSize>>20)
	}
	return nil
}

// NewWriter returns a Writer for a model that has passed Check. card must be the redacted card that teammates get, so that
// they compute the same key for a row as the Writer. The dropped columns are left out of the keys.
func NewWriter(model ml.Model, card ml.Card, dropped []string) *Writer {
	w := &Writer{model: model, card: card}
	for j, c := range card.Columns {
		if ml.FindName(dropped, c.Name) < 0 {
			w.keyed = append(w.keyed, j)
		}
	}
	return w
}

// Add asks the model about some of the rows.
func (w *Writer) Add(ctx context.Context, asked input.Rows) error {
	if w.ids != nil {
		if asked.Find(w.ids.column) < 0 {
			return fmt.Errorf("the rows lack the id column %s. Add it, or omit --id", w.ids.column)
		}
		cells := make([]string, asked.Len())
		copy(cells, asked.Texts(w.ids.column))
		w.ids.cells = append(w.ids.cells, cells...)
	}
	rows := asked.For(w.card, input.NamesOf(w.card.Columns))
	for part := range slices.Chunk(rows, cmp.Or(w.card.MaxRows, max(1, len(rows)))) {
		predictions, err := w.model.Predict(ctx, part)
		if err := cmp.Or(ctx.Err(), err); err != nil {
			return err
		}
		for i, p := range predictions {
			w.ids.keepSample(w.Len(), part[i], p)
			w.hashes = append(w.hashes, rowmatch.InputHash(part[i], w.card.Columns, w.keyed))
			w.records = append(w.records, w.encode(p))
			if p.Abstain != "" {
				w.abstained++
				w.reason = cmp.Or(w.reason, p.Abstain)
			}
		}
	}
	return nil
}

// encode returns a prediction's record, with key 0. It omits the reason for an abstention, which may quote the row.
func (w *Writer) encode(p ml.Prediction) []byte {
	record := make([]byte, recordSize(w.card))
	label, values := record[keySize:], record[keySize+labelSize:]
	switch {
	case p.Abstain != "":
		binary.LittleEndian.PutUint16(label, abstains)
	case w.card.Number != nil:
		binary.LittleEndian.PutUint64(values, math.Float64bits(p.Number))
	default:
		binary.LittleEndian.PutUint16(label, uint16(p.Label))
		for l, x := range p.Probabilities[:min(len(p.Probabilities), len(w.card.Labels))] {
			binary.LittleEndian.PutUint32(values[4*l:], math.Float32bits(float32(x)))
		}
	}
	return record
}

// Len returns the number of rows added so far.
func (w *Writer) Len() int { return len(w.records) }

// Warning tells the owner on how many rows the model abstained, and why. It is empty if the model answered all.
func (w *Writer) Warning() string {
	if w.abstained == 0 {
		return ""
	}
	return fmt.Sprintf("your model abstains on %d of %s: %s", w.abstained, ml.CountRows(w.Len()), w.reason)
}

// File returns the finished answers file. The same rows and answers always give the same bytes, so teammates need not
// download it again when the owner restarts.
func (w *Writer) File() ([]byte, error) {
	if w.abstained == w.Len() {
		return nil, errors.New(w.Warning())
	}
	all := sha256.New()
	for _, row := range w.hashes {
		all.Write(row[:])
	}
	salt := hash(all.Sum(nil))
	for i, record := range w.records {
		copy(record, keyOf(salt, w.hashes[i]))
	}
	sorted := slices.SortedFunc(slices.Values(slices.Concat(w.records, w.recordsByID(salt))), bytes.Compare)
	sorted, err := w.onePerKey(sorted)
	if err != nil {
		return nil, err
	}
	isKeyed := make([]byte, len(w.card.Columns))
	for _, j := range w.keyed {
		isKeyed[j] = 1
	}
	counts := append(binary.LittleEndian.AppendUint32(nil, uint32(w.Len()-w.abstained)), byte(len(w.means)))
	return slices.Concat([]byte(magic), salt[:], counts, isKeyed, bytes.Join(w.means, nil), bytes.Join(sorted, nil)), nil
}

// onePerKey keeps one record for each key. A key is a hash of a row without the columns of --drop, so rows that differ only in
// these columns share one. onePerKey fails if such rows have different answers.
func (w *Writer) onePerKey(sorted [][]byte) ([][]byte, error) {
	sorted = slices.CompactFunc(sorted, bytes.Equal)
	distinct := len(sorted)
	sorted = slices.CompactFunc(sorted, func(a, b []byte) bool { return bytes.Equal(a[:keySize], b[:keySize]) })
	if len(sorted) < distinct && len(w.keyed) < len(w.card.Columns) {
		return nil, errors.New("the predictions depend on a dropped column, so teammates could not tell some rows apart. Retrain without it, or keep the column")
	}
	return sorted, nil
}
