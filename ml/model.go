// Package ml defines the contract of a model, the Card that describes one, and how cells are encoded as model inputs.
//
// The contract has three parts: the [Model] interface, the [Properties] that a model declares, and the optional interfaces
// in capabilities.go. Package modeltest checks an implementation.
package ml

import (
	"context"
	"slices"
)

// A Model predicts a class or a number for each row. It may be used by several goroutines at once.
type Model interface {
	Card() Card
	// Predict returns one prediction per row, in the order of the rows, which it does not change. No rows give no
	// predictions. If a row cannot be predicted, for instance because a value is missing, only its Prediction has Abstain set.
	//
	// An error means that the whole model is unavailable. If ctx has ended, Predict sends no row, and returns ctx.Err(). If it
	// ends during the call, Predict stops waiting. Neither counts as a fault of the model.
	Predict(ctx context.Context, rows []Row) ([]Prediction, error)
}

// A Row has one value for each column of the card, in that order.
type Row []Value

// NewRows returns rows of unknown values that share one allocation.
func NewRows(count, columns int) []Row {
	rows := make([]Row, count)
	values := make(Row, count*columns)
	for i := range rows {
		rows[i] = values[i*columns:][:columns:columns]
	}
	return rows
}

// At returns the value at an index, or an unknown value if the row is too short.
func (r Row) At(index int) Value {
	if index >= len(r) {
		return Value{}
	}
	return r[index]
}

// A Prediction is a model's output for one row: a label or, in regression, a number.
type Prediction struct {
	Label         int       `json:"label"`                   // index into Card.Labels; need not be the label with the highest probability
	Probabilities []float64 `json:"probabilities,omitempty"` // one per label; nil if the model has no probabilities
	Number        float64   `json:"number,omitempty"`
	Abstain       string    `json:"abstain,omitempty"` // why the model gives no prediction; empty if it gives one
	Trained       bool      `json:"trained,omitempty"` // the model was fitted on this very row

	// The fields below are set only in validation, where members are scored on labelled rows.
	KnowsPart bool `json:"-"` // some asked rows nearly equal training rows; to hide which, the batch is marked Trained
	HeldOut   bool `json:"-"` // the row is a training row, and this is its out-of-fold prediction
	Twins     bool `json:"-"` // training rows with these features got different predictions; this is the first one's
	IsBusy    bool `json:"-"` // Abstain says only that a model server was overloaded, so the row should be asked again
}

// MatchesCard reports whether a model has the columns and the labels of a card.
func MatchesCard(m Model, card Card) bool {
	own := m.Card().Canonical()
	return slices.Equal(Names(own.Columns), Names(card.Columns)) && slices.Equal(own.Labels, card.Labels)
}
