package ml_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/ml/dataset"
)

func TestTheSameNoteForManyColumnsIsOneNote(t *testing.T) {
	names := "y"
	for j := range 24 {
		names += fmt.Sprint(",q", j)
	}
	for want, odd := range map[string]string{"means missing": "-999", "are something else": "about 5", "infinite": "inf", "they are read as 0.5": "<0.5", "hold several numbers": ""} {
		table := read(t, madeUp(names+",x", 100, func(i int, r *rand.Rand) string {
			line := fmt.Sprint(i % 2)
			for j := range 24 {
				switch {
				case odd == "":
					line += fmt.Sprintf(",%d/%d/%d", 100+r.IntN(900), 100+r.IntN(900), r.IntN(900))
				case (i+j)%40 == 0:
					line += "," + odd
				default:
					line += fmt.Sprintf(",%.2f", 1+r.Float64())
				}
			}
			return fmt.Sprint(line, ",", i%7)
		}), dataset.Options{Label: "y"})
		if all := strings.Join(table.Notes, "\n"); strings.Count(all, want) != 1 || !strings.Contains(all, "q1, q2, q3") {
			t.Errorf("cells such as %q:\n%s", odd, all)
		}
	}
}

func TestMinusOneOnAScaleIsNotAMissingValueSentinel(t *testing.T) {
	for values, isCode := range map[string]bool{
		"-1 0 0 0 1": false, "-1 0 0 0 0 0 0 1 2": false, "-1 -0.5 0 0 0.5 1": false, "-1 -0.31 0.05 0.2 0.6": false,
		"-1 0.05 0.1 0.2 0.6": true, "-1 20 30 40 70": true, "-9 0 1": true,
	} {
		cells := strings.Fields(values)
		table := read(t, madeUp("x,y", 90, func(i int, _ *rand.Rand) string { return fmt.Sprint(cells[i%len(cells)], ",", i%2) }), dataset.Options{})
		if hasNote(table, "means missing") != isCode {
			t.Errorf("%s: %q", values, table.Notes)
		}
	}
}

func TestFormulaEscapeApostropheIsStripped(t *testing.T) {
	plain := "test,x,result\n=a,1,+ve (pcr)\n@b,2,-ve\n=a,3,-ve\n@b,4,'t Hooft\n"
	guarded := strings.NewReplacer("=", "'=", "@", "'@", "+", "'+", "-", "'-").Replace(plain)
	a, b := read(t, plain, dataset.Options{}), read(t, guarded, dataset.Options{})
	describe := func(table *dataset.Dataset) string {
		return fmt.Sprint(table.Labels, table.Row(0), table.Row(1), table.Keys())
	}
	if describe(a) != describe(b) || !strings.Contains(describe(b), "'t Hooft") {
		t.Errorf("with guards %s, without %s", describe(b), describe(a))
	}
	if ml.MatchLabel(a.Labels, "'+ve (pcr)") < 0 {
		t.Error("a notebook that has kept the guard has another label")
	}
}
