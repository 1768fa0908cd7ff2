//go:build full || bench

package laptop_test

import (
	"errors"
	"testing"
	"time"

	"caucus/cluster"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

func TestMembersAreEqualOnceTheAdministratorHasLeft(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newClass(t, "bo", "cy", "di", "flo")
		ana, bo, cy, flo := team[0], team[1], team[2], team[4]
		cy.Stop()
		flo.Stop()
		other := membersOf(t, join(t, "other", nil)).JoinLink
		if err := ana.Serve("--join", other); !errors.Is(err, cluster.ErrAdminStays) {
			t.Errorf("she can go without telling her team: %v", err)
		}
		mustServe(t, ana)
		time.Sleep(10 * time.Second)
		if _, err := ana.API().Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		mustRemove(t, bo, "di")
		expectText(t, bo.Terminal(), "the administrator has left")
		mustServe(t, cy, "--join", membersOf(t, bo).JoinLink)
		mustServe(t, flo, "--join", membersOf(t, cy).JoinLink) // cy has only just heard of it
		expectAdmin(t, "", ana, bo, cy, flo, join(t, "ed", team[1:]))
		time.Sleep(time.Minute)
		for _, l := range []*laptop.Laptop{cy, flo} {
			if team := membersOf(t, l); team.AdminNotes != nil || namesAt(t, l) != "bo cy ed flo" {
				t.Errorf("%s was away, and has %+v", l.Name, team)
			}
		}
	})
}

func TestAResignationCountsInOneTeamOnly(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newClass(t, "bo")
		ana, bo := team[0], team[1]
		if _, err := ana.API().Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		mustServe(t, ana, "--name", "ana", "--admin")
		mustServe(t, bo, "--join", membersOf(t, ana).JoinLink)
		time.Sleep(time.Minute)
		expectAdmin(t, "ana", ana, bo)
	})
}

func TestPinnedAdminDoesNotCarryOverToAnotherTeam(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newClass(t, "bo")
		ana, bo := team[0], team[1]
		if _, err := ana.API().Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		mustServe(t, bo, "--join", membersOf(t, ana).JoinLink)
		tom := join(t, "tom", team[:1])
		join(t, "eve", team[:1])
		time.Sleep(10 * time.Second)
		bo.Stop()
		mustRemove(t, tom, "eve")
		mustServe(t, bo, "--join", membersOf(t, tom).JoinLink)
		time.Sleep(time.Minute)
		if got := membersOf(t, bo); got.AdminNotes != nil || namesAt(t, bo) != "ana bo tom" {
			t.Errorf("bo has %+v", got)
		}
	})
}

func TestARefusedRemovalLocksNobodyOutAfterTheAdministratorHasLeft(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newClass(t, "bo", "cy", "eve", "di")
		ana, bo, eve, di := team[0], team[1], team[3], team[4]
		disownAdmin(t, eve)
		mustRemove(t, eve, "cy")
		if _, err := ana.API().Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		got := membersOf(t, bo)
		if got.JoinProblem != "" {
			t.Error(got.JoinProblem)
		}
		expectText(t, got.AdminNotes, "eve dropped out")

		bo.Stop()
		mustRemove(t, di, "cy") // this one counts
		mustServe(t, bo)
		time.Sleep(time.Minute)
		expectText(t, membersOf(t, bo).JoinProblem, "Ask di for it")
	})
}

func TestAMemberLearnsOfAResignationThatItsInviterHasMissed(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newClass(t, "bo", "cy", "di")
		ana, bo, di := team[0], team[1], team[3]
		di.Stop()
		if _, err := ana.API().Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		mustRemove(t, bo, "cy")
		tom := join(t, "tom", team[1:2])
		join(t, "zoe", team[1:2])
		bo.Stop()
		mustServe(t, di, "--join", membersOf(t, tom).JoinLink)
		time.Sleep(time.Minute)
		mustRemove(t, tom, "zoe")
		expectText(t, membersOf(t, di).Removals, "tom removed zoe")
		mustServe(t, bo, "--join", membersOf(t, tom).JoinLink)
		time.Sleep(time.Minute)
		if got := membersOf(t, di); got.AdminNotes != nil || namesAt(t, di) != "bo di tom" {
			t.Errorf("di has %+v", got)
		}
	})
}

func TestOfflineMemberLearnsThatAdminHasLeft(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newClass(t, "bo", "cy")
		ana, cy := team[0], team[2]
		cy.Stop()
		if _, err := ana.API().Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		mustServe(t, cy)
		time.Sleep(time.Minute)
		if got := namesAt(t, cy); got != "bo cy" {
			t.Errorf("cy knows %s", got)
		}
	})
}
