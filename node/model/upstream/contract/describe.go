package contract

import (
	"fmt"

	"caucus/ml"
	"caucus/node/api/shell"
)

// Describe says in a phrase what is read, such as "'$.risk' as the probability of ill".
func (s Shape) Describe(card ml.Card) string {
	if s.Prediction.IsZero() {
		return s.Probabilities.describe() + " as the probabilities of the classes"
	}
	text := s.Prediction.describe()
	if meaning := s.Meaning.describe(card); meaning != "" {
		text += " as " + meaning
	}
	switch {
	case s.Probabilities.IsZero() || s.Scale != 0 || card.Number != nil:
		return text
	case s.Single.Class != "":
		return text + ", and " + s.Probabilities.describe() + " as the probability of " + s.Single.Class
	case s.Single.Scale != 0:
		return text + ", and " + s.Probabilities.describe() + " as its probability"
	}
	return text + ", and " + s.Probabilities.describe() + " as the probabilities"
}

func (s Selector) describe() string {
	if s.text == "$" {
		return "the whole reply"
	}
	return shell.Quote(s.text)
}

func (m Meaning) describe(card ml.Card) string {
	positive := m.Positive
	if positive == "" {
		positive = "the second class"
		if len(card.Labels) == 2 {
			positive = card.Labels[1]
		}
	}
	switch {
	case card.Number != nil:
		return "a number" + map[Decimal]string{Point: " like 4,250.5", Comma: " like 4.250,5"}[m.Decimal]
	case m.Scale == 1:
		return "the probability of " + positive
	case m.Scale != 0:
		return "the probability of " + positive + " in percent"
	case m.Values != nil:
		return fmt.Sprintf("the class (%.200s)", m.Values)
	case m.Positive != "":
		return "the class (1 or true is " + positive + ")"
	case m.IsIndex:
		return "the index of the class"
	case !card.HasTarget():
		return ""
	}
	return "the class"
}
