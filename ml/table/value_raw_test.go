package table

import (
	"math"
	"testing"
)

func TestARawNumberEqualsItsParsedCell(t *testing.T) {
	numbers := []float64{math.Copysign(0, -1), 1e-300, 1e15 - 1, 1e15, -1.5e20, math.MaxFloat64, math.NaN(), 999.999}
	for n := -1_100_000; n < 1_100_000; n += 371 {
		x := float64(n) / 1000
		numbers = append(numbers, x, x/10, math.Nextafter(x, 0))
	}
	for _, x := range numbers {
		raw := Number(x)
		want := raw.String()
		if _, isAmbiguous := Parse(want).Text(); isAmbiguous {
			want += "0"
		}
		if got := FormatRaw(raw); got != want {
			t.Errorf("%v is spelled %q, but row hashes need %q", x, got, want)
		}
		if parsed := (Form{}).Cell(want); IsPlain(raw) != (parsed == raw) {
			t.Errorf("%v: IsPlain is %v, but it is parsed as %#v", x, IsPlain(raw), parsed)
		}
	}
}

func FuzzParseCellKeepsItsOriginal(f *testing.F) {
	for _, cell := range []string{
		"5.1", "5.10", "-0", "0.0", "007", "2.155", "0.155", "1234.567", ".5", "5.", "-", "-.", "", " 7", "1e3", "NA",
		"99999999999999", "0.0000000000001", "8.9160006353604031", "12345678901234567890",
	} {
		f.Add(cell)
	}
	f.Fuzz(func(t *testing.T, cell string) {
		if got, want := ParseCell(cell), Parse(cell).WithOriginal(cell); got != want {
			t.Errorf("%q: got %#v, want %#v", cell, got, want)
		}
	})
}
