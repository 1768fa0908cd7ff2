package input

import (
	"strings"
	"testing"

	"caucus/ml"
)

func TestOneHotCandidatesPerNameAreBounded(t *testing.T) {
	names := NamesOf([]ml.Column{{Name: strings.Repeat("a_", 50), Max: 1}, {Name: "home_town_New_York", Max: 1}})
	if len(names.dummies) != 3 || !names.Has("home town") {
		t.Errorf("got %v", names.dummies)
	}
}
