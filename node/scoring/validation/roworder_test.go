package validation_test

import (
	"fmt"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/node/scoring/validation"
)

type timeSeriesModel struct{ ml.BuiltIn }

func (timeSeriesModel) IsAutocorrelated() bool { return true }

func TestTheScoreboardSaysThatConsecutiveRowsAreAlike(t *testing.T) {
	result := validation.Run(newClass(1, builtIn("ana", 0.9)).evidence(0))
	result.View.Self.Model = timeSeriesModel{}
	if notes := fmt.Sprint(result.Leaderboard("", "").Notes); !strings.Contains(notes, "consecutive rows are alike") {
		t.Errorf("got %s", notes)
	}
}
