package batch

import (
	"fmt"
	"strings"
	"testing"

	"caucus/node/api"
	"caucus/node/note"
)

func TestTheSummaryCountsRowsWithoutAPrediction(t *testing.T) {
	var said strings.Builder
	var screen Screen
	screen.Say = func(format string, args ...any) { fmt.Fprintf(&said, format, args...) }
	screen.Show = func(...note.Note) {}
	s := newSummary(&columns{}, nil)
	s.add([]string{"yes", "1"}, nil)
	s.add([]string{"", ""}, &api.Doubt{})
	s.show(screen, false)
	if err := s.checkPredicted("in.csv"); err != nil || !strings.Contains(said.String(), "1 row without a prediction") {
		t.Errorf("it says %q, with the error %v", &said, err)
	}
}

func TestARegressionIsNotCalledConfident(t *testing.T) {
	for secondVote, want := range map[string]string{"7": "1 row: the models agree on 1; 0 to check.", "": "1 row: 0 to check."} {
		s := newSummary(&columns{isRegression: true, members: []string{"ana", "bo"}}, nil)
		s.add([]string{"7", "1", "7", secondVote}, nil)
		if said := s.counts(); said != want {
			t.Errorf("got %q, want %q", said, want)
		}
	}
}
