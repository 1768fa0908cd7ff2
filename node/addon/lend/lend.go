// Package lend lets the model of a member vote on the machines of its teammates, also while its owner is away.
//
// Who lends makes a file of its model with [Pack]. Teammates fetch it, and [Copies] keeps it. The file travels
// so: the other side says the SHA-256 of the file that it has begun, and how many bytes are there. [Send] writes
// the SHA-256 of today's file, and the rest of it. So a broken line costs nothing, and nor does a model that is
// there already.
package lend

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"caucus/ml"
	"caucus/ml/onnx"
	"caucus/ml/train"
	"caucus/node/team"
)

// Pack returns the copy of a model for teammates. path is its file, if it has one. Models that keep rows inside
// are not lent.
func Pack(m ml.Model, path string) (file []byte, err error) {
	const choose = "Choose another kind, such as --model randforest"
	switch m := m.(type) {
	case *train.Model:
		if m.KeepsRows() {
			return nil, fmt.Errorf("%s keeps your rows inside, so it is not lent. %s", m.Card().Kind, choose)
		}
		var packed bytes.Buffer
		err = m.WithoutMarks().Save(&packed)
		file = packed.Bytes()
	case *onnx.Model:
		if m.KeepsRows() {
			return nil, errors.New("this SVM keeps some of your rows inside, so it is not lent. " + choose)
		}
		file, err = os.ReadFile(path)
	case team.Packed:
		return nil, errors.New("a packed team is not lent on: its models belong to others")
	default:
		return nil, errors.New("this model runs in another program, so it cannot be lent. " + choose)
	}
	if err != nil && !errors.Is(err, train.ErrTooLarge) {
		return nil, err
	}
	if err != nil || isTooLarge(file) {
		return nil, fmt.Errorf("the model has more than %d MB, so it is not lent. Fit a smaller one, such as --model boost", maxSize>>20)
	}
	return file, nil
}

// Send writes what the other side does not have of a file.
func Send(w io.Writer, file, have []byte) error {
	sum := sha256.Sum256(file)
	if at, same := bytes.CutPrefix(have, sum[:]); same && len(at) == 8 {
		file = file[min(binary.BigEndian.Uint64(at), uint64(len(file))):]
	}
	_, err := w.Write(append(sum[:], file...))
	return err
}

// What a teammate sends must not need much memory or time.
const (
	maxSize   = 32 << 20 // bytes of one copy, unpacked
	trialRows = 100
	trialTime = time.Second
)

// MostNumbers is about how many numbers a model can have that is lent: each takes 4 bytes or a bit more.
const MostNumbers = maxSize / 4

// Read reads a copy from a teammate, whose card says what it predicts.
func Read(file []byte, card ml.Card) (m ml.Model, err error) {
	kind, err := onnx.Kind(file)
	if err != nil {
		return nil, err
	}
	switch {
	case isTooLarge(file):
		return nil, fmt.Errorf("it has more than %d MB", maxSize>>20)
	case kind == "caucus":
		m, err = train.Load(bytes.NewReader(file))
	default:
		m, err = onnx.Load(file, onnx.Options{FeatureNames: ml.Names(card.Columns), LabelNames: card.Labels})
	}
	if err == nil && !team.Fits(m, card) {
		err = errors.New("it predicts something else than its owner says")
	}
	return m, err
}

// isTooLarge reports whether a copy has more than maxSize when it is unpacked.
func isTooLarge(file []byte) bool {
	z, err := gzip.NewReader(bytes.NewReader(file))
	if err != nil {
		return len(file) > maxSize // it is not packed
	}
	size, _ := io.Copy(io.Discard, io.LimitReader(z, maxSize+1)) // who reads a damaged file finds that out
	return size > maxSize
}

// Try has a model answer a few usual rows: it must not keep people waiting.
func Try(m ml.Model, card ml.Card) error {
	row := make(ml.Row, len(card.Columns))
	for i, c := range card.Columns {
		row[i] = ml.Parse(c.Example())
	}
	var took time.Duration
	for range 3 { // a busy laptop can stall once
		start := time.Now()
		_, err := m.Predict(context.Background(), slices.Repeat([]ml.Row{row}, trialRows))
		if took = time.Since(start); err != nil || took <= trialTime {
			return err
		}
	}
	return fmt.Errorf("it takes %v for %d rows", took, trialRows)
}
