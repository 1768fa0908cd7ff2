//go:build full || bench

package laptop_test

import (
	"slices"
	"testing"
	"time"

	"caucus/node/api"
	"caucus/tests/simulation"
)

func TestARetiredReplicaIsNotMissed(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		s := newService(t)
		s.publish(s.add(4)...)
		s.start(s.replicas...)
		time.Sleep(time.Minute)
		first, last := s.replicas[0], s.replicas[3]
		token := tokenOf(t, first)
		if _, err := first.API().Retire(t.Context(), "n3-knn"); err == nil {
			t.Error("an online member was retired")
		}
		last.Stop()
		s.publish(s.replicas[:3]...)
		time.Sleep(time.Second)
		if reply, err := first.API().Retire(t.Context(), "n3-knn"); err != nil || reply.Unconfirmed != nil {
			t.Fatal(reply, err)
		}
		for range 2 {
			time.Sleep(time.Second)
			for _, l := range s.replicas[:3] {
				if answer := askAt(t, l, api.Options{}); !answer.Clear || tokenOf(t, l) != token {
					t.Errorf("%s: %+v", l.Name, answer)
				}
			}
			time.Sleep(time.Hour)
		}
		s.start(last)
		time.Sleep(15 * time.Second)
		expectVotes(t, 4, s.replicas...)
	})
}

func TestRetiringExpectsNoConfirmationFromAStoppedMember(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "bo", "cy")
		team[1].Stop()
		team[2].Stop()
		time.Sleep(time.Minute)
		if reply, err := team[0].API().Retire(t.Context(), "cy"); err != nil || reply.Unconfirmed != nil {
			t.Fatal(reply.Unconfirmed, err)
		}
		mustServe(t, team[1])
		time.Sleep(time.Minute)
		if got := namesAt(t, team[1]); got != "ana bo" {
			t.Errorf("after its return, bo knows %s", got)
		}
	})
}

func TestALenderIsNotRetired(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "bo")
		cy := join(t, "cy", team, "--lend", "--model", "linear")
		time.Sleep(time.Minute)
		cy.Stop()
		time.Sleep(time.Minute)
		_, err := team[0].API().Retire(t.Context(), "cy")
		expectText(t, err, "its lent model votes")
		time.Sleep(time.Minute)
		expectVotes(t, 3, team...)
	})
}

func TestUnderAnAdministratorAMemberRetiresOnlyForItself(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newClass(t, "bo", "cy", "di")
		team[3].Stop()
		time.Sleep(time.Minute)
		reply, err := team[1].API().Retire(t.Context(), "di")
		if err != nil || !slices.Equal(reply.Unconfirmed, []string{"ana", "cy"}) {
			t.Fatal(reply, err)
		}
		time.Sleep(time.Minute)
		for i, want := range []string{"ana bo cy di", "ana bo cy", "ana bo cy di"} {
			if got := namesAt(t, team[i]); got != want {
				t.Errorf("%s knows %s, want %s", team[i].Name, got, want)
			}
		}
	})
}
