// Package onnx runs models that were trained in Python: ONNX files, as exported from scikit-learn, LightGBM and CatBoost,
// and the JSON files of XGBoost.
package onnx

import (
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
)

// Options supply feature and label names. They override any names in the file.
type Options struct {
	FeatureNames []string
	LabelNames   []string
	MatchLabels  bool // a user has typed LabelNames, so those that name a class of the file may be in any order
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
		m.setLabels(o.LabelNames, o.MatchLabels)
		m.dryRun()
		m.card.NoThreshold = m.file.hasOperator("SVMClassifier")
	})
	if err != nil {
		return nil, err
	}
	return m, nil
}

const maxColumns = 10_000

// setColumns builds the card's columns from the graph's inputs. names, if given, override the names in the file.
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
	m.namedColumns = len(names) > 0
	if m.namedColumns && len(names) != len(m.kinds) {
		fail("The model has %d features, but there are %d names for them", len(m.kinds), len(names))
	}
	for i, kind := range m.kinds {
		c := ml.Column{Name: "feature" + strconv.Itoa(i), Text: kind == typeString || kind == typeBool}
		if m.namedColumns {
			c.Name = names[i]
		}
		if kind == typeBool {
			c.Values = []string{"False", "True"}
		}
		m.card.Columns = append(m.card.Columns, c)
	}
}

// maxCategories is the largest number of categories that the card lists for a column, for users to choose from.
const maxCategories = 50

// dryRun predicts one dummy row, to check that the model works and to discover the categories of its text columns.
func (m *Model) dryRun() {
	cells := make([]float64, len(m.kinds))
	for i, kind := range m.kinds {
		if kind == typeString {
			cells[i] = unknownString - float64(i+1)
		}
	}
	choices := map[float64][][]float64{}
	m.answer(m.file.compute(cells, 1, choices), 0, 1)
	for i, kind := range m.kinds {
		m.inputs = append(m.inputs, m.declaredInput(kind, choices[cells[i]]))
		var categories []float64
		for _, list := range choices[cells[i]] {
			if len(list) > len(categories) {
				categories = list
			}
		}
		m.categories = append(m.categories, categories)
		if kind == typeString && len(categories) <= maxCategories {
			m.card.Columns[i].Uses = map[string]int{} // all counts are 0, so Card.Redacted hides the categories as rare
			for _, w := range categories {
				if s := m.file.strings.text(w); s != "" {
					m.card.Columns[i].Values = append(m.card.Columns[i].Values, s)
				}
			}
		}
	}
}

func (m *Model) setLabels(names []string, byName bool) {
	if m.file.number {
		if len(names) > 0 {
			fail("The model is a regressor, so it has no classes to name")
		}
		m.card.Number = &ml.NumberCard{} // the file has no error metrics
		return
	}
	m.labels = m.file.labels()
	if len(m.labels) < 2 {
		refuse("Caucus cannot find the classes of this model")
	}
	for i, l := range m.labels {
		if isStringID(l) {
			m.card.Labels = append(m.card.Labels, m.file.strings.text(l))
		} else {
			m.card.Labels = append(m.card.Labels, strconv.FormatFloat(l, 'f', -1, 64))
		}
		m.namedLabels = m.namedLabels || l != float64(i)
	}
	if len(names) == 0 {
		return
	}
	if len(names) != len(m.labels) {
		fail("The model has %d classes (%s), but there are %d names for them", len(m.labels), strings.Join(m.card.Labels, ", "), len(names))
	}
	if byName {
		names = inClassOrder(names, m.card.Labels)
	}
	m.card.Labels, m.namedLabels = slices.Clone(names), true
}
