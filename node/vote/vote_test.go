package vote_test

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"caucus/node/vote"
)

func ballot(label int, weight float64, p ...float64) vote.Ballot {
	return vote.Ballot{Label: label, Weight: weight, Probabilities: p}
}

func TestMajorityAndSoftVoting(t *testing.T) {
	sure0, sure1 := ballot(0, 0.2, 1, 0, 0), ballot(1, 0.5, 0, 1, 0)
	weak1, weak2 := ballot(1, 0.2, 0.4, 0.6, 0), ballot(2, 0.3, 0, 0.4, 0.6)
	for _, c := range []struct {
		name    string
		count   func([]vote.Ballot, int) vote.Result
		ballots []vote.Ballot
		want    string // label, shares, tie, unanimous
	}{
		{"nobody", vote.Majority, nil, "-1 [0 0 0] false false"},
		{"nobody", vote.Soft, nil, "-1 [0 0 0] false false"},
		{"two agree", vote.Majority, []vote.Ballot{sure1, weak1}, "1 [0 1 0] false true"},
		{"two of three", vote.Majority, []vote.Ballot{sure0, sure1, weak1}, "1 [0.33 0.67 0] false false"},
		{"the surer one breaks the tie", vote.Majority, []vote.Ballot{weak2, sure1}, "1 [0 0.5 0.5] true false"},
		{"the first label breaks the tie", vote.Majority, []vote.Ballot{sure1, sure0}, "0 [0.5 0.5 0] true false"},
		{"the heavier one", vote.Soft, []vote.Ballot{sure0, sure1}, "1 [0.29 0.71 0] false false"},
		{"no weights", vote.Soft, []vote.Ballot{ballot(0, 0, 1, 0), ballot(1, 0, 0, 1)}, "0 [0.5 0.5 0] true false"},
	} {
		r := c.count(c.ballots, 3)
		for i, s := range r.Shares {
			r.Shares[i] = math.Round(s*100) / 100
		}
		if got := fmt.Sprint(r.Label, r.Shares, r.Tie, r.Unanimous); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

// winner finds the label in the slow and obvious way: it sorts the labels, the best first.
func winner(ballots []vote.Ballot, labels int, scores ...func(b vote.Ballot, label int) float64) int {
	sorted := []int{0, 1, 2}[:labels]
	slices.SortStableFunc(sorted, func(x, y int) int {
		for _, score := range scores {
			lead := 0.0
			for _, b := range ballots {
				lead += score(b, x) - score(b, y)
			}
			if lead != 0 {
				return cmp.Compare(0, lead)
			}
		}
		return 0
	})
	return sorted[0]
}

func votes(b vote.Ballot, label int) float64 {
	if b.Label == label {
		return 1
	}
	return 0
}

func probability(b vote.Ballot, label int) float64 { return b.Probabilities[label] }
func weighted(b vote.Ballot, label int) float64    { return b.Probabilities[label] * b.Weight }

// TestRandomBallotsMatchNaiveCountAndEarlyDecision also tries all that the missing members can still say: none of it
// may change a label that is decided, and something must change one that is not.
func TestRandomBallotsMatchNaiveCountAndEarlyDecision(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 1000 {
		labels := 2 + r.IntN(2)
		var members []vote.Ballot
		for range 1 + r.IntN(6) {
			b := ballot(r.IntN(labels), float64(1+r.IntN(8))/8, make([]float64, labels)...)
			for range 8 { // eighths add up without rounding
				b.Probabilities[r.IntN(labels)] += 1.0 / 8
			}
			members = append(members, b)
		}
		if got, want := vote.Majority(members, labels).Label, winner(members, labels, votes, probability); got != want {
			t.Errorf("majority of %v: got %d, want %d", members, got, want)
		}
		if got, want := vote.Soft(members, labels).Label, winner(members, labels, weighted); got != want {
			t.Errorf("pool of %v: got %d, want %d", members, got, want)
		}
		voted := members[:1+r.IntN(len(members))]
		out, weight := members[len(voted):], 0.0
		for _, b := range out {
			weight += b.Weight
		}
		checkDecided(t, vote.Majority, voted, out, labels, float64(len(out)))
		checkDecided(t, vote.Soft, voted, out, labels, weight)
	}
}

func checkDecided(t *testing.T, count func([]vote.Ballot, int) vote.Result, voted, out []vote.Ballot, labels int, weight float64) {
	t.Helper()
	now, canChange := count(voted, labels), false
	for way := range int(math.Pow(float64(labels), float64(len(out)))) {
		all := append([]vote.Ballot{}, voted...)
		for _, b := range out {
			sure := ballot(way%labels, b.Weight, make([]float64, labels)...)
			sure.Probabilities[sure.Label] = 1
			all, way = append(all, sure), way/labels
		}
		r := count(all, labels)
		canChange = canChange || r.Label != now.Label || r.Tie
	}
	if now.Decided(weight) == canChange {
		t.Errorf("decided is %t for %v, but %v are still out", !canChange, voted, out)
	}
}

func TestNewValidatesAndMapsProbabilities(t *testing.T) {
	places := []int{2, 0} // the member knows two of three labels, in another order
	for _, c := range []struct {
		label int
		p     []float64
		want  string
	}{
		{0, []float64{0.75, 0.25}, "2 [0.25 0 0.75] <nil>"},
		{0, nil, "2 [0.125 0.125 0.75] <nil>"},
		{2, nil, "it predicted class 2, but the model has only 2 classes"},
		{0, []float64{1}, "it sent 1 probabilities for 2 classes"},
		{0, []float64{math.NaN(), 1}, "it sent the probability NaN, which is not between 0 and 1"},
		{0, []float64{0, 0}, "the probabilities sum to 0 instead of 1"},
	} {
		b, err := vote.New(c.label, c.p, 0.75, places, 3)
		got := fmt.Sprint(b.Label, b.Probabilities, err)
		if err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("label %d, probabilities %v: got %s, want %s", c.label, c.p, got, c.want)
		}
	}
}
