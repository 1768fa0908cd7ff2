package metrics_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/node/api"
	"caucus/node/scoring/metrics"
	"caucus/node/vote"
)

var members = []string{"ana", "ben", "cy"}

// row has a letter for each member: is it right (r) or wrong (w), or does it abstain (-)? The right answer is yes.
func row(letters string) []vote.Ballot {
	votes := make([]vote.Ballot, len(letters))
	for i, letter := range letters {
		v := &votes[i]
		if letter == '-' {
			v.Abstain = "it does not know"
		}
		v.Probabilities = []float64{0.9, 0.1}
		if letter == 'w' {
			v.Label, v.Probabilities = 1, []float64{0.7, 0.3}
		}
	}
	return votes
}

var (
	majority = metrics.Ensembles{Joint: func(votes []vote.Ballot) vote.Result { return vote.Majority(vote.WithoutAbstentions(votes), 2) }}
	soft     = metrics.Ensembles{Joint: func(votes []vote.Ballot) vote.Result { return vote.Soft(vote.WithoutAbstentions(votes), 2) }}
)

func TestVerdictNamesSignificantlyBestMember(t *testing.T) {
	for _, c := range []struct {
		name string
		rows map[string]int
		want string
	}{
		{"each knows something else", map[string]int{"rrw": 20, "rwr": 20, "wrr": 20}, "No member has a significantly better accuracy than all others. The ensemble beats every member."},
		{"a few rows", map[string]int{"rrw": 2, "rwr": 2, "wrr": 2}, "No member has a significantly better accuracy than all others."},
		{"red wine, majority", map[string]int{"rrr": 972, "wrw": 100, "rwr": 53, "www": 474}, "ben has the best accuracy. ben alone beats the ensemble."},
		{"red wine, learnt weights", map[string]int{"rrr": 1067, "wrw": 5, "rwr": 6, "www": 521}, "No member has a significantly better accuracy than all others."},
		{"cy was lucky on a few rows", map[string]int{"rrr": 5, "rr-": 90, "rw-": 20, "ww-": 30}, "ana has the best accuracy."},
		{"ana has no votes", map[string]int{"-rr": 50, "-wr": 20}, "cy has the best accuracy."},
		{"the others are silent", map[string]int{"-w-": 100}, "All these rows have the same target value, so the scores say little."},
		{"nobody has votes", map[string]int{"---": 100}, "Nothing was evaluated."},
		{"nothing", nil, "Nothing was evaluated."},
	} {
		m := metrics.New(members, []string{"yes", "no"}, majority)
		for letters, n := range c.rows {
			for range n {
				m.Add("yes", row(letters))
			}
		}
		if got := m.Evaluation().Verdict; got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// TestCountsMatchNaiveComputation keeps all rows, and counts them in the slow and obvious way.
func TestCountsMatchNaiveComputation(t *testing.T) {
	m := metrics.New(members, []string{"yes", "no"}, majority)
	var rows []string
	for r := rand.New(rand.NewPCG(1, 2)); len(rows) < 1000; {
		letters := []byte{"rrw-"[r.IntN(4)], "rw"[r.IntN(2)], "rrrw"[r.IntN(4)]}
		rows = append(rows, string(letters))
		m.Add("yes", row(string(letters)))
	}
	count := func(is func(r, w int, letters string) bool) (n int) {
		for _, letters := range rows {
			if is(strings.Count(letters, "r"), strings.Count(letters, "w"), letters) {
				n++
			}
		}
		return n
	}
	together := count(func(r, w int, _ string) bool { return r >= w }) // the more confident votes win a tie
	unanimous := count(func(r, w int, _ string) bool { return r == 0 || w == 0 })
	nobody := count(func(r, _ int, _ string) bool { return r == 0 })
	e := m.Evaluation()
	last := e.Sure[len(e.Sure)-1]
	got := []int{e.Joint.Correct, e.Joint.Counted, e.Confusion[0][0], e.Confusion[0][1], e.Nobody, last.Rows, int(math.Round(last.Accuracy * float64(last.Rows)))}
	if want := []int{together, 1000, together, 1000 - together, nobody, unanimous, unanimous - nobody}; !slices.Equal(got, want) {
		t.Errorf("together: got %v, want %v", got, want)
	}
	for i, s := range e.Members {
		right := count(func(_, _ int, letters string) bool { return letters[i] == 'r' })
		counted := count(func(_, _ int, letters string) bool { return letters[i] != '-' })
		without := count(func(_, _ int, letters string) bool {
			others := letters[:i] + letters[i+1:]
			r, w := strings.Count(others, "r"), strings.Count(others, "w")
			return r > 0 && r >= w
		})
		if got, want := []int{s.Correct, s.Counted, int(math.Round(*s.Without * 1000))}, []int{right, counted, without}; !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", s.Name, got, want)
		}
	}
}

func TestRareClassRecallIsReported(t *testing.T) {
	m := metrics.New(members, []string{"yes", "no"}, majority)
	for i := range 100 {
		votes := row("www") // no
		if i == 0 {
			votes = row("rrr")
		}
		m.Add(map[bool]string{true: "yes", false: "no"}[i < 4], votes)
	}
	e := m.Evaluation()
	if got := fmt.Sprint(e.Joint.Accuracy, e.Always.Name, e.Always.Accuracy, metrics.Rare(e, 0).Texts()); got != "0.97always no0.96 [yes is rare: the ensemble recalled 1 of its 4 rows, with 0 false positives]" {
		t.Errorf("got %s", got)
	}
}

func TestMemberWithManyAbstentionsIsUnranked(t *testing.T) {
	m := metrics.New(members, []string{"yes", "no"}, soft)
	for i := range 100 {
		m.Add("yes", row([]string{"-ww", "-wr", "rrr", "rrr"}[i%4]))
	}
	var got []string
	for _, s := range m.Evaluation().Ranking() {
		got = append(got, fmt.Sprintf("%d. %s %d of %d", s.Rank, s.Name, s.Correct, s.Counted))
	}
	want := []string{"1. cy 75 of 100", "2. ben 50 of 100", "0. ana 50 of 50"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestRegressionMAEAndVerdict(t *testing.T) {
	first := metrics.Ensembles{Joint: func(votes []vote.Ballot) vote.Result {
		return vote.Result{Number: vote.WithoutAbstentions(votes)[0].Number}
	}}
	m := metrics.New(members[:2], nil, first)
	for x := range 101 {
		m.Add(fmt.Sprint(x), []vote.Ballot{{Number: float64(x + 10)}, {Number: float64(x - 2)}})
	}
	e := m.Evaluation()
	got := fmt.Sprint(e.Joint.Number.Error, e.Mean.Number.Error, *e.Members[0].Number.Without, " ", e.Always.Name, " ", e.Verdict)
	if got != "10 4 2 always 50.0 ben has the best RMSE. ben alone beats the ensemble." {
		t.Errorf("got %s", got)
	}
}

func TestVerdictAdvisesForAnyoneIfMoreAccurate(t *testing.T) {
	own := func(votes []vote.Ballot) vote.Result { return majority.Joint(votes[:1]) }
	for letters, want := range map[string]string{
		"wrr": "No member has a significantly better accuracy than all others. ben alone beats the ensemble. With votes weighted for anyone's rows, the ensemble's accuracy is 100.0% here. For anyone's rows: --for anyone",
		"rww": "ana has the best accuracy.",
	} {
		m := metrics.New(members, []string{"yes", "no"}, metrics.Ensembles{Joint: own, Personal: own, Anyone: majority.Joint})
		for range 200 {
			m.Add("yes", row(letters))
		}
		if e := m.Evaluation(); e.Verdict != want || e.Anyone == nil {
			t.Errorf("got %q and %v, want %q", e.Verdict, e.Anyone, want)
		}
	}
}

func TestRareClassNoteSaysWhichEnsembleItMeans(t *testing.T) {
	e := api.Evaluation{Classes: []string{"yes", "no"}, Joint: api.Score{Counted: 100}, Confusion: [][]int{{2, 8}, {0, 90}}}
	e.ConfusionAnyone = [][]int{{7, 3}, {4, 86}}
	e.Members = []api.Score{{Name: "ana", Counted: 100, Counts: 1}, {Name: "bo", CountsAnyone: new(0.5)}, {Name: "cy"}}
	const want = "yes is rare: the ensemble recalled 2 of its 10 rows, with 0 false positives (scored without bo)"
	if got := metrics.Rare(e, 0).Join(); got != want {
		t.Errorf("got %s", got)
	}
}

func TestRegressionBaselineHasTheLowestRMSE(t *testing.T) {
	first := metrics.Ensembles{Joint: func(votes []vote.Ballot) vote.Result { return vote.Result{Number: votes[0].Number} }}
	m := metrics.New(members[:1], nil, first)
	for _, target := range []string{"1", "1", "1", "9"} {
		m.Add(target, []vote.Ballot{{Number: 2}})
	}
	baseline := m.Evaluation().Always
	if got := fmt.Sprintf("%s: %.3f", baseline.Name, baseline.Number.RMSE); got != "always 3.00: 3.464" {
		t.Errorf("got %s", got)
	}
}
