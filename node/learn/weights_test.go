package learn

import (
	"encoding/json"
	"math"
	"os"
	"testing"

	"caucus/node/vote"
)

// TestTrust compares with what a program in Python computed.
func TestTrust(t *testing.T) {
	var cases []struct {
		P    [][][]float64 // of each member, row and label
		Y    []int
		W    [][]float64 // how much each member knows about each row
		Want []float64
	}
	b, err := os.ReadFile("testdata/trust.json")
	if err == nil {
		err = json.Unmarshal(b, &cases)
	}
	if err != nil {
		t.Fatal(err)
	}
	for n, c := range cases {
		rows := make([]lesson, len(c.Y))
		for i := range rows {
			rows[i].label = c.Y[i]
			for j := range c.P {
				rows[i].ballots = append(rows[i].ballots, vote.Ballot{Probabilities: c.P[j][i]})
				rows[i].knows = append(rows[i].knows, c.W[j][i])
			}
		}
		for j, trust := range learnTrust(rows, len(c.P)) {
			if math.Abs(trust-c.Want[j]) > 1e-4 {
				t.Errorf("case %d, member %d: got %.4f, want %.4f", n, j, trust, c.Want[j])
			}
		}
	}
}
