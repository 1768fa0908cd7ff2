//go:build full

package ml_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"testing"

	"caucus/ml/dataset"
	"caucus/ml/train"
)

func TestModelsRecallRareClass(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	made := func(rows int) *dataset.Dataset { // 2 % of the rows are positive
		file := bytes.NewBufferString("a,b,c,d,e,label\n")
		for i := range rows {
			label, shift := "no", 0.0
			if i%50 == 0 {
				label, shift = "yes", 2
			}
			for range 4 {
				fmt.Fprintf(file, "%.3f,", random.NormFloat64()+shift)
			}
			fmt.Fprintf(file, "%.3f,%s\n", random.NormFloat64(), label)
		}
		return read(t, file.String(), dataset.Options{})
	}
	table, questions := made(2000), made(2000)
	for _, kind := range []string{"randforest", "boost", "linear", train.Auto} {
		found := 0
		for i, a := range ask(t, fitted(t, table, kind), rowsOf(questions)...) {
			found += questions.Y[i] * a.Label
		}
		if found < 30 {
			t.Errorf("%s finds only %d of 40", kind, found)
		}
	}
}
