package team

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"testing"
	"time"

	"caucus/ml"
	"caucus/ml/table"
)

func TestARequestKeepsItsRowsAndOptions(t *testing.T) {
	sent := voteRequest{outOfFold: true, isGuest: true, proof: []byte("hmac"), timeout: 1500 * time.Millisecond, rows: []ml.Row{
		{ml.ParseCell("01067"), ml.ParseCell(" pro"), ml.Number(-5.125)},
		{ml.Value{}.WithOriginal("NA"), table.Bool(false), ml.Number(math.Pi)},
	}}
	message := sent.encode(true)
	if got, err := decodeRequest(message); err != nil || !reflect.DeepEqual(got, sent) {
		t.Errorf("got %+v, %v", got, err)
	}
	for end := range len(message) {
		if _, err := decodeRequest(message[:end]); err == nil {
			t.Errorf("a message that ends after %d bytes is accepted", end)
		}
	}
}

func TestARequestKeepsTheOrderOfItsRowsAcrossBlocks(t *testing.T) {
	var sent voteRequest
	for i := range 2*blockRows + 1 {
		sent.rows = append(sent.rows, ml.Row{ml.Number(float64(i)), ml.Text(fmt.Sprint("row ", i))})
	}
	if got, err := decodeRequest(sent.encode(false)); err != nil || !reflect.DeepEqual(got, sent) {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestARequestFitsAMessageOnlyIfItsValuesAndItsReplyDo(t *testing.T) {
	for _, c := range []struct {
		rows, columns, classes int
		want                   bool
	}{{5000, 800, 2, true}, {5000, 900, 2, false}, {5000, 1, 250, true}, {12_000, 1, 250, false}} {
		rows := slices.Repeat([]ml.Row{make(ml.Row, c.columns)}, c.rows)
		if got := fitsMessage(rows, voteRequest{rows: rows}.encode(false), c.classes); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func FuzzANumberArrivesExactly(f *testing.F) {
	for _, x := range []float64{0, math.Copysign(0, -1), 5.1, -1e-6, 1e-7, math.Pi, 999999999.999999, 1e9, 1e300} {
		f.Add(x)
	}
	f.Fuzz(func(t *testing.T, x float64) {
		for _, x := range []float64{x, math.Round(x) / 1000} {
			sent := voteRequest{rows: []ml.Row{{ml.Number(x)}}}
			if got, err := decodeRequest(sent.encode(false)); err != nil || fmt.Sprintf("%#v", got) != fmt.Sprintf("%#v", sent) {
				t.Errorf("%v arrives as %v, %v", x, got.rows, err)
			}
		}
	})
}

func FuzzARequestHasNoMoreValuesThanBytes(f *testing.F) {
	rows := []ml.Row{{ml.Number(0.5), ml.ParseCell("007")}, {ml.Text("red"), {}}}
	f.Add(voteRequest{rows: rows}.encode(true))
	f.Add([]byte("\x01\x00\x00\x01\x78\x02")) // seven decimal places
	f.Fuzz(func(t *testing.T, message []byte) {
		if q, _ := decodeRequest(message); len(q.rows)*widthOf(q.rows) > len(message) || q.timeout < 0 {
			t.Errorf("%d rows, timeout %v", len(q.rows), q.timeout)
		}
	})
}

func TestOnlyOneNewRowMayBeAnsweredInline(t *testing.T) {
	row := ml.Row{ml.Number(5.1), ml.Text("red")}
	for name, c := range map[string]struct {
		request []byte
		want    bool
	}{
		"one row":       {voteRequest{rows: []ml.Row{row}, isGuest: true}.encode(false), true},
		"two rows":      {voteRequest{rows: []ml.Row{row, row}}.encode(false), false},
		"an evaluation": {voteRequest{rows: []ml.Row{row}, outOfFold: true}.encode(false), false},
		"nothing":       {nil, false},
	} {
		if got := isOneNewRow(c.request); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
