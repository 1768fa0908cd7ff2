package columnar_test

import (
	"math"
	"reflect"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/api/columnar"
)

func TestDecodeReturnsTheEncodedValues(t *testing.T) {
	columns := []columnar.Column{
		{Numbers: []float64{0.1, math.NaN()}},
		{Cells: []any{"line\nbreak", nil}},
		{Numbers: []float64{math.Inf(1), -3}},
		{Cells: []any{true, int64(1<<60 + 1)}},
	}
	message, err := columnar.Encode(2, columns, "about")
	must.NoError(t, err)
	var meta string
	rows, err := columnar.Decode(message, &meta)
	want := []ml.Row{
		{ml.Number(0.1), ml.Text("line\nbreak"), {}, table.Bool(true)},
		{{}, {}, ml.Number(-3), ml.Number(1 << 60).WithOriginal("1152921504606846977")},
	}
	if err != nil || meta != "about" || !reflect.DeepEqual(rows, want) {
		t.Errorf("got %v, %q, %v; want %v", rows, meta, err, want)
	}
}

var invalid = []struct{ name, message, want string }{
	{"the first line is JSON", "rows", "is invalid"},
	{"there is a row", `{"rows":-1,"columns":[null]}`, "at least one value"},
	{"there is a column", `{"rows":1000000000000}`, "at least one value"},
	{"a cell is a scalar", `{"rows":1,"columns":[[[1]]]}`, "is invalid"},
	{"no cell is missing", `{"rows":2,"columns":[["a"]]}`, "column 1 has 1 values"},
	{"no number is missing", `{"rows":1,"columns":[null,null]}` + "\n123456781234567", "column 2 has 0 values"},
	{"the size cannot overflow", `{"rows":2305843009213693952,"columns":[null]}`, "column 1 has 0 values"},
	{"nothing follows", `{"rows":1,"columns":[null]}` + "\n123456789", "1 bytes follow"},
}

func TestDecodeChecksAMessage(t *testing.T) {
	for _, c := range invalid {
		t.Run(c.name, func(t *testing.T) {
			if _, err := columnar.Decode([]byte(c.message), nil); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want %q", err, c.want)
			}
		})
	}
}

func FuzzDecode(f *testing.F) {
	f.Add([]byte(`{"rows":1,"columns":[null,["a"]]}` + "\n12345678"))
	for _, c := range invalid {
		f.Add([]byte(c.message))
	}
	f.Fuzz(func(t *testing.T, message []byte) {
		if rows, err := columnar.Decode(message, nil); err == nil && len(rows)*len(rows[0]) > len(message) {
			t.Errorf("%d bytes give %d rows of %d values", len(message), len(rows), len(rows[0]))
		}
	})
}
