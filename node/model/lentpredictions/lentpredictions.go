// Package lentpredictions stores a model's predictions for fixed rows, such as a competition's test set, without the
// rows or the model. Whoever has a row can look up its prediction by the row's hash.
//
// The file, with numbers in little-endian order:
//
//	"caucus answers\n"
//	32 bytes    salt: a hash of all rows, so that one row has different keys in files for different sets of rows
//	4 bytes     number of rows with an answer; equal rows share a record
//	1 byte      number of groups
//	1 per column of the card: 1 if the column is part of the key, else 0
//	one record per group on the owner's card, with key 0: the model's answer for the group's mean (see centroids.go)
//	records for the rows, sorted by key:
//	  8 bytes   key: the start of SHA-256(salt, rowmatch.InputHash), or of the row's id (see by_id.go)
//	  2 bytes   index of the label; 65535 if the model abstains
//	  a float32 probability for each label (all 0 if the model has none) or, in regression, one float64
package lentpredictions

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"sort"

	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/rowmatch"
)

const (
	magic     = "caucus answers\n"
	keySize   = 8
	labelSize = 2
	abstains  = math.MaxUint16

	// Offsets in the header.
	rowsAt    = len(magic) + sha256.Size
	groupsAt  = rowsAt + 4
	columnsAt = groupsAt + 1

	// MaxSize is the size limit of a file in bytes.
	MaxSize = 32 << 20
)

type hash = [sha256.Size]byte

func recordSize(card ml.Card) int {
	if card.Number != nil {
		return keySize + labelSize + 8
	}
	return keySize + labelSize + 4*len(card.Labels)
}

func headerSize(card ml.Card) int { return columnsAt + len(card.Columns) }

// MaxRows returns how many answers of a model with this card fit into a file, rounded down to a hundred.
func MaxRows(card ml.Card) int {
	return ((MaxSize-headerSize(card))/recordSize(card) - centroids.MaxClusters) / 100 * 100
}

func keyOf(salt, row hash) []byte {
	sum := sha256.Sum256(append(salt[:], row[:]...))
	return sum[:keySize]
}

// Is reports whether file is an answers file, rather than a model file.
func Is(file []byte) bool { return bytes.HasPrefix(file, []byte(magic)) }

// Count returns the number of answered rows in a file, or 0 if it is a file of another kind.
func Count(file []byte) int {
	if !Is(file) || len(file) < columnsAt {
		return 0
	}
	return int(binary.LittleEndian.Uint32(file[rowsAt:]))
}

// A Model predicts by looking rows up in an answers file. It does a binary search in the file's bytes, so it needs no more
// memory than the file itself.
type Model struct {
	card    ml.Card
	salt    hash
	keyed   []int  // indexes of the columns in the key
	means   []byte // the records for the groups
	records []byte
	size    int      // bytes of one record
	ids     []string // the id of each asked row; see WithIDs
}

// Read opens an answers file, which may come from anyone. card describes the model that gave the answers.
func Read(file []byte, card ml.Card) (*Model, error) {
	m := &Model{card: card, size: recordSize(card)}
	body := file[min(headerSize(card), len(file)):]
	if Count(file) <= 0 || len(body)%m.size != 0 || len(body)/m.size <= int(file[groupsAt]) {
		return nil, errors.New("its predictions do not match its model card")
	}
	end := int(file[groupsAt]) * m.size
	m.salt, m.means, m.records = hash(file[len(magic):]), body[:end], body[end:]
	for j, isKeyed := range file[columnsAt:headerSize(card)] {
		if isKeyed == 1 {
			m.keyed = append(m.keyed, j)
		}
	}
	return m, nil
}

// Card returns the card of the model which gave the answers.
func (m *Model) Card() ml.Card { return m.card }

// Properties implements ml.Declarer.
func (*Model) Properties() ml.Properties {
	return ml.Properties{InProcess: true, Fast: true, Lendable: true}
}

// Needs reports whether the column with this index is part of the key by which rows are looked up.
func (m *Model) Needs(column int) bool { return slices.Contains(m.keyed, column) }

// find returns the record of the asked row with this index, without its key, or nil.
func (m *Model) find(index int, row ml.Row) []byte {
	if record := m.findByCells(row); record != nil {
		return record
	}
	return m.findByID(index)
}

func (m *Model) findByCells(row ml.Row) []byte {
	return m.findHash(rowmatch.InputHash(row, m.card.Columns, m.keyed))
}

func (m *Model) findHash(row hash) []byte {
	key := keyOf(m.salt, row)
	i, found := sort.Find(len(m.records)/m.size, func(i int) int { return bytes.Compare(key, m.records[i*m.size:][:keySize]) })
	if !found {
		return nil
	}
	return m.records[i*m.size+keySize : (i+1)*m.size]
}

// CountUnknown returns for how many rows the file has no record.
func (m *Model) CountUnknown(rows []ml.Row) (n int) {
	for i, row := range rows {
		if m.find(i, row) == nil {
			n++
		}
	}
	return n
}

// Predict looks up each row, and abstains on those that it does not find.
func (m *Model) Predict(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	predictions := make([]ml.Prediction, len(rows))
	for i, row := range rows {
		predictions[i] = m.decode(m.find(i, row))
	}
	return predictions, nil
}

func (m *Model) decode(record []byte) ml.Prediction {
	if record == nil {
		return ml.Prediction{Abstain: "it has lent no prediction for this row"}
	}
	label, values := binary.LittleEndian.Uint16(record), record[labelSize:]
	switch {
	case label == abstains:
		return ml.Prediction{Abstain: "its model abstained on this row"}
	case m.card.Number != nil:
		return ml.Prediction{Number: math.Float64frombits(binary.LittleEndian.Uint64(values))}
	}
	p := ml.Prediction{Label: int(label)}
	if slices.ContainsFunc(values, func(b byte) bool { return b != 0 }) {
		p.Probabilities = make([]float64, len(m.card.Labels))
		for l := range p.Probabilities {
			p.Probabilities[l] = float64(math.Float32frombits(binary.LittleEndian.Uint32(values[4*l:])))
		}
	}
	return p
}
