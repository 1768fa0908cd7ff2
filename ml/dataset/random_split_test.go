package dataset_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"caucus/ml/dataset"
)

func TestOnlyScatteredGapsShowARandomSplit(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	day := func(i int) string { return time.Date(2020, 1, 1+i, 0, 0, 0, 0, time.UTC).Format(time.DateOnly) }
	number := func(i int) string { return fmt.Sprint(i) }
	atRandom := func(int) bool { return random.Float64() < 0.7 }
	for name, c := range map[string]struct {
		column string
		cell   func(int) string
		isKept func(int) bool
		want   bool
	}{
		"dates":          {"date", day, atRandom, true},
		"ids":            {"Id", number, atRandom, true},
		"all days":       {"date", day, func(int) bool { return true }, false},
		"working days":   {"date", day, func(i int) bool { return i%7 < 5 }, false},
		"outages":        {"date", day, func(i int) bool { return i%20 < 14 }, false},
		"one shop's ids": {"order_id", number, func(int) bool { return random.Float64() < 0.2 }, false},
	} {
		t.Run(name, func(t *testing.T) {
			csv := c.column + ",x,y\n"
			for i := range 1000 {
				if c.isKept(i) {
					csv += fmt.Sprintf("%s,%.3f,%.3f\n", c.cell(i), random.Float64(), random.Float64())
				}
			}
			table, err := dataset.Read(strings.NewReader(csv), dataset.Options{})
			if err != nil || table.IsRandomSplit != c.want {
				t.Errorf("it is not %t: %v", c.want, err)
			}
		})
	}
}
