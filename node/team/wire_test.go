package team

import (
	"reflect"
	"testing"

	"caucus/ml"
	"caucus/ml/table"
)

// Released nodes send and expect these bytes.
func TestMessagesStayAsReleased(t *testing.T) {
	const half = "\x00\x00\x00\x00\x00\x00\xe0\x3f"
	const question = "\x01\x03" + "\x01" + half + "\x02\x03red" + "\x00"
	const answer = "\x03" + "\x01\x01\x00\x02" + half + half + "\x00\x02\x00\x00" + half + "\x00\x00\x02no\x00"
	rows := []ml.Row{{ml.Number(0.5), ml.Text("red"), {}}}
	predictions := []ml.Prediction{{Label: 1, Trained: true, Probabilities: []float64{0.5, 0.5}}, {Number: 0.5}, {Abstain: "no"}}
	if got, outOfFold, err := decodeRows([]byte(question)); string(encodeRows(rows, false, true)) != question || outOfFold || err != nil || !reflect.DeepEqual(got, rows) {
		t.Errorf("rows are written as %q, and read as %v, %v", encodeRows(rows, false, true), got, err)
	}
	if got, err := DecodePredictions([]byte(answer), 3); string(EncodePredictions(predictions)) != answer || err != nil || !reflect.DeepEqual(got, predictions) {
		t.Errorf("predictions are written as %q, and read as %v, %v", EncodePredictions(predictions), got, err)
	}
	for end := range len(answer) {
		_, _, errRows := decodeRows([]byte(question[:min(end, len(question)-1)]))
		if _, err := DecodePredictions([]byte(answer[:end]), 3); err == nil || errRows == nil {
			t.Errorf("a message that ends after %d bytes is taken", end)
		}
	}
}

func TestOriginalsAreOptionalOnTheWire(t *testing.T) {
	rows := []ml.Row{{ml.ParseCell("01067"), ml.ParseCell(" pro"), table.Bool(false), ml.Value{}.WithOriginal("NA")}}
	parsed := []ml.Row{{ml.Number(1067), ml.Text("pro"), ml.Text("False"), {}}}
	for _, outOfFold := range []bool{false, true} {
		got, gotOutOfFold, err := decodeRows(encodeRows(rows, outOfFold, true))
		if err != nil || gotOutOfFold != outOfFold || !reflect.DeepEqual(got, rows) {
			t.Errorf("got %#v, %v, %v", got, gotOutOfFold, err)
		}
		if got := encodeRows(rows, outOfFold, false); string(got) != string(encodeRows(parsed, outOfFold, true)) {
			t.Errorf("a released node gets %q", got)
		}
	}
}
