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
