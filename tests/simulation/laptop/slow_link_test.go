//go:build full

package laptop_test

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// noise returns rows that hardly compress, and the same as a table with a target.
func noise(rows int, seed uint64) (features []api.Features, table string) {
	random := rand.New(rand.NewPCG(seed, 0))
	var text strings.Builder
	for i := range 20 {
		fmt.Fprintf(&text, "x%d,", i)
	}
	text.WriteString("kind\n")
	for range rows {
		row := make(ml.Row, 20)
		for i := range row {
			row[i] = ml.Parse(fmt.Sprintf("%.4f", random.NormFloat64()))
			text.WriteString(row[i].String() + ",")
		}
		fmt.Fprintln(&text, random.IntN(2) == 0)
		features = append(features, api.Features{List: row})
	}
	return features, text.String()
}

// newNoisyTeam starts four members. If isRelayed is set, only the first can be dialled, so it relays for the others.
func newNoisyTeam(t *simulation.T, isRelayed bool, more ...string) (team []*laptop.Laptop) {
	for i, name := range append([]string{"ana", "bo", "cy", "di"}, more...) {
		l := laptop.New(t, name)
		_, table := noise(300, uint64(i))
		flags := []string{filepath.Join(t.TempDir(), "own.csv"), "--model", "linear", "--name", name}
		must.WriteFile(t, flags[0], table)
		if i > 0 {
			flags = append(flags, "--join", membersOf(t, team[0]).JoinLink)
		}
		if i > 0 && isRelayed {
			l.MoveHome()
		}
		mustServe(t, l, flags...)
		team = append(team, l)
	}
	time.Sleep(2 * time.Minute)
	return team
}

func throttleUplink(t *simulation.T, l *laptop.Laptop, team []*laptop.Laptop) {
	var others []*simulation.Host
	for _, other := range team {
		if other != l {
			others = append(others, other.Host)
		}
	}
	t.Throttle(64_000, l.Host, others...)
}

// slowJobs each send much data between bo and the others, and fail the test if some of it is missing.
var slowJobs = map[string]func(t *simulation.T, bo *laptop.Laptop){
	"batch": func(t *simulation.T, bo *laptop.Laptop) {
		rows, _ := noise(2000, 9)
		batch, err := bo.API().Batch(t.Context(), rows, api.Options{})
		if err != nil || batch.Status != "ok" || len(batch.Votes) != 4 {
			t.Errorf("%s %v", batch.Summary, err)
		}
	},
	"evaluate": func(t *simulation.T, bo *laptop.Laptop) {
		_, table := noise(4000, 9)
		scores, err := bo.API().Evaluate(t.Context(), api.TestTable{CSV: table})
		lacksRows := func(s api.Score) bool { return s.Counted != 4000 }
		if err != nil || len(scores.Members) != 4 || slices.ContainsFunc(scores.Members, lacksRows) {
			t.Errorf("%+v %v", scores.Members, err)
		}
	},
	"label": func(t *simulation.T, bo *laptop.Laptop) {
		_, table := noise(1000, 9)
		if _, err := bo.API().AddTable(t.Context(), api.TestTable{CSV: table}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(5 * time.Minute)
		weights, err := bo.API().Weights(t.Context())
		lacksRows := func(m api.MemberWeight) bool { return m.Counted != 1000 }
		if err != nil || len(weights.Members) != 4 || slices.ContainsFunc(weights.Members, lacksRows) {
			t.Errorf("%+v %v", weights.Members, err)
		}
	},
}

const wentOffline = "stopped responding"

func expectNobodyWasOffline(t *simulation.T, team []*laptop.Laptop) {
	t.Helper()
	time.Sleep(time.Minute)
	for _, l := range team {
		if strings.Contains(l.Terminal(), wentOffline) {
			t.Errorf("%s has lost a member:\n%s", l.Name, l.Terminal())
		}
	}
}

func TestSlowLinkLosesNoVote(t *testing.T) {
	networks := []struct {
		name      string
		isRelayed bool
		slow      []int // the members with a slow uplink, as indexes in the team
	}{
		{"own uplink", false, []int{1}},
		{"all uplinks", false, []int{0, 1, 2, 3}},
		{"own uplink to a relay", true, []int{1}},
		{"uplink of a relay", true, []int{0}},
	}
	for _, network := range networks {
		for name, job := range slowJobs {
			simulation.RunCase(t, network.name+", "+name, func(t *simulation.T) {
				team := newNoisyTeam(t, network.isRelayed)
				for _, i := range network.slow {
					throttleUplink(t, team[i], team)
				}
				job(t, team[1])
				expectNobodyWasOffline(t, team)
			})
		}
	}
}

func TestSlowLinkDeliversLentModel(t *testing.T) {
	for name, isRelayed := range map[string]bool{"direct": false, "relayed": true} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			team := newNoisyTeam(t, isRelayed)
			bo, cy := team[1], team[2]
			throttleUplink(t, cy, team)
			mustServe(t, cy, "--name", "cy", "--model", "randforest", "--lend")
			time.Sleep(5 * time.Minute)
			expectNobodyWasOffline(t, team)
			cy.Kill()
			time.Sleep(time.Minute)
			rows, _ := noise(2, 9)
			batch, err := bo.API().Batch(t.Context(), rows, api.Options{})
			isLent := func(v api.BatchVote) bool { return v.Name == "cy" && v.Outcome == api.OK }
			if err != nil || !slices.ContainsFunc(batch.Votes, isLent) {
				t.Errorf("%s %v", batch.Summary, err)
			}
		})
	}
}

func TestFrozenMemberIsNoticedWhileOthersAreBusy(t *testing.T) {
	for name, isRelayed := range map[string]bool{"direct": false, "relayed": true} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			team := newNoisyTeam(t, isRelayed)
			bo, cy := team[1], team[2]
			rows, _ := noise(20, 9)
			ask := func() {
				if _, err := bo.API().Batch(t.Context(), rows, api.Options{}); err != nil {
					t.Fatal(err)
				}
				time.Sleep(250 * time.Millisecond)
			}
			ask()
			for _, l := range team {
				t.Cut(cy.Host, l.Host)
			}
			frozen := time.Now()
			for !strings.Contains(bo.Terminal(), "cy "+wentOffline) {
				if time.Since(frozen) > 30*time.Second { // memberlist probes in random order, so the usual 15 s vary
					t.Fatal("cy is still online")
				}
				ask()
			}
			t.Log("noticed after", time.Since(frozen))
		})
	}
}
