//go:build full

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"caucus"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/api"
	testprogram "caucus/tests/program"
)

// servePrevious runs a node of the previous release that uses all members' labelled rows.
func (m *machine) servePrevious(name string, args ...string) *node {
	m.t.Helper()
	return m.run(previousProgram, append([]string{"--name", name, "--labels-from", "members"}, args...)...)
}

// upgrade restarts a node with the current program.
func (n *node) upgrade(args ...string) {
	n.t.Helper()
	n.program = program
	n.restart(args...)
}

// cli runs a command of the node's program on its machine, and returns what that prints.
func (n *node) cli(args ...string) string {
	n.t.Helper()
	out, err := n.machine.command(n.program, args...).CombinedOutput()
	if err != nil {
		n.t.Fatalf("%s: %v: %s", args, err, out)
	}
	return string(out)
}

// label gives a node some labelled rows. Those with another first differ.
func (n *node) label(first, count int) {
	n.t.Helper()
	var rows []api.Labelled
	for i := first; i < first+count; i++ {
		row := ml.Row{ml.Number(5 + float64(i)/1000), ml.Number(3.5), ml.Number(1.4), ml.Number(0.2)}
		rows = append(rows, api.Labelled{Features: &api.Features{List: row}, Label: "setosa"})
	}
	if _, err := n.AddLabels(n.t.Context(), rows); err != nil {
		n.t.Fatal(err)
	}
	if n.program == previousProgram { // it shares them unasked
		return
	}
	if _, err := n.ShareLabels(n.t.Context(), ""); err != nil {
		n.t.Fatal(err)
	}
}

func awaitLabels(t *testing.T, count int, nodes ...*node) {
	t.Helper()
	for _, n := range nodes {
		waitFor(t, fmt.Sprint(n.machine.name, " has ", count, " labelled rows"), func() bool { return n.learnsFrom() == count })
	}
}

func awaitOnline(t *testing.T, count int, nodes ...*node) {
	t.Helper()
	for _, n := range nodes {
		waitFor(t, fmt.Sprint(n.machine.name, " has ", count, " members online"), func() bool {
			team, _ := n.Members(t.Context())
			return len(slices.DeleteFunc(team.Members, func(m api.Member) bool { return m.State != api.Online })) == count
		})
	}
}

func mustUpdate(name string) string {
	const text = "%s has Caucus %s, and this node has %s. %[1]s must update"
	return fmt.Sprintf(text, name, testprogram.Previous, caucus.Version)
}

// awaitOutdated waits until a node knows that exactly these members must update, and checks where it says so.
func (n *node) awaitOutdated(names ...string) {
	n.t.Helper()
	waitFor(n.t, fmt.Sprint(n.machine.name, " knows who must update: ", names), func() bool {
		team, err := n.Members(n.t.Context())
		var got []string
		for _, m := range team.IncompatibleMembers() {
			got = append(got, m.Name)
		}
		slices.Sort(got)
		return err == nil && slices.Equal(got, names)
	})
	for _, command := range []string{"members", "doctor"} {
		out := n.cli(command)
		for _, name := range names {
			if strings.Count(out, mustUpdate(name)) != 1 {
				n.t.Errorf("%s does not say once that %s must update:\n%s", command, name, out)
			}
		}
		if strings.Contains(out, "offline") || strings.Contains(out, "not running") || strings.Contains(out, "Waiting") {
			n.t.Errorf("%s takes a member for offline:\n%s", command, out)
		}
	}
	for _, name := range names {
		waitFor(n.t, "one event says that "+name+" must update", func() bool { return n.countEvents(mustUpdate(name)) == 1 })
	}
}

// countEvents returns how many events of this run have a text.
func (n *node) countEvents(text string) (count int) {
	n.t.Helper()
	err := n.Monitor(n.t.Context(), false, func(e api.Event) error {
		if strings.Contains(e.Text, text) {
			count++
		}
		return nil
	})
	must.NoError(n.t, err)
	return count
}

func TestTeamUpgradesOneByOne(t *testing.T) {
	t.Parallel()
	ana := newMachine(t).servePrevious("ana", "--model", "knn")
	bo := newMachine(t).servePrevious("bo", "--model", "svm", "--join", ana.invite)
	cy := newMachine(t).servePrevious("cy", "--model", "randforest", "--lend", "--join", ana.invite)
	answer(t, "ok 3/3", ana, bo, cy)
	ana.label(0, 10)
	awaitLabels(t, 10, ana, bo, cy)
	awaitLentVote := func(n *node) {
		t.Helper()
		waitFor(t, "cy's lent model votes at "+n.machine.name, func() bool {
			c, err := n.Consensus(t.Context(), flower, api.Options{Here: true})
			return err == nil && c.Counted == 2
		})
	}
	awaitLentVote(ana)
	awaitLentVote(bo)

	bo.upgrade("--name", "bo", "--join", ana.invite) // the link is still in the command
	bo.awaitOutdated("ana", "cy")
	awaitLentVote(bo)
	bo.label(10, 5)
	cy.label(20, 3)

	ana.upgrade()
	awaitOnline(t, 2, ana, bo)
	ana.awaitOutdated("cy")
	bo.awaitOutdated("cy")
	answer(t, "ok 3/3", ana, bo)

	cy.upgrade()
	awaitOnline(t, 3, ana, bo, cy)
	for _, n := range []*node{ana, bo, cy} {
		n.awaitOutdated()
	}
	awaitLabels(t, 18, ana, bo, cy)
	cy.stop(syscall.SIGINT)
	answer(t, "ok 3/3", ana, bo)
	if count := bo.countEvents(mustUpdate("cy")); count != 1 {
		t.Errorf("bo has %d events about cy's version", count)
	}
}

func TestRemovalSignedByThePreviousReleaseCountsAfterTheUpgrade(t *testing.T) {
	t.Parallel()
	ana := newMachine(t).servePrevious("ana")
	bo := newMachine(t).servePrevious("bo", "--join", ana.invite)
	cy := newMachine(t).servePrevious("cy", "--join", ana.invite)
	awaitOnline(t, 3, ana, bo, cy)
	bo.stop(syscall.SIGINT)
	awaitOnline(t, 2, ana)
	ana.removeKeeping(t, "cy")
	ana.upgrade()
	bo.upgrade()
	waitFor(t, "bo has caught up", func() bool { return strings.Contains(bo.cli("members"), "ana removed cy") })
	cy.upgrade()
	waitFor(t, "cy knows that it is out", func() bool {
		team, _ := cy.Members(t.Context())
		return team.LinkOutdated
	})
	awaitOnline(t, 2, ana, bo)
}

func TestPreviousReleaseIsRefused(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*testing.T){
		"newcomers read who must update": testNewcomersReadWhoMustUpdate,
		"a member gets nothing":          testOutdatedMemberGetsNothing,
		"guests and the table are open":  testGuestsAndTheTableCrossVersions,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
}

func testNewcomersReadWhoMustUpdate(t *testing.T) {
	ana := newMachine(t).serve("--name", "ana")
	bo := newMachine(t).servePrevious("bo")
	oldNewcomer := newMachine(t).run(previousProgram, "--join", ana.invite)
	newNewcomer := newMachine(t).serve("--join", bo.invite)
	const text = "ana has Caucus %s, and this node has %s. This node must be updated"
	for n, want := range map[*node]string{
		oldNewcomer: fmt.Sprintf(text, caucus.Version, testprogram.Previous),
		newNewcomer: mustUpdate("bo"),
	} {
		waitFor(t, "the newcomer reads: "+want, func() bool { return strings.Contains(n.output.String(), "NOT joined: "+want) })
	}
	for _, n := range []*node{ana, bo, oldNewcomer, newNewcomer} {
		if team, err := n.Members(t.Context()); err != nil || len(team.Members)+len(team.Absent) != 1 {
			t.Errorf("%s has the members %v and %v: %v", n.machine.name, team.Members, team.Absent, err)
		}
	}
}

// Only ana can be called, so she relays between the others. cy stays on the previous release for longest.
func testOutdatedMemberGetsNothing(t *testing.T) {
	machines := []*machine{newMachine(t), newMachine(t), newMachine(t), newMachine(t)}
	cut(t, machines, machines)
	ana := machines[0].servePrevious("ana", "--public-url", newTunnel(t, machines[0]).url)
	join := func(m *machine, name string) *node {
		return m.servePrevious(name, "--model", "tree", "--join", ana.invite)
	}
	bo, cy, di := join(machines[1], "bo"), join(machines[2], "cy"), join(machines[3], "di")
	awaitOnline(t, 4, ana, bo, cy)
	di.stop(syscall.SIGKILL)

	bo.upgrade("--name", "bo", "--model", "svm") // its relay still has the previous release
	bo.awaitIncompatible("ana")
	ana.stop(syscall.SIGINT)
	upgraded := time.Now()
	ana.upgrade()
	ana.awaitIncompatible("cy")
	bo.awaitIncompatible("cy")

	bo.label(0, 5)
	awaitLabels(t, 5, ana)
	awaitVotes(t, 2, ana, bo)
	cy.checkIsCutOff(upgraded, ana, bo)

	removal := ana.cli("remove", "di", "--yes", "--keep-offline")
	if !strings.Contains(removal, "does not reach members with an incompatible version: cy\n") {
		t.Errorf("the remover reads:\n%s", removal)
	}
	ana.restart() // she has another token now, and must learn the reason again from cy's calls
	awaitOnline(t, 2, ana, bo)
	ana.awaitOutdated("cy")
	bo.awaitOutdated("cy")
	cy.checkIsCutOff(upgraded, ana, bo)

	cy.upgrade()
	awaitVotes(t, 3, ana, bo, cy)
	awaitLabels(t, 5, cy)
	if team, err := cy.Members(t.Context()); err != nil || len(team.Members)+len(team.Absent) != 3 {
		t.Errorf("cy has missed the removal: %v and %v: %v", team.Members, team.Absent, err)
	}
}

func (n *node) awaitIncompatible(name string) {
	n.t.Helper()
	waitFor(n.t, n.machine.name+" knows that "+name+" must update", func() bool {
		return strings.Contains(n.cli("members"), mustUpdate(name))
	})
}

// checkIsCutOff checks that a node of the previous release has got nothing from its upgraded teammates.
func (n *node) checkIsCutOff(since time.Time, teammates ...*node) {
	t := n.t
	t.Helper()
	if c, err := n.Consensus(t.Context(), flower, api.Options{Wait: "all"}); err != nil || c.Counted != 1 {
		t.Errorf("it counts %d votes: %v", c.Counted, err)
	}
	if rows := n.learnsFrom(); rows > 0 {
		t.Errorf("it has %d labelled rows", rows)
	}
	team, err := n.Members(t.Context())
	must.NoError(t, err)
	if slices.ContainsFunc(slices.Concat(team.Members, team.Absent), func(m api.Member) bool { return m.Model == "svm" }) {
		t.Error("it knows of bo's new model")
	}
	for _, teammate := range teammates {
		report, err := teammate.Privacy(t.Context())
		must.NoError(t, err)
		isLeak := func(s api.Sent) bool { return s.Node == team.Self && s.Last.After(since) }
		if i := slices.IndexFunc(report.Sent, isLeak); i >= 0 {
			t.Errorf("%s has sent it %+v", teammate.machine.name, report.Sent[i])
		}
	}
}

func testGuestsAndTheTableCrossVersions(t *testing.T) {
	text := "length,width,kind\n"
	for i := range 200 {
		text += fmt.Sprintf("%d,%d,%s\n", i%50+i/100*40, i*37%101, []string{"bean", "cone"}[i/100])
	}
	table := filepath.Join(t.TempDir(), "seeds.csv")
	must.WriteFile(t, table, text)
	for _, c := range []struct{ teacher, student string }{{program, previousProgram}, {previousProgram, program}} {
		teacher := newMachine(t).run(c.teacher, table, "--label", "kind", "--hand-out")
		saved := filepath.Join(t.TempDir(), "table.csv")
		out, err := newMachine(t).command(c.student, "table", teacher.invite, "--save", saved).CombinedOutput()
		if got, _ := os.ReadFile(saved); err != nil || !strings.HasPrefix(string(got), "length,width,kind\n") {
			t.Errorf("%s gets the table %.40q: %v: %s", c.student, got, err, out)
		}
	}
	ana := newMachine(t).serve()
	out, err := newMachine(t).command(previousProgram, "consensus", "--node", ana.URL, "5.1", "3.5", "1.4", "0.2").CombinedOutput()
	if err != nil || !strings.Contains(string(out), "setosa") {
		t.Errorf("a guest gets %v: %s", err, out)
	}
}
