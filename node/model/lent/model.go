// Package lent turns a model into the file that teammates get, and reads such a file within limits on memory and time.
package lent

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"caucus/internal/advice"
	"caucus/ml"
	"caucus/ml/onnx"
	"caucus/ml/train"
	"caucus/node/model/lentpredictions"
)

// Encode serialises m for lending. path is the model's file, if any. Models that contain training rows are refused.
func Encode(m ml.Model, path string) (file []byte, err error) {
	properties := ml.PropertiesOf(m)
	builtIn, isBuiltIn := m.(ml.BuiltIn)
	switch {
	case properties.Lendable && isBuiltIn:
		var packed bytes.Buffer
		err = builtIn.SaveCopy(&packed)
		file = packed.Bytes()
	case properties.Lendable && properties.Imported:
		file, err = os.ReadFile(path)
	default:
		return nil, WhyNot(m)
	}
	if err != nil && !errors.Is(err, train.ErrTooLarge) {
		return nil, err
	}
	if err != nil || isTooLarge(file) {
		return nil, fmt.Errorf("the model is larger than %d MB, so it is not lent. %w", MaxSize>>20, advice.ChooseSmaller)
	}
	return file, nil
}

// A Converted model is lent as a file that the program which runs it has to make.
type Converted interface {
	// WhyNotLent returns why that program has sent no file.
	WhyNotLent() error
}

// WhyNot returns why there is no lent copy of m, and what its owner can do.
func WhyNot(m ml.Model) error {
	if converted, ok := m.(Converted); ok {
		return converted.WhyNotLent()
	}
	switch properties := ml.PropertiesOf(m); {
	case !properties.InProcess:
		return fmt.Errorf("this model runs in another program, so it cannot be lent. %w", advice.ChooseLendable)
	case properties.Lendable && properties.Imported:
		return fmt.Errorf("its model file is not lent. %w", advice.Lend)
	case properties.Imported:
		return fmt.Errorf("this SVM stores training rows as support vectors, so it is not lent. %w", advice.ChooseLendable)
	case ml.IsBuiltIn(m):
		return fmt.Errorf("%s stores training rows, so it is not lent. %w", m.Card().Kind, advice.ChooseLendable)
	case properties.Packed:
		return errors.New("a packed team cannot be lent: its models belong to others")
	}
	return fmt.Errorf("this kind of model cannot be lent. %w", advice.ChooseLendable)
}

// Limits on the memory and time that a teammate's model may use.
const (
	MaxSize   = lentpredictions.MaxSize // size of a model file in bytes, uncompressed
	trialRows = 100
	trialTime = time.Second
)

// MaxCopies is how many lent models a node keeps.
const MaxCopies = 50

// MaxParameters is roughly how many parameters a lent model can have. Each takes 4 bytes or a little more.
const MaxParameters = MaxSize / 4

// Read loads a lent model or lent answers, and checks that its columns and labels match its owner's card.
func Read(file []byte, card ml.Card) (m ml.Model, err error) {
	if lentpredictions.Is(file) && len(file) <= MaxSize {
		return lentpredictions.Read(file, card)
	}
	kind, err := onnx.Kind(file)
	if err != nil {
		return nil, err
	}
	switch {
	case isTooLarge(file):
		return nil, fmt.Errorf("it is larger than %d MB", MaxSize>>20)
	case kind == "caucus":
		m, err = train.Load(bytes.NewReader(file))
	default:
		m, err = onnx.Load(file, onnx.Options{FeatureNames: ml.Names(card.Columns), LabelNames: card.Labels})
	}
	if err == nil && !ml.MatchesCard(m, card) {
		err = errors.New("its features or classes do not match its model card")
	}
	return m, err
}

// isTooLarge reports whether file exceeds MaxSize when uncompressed.
func isTooLarge(file []byte) bool { return UnpackedSize(file, MaxSize) > MaxSize }

// UnpackedSize returns the size of a model file after decompression. It stops counting above limit.
func UnpackedSize(file []byte, limit int64) int64 {
	z, err := gzip.NewReader(bytes.NewReader(file))
	if err != nil {
		return int64(len(file)) // the file is not compressed
	}
	size, _ := io.Copy(io.Discard, io.LimitReader(z, limit+1)) // ignore the error: loading the model reports damage
	return size
}

// CheckSpeed returns an error if m fails on trialRows example rows, or takes longer than trialTime.
func CheckSpeed(m ml.Model, card ml.Card) error {
	row := make(ml.Row, len(card.Columns))
	for i, c := range card.Columns {
		row[i] = ml.Parse(c.Example())
	}
	var took time.Duration
	for range 3 { // retry, because a busy laptop can stall briefly
		start := time.Now()
		_, err := m.Predict(context.Background(), slices.Repeat([]ml.Row{row}, trialRows))
		if took = time.Since(start); err != nil || took <= trialTime {
			return err
		}
	}
	return fmt.Errorf("it is too slow: it takes %v for %d rows", took, trialRows)
}
