//go:build full || bench

package laptop_test

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// newClass starts a team whose administrator is ana. Each further member joins through the one before.
func newClass(t *simulation.T, names ...string) []*laptop.Laptop {
	team := []*laptop.Laptop{join(t, "ana", nil, "--admin")}
	for i, name := range names {
		team = append(team, join(t, name, team[i:]))
	}
	time.Sleep(10 * time.Second)
	return team
}

func expectAdmin(t *simulation.T, want string, nodes ...*laptop.Laptop) {
	t.Helper()
	for _, l := range nodes {
		got := ""
		if admin := membersOf(t, l).Admin; admin != nil {
			got = admin.Name
		}
		if got != want {
			t.Errorf("%s has pinned %q, want %q", l.Name, got, want)
		}
	}
}

func mustRemove(t *simulation.T, l *laptop.Laptop, name string) {
	t.Helper()
	if _, err := l.API().Remove(t.Context(), name); err != nil {
		t.Fatal(err)
	}
	time.Sleep(time.Minute)
}

// disownAdmin restarts a node that takes its administrator for resigned, as a member who cheats might.
func disownAdmin(t *simulation.T, l *laptop.Laptop) {
	token, _ := identity.ParseToken(tokenOf(t, l))
	text, _ := json.Marshal(map[string]any{"id": membersOf(t, l).Admin.ID, "resigned_at": token.Digest([]byte("team"))})
	l.Stop()
	must.WriteFile(t, filepath.Join(l.Home, "nodes", l.Name, "admin.json"), text)
	mustServe(t, l, "--name", l.Name)
	time.Sleep(10 * time.Second)
}

func expectText(t *simulation.T, text any, want ...string) {
	t.Helper()
	for _, part := range want {
		if !strings.Contains(fmt.Sprint(text), part) {
			t.Errorf("%q is missing in:\n%v", part, text)
		}
	}
}

func TestNobodyRemovesOrRetiresTheAdministrator(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newClass(t, "bo", "cy", "di")
		ana, bo, cy, di := team[0], team[1], team[2], team[3]
		ana.Kill()
		bo.Kill()
		mustServe(t, bo)
		expectAdmin(t, "ana", bo, cy, di)
		expectText(t, cy.Terminal(), "ana is the team's administrator (key ")
		for _, action := range []string{"remove", "retire"} {
			if status := statusWith(bo, bo.Password, "POST /members/ana/"+action); status != http.StatusForbidden {
				t.Errorf("bo can %s ana: status %d", action, status)
			}
		}
		mustServe(t, ana)
		time.Sleep(10 * time.Second)
		mustRemove(t, ana, "di")
		expectVotes(t, 3, ana, bo, cy)
		expectAdmin(t, "ana", ana, bo, cy, join(t, "ed", team[2:]))
	})
}

func TestARemovalIsShownWithBothNames(t *testing.T) {
	for name, flags := range map[string][]string{"among equals": nil, "under an administrator": {"--admin"}} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			team := []*laptop.Laptop{join(t, "ana", nil, flags...)}
			ana, bo, cy, away := team[0], join(t, "bo", team), join(t, "cy", team), join(t, "di", team)
			time.Sleep(10 * time.Second)
			away.Stop()
			mustRemove(t, ana, "cy")
			mustServe(t, away, "--join", membersOf(t, bo).JoinLink)
			for _, l := range []*laptop.Laptop{ana, bo, cy, away} {
				expectText(t, membersOf(t, l).Removals, "ana removed cy")
			}
			expectText(t, bo.Terminal(), "ana removed cy.")
			expectText(t, cy.Terminal(), "NOT joined: ana has removed this node")
			if got := namesAt(t, away); got != "ana bo di" {
				t.Errorf("the member that was away knows %s", got)
			}
		})
	}
}

func TestRemovalByNonAdminLocksOutOnlyTheRemover(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newClass(t, "bo", "cy", "eve")
		ana, bo, cy, eve := team[0], team[1], team[2], team[3]
		disownAdmin(t, eve)
		mustRemove(t, eve, "ana")
		expectVotes(t, 3, ana, bo, cy)
		expectText(t, bo.Terminal(), "eve tried to remove ana, but is not the administrator")
		for _, l := range team[:3] {
			if problem := membersOf(t, l).JoinProblem; problem != "" {
				t.Errorf("%s: %s", l.Name, problem)
			}
		}
		expectText(t, membersOf(t, ana).AdminNotes, "eve dropped out")
		ana.Stop()
		cy.Stop()
		time.Sleep(time.Minute)
		if problem := membersOf(t, bo).JoinProblem; problem != "" {
			t.Errorf("bo, alone with eve: %s", problem)
		}
		mustServe(t, ana)

		mustServe(t, cy, "--join", membersOf(t, eve).JoinLink) // her member list has ana as removed
		time.Sleep(time.Minute)
		expectText(t, namesAt(t, cy), "ana")
		expectText(t, membersOf(t, cy).AdminNotes, "the administrator ana has not made this node's join link")
		mustRemove(t, cy, "ana")
		expectText(t, membersOf(t, cy).AdminNotes, "the administrator ana has not made this node's join link")
		mustServe(t, cy, "--join", membersOf(t, ana).JoinLink)
		expectAdmin(t, "ana", cy)
		time.Sleep(time.Minute)
		expectVotes(t, 3, ana, bo, cy)
	})
}

func TestAMemberThatMissedARemovalIsToldSoWhileTheAdministratorIsOffline(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newClass(t, "bo", "cy", "di")
		ana, cy := team[0], team[2]
		cy.Stop()
		mustRemove(t, ana, "di") // who keeps running, with the same token as cy
		ana.Stop()
		mustServe(t, cy)
		time.Sleep(time.Minute)
		got := membersOf(t, cy)
		expectText(t, got.JoinProblem, "your team has a new join link", "Ask ana")
		if got.AdminNotes != nil {
			t.Errorf("cy is advised: %q", got.AdminNotes)
		}
	})
}

func TestRejectedRemovalPromptsNobodyToRejoin(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newClass(t, "bo", "eve")
		ana, bo, eve := team[0], team[1], team[2]
		ana.Stop()
		bo.Stop()
		disownAdmin(t, eve)
		mustRemove(t, eve, "ana")
		mustServe(t, bo)
		time.Sleep(time.Minute)
		expectText(t, membersOf(t, bo).Removals, "eve tried to remove ana")
		if problem := membersOf(t, bo).JoinProblem; problem != "" {
			t.Error(problem)
		}
		mustServe(t, ana)
		time.Sleep(time.Minute)
		if problem := membersOf(t, bo).JoinProblem; problem != "" {
			t.Error(problem)
		}
	})
}

func TestNobodyCanBecomeAdminOfExistingTeam(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "bo", "eve")
		eve := team[2]
		if _, err := laptop.Call[api.Setup](eve, "PATCH /settings", api.Settings{Admin: new(true)}); err == nil {
			t.Error("the web UI makes a member the administrator")
		}
		if err := eve.Serve("--name", "eve", "--admin"); !errors.Is(err, cluster.ErrNotFounder) {
			t.Errorf("a member: %v", err)
		}
		err := laptop.New(t, "di").Serve("--admin", "--join", membersOf(t, team[0]).JoinLink)
		if !errors.Is(err, cluster.ErrNotFounder) {
			t.Errorf("a newcomer: %v", err)
		}
	})
}

func TestATeacherBecomesTheAdministratorInTheWebUI(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := join(t, "ana", nil)
		for _, to := range []api.Settings{{Admin: new(true)}, {Model: new("tree")}} {
			if _, err := laptop.Call[api.Setup](ana, "PATCH /settings", to); err != nil {
				t.Fatal(err)
			}
		}
		expectAdmin(t, "ana", ana, join(t, "bo", []*laptop.Laptop{ana}))
	})
}

func TestATeamRecoversFromALostKeyByFoundingANewOne(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newClass(t, "bo", "cy")
		team[0].Kill()
		again := join(t, "ana-again", nil, "--admin")
		for _, l := range team[1:] {
			mustServe(t, l, "--join", membersOf(t, again).JoinLink)
		}
		time.Sleep(time.Minute)
		expectAdmin(t, "ana-again", team[1:]...)
		if got := namesAt(t, team[1]); got != "ana-again bo cy" {
			t.Errorf("bo knows %s", got)
		}
	})
}

func TestRetiringAllOthersFoundsAnotherTeam(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "eve")
		ana, eve := team[0], team[1]
		ana.Stop()
		time.Sleep(time.Second)
		if _, err := eve.API().Retire(t.Context(), "ana"); err != nil {
			t.Fatal(err)
		}
		mustServe(t, eve, "--name", "eve", "--admin")
		mustServe(t, ana)
		time.Sleep(time.Minute)
		expectAdmin(t, "", ana)
		expectVotes(t, 1, ana, eve)
	})
}

func TestReplicasPinTheAdministratorWhomeverTheyMeetFirst(t *testing.T) {
	for name, removals := range map[string]int{"with the first token": 0, "after a removal": 1} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana, s := newClass(t, []string{"bo"}[:removals]...)[0], newService(t)
			for range removals {
				mustRemove(t, ana, "bo")
			}
			must.WriteFile(t, s.flags[3], tokenOf(t, ana))
			s.publish(s.add(2)...)
			s.start(s.replicas...)
			time.Sleep(time.Hour)
			s.publish(append(s.replicas, ana)...)
			time.Sleep(6 * time.Minute)
			expectAdmin(t, "ana", s.replicas...)
			for _, l := range append(s.replicas, ana) {
				if notes := membersOf(t, l).AdminNotes; notes != nil {
					t.Errorf("%s: %q", l.Name, notes)
				}
			}
		})
	}
}

func TestAnAdministratorReturnsFromABackup(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newClass(t, "bo", "cy", "di")
		ana, bo := team[0], team[1]
		folder, backup := filepath.Join(ana.Home, "nodes"), t.TempDir()
		must.NoError(t, os.CopyFS(backup, os.DirFS(folder)))
		mustRemove(t, ana, "di")
		team[3].Stop()
		ana.Stop()
		must.NoError(t, os.RemoveAll(folder), os.CopyFS(folder, os.DirFS(backup)))
		mustServe(t, ana, "--name", "ana")
		time.Sleep(time.Minute)
		mustRemove(t, ana, "cy")
		expectAdmin(t, "ana", ana, bo)
		if got := namesAt(t, bo); got != "ana bo" {
			t.Errorf("bo knows %s", got)
		}
	})
}

func TestPinnedAdminSurvivesCrashDuringRemoval(t *testing.T) {
	for write := 1; write <= 6; write++ {
		for _, crashing := range []int{0, 1} {
			simulation.RunCase(t, fmt.Sprintf("node %d at write %d", crashing, write), func(t *simulation.T) {
				team := newClass(t, "bo", "cy")
				time.Sleep(time.Minute)
				l := team[crashing]
				l.CrashAtWrite(write)
				_, _ = team[0].API().Remove(t.Context(), "cy")
				time.Sleep(time.Minute)
				l.CrashAtWrite(0)
				for _, other := range team {
					other.Kill()
				}
				mustServe(t, l)
				expectAdmin(t, "ana", l)
			})
		}
	}
}

func TestUndeliveredAdminResignationArrivesOnRejoin(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newClass(t, "bo")
		ana, bo := team[0], team[1]
		bo.Stop()
		time.Sleep(time.Second) // until ana has noticed
		alone, err := ana.API().Leave(t.Context())
		must.NoError(t, err)
		expectText(t, alone.LeaveNote, "they still take this node for their administrator")
		mustServe(t, bo)
		mustServe(t, ana, "--join", membersOf(t, bo).JoinLink)
		time.Sleep(time.Second)
		expectAdmin(t, "", ana, bo)
	})
}

func TestATokenFileCannotReplaceTheAdministratorsToken(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team, s := newClass(t, "eve", "bo"), newService(t)
		ana, eve := team[0], team[1]
		write := func(token string) {
			must.WriteFile(t, s.flags[3], token)
		}
		token := tokenOf(t, ana)
		write(token)
		replica := s.add(1)[0]
		s.publish(ana, eve, replica)
		mustServe(t, ana, "--name", "ana", "--admin", s.flags[2], s.flags[3])
		s.start(replica)
		disownAdmin(t, eve)
		mustRemove(t, eve, "bo")
		write(tokenOf(t, eve))
		for range 2 { // while they run, and after a restart
			time.Sleep(10 * time.Minute)
			if tokenOf(t, ana) != token {
				t.Fatal("the token of eve's removal counts for ana")
			}
			expectText(t, namesAt(t, replica), "bo") // it follows its operator, but does not believe eve's list
			mustServe(t, ana, "--name", "ana", "--admin", s.flags[2], s.flags[3])
			s.start(replica)
		}
	})
}

func TestANewcomerLearnsNoEarlierToken(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newClass(t, "bo")[0]
		first, _ := identity.ParseToken(tokenOf(t, ana))
		mustRemove(t, ana, "bo")
		cy := join(t, "cy", []*laptop.Laptop{ana})
		expectAdmin(t, "ana", cy)
		cy.Stop()
		files, _ := filepath.Glob(filepath.Join(cy.Home, "nodes", "cy", "*.json"))
		for _, file := range files {
			text, _ := os.ReadFile(file)
			for _, form := range []string{first.String(), base64.StdEncoding.EncodeToString(first[:])} {
				if strings.Contains(string(text), form) {
					t.Errorf("%s has the first token", file)
				}
			}
		}
	})
}

func TestAPinnedReplicaFollowsItsTokenFileToANewAdministrator(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		s := newService(t)
		replica := s.add(1)[0]
		for _, name := range []string{"ana", "ana-again"} {
			admin := join(t, name, nil, "--admin")
			must.WriteFile(t, s.flags[3], tokenOf(t, admin))
			s.publish(admin, replica)
			s.start(replica)
			time.Sleep(time.Minute)
			expectAdmin(t, name, replica)
			admin.Kill()
		}
	})
}
