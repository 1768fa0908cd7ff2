package team

import (
	"reflect"
	"testing"

	"caucus/ml"
	"caucus/ml/table"
)

// Other bytes need another protocol number.
func TestMessagesHaveTheBytesOfTheProtocol(t *testing.T) {
	const half = "\x00\x00\x00\x00\x00\x00\xe0\x3f"
	const request = "\x01\x00\x00\x03" + "\x18\x0a" + "\x02\x03red" + "\x00"
	const reply = "\x03" + "\x01\x01\x00\x02" + half + half + "\x00\x02\x00\x00" + half + "\x00\x00\x02no\x00"
	if got := (voteRequest{rows: []ml.Row{{ml.Number(0.5), ml.Text("red"), {}}}}).encode(true); string(got) != request {
		t.Errorf("rows are written as %q", got)
	}
	predictions := []ml.Prediction{{Label: 1, Trained: true, Probabilities: []float64{0.5, 0.5}}, {Number: 0.5}, {Abstain: "no"}}
	if got := EncodePredictions(predictions); string(got) != reply {
		t.Errorf("predictions are written as %q", got)
	}
	if got, err := DecodePredictions([]byte(reply), 3); err != nil || !reflect.DeepEqual(got, predictions) {
		t.Errorf("predictions are read as %v, %v", got, err)
	}
	for end := range len(reply) {
		if _, err := DecodePredictions([]byte(reply[:end]), 3); err == nil {
			t.Errorf("a reply that ends after %d bytes is accepted", end)
		}
	}
}

func TestOriginalsAreOptionalOnTheWire(t *testing.T) {
	sent := voteRequest{rows: []ml.Row{{ml.ParseCell("01067"), ml.ParseCell(" pro"), table.Bool(false), ml.Value{}.WithOriginal("NA")}}}
	parsed := []ml.Row{{ml.Number(1067), ml.Text("pro"), ml.Text("False"), {}}}
	if got, err := decodeRequest(sent.encode(false)); err != nil || !reflect.DeepEqual(got.rows, parsed) {
		t.Errorf("a built-in model gets %#v, %v", got.rows, err)
	}
}
