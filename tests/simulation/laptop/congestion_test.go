//go:build full

package laptop_test

import (
	"strings"
	"testing"
	"time"

	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// congest gives a member a slow link with a queue that other traffic keeps full.
func congest(t *simulation.T, l *laptop.Laptop, team []*laptop.Laptop) {
	throttleUplink(t, l, team)
	for _, other := range team {
		if other != l {
			t.Delay(l.Host, other.Host, 2*time.Second)
		}
	}
}

// The simulated network loses no packets. A cut stands for a connection that backs off after losses in a full queue.
func TestStarvedConnectionLosesNoVote(t *testing.T) {
	cases := []struct {
		name               string
		isRelayed          bool
		congested, starved int // indexes in the team; the member at index 1 sends the request
		after              time.Duration
	}{
		{"voter behind a relay", true, 0, 2, 10 * time.Second},
		{"voter behind a relay, before any notice", true, 0, 2, 0},
		{"requesting node behind a relay", true, 0, 1, 10 * time.Second},
		{"direct voter", false, 1, 2, 10 * time.Second},
		{"direct voter, before any notice", false, 1, 2, 0},
	}
	for _, c := range cases {
		simulation.RunCase(t, c.name, func(t *simulation.T) {
			team := newNoisyTeam(t, c.isRelayed)
			congested, starved := team[c.congested], team[c.starved]
			congest(t, congested, team)
			time.AfterFunc(c.after, func() { t.Cut(congested.Host, starved.Host) })
			time.AfterFunc(c.after+time.Minute, func() { t.Mend(congested.Host, starved.Host) })
			rows, _ := noise(500, 9)
			batch, err := team[1].API().Batch(t.Context(), rows, api.Options{Patient: true}) // as for a file
			if err != nil || batch.Status != "ok" || len(batch.Votes) != 4 {
				t.Errorf("%s %v", batch.Summary, err)
			}
			if c.after == 0 { // those who know of no congestion may report the starved member
				team = team[1:2]
			}
			expectNobodyWasOffline(t, team)
		})
	}
}

// keepRequesting requests batches until the test ends. It returns once they have filled the link.
func keepRequesting(t *simulation.T, l *laptop.Laptop) {
	rows, _ := noise(500, 9)
	go func() {
		for t.Context().Err() == nil {
			_, _ = l.API().Batch(t.Context(), rows, api.Options{}) // only the traffic matters
			time.Sleep(time.Second)
		}
	}()
	time.Sleep(20 * time.Second)
}

// expectFreezeIsNoticed is expectCutIsNoticed while bo keeps requesting batches.
func expectFreezeIsNoticed(t *simulation.T, team []*laptop.Laptop, frozen *laptop.Laptop, limit time.Duration) {
	keepRequesting(t, team[1])
	expectCutIsNoticed(t, team, frozen, limit)
}

// expectCutIsNoticed cuts a member off, and waits until bo reports it.
func expectCutIsNoticed(t *simulation.T, team []*laptop.Laptop, frozen *laptop.Laptop, limit time.Duration) {
	bo := team[1]
	for _, l := range team {
		t.Cut(frozen.Host, l.Host)
	}
	start := time.Now()
	for !strings.Contains(bo.Terminal(), frozen.Name+" "+wentOffline) {
		if time.Since(start) > limit {
			t.Fatalf("%s is still online", frozen.Name)
		}
		time.Sleep(time.Second)
	}
	t.Log("noticed after", time.Since(start))
}

func TestFrozenMemberIsNoticedWhileAnotherLinkIsCongested(t *testing.T) {
	for name, isRelayed := range map[string]bool{"direct": false, "relayed": true} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			team := newNoisyTeam(t, isRelayed)
			congest(t, team[3], team)
			expectFreezeIsNoticed(t, team, team[2], 30*time.Second)
		})
	}
}

func TestFrozenMemberIsNoticedWhileHalfOfTheOthersAreCongested(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newNoisyTeam(t, false, "ed")
		congest(t, team[3], team)
		congest(t, team[4], team)
		expectFreezeIsNoticed(t, team, team[2], 30*time.Second)
	})
}

func TestFrozenMemberIsNoticedOnceCongestionHasEnded(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newNoisyTeam(t, false)
		bo, cy := team[1], team[2]
		congest(t, bo, team)
		rows, _ := noise(500, 9)
		if _, err := bo.API().Batch(t.Context(), rows, api.Options{Patient: true}); err != nil {
			t.Fatal(err)
		}
		for _, l := range team {
			t.Delay(bo.Host, l.Host, 0)
		}
		time.Sleep(10 * time.Second)
		expectCutIsNoticed(t, team, cy, 30*time.Second)
	})
}

func TestNobodyWaitsForAMemberThatStopsOnACongestedLink(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newNoisyTeam(t, false)
		bo, cy := team[1], team[2]
		congest(t, bo, team)
		keepRequesting(t, bo)
		time.AfterFunc(time.Second, cy.Stop)
		start := time.Now()
		rows, _ := noise(500, 9)
		batch, err := bo.API().Batch(t.Context(), rows, api.Options{Patient: true})
		if took := time.Since(start); err != nil || batch.Results[0].Counted != 3 || took > time.Minute {
			t.Errorf("after %v: %s %v", took, batch.Summary, err)
		}
	})
}

func TestBatchAsksAgainIfAMemberIsBackWithTheSameModel(t *testing.T) {
	for model, votes := range map[string]int{"linear": 4, "bayes": 3} {
		simulation.RunCase(t, model, func(t *simulation.T) {
			team := newNoisyTeam(t, true)
			bo, cy := team[1], team[2]
			congest(t, team[0], team)
			time.AfterFunc(15*time.Second, func() {
				cy.Stop()
				time.Sleep(10 * time.Second)
				if err := cy.Serve("--name", "cy", "--model", model); err != nil {
					t.Error(err)
				}
			})
			rows, _ := noise(3000, 9)
			batch, err := bo.API().Batch(t.Context(), rows, api.Options{Patient: true})
			if err != nil || batch.Results[0].Counted != votes {
				t.Errorf("%s %v", batch.Summary, err)
			}
		})
	}
}

// The limit is below the three minutes after which the simulated connection times out by itself.
func TestFrozenMemberIsNoticedOnACongestedLink(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newNoisyTeam(t, true)
		congest(t, team[0], team)
		expectFreezeIsNoticed(t, team, team[2], 150*time.Second)
	})
}
