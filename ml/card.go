// Package ml says what a model is, what its card tells, and how a column reads a cell. It knows nothing of a network.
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
	// Predict answers for each row, in the order of the card's columns. An error means that
	// the whole model does not work just now; a single row that it cannot judge is an Abstain.
	Predict(ctx context.Context, rows []Row) ([]Prediction, error)
}

// A Row has one value for each column of the card, in that order.
type Row []Value

// At returns a value. Behind the end of the row, it is unknown.
func (r Row) At(place int) Value {
	if place >= len(r) {
		return Value{}
	}
	return r[place]
}

// A Prediction is a model's answer for one row: a label, or a number if the card has a NumberCard.
type Prediction struct {
	Label         int       `json:"label"`                   // index in the card's labels; not always the most likely one
	Probabilities []float64 `json:"probabilities,omitempty"` // of each label; nil if the model only gives a label
	Number        float64   `json:"number,omitempty"`
	Abstain       string    `json:"abstain,omitempty"` // why the model gives no answer; empty if it gives one
	Trained       bool      `json:"trained,omitempty"` // the model was fitted on this very row

	// Only in an exam.
	KnowsPart bool `json:"-"` // the model was fitted on rows nearly like some of those asked. Trained is set on all
	HeldOut   bool `json:"-"` // the model was fitted on this row, and this is its vote from a fold without it
	Twins     bool `json:"-"` // other rows look the same to the model, so that vote may be one of theirs
}

// A Card says what a model predicts, and from what. Members of a cluster show it to each other.
type Card struct {
	Kind     string   `json:"kind"`             // knn, randforest, onnx, ...
	Target   string   `json:"target,omitempty"` // the name of the column that it predicts, if known
	Labels   []string `json:"labels"`           // none if it predicts a number
	Columns  []Column `json:"columns"`
	Accuracy float64  `json:"accuracy,omitempty"` // on rows that were held out, 0 to 1; 0 if it was not measured
	Balanced float64  `json:"balanced,omitempty"` // the same as a mean over the labels, so that rare ones count as much
	Rows     int      `json:"rows,omitempty"`     // how many rows it was fitted on

	Number *NumberCard `json:"number,omitempty"` // only if it predicts a number

	OwnCode bool `json:"own_code,omitempty"` // a function of its owner takes part, so two of one Kind may differ

	// Since 0.4.0.
	Tested int    `json:"tested,omitempty"` // on how many rows it was measured; those of one person count as one
	Later  *Later `json:"later,omitempty"`  // only if it is clearly worse for later dates

	Facts *Facts `json:"facts,omitempty"` // of a model that was fitted here, since 0.5.0

	// Places of the columns in the training file that the model does not use, without the label. People
	// also give a row as it is in the file.
	LeftOut []int `json:"left_out,omitempty"`

	// What people must know before they ask a model that is not a local one.
	Asks      string `json:"asks,omitempty"`       // the host to which rows are sent
	PatienceS int    `json:"patience_s,omitempty"` // seconds to wait for it; 0: as for all
	MaxRows   int    `json:"max_rows,omitempty"`   // in one question; 0: no limit of its own

	Least int `json:"least,omitempty"` // of a card from Told: it lists no word that fewer rows have
}

// A Column is one feature.
type Column struct {
	Name   string   `json:"name"`
	Text   bool     `json:"text,omitempty"`   // else it is a number
	Values []string `json:"values,omitempty"` // of a text column with few different ones, the most common first
	// Of a number, in the training data. All are 0 if that is not known.
	Min     float64 `json:"min,omitempty"`
	Max     float64 `json:"max,omitempty"`
	Typical float64 `json:"typical,omitempty"`
	Empty   bool    `json:"empty,omitempty"` // most cells of the training data are
	// How dates are written in the training data, if it is a column of dates, in the way of
	// package time. The numbers are days since 1970.
	Date string `json:"date,omitempty"`
	// What else the training data say about how values are written. 0.1.0 does not know it.
	Form table.Form `json:"form,omitzero"`

	// Since 0.3.0.
	Unknown []string `json:"unknown,omitempty"` // words that stand for no value among numbers, such as Refused
	Cycles  []Cycle  `json:"cycles,omitempty"`  // the parts of a date from which the model learns, too
	Tells   int      `json:"tells,omitempty"`   // which part of the answer it tells alone, in percent; 0 if that is not known

	// Since 0.4.0.
	Hidden int `json:"hidden,omitempty"` // how many words of the table the card does not list
	// How many rows have each word of Values and Unknown. Only the owner has it. nil: they are from no table.
	Uses map[string]int `json:"uses,omitempty"`

	Picture bool `json:"picture,omitempty"` // since 0.5.0: it is a number of a picture's look, or as a text the file

	Averaged bool `json:"averaged,omitempty"` // since 0.6.0, of the first number of a look: see picture.For

	Filled int `json:"filled,omitempty"` // since 0.5.0: how many rows have a number. Only the owner has it

	hundredths bool // it is known to have 0.12 for 12%
}

// NeedsFormat3 reports whether releases before 0.3.0 would read the columns wrongly.
func (c Card) NeedsFormat3() bool {
	return slices.ContainsFunc(c.Columns, func(c Column) bool { return len(c.Cycles) > 0 || c.Form.Fractions || c.Form.Notation != "" })
}

// Others returns a few values that are common in the column and differ from v, to see what v changes. It knows none
// for free texts.
func (c Column) Others(v Value) (others []Value) {
	for _, word := range c.Values[:min(4, len(c.Values))] {
		if !strings.EqualFold(word, v.String()) {
			others = append(others, Text(word))
		}
	}
	now, _ := c.Read(v)
	half := min(c.Typical-c.Min, c.Max-c.Typical) / 2 // to the nearer end: the other one may be rare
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

// CommonWords returns the words of a text column that are features of groups.
func (c *Column) CommonWords() []string {
	const most = 10
	return c.Values[:min(len(c.Values), most)]
}
