//go:build full || bench

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"caucus/ml"
	"caucus/node/api"
	testprogram "caucus/tests/program"
)

// releases are the versions whose nodes must work in a team with new ones.
var releases = testprogram.Releases()

// oldProgram is the path of a released program without its version. It is set inside the private network only.
var oldProgram = os.Getenv("CAUCUS_E2E_OLD_PROGRAM")

// buildOld builds the releases from the history, outside the private network: they may need modules.
func buildOld(dir string) (program string, err error) {
	program = filepath.Join(dir, "caucus-")
	for _, version := range releases {
		if err := testprogram.LinkRelease(version, program+version); err != nil {
			return "", err
		}
	}
	return program, nil
}

// serveRelease runs "caucus serve" of a release.
func (m *machine) serveRelease(version string, args ...string) *node {
	m.t.Helper()
	return m.run(oldProgram+version, args...)
}

// serveOld runs "caucus serve" of 0.1.0.
func (m *machine) serveOld(args ...string) *node {
	m.t.Helper()
	return m.serveRelease("0.1.0", args...)
}

// A new node and one of each release vote together, whoever has the link.
func TestOldNodes(t *testing.T) {
	t.Parallel()
	all := append([]string{"new"}, releases...)
	allVote := fmt.Sprintf("ok %d/%[1]d", len(all))
	for first := range all {
		versions := slices.Concat(all[first:], all[:first]) // each version invites once, and restarts once
		t.Run(versions[0]+" invites", func(t *testing.T) {
			t.Parallel()
			var nodes []*node
			var join []string
			for _, version := range versions {
				if version == "new" {
					nodes = append(nodes, newMachine(t).serve(append(join, "--model", "auto", "--lend")...))
				} else {
					nodes = append(nodes, newMachine(t).serveRelease(version, join...))
				}
				join = []string{"--join", nodes[0].invite}
			}
			answer(t, allVote, nodes...)
			nodes[2].restart()
			answer(t, allVote, nodes...)
			current := nodes[slices.Index(versions, "new")]
			shareARound(t, current, nodes...)
			shareARound(t, nodes[slices.Index(versions, releases[first%len(releases)])], current)
		})
	}
}

// A teammate needs nothing new to be scored on a node's rows. 0.1.0 does not say what it was trained on, so it gets a bound.
func TestOldNodesAreScoredOnSentRows(t *testing.T) {
	t.Parallel()
	ana := newMachine(t).serve("--data", parcels(t, 60), "--label", "depot", "--model", "tree", "--send-rows")
	for i, version := range releases {
		table := parcels(t, 70+10*i)
		newMachine(t).serveRelease(version, "--name", "v"+version, "--data", table, "--model", "tree", "--join", ana.invite)
	}
	waitFor(t, "all releases are scored on ana's rows", func() bool {
		e, _ := ana.Scoreboard(t.Context(), api.Options{})
		isUnscored := func(s api.Score) bool { return s.Counted == 0 && (s.Name != "v0.1.0" || s.AtMost == nil) }
		return len(e.Members) == 1+len(releases) && !slices.ContainsFunc(e.Members, isUnscored)
	})
}

// shareARound checks that a round of the asker reaches the receivers. It asks again until then, because of the rate limit.
func shareARound(t *testing.T, asker *node, receivers ...*node) {
	t.Helper()
	var ids []string
	for _, n := range receivers {
		waitFor(t, n.machine.name+" has a round of "+asker.machine.name, func() bool {
			rounds, _ := n.Rounds(t.Context())
			// Old releases list one vote per name, and the old nodes here all have the same one.
			if slices.ContainsFunc(rounds, func(r api.Round) bool { return slices.Contains(ids, r.ID) && len(r.Votes) > 1 && r.Label == "setosa" }) {
				return true
			}
			reply, _ := asker.Consensus(t.Context(), flower, api.Options{Wait: "all"})
			ids = append(ids, reply.Round)
			return false
		})
	}
}

// A release does not say which of two tokens is the newer one. Who has removed somebody knows it, also the next day.
func TestAnOldNodeThatMissedARemoval(t *testing.T) {
	t.Parallel()
	ana := newMachine(t).serve("--name", "ana")
	old := newMachine(t).serveRelease("0.5.0", "--join", ana.invite)
	cy := newMachine(t).serve("--name", "cy", "--join", ana.invite)
	answer(t, "ok 3/3", ana, old, cy)
	old.stop(syscall.SIGINT)
	if _, err := ana.Remove(t.Context(), "cy"); err != nil {
		t.Fatal(err)
	}
	old.restart()
	ana.restart("--name", "ana")
	waitFor(t, "ana says who has the old link", func() bool {
		found, err := ana.Doctor(t.Context())
		return err == nil && strings.Contains(fmt.Sprint(found), "it has an old token")
	})
}

// parcels writes a table with labels like 007, which any model gets right. Tables of other sizes have other rows.
func parcels(t *testing.T, rows int) string {
	text := "weight,box,depot\n"
	for i := range rows {
		text += fmt.Sprintf("%d.%d1,%d kg,%s\n", 2+20*(i%3)+i%2, 10*rows+i, 5+20*(i%3), []string{"007", "010", "042"}[i%3])
	}
	file := filepath.Join(t.TempDir(), "parcels.csv")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// agree waits until each node counts the given number of votes for a light parcel, all for the label 007.
func agree(t *testing.T, votes int, o api.Options, nodes ...*node) {
	t.Helper()
	o.Wait = "all"
	parcel := api.Features{ByName: map[string]ml.Value{"weight": ml.Number(3), "box": ml.Text("5 kg")}}
	for _, n := range nodes {
		last := ""
		waitFor(t, fmt.Sprint(votes, " votes agree at ", n.URL), func() bool {
			c, err := n.Consensus(t.Context(), parcel, o)
			if now := fmt.Sprint(c.Summary, " ", err); now != last {
				t.Log(n.URL, now)
				last = now
			}
			return err == nil && c.Counted == votes && c.Unanimous && strings.TrimLeft(c.Label, "0") == "7" // 0.1.0 writes 007 as 7
		})
	}
}

func TestForestLentToOldNode(t *testing.T) {
	t.Parallel()
	table := parcels(t, 90)
	old := newMachine(t).serveRelease("0.2.0", "--data", table)
	forest := newMachine(t).serve("--data", table, "--model", "randforest", "--lend", "--join", old.invite)
	agree(t, 2, api.Options{Here: true}, old)
	forest.stop(syscall.SIGINT)
	agree(t, 2, api.Options{}, old)
	old.restart()
	agree(t, 2, api.Options{}, old)
}

// A team of 0.1.0 updates one node at a time, on two days. Two of its nodes are on one machine.
func TestRollingUpdate(t *testing.T) {
	t.Parallel()
	lab, laptop, table := newMachine(t), newMachine(t), parcels(t, 90)
	first := lab.serveOld("--data", table)
	second := lab.serveOld("--data", table, "--name", "second", "--model", "svm", "--join", first.invite)
	ben := laptop.serveOld("--data", table, "--name", "ben", "--model", "randforest", "--join", first.invite)
	if out, err := lab.command(first.program, "label", "--node", "http://localhost:5001", "--data", parcels(t, 30)).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	allIsThere := func(nodes ...*node) {
		t.Helper()
		agree(t, 3, api.Options{}, nodes...)
		waitFor(t, "all three are right on the 30 labelled rows", func() bool {
			w, err := first.Weights(t.Context())
			return err == nil && len(w.Members) == 3 && !slices.ContainsFunc(w.Members, func(m api.MemberWeight) bool { return m.Correct != 30 })
		})
	}
	allIsThere(first, second, ben)
	ben.program = program
	ben.restart("--lend")
	allIsThere(first, second, ben)
	first.program = program
	first.restart()
	allIsThere(first, second, ben)
	agree(t, 2, api.Options{Here: true}, first)
	for _, n := range []*node{ben, first, second} {
		n.stop(syscall.SIGINT)
	}

	// The next day, a script starts both nodes of the lab at once. Ben comes later, and his copy votes until then.
	first, second = lab.start(program), lab.start(program, "--name", "second")
	first.ready()
	second.ready()
	agree(t, 3, api.Options{}, first)
	allIsThere(laptop.serve(), first, second)

	for _, day := range []struct {
		typed []string
		want  string
	}{{nil, api.ForAnyone}, {[]string{"--for", ""}, ""}, {nil, ""}} {
		first.restart(day.typed...)
		if card, err := first.Card(t.Context()); err != nil || card.Kind != "knn" || card.For != day.want {
			t.Errorf("serve %q: %s for %q, %v; want knn for %q", day.typed, card.Kind, card.For, err, day.want)
		}
	}
}

// A script with two lines starts the same two nodes after an update, and on the day after it.
func TestStartScriptResumesSameNodesAfterUpgrade(t *testing.T) {
	t.Parallel()
	for _, release := range []string{"0.2.0", "0.3.0", "0.4.0", "0.5.0"} {
		m, second := newMachine(t), []string{"--model", "randforest", "--join", "localhost:5001"}
		nodes := []*node{m.serveRelease(release), m.serveRelease(release, second...)}
		for range 2 {
			nodes[0].stop(syscall.SIGINT)
			nodes[1].stop(syscall.SIGINT)
			nodes = []*node{m.serve(), m.serve(second...)}
			answer(t, "ok 2/2", nodes...)
			if card, err := nodes[0].Card(t.Context()); err != nil || card.Kind != "knn" {
				t.Errorf("after %s, the first line starts %s: %v", release, card.Kind, err)
			}
		}
	}
}

// To 0.1.0, 14 whole numbers in 26 rows were labels. They stay so for who joins, and for who updates.
func TestTinyIntegerTargetStaysCompatibleWithRelease010(t *testing.T) {
	t.Parallel()
	text := "size,rooms\n"
	for i := range 26 {
		text += fmt.Sprintf("%d,%d\n", 10*(i%14)+i/14, i%14)
	}
	table := filepath.Join(t.TempDir(), "tiny.csv")
	if err := os.WriteFile(table, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	ana := newMachine(t).serveOld("--data", table)
	ben := newMachine(t).serveOld("--data", table, "--join", ana.invite)
	cy := newMachine(t).serve("--data", table, "--model", "knn", "--join", ana.invite)
	for range 2 {
		ben.stop(syscall.SIGINT)
		ben = ben.machine.serve()
		for _, n := range []*node{ana, ben, cy} {
			waitFor(t, "all three vote at "+n.URL, func() bool {
				size := api.Features{ByName: map[string]ml.Value{"size": ml.Number(50)}}
				c, err := n.Consensus(t.Context(), size, api.Options{Wait: "all"})
				return err == nil && c.Counted == 3
			})
		}
	}
}

// An earlier release cannot say who the administrator is, so its newcomer learns that from another member.
func TestOldNodesUnderAnAdministrator(t *testing.T) {
	t.Parallel()
	ana := newMachine(t).serve("--name", "ana", "--admin")
	old := newMachine(t).serveRelease("0.8.0", "--name", "old", "--join", ana.invite)
	oldest := newMachine(t).serveOld("--name", "oldest", "--join", ana.invite)
	viaOld, _ := old.Members(t.Context())
	bo := newMachine(t).serve("--name", "bo", "--join", viaOld.JoinLink)
	cy := newMachine(t).serve("--name", "cy", "--join", ana.invite)
	answer(t, "ok 5/5", ana, old, bo)
	waitFor(t, "bo has pinned ana, and names the earlier releases", func() bool {
		team, _ := bo.Members(t.Context())
		return team.Admin != nil && team.Admin.Name == "ana" && strings.Contains(fmt.Sprint(team.AdminNotes), "old, oldest")
	})
	if removed, err := ana.Remove(t.Context(), "cy"); err != nil || removed.Unconfirmed != nil {
		t.Fatal(removed, err)
	}
	answer(t, "ok 4/4", ana, old, oldest, bo)
	cy.stop(syscall.SIGINT)

	if _, err := old.Remove(t.Context(), "ana"); err != nil {
		t.Fatal(err)
	}
	waitFor(t, "bo has refused", func() bool { return bo.output.find("(old tried to remove ana)") != "" })
	oldest.restart("--name", "oldest") // 0.1.0 forwards no removal, so its session with bo would last
	waitFor(t, "the earlier releases have dropped out", func() bool {
		reply, _ := bo.Consensus(t.Context(), flower, api.Options{Wait: "all"})
		team, _ := bo.Members(t.Context())
		return reply.Counted == 2 && team.JoinProblem == ""
	})
	team, _ := ana.Members(t.Context())
	old.restart("--name", "old", "--join", team.JoinLink)
	waitFor(t, "the administrator's link brings one back", func() bool {
		reply, _ := ana.Consensus(t.Context(), flower, api.Options{Wait: "all"})
		return reply.Counted == 3
	})
}
