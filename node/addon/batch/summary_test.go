package batch

import (
	"fmt"
	"strings"
	"testing"

	"caucus/node/api"
)

func TestTheSummaryCountsRowsWithoutAPrediction(t *testing.T) {
	var said strings.Builder
	s := summary{File: &File{}}
	s.Say = func(format string, args ...any) { fmt.Fprintf(&said, format, args...) }
	s.add([]string{"yes", "1"}, nil)
	s.add([]string{"", ""}, &api.Doubt{})
	s.show()
	if err := s.checkPredicted(); err != nil || !strings.Contains(said.String(), "1 row without a prediction") {
		t.Errorf("it says %q, with the error %v", &said, err)
	}
}
