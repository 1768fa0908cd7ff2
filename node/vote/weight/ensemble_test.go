package weight_test

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"gonum.org/v1/gonum/floats"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

type ballots = []vote.Ballot

// yes is a vote that gives the second of two labels this probability.
func yes(p float64) vote.Ballot {
	return vote.Ballot{Label: int(p + 0.5), Probabilities: []float64{1 - p, p}, Weight: 1}
}

func answer(f weight.Formula, all ballots) vote.Result { return f.Personalize(all, f.Ensemble(all)) }

func TestEnsembleProbabilities(t *testing.T) {
	with := func(b vote.Ballot, change func(*vote.Ballot)) vote.Ballot { change(&b); return b }
	mine := func(b *vote.Ballot) { b.OwnRowScore = 1 }
	sameTable := func(b *vote.Ballot) { b.TableID = 1 }
	onlyNo := with(yes(0), func(b *vote.Ballot) { b.OwnRowScore, b.Unseen = 1, []int{1} })
	for _, c := range []struct {
		name    string
		f       weight.Formula
		ballots ballots
		want    float64 // the share of yes
	}{
		{"the mean", weight.Formula{}, ballots{yes(0.9), yes(0.7)}, 0.8},
		{"two witnesses are surer", weight.Formula{Power: 1.5}, ballots{yes(0.9), yes(0.7)}, 0.889},
		{"but not with the same rows", weight.Formula{Power: 1.5}, ballots{with(yes(0.9), sameTable), with(yes(0.7), sameTable)}, 0.8},
		{"the own part", weight.Formula{SelfWeight: 0.5}, ballots{with(yes(0.2), mine), yes(1)}, 0.4},
		{"it fades for labels of others", weight.Formula{SelfWeight: 1}, ballots{onlyNo, yes(1)}, 0.675},
		{"unless the row is mine", weight.Formula{SelfWeight: 1, ForMe: true}, ballots{onlyNo, yes(1)}, 0},
	} {
		c.f.Labels = 2
		if got := answer(c.f, c.ballots).Shares[1]; math.Abs(got-c.want) > 0.001 {
			t.Errorf("%s: got %.3f, want %.3f", c.name, got, c.want)
		}
	}
}

func TestTeammatesMoveANumberOnlyByMaxShift(t *testing.T) {
	for name, c := range map[string]struct{ maxShift, ownRowScore, extraMargin, team, want float64 }{
		"a usual difference":       {10, 1, 0, 108, 108},
		"a large one":              {10, 1, 0, 500, 110},
		"a large one downwards":    {10, 1, 0, -500, 90},
		"outside the own rows":     {10, 1, 90, 500, 200},
		"the row of somebody else": {10, 0, 0, 500, 500},
		"no limit":                 {0, 1, 0, 500, 500},
	} {
		t.Run(name, func(t *testing.T) {
			own := vote.Ballot{Number: 100, Margin: 10, ExtraMargin: c.extraMargin, OwnRowScore: c.ownRowScore, Weight: 1}
			f := weight.Formula{Fading: weight.Fading{MaxShift: c.maxShift}}
			if got := answer(f, ballots{own, {Number: c.team, Weight: 9}}).Number; math.Abs(got-c.want) > 1e-9 {
				t.Errorf("got %v, want %v", got, c.want)
			}
		})
	}
}

// randomTeam returns ballots of which the first is the own one, for labels or for a number.
func randomTeam(random *rand.Rand) (weight.Formula, ballots) {
	f := weight.Formula{Labels: []int{0, 2, 5}[random.IntN(3)], Power: 1 + random.Float64(), SelfWeight: random.Float64()}
	all := make(ballots, 1+random.IntN(6))
	for i := range all {
		b := vote.Ballot{Weight: random.ExpFloat64(), TableID: random.IntN(3)}
		if f.Labels == 0 {
			b.Number, b.Margin = float64(random.IntN(9)), random.Float64()
		}
		for l := range f.Labels {
			b.Probabilities = append(b.Probabilities, random.Float64())
			if l > 0 && random.IntN(4) == 0 {
				b.Probabilities[l], b.Unseen = 0, append(b.Unseen, l)
			}
		}
		if f.Labels > 0 {
			floats.Scale(1/floats.Sum(b.Probabilities), b.Probabilities)
			b.Label = floats.MaxIdx(b.Probabilities)
		}
		all[i] = b
	}
	all[0].OwnRowScore = random.Float64()
	return f, all
}

func TestEnsembleInvariantsHoldForRandomVotes(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	near := func(a, b float64) bool { return math.Abs(a-b) < 1e-9 }
	for range 5000 {
		f, all := randomTeam(random)
		r := answer(f, all)
		if !near(floats.Sum(r.Weights), 1) || floats.Min(r.Weights) < 0 || f.Labels > 0 && !near(floats.Sum(r.Shares), 1) {
			t.Fatalf("weights or shares don't add up to 1: %+v of %+v", r, all)
		}
		var numbers []float64
		for _, b := range all {
			numbers = append(numbers, b.Number)
		}
		if r.Number < floats.Min(numbers)-1e-9 || r.Number > floats.Max(numbers)+1e-9 || !near(r.Number, floats.Dot(numbers, r.Weights)) {
			t.Fatalf("the number is not the mean of the votes by the weights: %+v of %+v", r, all)
		}
		alone := answer(f, all[:1])
		if !near(alone.Number, all[0].Number) || !floats.EqualFunc(alone.Shares, all[0].Probabilities, near) {
			t.Fatalf("alone, %+v becomes %+v", all[0], alone)
		}
		random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		if again := answer(f, all); !near(again.Number, r.Number) || !near(again.Margin, r.Margin) || !floats.EqualFunc(again.Shares, r.Shares, near) {
			t.Fatalf("in another order, %+v becomes %+v", r, again)
		}
	}
}

func TestMissingShareAndExtraMarginFollowImportance(t *testing.T) {
	needs := weight.ImportanceOf(ml.Card{Number: &ml.NumberCard{Max: 1000}, Columns: []ml.Column{
		{Name: "age", Min: 20, Max: 60, Tells: 10},
		{Name: "pain", Text: true, Values: []string{"rest", "effort"}, Tells: 60},
		{Name: "town", Text: true, Values: []string{"Ulm"}, Hidden: 3, Tells: 30},
	}})
	for _, c := range []struct {
		row            [3]string
		unread, beyond float64
	}{
		{[3]string{"30", "Rest", "Ulm"}, 0, 0},
		{[3]string{"", "rest", "Ulm"}, 0.1, 0},
		{[3]string{"30", "RST", "Ulm"}, 0.6, 0},
		{[3]string{"30", "rest", "Jena"}, 0, 0}, // the value may be a category that the card hides
		{[3]string{"80", "rest", ""}, 0.3, 50},
	} {
		row := ml.Row{ml.Parse(c.row[0]), ml.Parse(c.row[1]), ml.Parse(c.row[2])}
		if beyond, _ := needs.ExtraMargin(row); !equal([]float64{needs.MissingShare(row), beyond}, []float64{c.unread, c.beyond}) {
			t.Errorf("%q: got %v and %v, want %v and %v", c.row, needs.MissingShare(row), beyond, c.unread, c.beyond)
		}
	}
}

// A program in Python computed these joint answers.
func TestEnsembleMatchesPythonReference(t *testing.T) {
	var cases []struct {
		P    [][]float64
		Seen [][]bool
		W    []float64
		Want []float64
	}
	b, err := os.ReadFile("testdata/joint.json")
	if err == nil {
		err = json.Unmarshal(b, &cases)
	}
	must.NoError(t, err)
	for n, c := range cases {
		var ballots []vote.Ballot
		for j, p := range c.P {
			b := vote.Ballot{Weight: c.W[j], Probabilities: p}
			for label, seen := range c.Seen[j] {
				if !seen {
					b.Unseen = append(b.Unseen, label)
				}
			}
			ballots = append(ballots, b)
		}
		got := weight.Formula{Labels: len(c.Want)}.Ensemble(ballots).Shares
		if !slices.EqualFunc(got, c.Want, func(x, y float64) bool { return math.Abs(x-y) < 1e-4 }) {
			t.Errorf("case %d: got %.4f, want %.4f", n, got, c.Want)
		}
	}
}

func TestMissingKeyFeatureCountsUnlessMeasuredUnneeded(t *testing.T) {
	for name, c := range map[string]struct {
		facts   *ml.Facts
		isBlind bool
	}{
		"nothing was measured":      {nil, true},
		"only rare cases, by folds": {&ml.Facts{OnlyRare: true, Rare: &ml.Rare{Label: "ill", Rows: 31}}, true},
		"it relies on no column":    {&ml.Facts{NoBetter: true}, false},
	} {
		needs := weight.ImportanceOf(ml.Card{Facts: c.facts, Columns: []ml.Column{{Name: "a", Tells: 80}, {Name: "b", Tells: 1}}})
		if _, blind := needs.MissingColumns([]ml.Row{make(ml.Row, 2)}); (blind > 0) != c.isBlind {
			t.Errorf("%s: it loses %v of its lead", name, blind)
		}
	}
}

func TestAnOutlierGetsNoShareOfAnAppsSelfWeight(t *testing.T) {
	all := ballots{
		{Number: 70, Weight: 1, TableID: 1, OwnRowScore: 1},
		{Number: 68, Weight: 1, TableID: 1},
		{Number: 43_000, Weight: 1, TableID: 1},
		{Number: 50, Weight: 1},
	}
	if got := answer(weight.Formula{SelfWeight: 1, HasStandIn: true}, all); got.Number != 70 {
		t.Errorf("the prediction is %v, with the weights %v", got.Number, got.Weights)
	}
}
