package train

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/internal/phrase"
	"caucus/ml/algorithms"
)

// An ensemble is the model of kind Auto. It predicts the weighted mean of its parts' predictions.
type ensemble []part

type part struct {
	Kind        string       `json:"kind"`
	Share       float64      `json:"share"`
	Calibration *Calibration `json:"calibration,omitempty"`
	*withWords               // nil until it is fitted
}

// modelOf returns the fitted model of the part of that kind, or nil.
func (m ensemble) modelOf(kind string) *withWords {
	for _, p := range m {
		if p.Kind == kind {
			return p.withWords
		}
	}
	return nil
}

// parts returns the ensemble of a model of the kind Auto, and nil for other kinds.
func (m *Model) parts() ensemble {
	parts, _ := m.classifier.Classifier.(ensemble)
	return parts
}

// MadeOf returns the parts of a model of the kind Auto, such as "one linear model" or
// "2 models: linear (70%) and boost (30%)". For others it is empty.
func (m *Model) MadeOf() string {
	if m.within == nil || m.within.parts.String() == m.parts().String() {
		return m.parts().String()
	}
	return fmt.Sprintf("%s for later dates, and otherwise %s", m.parts(), m.within.parts)
}

func (m ensemble) String() string {
	switch len(m) {
	case 0:
		return ""
	case 1:
		return "one " + m[0].Kind + " model"
	}
	var words []string
	sum := 0.0 // round the running sum rather than each share, so that the percentages add up to 100
	for _, p := range slices.SortedStableFunc(slices.Values(m), func(a, b part) int { return cmp.Compare(b.Share, a.Share) }) {
		words = append(words, fmt.Sprintf("%s (%.0f%%)", p.Kind, math.Round(sum+100*p.Share)-math.Round(sum)))
		sum += 100 * p.Share
	}
	return fmt.Sprintf("%d models: %s", len(m), phrase.And(words, 12))
}

func (m ensemble) Size() (columns, labels int) { return m[0].Size() }

func (m ensemble) Predict(x [][]float64, words [][]string) (sums [][]float64) {
	for _, p := range m {
		sums = addShare(sums, p.Share, p.calibrated(p.Predict(x, words)))
	}
	return sums
}

// calibrated calibrates this base model's predictions in place, if it has a calibration, and returns them.
func (p part) calibrated(answers [][]float64) [][]float64 {
	if p.Calibration != nil {
		for _, a := range answers {
			p.Calibration.Apply(a, a)
		}
	}
	return answers
}

// addShare adds share × answers to sums, which may be nil.
func addShare(sums [][]float64, share float64, answers [][]float64) [][]float64 {
	for i, a := range answers {
		if i == len(sums) {
			sums = append(sums, make([]float64, len(a)))
		}
		floats.AddScaled(sums[i], share, a)
	}
	return sums
}

// savedPart is a part as read from a model file. Classifier stays raw JSON until Kind is known.
type savedPart struct {
	part
	Vocabulary []string        `json:"vocabulary,omitempty"`
	Classifier json.RawMessage `json:"classifier"`
}

// loadEnsemble decodes and validates an ensemble from untrusted input. It takes the models of the kinds that shared has from there.
func loadEnsemble(b []byte, shared ensemble) (ensemble, error) {
	damaged := errors.New("this auto model is damaged: its parts don't match")
	var saved [8]*savedPart // an array, because a hostile file could make a slice fill the memory
	if err := json.Unmarshal(b, &saved); err != nil {
		return nil, fmt.Errorf("this is not an auto model: %w", err)
	}
	var m ensemble
	sum := 0.0
	for _, s := range saved {
		if s == nil {
			break
		}
		if s.withWords = shared.modelOf(s.Kind); s.withWords == nil {
			c, err := algorithms.Load(s.Kind, s.Classifier)
			if err != nil {
				return nil, err
			}
			s.withWords = newWithWords(c, s.Vocabulary)
		}
		m, sum = append(m, s.part), sum+s.Share
		if !s.fits(m.Size()) {
			return nil, damaged
		}
	}
	if math.Abs(sum-1) > 1e-9 {
		return nil, damaged
	}
	return m, nil
}

// fits reports whether p is a valid part of an ensemble with these numbers of columns and labels.
func (p part) fits(columns, labels int) bool {
	c, l := p.Size()
	return c == columns && l == labels && p.Share > 0 && !algorithms.KeepsRows(p.Kind) &&
		(p.Calibration == nil || labels > 0 && p.Calibration.IsValid())
}
