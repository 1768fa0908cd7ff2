package ml

import "slices"

// Facts are a model's diagnostics, measured on held-out rows. Models from Python notebooks are an exception: their Rare is
// measured on the training rows, and is reported only if the model misses most rows of the rare label even there.
type Facts struct {
	Always   string  `json:"always,omitempty" description:"the baseline's prediction: the most common class (regression uses the median)"`
	Fixed    float64 `json:"fixed" description:"accuracy or MAE of the baseline, a constant prediction"`
	NoBetter bool    `json:"no_better,omitempty" description:"the model is not clearly better than the baseline, by AUC or squared error"`
	AUC      float64 `json:"auc,omitempty" description:"the model's held-out ROC AUC, as the one-vs-rest macro average"`

	Relies []Reliance `json:"relies,omitempty" description:"the most important features, in descending order"`

	GiveAway []string `json:"give_away,omitempty" description:"suspected leakage: these features alone predict nearly every target value"`
	Alone    float64  `json:"alone,omitempty" description:"accuracy or R² with only the leaking features"`

	Rare *Rare `json:"rare,omitempty" description:"the rare class with the lowest recall"`

	// OnlyRare means that only the field Rare was measured, and no feature importance. Python notebooks set it.
	OnlyRare bool `json:"only_rare,omitempty" description:"only rare was measured, and no feature importance"`
}

// MaxNamedColumns is the maximum number of columns in each list of Facts.
const MaxNamedColumns = 3

// Reliance is the feature importance of one column: how much worse the model is without it.
type Reliance struct {
	Column string  `json:"column" description:"name of the feature"`
	Loss   float64 `json:"loss" description:"rise in squared error without the feature: 0 is none, 1 is as bad as the baseline"`
}

// Rare describes the rare label with the lowest recall.
type Rare struct {
	Label string `json:"label" description:"the rare class"`
	Rows  int    `json:"rows" description:"number of validation rows of this class"`
	Found int    `json:"found" description:"how many of them the model predicted correctly"`
	Ranks bool   `json:"ranks,omitempty" description:"rows of this class get a clearly higher probability for it than other rows"`
}

// KnowsReliance reports whether it was measured which columns the model relies on. f may be nil.
func (f *Facts) KnowsReliance() bool { return f != nil && !f.OnlyRare }

// ImportantFeatures returns the names of the columns in Relies. f may be nil.
func (f *Facts) ImportantFeatures() (names []string) {
	if f == nil {
		return nil
	}
	for _, r := range f.Relies {
		names = append(names, r.Column)
	}
	return names
}

// IsValid reports whether all of f, which may be nil, is in range.
func (f *Facts) IsValid() bool {
	isPart := func(x float64) bool { return x >= 0 && x <= 1 }
	return f == nil || f.Fixed >= 0 && f.Fixed < maxNumber && isPart(f.Alone) && isPart(f.AUC) &&
		max(len(f.Relies), len(f.GiveAway)) <= MaxNamedColumns &&
		!slices.ContainsFunc(f.Relies, func(r Reliance) bool { return !isPart(r.Loss) }) &&
		(f.Rare == nil || f.Rare.Found >= 0 && f.Rare.Found <= f.Rare.Rows)
}

// redacted returns f without the figures that are based on fewer than minRows rows.
func (f *Facts) redacted(minRows int) *Facts {
	if f == nil || f.Rare == nil || f.Rare.Rows >= minRows {
		return f
	}
	if f.OnlyRare { // a notebook sends Facts only if its model misses most rare cases, so even empty Facts would reveal that
		return nil
	}
	redacted := *f
	redacted.Rare = nil
	return &redacted
}

// rounded returns a copy of f (nil for nil) with its scores rounded to two digits. From an exact score, someone who
// knows all training rows but one could work out the remaining row.
func (f *Facts) rounded() *Facts {
	if f == nil {
		return nil
	}
	r := *f
	r.Fixed = twoDigits(f.Fixed)
	r.Alone = twoDigits(f.Alone)
	r.AUC = twoDigits(f.AUC)
	return &r
}
