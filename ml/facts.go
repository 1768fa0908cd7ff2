package ml

import "slices"

// Facts are a model's diagnostics, measured on held-out rows. Models from Python notebooks are an exception: their Rare is
// measured on the training rows, and is reported only if the model misses most rows of the rare label even there.
type Facts struct {
	Always   string  `json:"always,omitempty"`    // the baseline's answer: the most common label (regression uses the median)
	Fixed    float64 `json:"fixed"`               // accuracy, or error, of the baseline that always gives one answer
	NoBetter bool    `json:"no_better,omitempty"` // the model is not clearly better than the baseline

	Relies []Reliance `json:"relies,omitempty"` // the most important columns, in descending order

	GiveAway []string `json:"give_away,omitempty"` // suspected leakage: these columns alone predict nearly every answer
	Alone    float64  `json:"alone,omitempty"`     // accuracy, or R², using only the leaking columns

	Rare *Rare `json:"rare,omitempty"`

	// OnlyRare means that only the field Rare was measured, and no feature importance. Python notebooks set it (since
	// 0.7.0).
	OnlyRare bool `json:"only_rare,omitempty"`
}

// MaxNamedColumns is the maximum number of columns in each list of Facts.
const MaxNamedColumns = 3

// Reliance is the feature importance of one column: how much worse the model is without it.
type Reliance struct {
	Column string  `json:"column"`
	Loss   float64 `json:"loss"` // rise in squared error without the column: 0 is none, 1 is as bad as a constant prediction
}

// Rare describes the rare label with the lowest recall.
type Rare struct {
	Label string `json:"label"`
	Rows  int    `json:"rows"`
	Found int    `json:"found"`
	Ranks bool   `json:"ranks,omitempty"` // rows with this label get a clearly higher probability for it than other rows
}

// KnowsReliance reports whether it was measured which columns the model relies on. f may be nil.
func (f *Facts) KnowsReliance() bool { return f != nil && !f.OnlyRare }

// Relied returns the names of the columns in Relies. f may be nil.
func (f *Facts) Relied() (names []string) {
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
	return f == nil || f.Fixed >= 0 && f.Fixed < maxNumber && isPart(f.Alone) && max(len(f.Relies), len(f.GiveAway)) <= MaxNamedColumns &&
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

// rounded returns a copy of f (nil for nil) with Fixed and Alone rounded to two digits. From an exact score, someone who
// knows all training rows but one could work out the remaining row.
func (f *Facts) rounded() *Facts {
	if f == nil {
		return nil
	}
	r := *f
	r.Fixed, r.Alone = twoDigits(f.Fixed), twoDigits(f.Alone)
	return &r
}
