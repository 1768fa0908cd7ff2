// Package ml defines the Model interface, the Card that describes a model, and how cells are encoded as model inputs.
package ml

import (
	"context"
	"math"
	"slices"
	"strings"

	"caucus/ml/table"
)

// A Model predicts a label or a number for each row. It may be used by several goroutines at once.
type Model interface {
	Card() Card
	// Predict returns one prediction per row. An error means that the whole model is unavailable. If only a single row
	// cannot be predicted, its Prediction has Abstain set.
	Predict(ctx context.Context, rows []Row) ([]Prediction, error)
}

// A Row has one value for each column of the card, in that order.
type Row []Value

// At returns the value at an index, or an unknown value if the row is too short.
func (r Row) At(index int) Value {
	if index >= len(r) {
		return Value{}
	}
	return r[index]
}

// A Prediction is a model's answer for one row: a label or, in regression, a number.
type Prediction struct {
	Label         int       `json:"label"`                   // index into Card.Labels; need not be the label with the highest probability
	Probabilities []float64 `json:"probabilities,omitempty"` // one per label; nil if the model has no probabilities
	Number        float64   `json:"number,omitempty"`
	Abstain       string    `json:"abstain,omitempty"` // why the model gives no answer; empty if it gives one
	Trained       bool      `json:"trained,omitempty"` // the model was fitted on this very row

	// The fields below are set only in an exam, where members are scored on labelled rows.
	KnowsPart bool `json:"-"` // some asked rows nearly equal training rows; to hide which, the batch is marked Trained
	HeldOut   bool `json:"-"` // the row is a training row, and this is its out-of-fold prediction
	Twins     bool `json:"-"` // training rows with these features got different predictions; this is the first one's
}

// A Card says what a model predicts, and from what. Members of a cluster show it to each other.
type Card struct {
	Kind     string   `json:"kind"`             // knn, randforest, onnx, ...
	Target   string   `json:"target,omitempty"` // the name of the column that it predicts, if known
	Labels   []string `json:"labels"`           // empty for a regression model
	Columns  []Column `json:"columns"`
	Accuracy float64  `json:"accuracy,omitempty"` // held-out accuracy, 0 to 1; 0 if not measured
	Balanced float64  `json:"balanced,omitempty"` // balanced accuracy: the mean recall over all labels
	Rows     int      `json:"rows,omitempty"`     // how many rows it was fitted on

	Number *NumberCard `json:"number,omitempty"` // set only for a regression model

	OwnCode bool `json:"own_code,omitempty"` // the user wrote the model, so two models of the same Kind may still differ in algorithm

	// Tested and Later were added in release 0.4.0.
	Tested int    `json:"tested,omitempty"` // number of test rows; related rows, such as one patient's visits, count as one
	Later  *Later `json:"later,omitempty"`  // score on a time-based split; set only if clearly worse than the ordinary score

	Facts *Facts `json:"facts,omitempty"` // diagnostics measured during training (since 0.5.0)

	// LeftOut has the positions of the training file's columns that the model does not use, counted without the label
	// column. With it, a user can paste a whole row of that file as a question; see Indexes.
	LeftOut []int `json:"left_out,omitempty"`

	// The fields below describe a model that runs on a remote service.
	Asks      string `json:"asks,omitempty"`       // the host to which rows are sent
	PatienceS int    `json:"patience_s,omitempty"` // timeout in seconds; 0 means the default
	MaxRows   int    `json:"max_rows,omitempty"`   // maximum rows per question; 0 means no extra limit

	Least int `json:"least,omitempty"` // set by Redacted: categories with fewer rows than this are not listed

	Dropped []string `json:"-"` // private columns, of which Redacted keeps only the name and the type
}

// A Column is one feature.
type Column struct {
	Name   string   `json:"name"`
	Text   bool     `json:"text,omitempty"`   // true for categories and free text, false for numbers and dates
	Values []string `json:"values,omitempty"` // the categories of a categorical column, most common first
	// Min, Max and Typical summarise a numeric column's training data. All are 0 if unknown.
	Min     float64 `json:"min,omitempty"`
	Max     float64 `json:"max,omitempty"`
	Typical float64 `json:"typical,omitempty"`
	Empty   bool    `json:"empty,omitempty"` // most cells of the training data are empty
	// Date is the time.Parse layout of a date column. Min, Max and Typical are then days since 1970.
	Date string `json:"date,omitempty"`
	// Form is the number format of the training data, such as a decimal comma or a unit. Release 0.1.0 ignores it.
	Form table.Form `json:"form,omitzero"`

	// The next three fields were added in release 0.3.0.
	Unknown []string `json:"unknown,omitempty"` // texts that mean "missing" in a numeric column, such as Refused
	Cycles  []Cycle  `json:"cycles,omitempty"`  // parts of a date (hour, weekday, month) used as extra features
	Tells   int      `json:"tells,omitempty"`   // percentage of the target that this column alone explains; 0 if unknown

	// Hidden and Uses were added in release 0.4.0.
	Hidden int `json:"hidden,omitempty"` // number of categories not listed: too rare to share, or beyond MaxCategories
	// Uses maps each text in Values and Unknown to its number of training rows. It is never sent to other nodes, and is nil
	// if the training table is not known.
	Uses map[string]int `json:"uses,omitempty"`

	Picture bool `json:"picture,omitempty"` // one dimension of a picture's embedding; with Text, the picture file (since 0.5.0)

	Averaged bool `json:"averaged,omitempty"` // on the first embedding column: pictures were downscaled by averaging (since 0.6.0)

	Filled int `json:"filled,omitempty"` // number of rows with a value; never sent to other nodes (since 0.5.0)

	storesFractions bool // the column is known to store 12% as 0.12
}

// NeedsFormat3 reports whether a column uses a feature that releases before 0.3.0 would misread: parts of dates,
// percentages from a spreadsheet, or a notation such as 2h 50m.
func (c Card) NeedsFormat3() bool {
	return slices.ContainsFunc(c.Columns, func(c Column) bool { return len(c.Cycles) > 0 || c.Form.Fractions || c.Form.Notation != "" })
}

// Alternatives returns a few common values of the column that differ from v, for testing how v affects a prediction. It returns
// nil for free text.
func (c Column) Alternatives(v Value) (others []Value) {
	for _, word := range c.Values[:min(4, len(c.Values))] {
		if !strings.EqualFold(word, v.String()) {
			others = append(others, Text(word))
		}
	}
	now, _ := c.Read(v)
	half := min(c.Typical-c.Min, c.Max-c.Typical) / 2 // measured to the nearer of Min and Max: the other may be an outlier
	for _, x := range []float64{c.Typical - half, c.Typical, c.Typical + half} {
		if other := (Column{Date: c.Date, Form: c.Form, Typical: x}); !c.Text && math.Abs(x-now) > (c.Max-c.Min)/100 {
			others = append(others, Parse(other.Example()))
		}
	}
	return others
}

// Example returns a typical value, as people type it.
func (c Column) Example() string {
	switch {
	case len(c.Values) > 0:
		return c.Values[0]
	case c.Text && c.Hidden > 0:
		return ""
	case c.Text:
		return "You won a prize, call now"
	case c.Date != "":
		return table.Date(c.Typical).Format(c.Date)
	case c.Form.Fractions:
		return Percent(c.Typical).String()
	}
	return table.Decimal(c.Typical)
}

// CommonCategories returns the column's most common categories. Package groups uses them as one-hot features.
func (c *Column) CommonCategories() []string {
	const limit = 10
	return c.Values[:min(len(c.Values), limit)]
}
