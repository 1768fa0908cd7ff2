package ml_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/train"
)

// noise makes up a table whose features are numbers, or else have so many categories.
func noise(t testing.TB, rows, features, categories int) *dataset.Dataset {
	var text strings.Builder
	random := rand.New(rand.NewPCG(1, 1))
	for j := range features {
		fmt.Fprintf(&text, "x%d,", j)
	}
	text.WriteString("class\n")
	for range rows {
		for range features {
			if categories > 0 {
				fmt.Fprintf(&text, "kind %c,", 'a'+random.IntN(categories))
			} else {
				fmt.Fprintf(&text, "%.4f,", random.NormFloat64())
			}
		}
		fmt.Fprintf(&text, "%c\n", 'a'+random.IntN(3))
	}
	table, err := dataset.Read(strings.NewReader(text.String()), dataset.Options{Label: "class"})
	must.NoError(t, err)
	return table
}

func TestAModelIsSmallUpTo100000EncodedCells(t *testing.T) {
	for _, c := range []struct {
		name                       string
		rows, features, categories int
		isSmall                    bool
	}{
		{"at the limit", 2000, 50, 0, true},
		{"one row more", 2001, 50, 0, false},
		{"each category counts", 1001, 5, 20, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := fitted(t, noise(t, c.rows, c.features, c.categories), "bayes")
			var file bytes.Buffer
			must.NoError(t, m.Save(&file))
			loaded, err := train.Load(&file)
			must.NoError(t, err)
			if got, then := ml.PropertiesOf(m).Small, ml.PropertiesOf(loaded).Small; got != c.isSmall || then != c.isSmall {
				t.Errorf("Small is %t, and %t after loading", got, then)
			}
		})
	}
}

// BenchmarkSmallModels predicts one row with the largest models that are still small.
func BenchmarkSmallModels(b *testing.B) {
	table := noise(b, 5000, 20, 0)
	for _, kind := range train.Kinds() {
		m, err := train.New(b.Context(), table, train.Options{Kind: kind})
		if err != nil || !m.Properties().Small {
			b.Fatal("it is not small: ", err)
		}
		rows := rowsOf(table)[:1]
		b.Run(kind, func(b *testing.B) {
			for b.Loop() {
				if _, err := m.Predict(b.Context(), rows); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
