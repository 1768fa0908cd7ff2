package measure_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/node/exam/measure"
	"caucus/node/weigh/vote"
)

var members = []string{"ana", "ben", "cy"}

// row has a letter for each member: is it right (r) or wrong (w), does it abstain (-), or was it
// trained on this row (t)? The right answer is yes.
func row(letters string) []vote.Ballot {
	votes := make([]vote.Ballot, len(letters))
	for i, letter := range letters {
		v := &votes[i]
		if v.Trained = letter == 't'; letter == '-' {
			v.Abstain = "it does not know"
		}
		v.Probabilities = []float64{0.9, 0.1}
		if letter == 'w' {
			v.Label, v.Probabilities = 1, []float64{0.7, 0.3}
		}
	}
	return votes
}

func majority(ballots []vote.Ballot) vote.Result { return vote.Majority(ballots, 2) }

func soft(ballots []vote.Ballot) vote.Result { return vote.Pool(ballots, 2) }

func TestVerdict(t *testing.T) {
	for _, c := range []struct {
		name string
		rows map[string]int
		want string
	}{
		{"each knows something else", map[string]int{"rrw": 20, "rwr": 20, "wrr": 20}, "Together, the models are right more often than the best of them, ana."},
		{"a few rows", map[string]int{"rrw": 2, "rwr": 2, "wrr": 2}, "The best member is ana, and these rows cannot tell whether the team beats it."},
		{"red wine, majority", map[string]int{"rrr": 972, "wrw": 100, "rwr": 53, "www": 474}, `ben alone is right more often than all models together. If its vote counts too little, "caucus label" helps.`},
		{"red wine, learnt weights", map[string]int{"rrr": 1067, "wrw": 5, "rwr": 6, "www": 521}, "Together, the models are about as good as the best of them, ana."},
		{"cy was lucky on a few rows", map[string]int{"rrr": 5, "rr-": 90, "ww-": 30}, "Together, the models are about as good as the best of them, ana."},
		{"the others are silent", map[string]int{"-w-": 100}, "Only ben gave answers, so there is nothing to compare."},
		{"all know the file", map[string]int{"ttt": 100}, "Nothing was measured. Take rows that no model has learnt from, with values that the models know."},
		{"nothing", nil, "Nothing was measured. Take rows that no model has learnt from, with values that the models know."},
	} {
		m := measure.New(members, []string{"yes", "no"}, majority)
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

// TestCounts keeps all rows, and counts them in the slow and obvious way.
func TestCounts(t *testing.T) {
	m := measure.New(members, []string{"yes", "no"}, majority)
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
	together := count(func(r, w int, _ string) bool { return r >= w }) // of a tie, the surer ones win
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

func TestRareLabel(t *testing.T) {
	m := measure.New(members, []string{"yes", "no"}, majority)
	for i := range 100 {
		votes := row("www") // no
		if i == 0 {
			votes = row("rrr")
		}
		m.Add(map[bool]string{true: "yes", false: "no"}[i < 4], votes)
	}
	e := m.Evaluation()
	if got := fmt.Sprint(e.Joint.Accuracy, e.Always.Name, e.Always.Accuracy, e.Notes); got != "0.97always no0.96 [yes is rare: 1 of 4 such rows were found]" {
		t.Errorf("got %s", got)
	}
}

func TestRowsOfTheTraining(t *testing.T) {
	for _, c := range []struct {
		known int // of 100 rows, by ana
		want  string
	}{
		{0, "ana 95 of 100 (0.89 to 0.98), trained on 0 []"},
		{50, "ana 95 of 100 (0.89 to 0.98), trained on 50 [some rows are equal to rows of the training data, so the models may be worse than they look: ana 50]"},
		{60, "ana 35 of 40 (0.74 to 0.95), trained on 60 [rows that a model was trained on don't count: ana 60]"},
	} {
		m := measure.New(members, []string{"yes", "no"}, soft)
		for i := range 100 {
			votes := row("rrr")
			if i >= 95 {
				votes = row("wrr")
			}
			votes[0].Trained = i < c.known
			m.Add("yes", votes)
		}
		e := m.Evaluation()
		ana := e.Members[0]
		got := fmt.Sprintf("%s %d of %d (%.2f to %.2f), trained on %d %v", ana.Name, ana.Correct, ana.Counted, ana.Low, ana.High, ana.Trained, e.Notes)
		if got != c.want {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
}
