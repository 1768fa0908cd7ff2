package aggregate

import (
	"strings"
	"testing"

	"caucus/node/model/upstream/contract"
)

func TestOnlyWholeNumbersCanBeAnotherClass(t *testing.T) {
	for replies, want := range map[string]string{
		"0 2":         "0 2",
		"0.0 2.0":     "0 2",
		"unsure 2":    "2",
		"0.0 0.3 1.0": "",
	} {
		var answers []contract.RawPrediction
		for label := range strings.FieldsSeq(replies) {
			answers = append(answers, contract.RawPrediction{Label: label})
		}
		var got []string
		for _, answer := range wholeNumbers(answers) {
			got = append(got, answer.Label)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("replies %q: got %q, want %q", replies, got, want)
		}
	}
}
