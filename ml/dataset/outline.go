package dataset

import (
	"errors"
	"maps"
	"math"
	"slices"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/ml/tablefile"
)

// An Outline describes a table to predict, for models that cannot describe themselves.
type Outline struct {
	ml.Card // the features, the target if the table has it, and the classes or the range of the target
	Rows    int
	Notes   []string
}

// ReadOutline completes a card from a table to predict. Unlike Read, it needs no target, and keeps the features that are
// constant or unique in these few rows.
func ReadOutline(r *tablefile.Reader, known ml.Card, o Options) (Outline, error) {
	cells, err := tablefile.Read(r)
	if err != nil {
		return Outline{}, err
	}
	cells.Notes = nil // predicting the rows reports how they were read
	f := &file{Table: cells, options: o}
	outline := Outline{Card: known, Rows: cells.Rows}
	target, err := f.optionalTarget(known)
	if err != nil {
		return outline, err
	}
	if known.Columns == nil {
		if outline.Columns, err = f.outlineFeatures(target); err != nil {
			return outline, err
		}
	} else {
		outline.Columns = f.completeFeatures(known.Columns)
	}
	outline.Target = ""
	if target == nil || target.CountNonMissing() == 0 {
		return outline, nil
	}
	outline.Target = target.Name
	if known.HasTarget() {
		return outline, nil
	}
	t := &Dataset{Target: target.Name}
	if err := f.readTarget(t, target); err != nil {
		return outline, err
	}
	outline.Labels = t.Labels
	outline.Number = t.NumberCard()
	outline.Notes = f.Notes
	return outline, nil
}

// optionalTarget returns the target column, or nil. It never takes a column only because it is the last.
func (f *file) optionalTarget(known ml.Card) (*table.Column, error) {
	if known.Target == "" && f.options.Label != "" {
		return f.find(f.options.Label)
	}
	names := f.names()
	last := len(names) - 1
	candidates := []int{ml.GuessTargetColumn(names)}
	lastAsClasses := ml.Card{Labels: slices.Collect(maps.Keys(f.Columns[last].Count(maxLabels)))}
	if isIris := lastAsClasses.Canonical().Target != ""; isIris {
		candidates = append(candidates, last)
	}
	if known.Target != "" {
		candidates = []int{ml.FindName(names, known.Target)}
	}
	if known.Spelling.Target != "" {
		candidates = slices.Insert(candidates, 0, ml.FindName(names, known.Spelling.Target))
	}
	for _, i := range candidates {
		if i >= 0 && known.Find(names[i]) < 0 {
			return f.Columns[i], nil
		}
	}
	return nil, nil
}

// outlineFeatures describes all columns but the target, ids, and those that the options leave out.
func (f *file) outlineFeatures(target *table.Column) (features []ml.Column, _ error) {
	unused := []*table.Column{target}
	for _, name := range slices.Concat(f.options.Drop, f.options.Ignore) {
		c, err := f.find(name)
		if err != nil {
			return nil, err
		}
		unused = append(unused, c)
	}
	for _, c := range f.Columns {
		if !slices.Contains(unused, c) && !c.IsRangeIndex && !identifiesRows(c) {
			features = append(features, outlineFeature(c))
		}
	}
	if features == nil {
		return nil, errors.New("it has no features. Name them with --feature-names")
	}
	return features, nil
}

// completeFeatures describes the features of which only the name is known.
func (f *file) completeFeatures(known []ml.Column) []ml.Column {
	features := slices.Clone(known)
	find := ml.NameFinder(f.names())
	for j, feature := range known {
		isDescribed := feature.Text || feature.HasRange()
		if i := find(feature.Name); i >= 0 && !isDescribed {
			features[j] = outlineFeature(f.Columns[i])
			features[j].Name = feature.Name
		}
	}
	return features
}

func outlineFeature(c *table.Column) ml.Column {
	feature := ml.Column{Name: c.Name}
	if c.Form.Text || c.Form.Date != "" {
		feature.Text = true
		feature.Values = slices.Sorted(maps.Keys(c.Count(ml.MaxCategories)))
		return feature
	}
	c.Read(c.Form)
	feature.Form = c.Form
	if numbers := slices.DeleteFunc(slices.Clone(c.Numbers), math.IsNaN); len(numbers) > 0 {
		feature.Min = slices.Min(numbers)
		feature.Max = slices.Max(numbers)
		feature.Typical = numbers[0]
	}
	return feature
}
