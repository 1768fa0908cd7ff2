package ml

import "slices"

// Facts say what a model is worth. All were measured on rows that it had not learnt from. Only a notebook counts rare
// cases in its own rows, and tells that if it misses most even there.
type Facts struct {
	Always   string  `json:"always,omitempty"`    // the most common label; for numbers, the median is meant
	Fixed    float64 `json:"fixed"`               // the accuracy of that one answer for all rows, or its error
	NoBetter bool    `json:"no_better,omitempty"` // the model is not clearly better than that

	Relies []Reliance `json:"relies,omitempty"` // the most first

	GiveAway []string `json:"give_away,omitempty"` // columns that give nearly every answer without the others
	Alone    float64  `json:"alone,omitempty"`     // the accuracy with only these, or R²

	Rare *Rare `json:"rare,omitempty"`

	// OnlyRare marks the facts of a notebook, since 0.7.0. They are there only because of Rare, and say nothing of columns.
	OnlyRare bool `json:"only_rare,omitempty"`
}

// MostNamed is how many columns a list of Facts has at most.
const MostNamed = 3

// Reliance says what a model loses without one column.
type Reliance struct {
	Column string  `json:"column"`
	Loss   float64 `json:"loss"` // which part of its lead over a fixed answer, in squared error; at most 1
}

// Rare says how a model does on the rare label of which it finds the fewest rows.
type Rare struct {
	Label string `json:"label"`
	Rows  int    `json:"rows"`
	Found int    `json:"found"`
	Ranks bool   `json:"ranks,omitempty"` // these rows clearly get higher probabilities than the others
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

// IsSound reports whether all of f, which may be nil, is in range.
func (f *Facts) IsSound() bool {
	isPart := func(x float64) bool { return x >= 0 && x <= 1 }
	return f == nil || f.Fixed >= 0 && f.Fixed < mostNumber && isPart(f.Alone) && max(len(f.Relies), len(f.GiveAway)) <= MostNamed &&
		!slices.ContainsFunc(f.Relies, func(r Reliance) bool { return !isPart(r.Loss) }) &&
		(f.Rare == nil || f.Rare.Found >= 0 && f.Rare.Found <= f.Rare.Rows)
}

// told returns f without what counts fewer than least rows.
func (f *Facts) told(least int) *Facts {
	if f == nil || f.Rare == nil || f.Rare.Rows >= least {
		return f
	}
	if f.OnlyRare { // the rest would still show that rare rows are missed
		return nil
	}
	told := *f
	told.Rare = nil
	return &told
}

// rounded returns f, which may be nil, with two digits. Who knows all other rows could compute one from an exact error.
func (f *Facts) rounded() *Facts {
	if f == nil {
		return nil
	}
	r := *f
	r.Fixed, r.Alone = twoDigits(f.Fixed), twoDigits(f.Alone)
	return &r
}
