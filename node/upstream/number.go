package upstream

import (
	"fmt"
	"strconv"
	"strings"

	"caucus/ml"
)

// This file reads the answers of models that predict a number.

// fitting says the answer as the card of the model wants it.
func (a answer) fitting(card ml.Card) ml.Prediction {
	if card.Number == nil {
		return a.prediction(card.Labels)
	}
	x, err := strconv.ParseFloat(strings.TrimSpace(a.label), 64)
	if err != nil || ml.Number(x).IsUnknown() {
		return ml.Prediction{Abstain: fmt.Sprintf("the server answers %.100q, and the team predicts a number", a.label)}
	}
	return ml.Prediction{Number: x, Trained: a.trained}
}
