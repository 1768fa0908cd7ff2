package ml_test

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"testing"

	"caucus/ml/dataset"
	"caucus/ml/train"
)

// sensorLog returns 500 rows with six drifting readings, and a target that changes every 20 rows, whatever they are.
func sensorLog(first string, cell func(row int) string) string {
	var readings [6]float64
	return madeUp(first+",a,b,c,d,e,f,answer", 500, func(i int, r *rand.Rand) string {
		line := cell(i)
		for j := range readings {
			readings[j] += r.NormFloat64()
			line += fmt.Sprintf(",%.3f", readings[j])
		}
		return fmt.Sprintf("%s,%d", line, i/20%2)
	})
}

func counter(row int) string { return fmt.Sprint(row) }

func TestAutocorrelatedRows(t *testing.T) {
	sortedBy := func(target func(row int) int) string {
		return madeUp("a,answer", 500, func(i int, r *rand.Rand) string {
			return fmt.Sprintf("%.3f,%d", float64(target(i))+r.NormFloat64()/3, target(i))
		})
	}
	classes, numbers := dataset.Options{}, dataset.Options{As: dataset.Regression}
	for name, c := range map[string]struct {
		file    string
		options dataset.Options
		want    bool
	}{
		"classes in time order":      {sensorLog("t", counter), classes, true},
		"numbers in time order":      {sensorLog("t", counter), numbers, true},
		"dates have their own split": {sensorLog("day", day), classes, false},
		"so have persons":            {sensorLog("who", func(i int) string { return counter(i / 2) }), dataset.Options{Person: "who"}, false},
		"sorted by class":            {sortedBy(func(i int) int { return i / 170 }), classes, false},
		"ascending targets":          {sortedBy(func(i int) int { return i }), numbers, false},
		"descending targets":         {sortedBy(func(i int) int { return -i }), numbers, false},
	} {
		t.Run(name, func(t *testing.T) {
			c.options.Label = "answer"
			if got := fitted(t, read(t, c.file, c.options), "linear").IsAutocorrelated(); got != c.want {
				t.Errorf("got %t, want %t", got, c.want)
			}
		})
	}
}

func TestAutocorrelationIsSavedButNotLent(t *testing.T) {
	m := fitted(t, read(t, sensorLog("t", counter), dataset.Options{Label: "answer"}), "linear")
	for want, save := range map[bool]func(io.Writer) error{true: m.Save, false: m.SaveCopy} {
		var file bytes.Buffer
		if err := save(&file); err != nil {
			t.Fatal(err)
		}
		if loaded, err := train.Load(&file); err != nil || loaded.IsAutocorrelated() != want {
			t.Errorf("want %t after loading; error: %v", want, err)
		}
	}
}
