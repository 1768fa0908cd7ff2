package train

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"caucus/ml"
	"caucus/ml/algorithms"
	"caucus/ml/modelfile"
)

const (
	fileFormat = "caucus model"

	// Limits that keep a malicious model file from exhausting memory. ErrTooLarge states them.
	MaxFile    = 100 << 20 // bytes, unpacked
	maxNumbers = 10_000_000
	maxCard    = 10 << 20
)

func checkSize(file []byte) error {
	if len(file) > MaxFile || bytes.Count(file, []byte(",")) > maxNumbers {
		return algorithms.ErrTooLarge
	}
	return nil
}

// modelFile is the content of a model file, stored as compressed JSON. Save uses the real types as its type parameters. Load
// uses json.RawMessage, and decodes the card first, because the card says which kind of classifier follows.
type modelFile[Card, Classifier any] struct {
	Format      string      `json:"format"`
	Version     int         `json:"version"`
	Card        Card        `json:"card"`
	Calibration Calibration `json:"calibration"`
	Trained     []uint32    `json:"trained"`
	Vocabulary  []string    `json:"vocabulary,omitempty"`
	Classifier  Classifier  `json:"classifier"`
	MinRows     int         `json:"min_rows,omitempty"`

	Spelling ml.Spelling  `json:"spelling,omitzero"`
	Within   *savedWithin `json:"within,omitempty"`
}

// KeepsRows reports whether the rows that the model was fitted on can be read from its file. A file cannot lie about
// this: the kind and the classes also choose how loadClassifier decodes it.
func (m *Model) KeepsRows() bool { return algorithms.KeepsRows(m.card.Kind) && len(m.card.Labels) != 1 }

// WithoutFingerprints returns a copy of the model for sharing: it has no hashes of the training rows, and the column ranges
// on its model card are rounded.
func (m *Model) WithoutFingerprints() *Model {
	other := *m
	other.trained, other.card = nil, m.card.Rounded()
	other.card.Spelling = ml.Spelling{}
	return &other
}

// SaveCopy implements ml.BuiltIn.
func (m *Model) SaveCopy(w io.Writer) error { return m.WithoutFingerprints().Save(w) }

// Save writes the model as a file that Load reads.
func (m *Model) Save(w io.Writer) (err error) {
	f := modelFile[ml.Card, algorithms.Classifier]{
		Format:      fileFormat,
		Version:     modelfile.Format,
		Card:        m.card,
		MinRows:     m.minRows,
		Calibration: m.calibration,
		Trained:     m.trained,
		Vocabulary:  m.classifier.Vocabulary,
		Classifier:  m.classifier.Classifier,
		Spelling:    m.card.Spelling,
	}
	if m.within != nil {
		if f.Within, err = m.within.save(m.parts()); err != nil {
			return err
		}
	}
	b, err := json.Marshal(f)
	if err != nil {
		return err
	}
	if err := checkSize(b); err != nil {
		return err
	}
	z := gzip.NewWriter(w)
	_, err = z.Write(b)
	return errors.Join(err, z.Close())
}

// Load reads a model that Save wrote. It is safe for untrusted files.
func Load(r io.Reader) (*Model, error) {
	z, err := gzip.NewReader(r)
	if err != nil {
		return nil, errors.New("this is not a Caucus model file")
	}
	b, err := io.ReadAll(io.LimitReader(z, MaxFile+1))
	if err != nil {
		return nil, fmt.Errorf("the model file is damaged: %w", err)
	}
	if err := checkSize(b); err != nil {
		return nil, err
	}
	var f modelFile[json.RawMessage, json.RawMessage]
	if err := json.Unmarshal(b, &f); err != nil {
		return nil, fmt.Errorf("the model file is damaged: %w", err)
	}
	if f.Format != fileFormat {
		return nil, errors.New("this is not a Caucus model file")
	}
	if f.Version < 1 || f.Version > modelfile.Format {
		return nil, fmt.Errorf("the model was saved by a newer version of Caucus (format %d, this one reads up to %d): update Caucus, or retrain it", f.Version, modelfile.Format)
	}
	var card ml.Card
	if len(f.Card) > maxCard || json.Unmarshal(f.Card, &card) != nil || slices.ContainsFunc(card.Columns, ml.Column.IsOverfull) {
		return nil, errors.New("the model file is damaged: it has no valid model card")
	}
	card = card.WithZeroCounts() // the file may have no category counts, as in a lent copy
	card.Spelling = f.Spelling
	classifier, err := loadClassifier(card, f.Classifier)
	if err != nil {
		return nil, err
	}
	m := &Model{card: card, encoder: ml.NewEncoder(card.Columns), classifier: newWithWords(classifier, f.Vocabulary), calibration: f.Calibration, trained: f.Trained}
	m.minRows = f.MinRows
	if err := m.check(); err != nil {
		return nil, fmt.Errorf("the model file is damaged: %w", err)
	}
	if f.Within != nil {
		if m.within, err = f.Within.load(m); err != nil {
			return nil, err
		}
	}
	m.isSmall = m.hasSmallTable()
	return m, nil
}

func loadClassifier(card ml.Card, b []byte) (algorithms.Classifier, error) {
	if len(card.Labels) != 1 {
		if card.Kind == Auto {
			return loadEnsemble(b, nil)
		}
		return algorithms.Load(card.Kind, b)
	}
	var c constantModel
	if err := json.Unmarshal(b, &c); err != nil {
		return nil, errors.New("the model file is damaged: it has no valid model")
	}
	return c, nil
}

// check makes sure that the parts of a loaded model fit together.
func (m *Model) check() error {
	columns, labels := m.classifier.Size()
	if columns != len(m.encoder.Sizes()) || labels != len(m.card.Labels) {
		return errors.New("its model card does not match its estimator")
	}
	if !m.calibration.IsValid() || !m.card.Later.IsValid() || !m.card.Facts.IsValid() || !m.card.Number.IsValid() {
		return errors.New("its calibration or a score on its model card is out of range")
	}
	return nil
}
