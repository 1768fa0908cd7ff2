//go:build full || bench

package laptop_test

import (
	"fmt"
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

// newTeam starts a node with the flowers for each name, and lets them meet.
func newTeam(t *simulation.T, names ...string) (team []*laptop.Laptop) {
	for _, name := range names {
		team = append(team, join(t, name, team))
	}
	time.Sleep(10 * time.Second)
	return team
}

// join starts a node that joins the first of team, if there is one.
func join(t *simulation.T, name string, team []*laptop.Laptop, flags ...string) *laptop.Laptop {
	t.Helper()
	if flags = append(flags, "--name", name); len(team) > 0 {
		flags = append(flags, "--join", membersOf(t, team[0]).JoinLink)
	}
	l := laptop.New(t, name)
	mustServe(t, l, flags...)
	return l
}

func mustServe(t *simulation.T, l *laptop.Laptop, flags ...string) {
	t.Helper()
	must.NoError(t, l.Serve(flags...))
}

func membersOf(t *simulation.T, l *laptop.Laptop) api.Members {
	t.Helper()
	team, err := l.API().Members(t.Context())
	must.NoError(t, err)
	return team
}

const plantedValue = "5.123456"

var setosa = api.Features{List: ml.Row{ml.Parse(plantedValue), ml.Number(3.5), ml.Number(1.4), ml.Number(0.2)}}

func askAt(t *simulation.T, l *laptop.Laptop, o api.Options) api.Consensus {
	t.Helper()
	o.Wait = "all"
	answer, err := l.API().Consensus(t.Context(), setosa, o)
	must.NoError(t, err)
	return answer
}

func roundsAt(t *simulation.T, l *laptop.Laptop) []api.Round {
	t.Helper()
	rounds, err := l.API().Rounds(t.Context())
	must.NoError(t, err)
	slices.Reverse(rounds)
	return rounds
}

// expectRounds checks the IDs of a node's rounds, the oldest first.
func expectRounds(t *simulation.T, l *laptop.Laptop, want ...string) {
	t.Helper()
	var got []string
	for _, r := range roundsAt(t, l) {
		got = append(got, r.ID)
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s has the rounds %v, want %v", l.Name, got, want)
	}
}

func TestOfflineMemberGetsRoundAfterRequesterStops(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "bo", "cy")
		ana, bo, cy := team[0], team[1], team[2]
		cy.Stop()
		asked := askAt(t, ana, api.Options{})
		ana.Stop()
		bo.Stop()
		time.Sleep(time.Hour)
		mustServe(t, bo)
		mustServe(t, cy)
		time.Sleep(5 * time.Second)
		want := fmt.Sprint([]api.Round{{
			ID: asked.Round, Asked: "ana", Label: "setosa", Status: asked.Status, Summary: asked.Summary,
			Votes: map[string]string{"ana": "setosa", "bo": "setosa"},
		}})
		got := roundsAt(t, cy)
		if len(got) == 1 && time.Since(got[0].Time).Round(time.Hour) == time.Hour {
			got[0].Time = time.Time{}
		}
		if fmt.Sprint(got) != want {
			t.Errorf("cy has %v, want %v, from an hour ago", got, want)
		}
	})
}

func TestGossipSpreadsRoundAfterRequesterCrashes(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "bo", "cy", "di", "ed", "flo", "gil", "hal")
		id := askAt(t, team[0], api.Options{}).Round
		time.Sleep(time.Millisecond)
		team[0].Kill()
		time.Sleep(3 * time.Second)
		lacking := slices.DeleteFunc(slices.Clone(team[1:]), func(l *laptop.Laptop) bool { return len(roundsAt(t, l)) > 0 })
		if len(lacking) >= 4 {
			t.Error("before the first repair, only the three that were told directly have the round")
		}
		time.Sleep(time.Minute)
		for _, l := range team[1:] {
			expectRounds(t, l, id)
		}
		if _, metrics, _ := team[1].Send("GET /metrics", nil); !strings.Contains(metrics, `caucus_gossip_records_total{result="accepted"} 1`) {
			t.Error(metrics)
		}
	})
}

func TestABatchOfOneRowIsNotGossiped(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "bo")
		for path, body := range map[string]string{
			"/consensus":       `{"instances": [[5.1, 3.5, 1.4, 0.2]]}`,
			"/consensus/table": `{"csv": "sepal_length,sepal_width,petal_length,petal_width\n5.1,3.5,1.4,0.2\n"}`,
		} {
			if _, reply, err := team[0].Send("POST "+path, strings.NewReader(body)); err != nil || !strings.Contains(reply, "setosa") {
				t.Fatal(path, reply, err)
			}
		}
		time.Sleep(time.Minute)
		expectRounds(t, team[1])
	})
}

func TestRoundsReachOnlyMembersAtTimeOfRequest(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "bo", "cy")
		ana, bo, cy := team[0], team[1], team[2]
		private := askAt(t, ana, api.Options{Here: true}).Round
		askAt(t, ana, api.Options{Unlisted: true})
		ofThree := askAt(t, ana, api.Options{}).Round
		time.Sleep(10 * time.Second)
		if _, err := ana.API().Remove(t.Context(), "cy"); err != nil {
			t.Fatal(err)
		}
		ofTwo := askAt(t, ana, api.Options{}).Round
		di := join(t, "di", team)
		mustServe(t, cy, "--join", membersOf(t, ana).JoinLink) // invited again
		time.Sleep(10 * time.Second)
		ofFour := askAt(t, bo, api.Options{}).Round
		time.Sleep(15 * time.Minute) // includes memberlist's push/pull

		expectRounds(t, ana, private, ofThree, ofTwo, ofFour)
		expectRounds(t, bo, ofThree, ofTwo, ofFour)
		expectRounds(t, cy, ofThree, ofFour)
		expectRounds(t, di, ofFour)
	})
}

func TestNodeWithHereFlagReceivesButDoesNotRelayRounds(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "cy")
		ana, cy, lab := team[0], team[1], join(t, "lab", team, "--here")
		time.Sleep(10 * time.Second)
		cy.Stop()
		id := askAt(t, ana, api.Options{}).Round
		ana.Stop()
		mustServe(t, cy)
		time.Sleep(time.Minute)
		expectRounds(t, lab, id)
		expectRounds(t, cy)
	})
}

func TestRoundSharingIsRateLimited(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "bo")
		var ids []string
		for range 15 {
			ids = append(ids, askAt(t, team[0], api.Options{}).Round)
		}
		time.Sleep(time.Second)
		last := askAt(t, team[0], api.Options{}).Round
		time.Sleep(2 * time.Second)
		expectRounds(t, team[0], append(ids, last)...)
		expectRounds(t, team[1], append(ids[:10], last)...)

		for range 250 {
			askAt(t, team[1], api.Options{Here: true})
		}
		if rounds := roundsAt(t, team[1]); len(rounds) != 11+200 {
			t.Errorf("%d rounds are listed; unshared ones must not evict the team's", len(rounds))
		}
	})
}
