package onnx

import (
	"strings"
	"testing"
)

func TestClassNamesAreReorderedToMatchModelClasses(t *testing.T) {
	for name, c := range map[string]struct{ names, classes, want string }{
		"the same words":      {"yes no", "no yes", "no yes"},
		"prefixes":            {"pos neg", "NEGATIVE POSITIVE", "neg pos"},
		"an ambiguous prefix": {"x ne", "negative neutral", "x ne"},
		"one other word":      {"M F", "H M", "M F"},
		"numbers":             {"1 2 3", "0 1 2", "1 2 3"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := strings.Join(inClassOrder(strings.Fields(c.names), strings.Fields(c.classes)), " "); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}
