package weight_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// middle finds the joint number in the slow and obvious way: it writes down each number as often as its weight
// says, sorts all, and takes the mean of the middle fifth.
func middle(ballots []vote.Ballot) float64 {
	var all []float64
	for _, b := range ballots {
		all = append(all, slices.Repeat([]float64{b.Number}, 5*int(b.Weight))...)
	}
	slices.Sort(all)
	sum := 0.0
	for _, x := range all[len(all)*2/5 : len(all)*3/5] {
		sum += x
	}
	return sum / float64(len(all)/5)
}

func TestRegressionEnsembleMatchesNaiveAndIgnoresOrder(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for range 1000 {
		ballots := make([]vote.Ballot, 1+random.IntN(6))
		for i := range ballots {
			ballots[i] = vote.Ballot{Number: 100 * random.NormFloat64(), Weight: float64(1 + random.IntN(4)), Margin: 5000}
		}
		r := (weight.Formula{}).Ensemble(ballots)
		if want := middle(ballots); math.Abs(r.Number-want) > 1e-9 || math.Abs(r.Margin-5000) > 1e-9 {
			t.Fatalf("%+v: got %v ± %v, want %v ± 5000", ballots, r.Number, r.Margin, want)
		}
		random.Shuffle(len(ballots), func(i, j int) { ballots[i], ballots[j] = ballots[j], ballots[i] })
		if again := (weight.Formula{}).Ensemble(ballots); math.Abs(again.Number-r.Number) > 1e-9 || again.Agreement < 0 || again.Agreement > 1 {
			t.Fatalf("%+v: in another order it is %+v, not %+v", ballots, again, r)
		}
	}
}

// The mean of a pool must not be rounded away from an equal number outside of it.
func TestEqualVotesShareWeightWithPoolDespiteRounding(t *testing.T) {
	const number = 337.67645533842983
	for i := range 100 {
		own := 0.5 + float64(i)/101
		ballots := []vote.Ballot{
			{Number: number, Weight: own, PoolID: 1},
			{Number: number, Weight: 2 - own, PoolID: 1},
			{Number: number, Weight: 1},
			{Number: 333, Weight: 2},
		}
		if got := (weight.Formula{}).Ensemble(ballots).Weights[2]; math.Abs(got-1.0/3) > 1e-9 {
			t.Fatalf("with an own weight of %v, the member outside has %v of the answer, want a third", own, got)
		}
	}
}

func TestRegressionAgreement(t *testing.T) {
	number := func(x, off float64) vote.Ballot { return vote.Ballot{Number: x, Margin: off, Weight: 1} }
	for _, c := range []struct {
		ballots   []vote.Ballot
		width     float64
		agreement float64
		unanimous bool
	}{
		{[]vote.Ballot{number(5, 0)}, 0, 1, true},
		{[]vote.Ballot{number(5, 2), number(5, 2)}, 0, 1, true},
		{[]vote.Ballot{number(4, 2), number(6, 2)}, 0, 0.75, true},
		{[]vote.Ballot{number(0, 2), number(10, 2)}, 0, 0, false},
		{[]vote.Ballot{number(100, 0), number(102, 0)}, 0, 1 - 1/20.2, true}, // nobody knows how much is far
		{[]vote.Ballot{number(-1, 0), number(1, 0)}, 50, 0.9, true},          // the temperature of a year
	} {
		if r := (weight.Formula{TargetRange: c.width}).Ensemble(c.ballots); math.Abs(r.Agreement-c.agreement) > 1e-9 || r.Unanimous != c.unanimous {
			t.Errorf("%+v: got %+v", c.ballots, r)
		}
	}
	if r := (weight.Formula{}).Ensemble(nil); r.Label != -1 {
		t.Errorf("nobody voted, and the answer is %+v", r)
	}
	if _, err := vote.NewNumber(math.NaN(), 0); err == nil {
		t.Error("NaN is a vote")
	}
}

func TestIntervals(t *testing.T) {
	vote := func(x, weight, beyond float64) vote.Ballot {
		return vote.Ballot{Number: x, Margin: 10, Weight: weight, ExtraMargin: beyond}
	}
	for _, c := range []struct {
		name    string
		ballots ballots
		want    float64
	}{
		{"close votes", ballots{vote(100, 1, 0), vote(104, 1, 0)}, 10},
		{"both count, and are far apart", ballots{vote(100, 1, 0), vote(300, 1, 0)}, 100},
		{"the far one does not count", ballots{vote(100, 1, 0), vote(101, 1, 0), vote(900, 1, 0)}, 10},
		{"who decides has no such rows", ballots{vote(100, 9, 30), vote(104, 1, 0)}, 40},
		{"who has none does not decide", ballots{vote(100, 1, 30), vote(104, 9, 0)}, 10},
	} {
		if got := (weight.Formula{}).Ensemble(c.ballots).Margin; math.Abs(got-c.want) > 1e-9 {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}
