// Package onnx runs models that were trained in Python: ONNX files, as scikit-learn's exporter writes them,
// and the JSON files of XGBoost.
package onnx

import (
	"bytes"
	"errors"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
)

// Options name what the file does not name. They win over its names.
type Options struct {
	FeatureNames []string
	LabelNames   []string
}

// others are the first bytes of files that Caucus cannot read, and what they are.
var others = []struct{ start, problem string }{
	{"{", `This is a binary file of XGBoost. Save it as JSON: model.save_model("model.json")`},
	{"[", `This is a list of trees, not the whole model. XGBoost saves it so: model.save_model("model.json")`},
	{"<", "This is a web page, not a model. Download the file itself"},
	{"\x80", "This is a pickle, which only Python can read. " + shareIt},
	{"CBM1", "This is a model of CatBoost. " + shareIt},
	{"tree\n", "This is a model of LightGBM. " + shareIt},
	{"", "This is not a model file that Caucus knows. " + shareIt},
}

// Kind tells what a file is: "caucus" (fit.Load reads it), "onnx" or "xgboost" (Load reads them).
// For another file, the error says what to do.
func Kind(b []byte) (string, error) {
	inObject, isObject := bytes.CutPrefix(b, []byte("{"))
	switch {
	case bytes.HasPrefix(b, []byte("\x1f\x8b")):
		return "caucus", nil
	case bytes.HasPrefix(b, []byte("\x08")):
		return "onnx", nil
	case isObject && bytes.HasPrefix(bytes.TrimSpace(inObject), []byte(`"`)):
		return "xgboost", nil
	}
	i := slices.IndexFunc(others, func(o struct{ start, problem string }) bool { return bytes.HasPrefix(b, []byte(o.start)) })
	return "", errors.New(others[i].problem)
}

// Load reads an ONNX file or a JSON file of XGBoost.
func Load(b []byte, o Options) (*Model, error) {
	kind, err := Kind(b)
	if err != nil {
		return nil, err
	}
	m := &Model{card: ml.Card{Kind: kind}}
	err = try(func() {
		if kind == "xgboost" {
			m.file = parseXGBoost(b)
		} else {
			m.file = parse(b)
		}
		m.setColumns(o.FeatureNames)
		m.setLabels(o.LabelNames)
		m.tryOut()
	})
	if err != nil {
		return nil, err
	}
	return m, nil
}

const maxColumns = 10_000

// setColumns lists the columns of all inputs.
func (m *Model) setColumns(names []string) {
	inputs := m.file.inputs
	var inputNames []string
	for i := range inputs {
		in := &inputs[i]
		if in.columns == 0 && len(inputs) == 1 {
			in.columns = len(names)
		}
		if in.columns <= 0 {
			fail("The file does not say how many features the model has. Name them with --feature-names")
		}
		if len(m.kinds)+in.columns > maxColumns {
			fail("The model has more than %d features. Caucus cannot run it", maxColumns)
		}
		m.kinds = append(m.kinds, slices.Repeat([]int{in.kind}, in.columns)...)
		inputNames = append(inputNames, in.name)
	}

	if len(names) == 0 {
		names = m.file.columns
	}
	if len(names) == 0 && len(inputs) > 1 && len(inputs) == len(m.kinds) {
		names = inputNames
	}
	m.ownColumns = len(names) > 0
	if m.ownColumns && len(names) != len(m.kinds) {
		fail("The model has %d features, but there are %d names for them", len(m.kinds), len(names))
	}
	for i, kind := range m.kinds {
		c := ml.Column{Name: "feature" + strconv.Itoa(i), Text: kind == text || kind == truth}
		if m.ownColumns {
			c.Name = names[i]
		}
		if kind == truth {
			c.Values = []string{"False", "True"}
		}
		m.card.Columns = append(m.card.Columns, c)
	}
}

// maxChoices is how many words a column may have, so that people choose from a list.
const maxChoices = 50

// tryOut predicts one row, to see whether the model works and which words its columns may have.
func (m *Model) tryOut() {
	cells := make([]float64, len(m.kinds))
	for i, kind := range m.kinds {
		if kind == text {
			cells[i] = otherWord - float64(i+1)
		}
	}
	choices := map[float64][]float64{}
	m.answer(m.file.compute(cells, 1, choices), 0, 1)
	for i, kind := range m.kinds {
		if words := choices[cells[i]]; kind == text && len(words) <= maxChoices {
			m.card.Columns[i].Uses = map[string]int{} // the file does not say which are rare
			for _, w := range words {
				if s := m.file.words.text(w); s != "" {
					m.card.Columns[i].Values = append(m.card.Columns[i].Values, s)
				}
			}
		}
	}
}

func (m *Model) setLabels(names []string) {
	if m.file.number {
		if len(names) > 0 {
			fail("The model predicts a number, so it has no labels to name")
		}
		m.card.Number = &ml.NumberCard{} // the file does not say how good it is
		return
	}
	m.labels = m.file.labels()
	if len(m.labels) < 2 {
		refuse("Caucus does not find the labels of this model")
	}
	for i, l := range m.labels {
		if isWord(l) {
			m.card.Labels = append(m.card.Labels, m.file.words.text(l))
		} else {
			m.card.Labels = append(m.card.Labels, strconv.FormatFloat(l, 'f', -1, 64))
		}
		m.ownLabels = m.ownLabels || l != float64(i)
	}
	if len(names) == 0 {
		return
	}
	if len(names) != len(m.labels) {
		fail("The model has %d labels (%s), but there are %d names for them", len(m.labels), strings.Join(m.card.Labels, ", "), len(names))
	}
	m.card.Labels, m.ownLabels = slices.Clone(names), true
}
