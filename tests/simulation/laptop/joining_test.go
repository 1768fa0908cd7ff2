//go:build full || bench

package laptop_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// behindTunnel starts a node that only a tunnel reaches, and returns its join link.
func behindTunnel(t *simulation.T, name string) (*laptop.Laptop, *simulation.Tunnel, string) {
	l := laptop.New(t, name)
	l.MoveHome()
	tunnel := l.OpenTunnel(5001)
	mustServe(t, l, "--name", name)
	return l, tunnel, membersOf(t, l).JoinLink
}

func atHome(t *simulation.T, name string) *laptop.Laptop {
	l := laptop.New(t, name)
	l.MoveHome()
	return l
}

// namesAt lists the members that a node knows, online or not.
func namesAt(t *simulation.T, l *laptop.Laptop) string {
	team := membersOf(t, l)
	var names []string
	for _, m := range slices.Concat(team.Members, team.Absent) {
		names = append(names, m.Name)
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

func tokenOf(t *simulation.T, l *laptop.Laptop) string {
	_, token, _ := strings.Cut(membersOf(t, l).JoinLink, "#join=")
	return token
}

func TestADayOfFailedJoinsMakesAtMost400Requests(t *testing.T) {
	for name, c := range map[string]struct{ wasMember, hasLink, isOtherTeam, isQueried bool }{
		"a newcomer that a program queries": {hasLink: true, isQueried: true},
		"a newcomer":                        {hasLink: true},
		"a newcomer that is refused":        {hasLink: true, isOtherTeam: true},
		"a member":                          {wasMember: true},
		"a member that repeats its link":    {wasMember: true, hasLink: true},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana, tunnel, link := behindTunnel(t, "ana")
			bo := atHome(t, "bo")
			if c.wasMember {
				mustServe(t, bo, "--join", link)
				bo.Stop()
			}
			ana.Stop()
			before := tunnel.Requests()
			if c.hasLink {
				mustServe(t, bo, "--join", link)
			} else {
				mustServe(t, bo)
			}
			if c.isOtherTeam {
				mustServe(t, ana, "--name", "stranger", "--listen", "5001")
			}
			for end := time.Now().Add(24 * time.Hour); time.Now().Before(end); time.Sleep(50 * time.Second) {
				if c.isQueried {
					askAt(t, bo, api.Options{})
				}
			}
			requests := tunnel.Requests() - before
			t.Log(requests, "requests")
			if requests > 400 || requests < 288 {
				t.Errorf("%d requests; want at most 400, and one in five minutes", requests)
			}
		})
	}
}

func TestATeammateWhoStartsWithinAMinuteIsFoundWithinFiveSeconds(t *testing.T) {
	for _, late := range []time.Duration{time.Second, 4100 * time.Millisecond, 29 * time.Second, time.Minute} {
		simulation.RunCase(t, fmt.Sprint(late), func(t *simulation.T) {
			ana, _, link := behindTunnel(t, "ana")
			ana.Stop()
			start := time.Now()
			mustServe(t, atHome(t, "bo"), "--name", "bo", "--join", link)
			time.Sleep(late - time.Since(start))
			mustServe(t, ana)
			time.Sleep(5 * time.Second)
			if got := namesAt(t, ana); got != "ana bo" { // asking bo would wake him
				t.Errorf("ana knows %s", got)
			}
		})
	}
}

func TestAPendingJoinIsTriedAtOnceWhenTheUserDoesSomething(t *testing.T) {
	for name, act := range map[string]func(*simulation.T, *laptop.Laptop){
		"a request":      func(t *simulation.T, l *laptop.Laptop) { askAt(t, l, api.Options{}) },
		"caucus members": func(t *simulation.T, l *laptop.Laptop) { membersOf(t, l) },
		"a page":         func(_ *simulation.T, l *laptop.Laptop) { l.OpenEvents().Close() },
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana, _, link := behindTunnel(t, "ana")
			ana.Stop()
			bo := atHome(t, "bo")
			mustServe(t, bo, "--name", "bo", "--join", link)
			time.Sleep(2 * time.Hour)
			mustServe(t, ana)
			act(t, bo)
			time.Sleep(time.Second)
			if got := namesAt(t, ana); got != "ana bo" {
				t.Errorf("ana knows %s", got)
			}
		})
	}
}

func TestLeavingDuringAJoinLendsNothing(t *testing.T) {
	for delay := time.Duration(0); delay < 2*time.Second; delay += 200 * time.Millisecond {
		simulation.RunCase(t, fmt.Sprint(delay, " into the attempt"), func(t *simulation.T) {
			ana := join(t, "ana", nil)
			link := membersOf(t, ana).JoinLink
			ana.Stop()
			bo := laptop.New(t, "bo")
			mustServe(t, bo, "--name", "bo", "--model", "tree", "--lend", "--join", link)
			time.Sleep(time.Hour)
			mustServe(t, ana)
			t.Delay(ana.Host, bo.Host, 100*time.Millisecond)
			membersOf(t, bo) // starts an attempt
			time.Sleep(delay)
			if _, err := bo.API().Leave(t.Context()); err != nil {
				t.Fatal(err)
			}
			time.Sleep(10 * time.Minute)
			if expectVotes(t, 1, ana, bo); tokenOf(t, bo) == tokenOf(t, ana) || membersOf(t, bo).JoinProblem != "" {
				t.Errorf("bo still wants the team: %+v", membersOf(t, bo))
			}
		})
	}
}

func TestAReplicaThatMissedARemovalCatchesUpByItsTokenFile(t *testing.T) {
	for name, earlier := range map[string]int{"the first removal": 0, "the second removal": 1} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			s := newService(t)
			s.publish(s.add(4 + earlier)...)
			s.start(s.replicas...)
			time.Sleep(time.Minute)
			first, late := s.replicas[0], s.replicas[1]
			removeLast := func() {
				last := s.replicas[len(s.replicas)-1]
				s.replicas = s.replicas[:len(s.replicas)-1]
				last.Stop()
				if _, err := first.API().Remove(t.Context(), last.Name+"-knn"); err != nil {
					t.Fatal(err)
				}
				must.WriteFile(t, s.flags[3], tokenOf(t, first))
			}
			for range earlier {
				removeLast()
			}
			late.Stop()
			removeLast()
			s.start(late)
			time.Sleep(10 * time.Second)
			if got := namesAt(t, late); got != "n0-knn n1-knn n2-knn" {
				t.Errorf("it knows %s", got)
			}
			removeLast() // reaches it only if it has learnt the token's number
			if tokenOf(t, late) != tokenOf(t, first) {
				t.Error("it has missed the next removal")
			}
		})
	}
}

func TestNodeBoundToOneAddressHasWorkingLocalURLs(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := laptop.New(t, "ana")
		mustServe(t, ana, "--name", "ana", "--listen", ana.Address().String()+":5001")
		running, _ := api.FindRunning(ana.Browser.Machine)
		setup, err := laptop.Call[api.Setup](ana, "GET /settings", nil)
		if err != nil || setup.Fixed != "" || len(running) != 1 || running[0].URL != ana.URL {
			t.Fatalf("the page: %q, %v; commands find %+v", setup.Fixed, err, running)
		}
		expectVotes(t, 2, join(t, "bo", []*laptop.Laptop{ana}))
	})
}

func TestProbesAreAnsweredDuringAChangeOfSettings(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana")
		_, model := joinWithServer(t, team)
		votes := askSlowly(t, team[0], model, 6*time.Second)
		changed := make(chan error)
		go func() {
			_, err := laptop.Call[api.Setup](team[0], "PATCH /settings", api.Settings{Model: new("tree")})
			changed <- err
		}()
		time.Sleep(time.Second)
		start := time.Now()
		got := [2]int{statusWith(team[0], "", "GET /healthz"), statusWith(team[0], "", "GET /readyz")}
		if got != [2]int{http.StatusOK, http.StatusServiceUnavailable} || time.Since(start) > 0 {
			t.Errorf("/healthz and /readyz return %v after %v", got, time.Since(start))
		}
		if err := <-changed; err != nil || <-votes != 2 {
			t.Error(err)
		}
	})
}

func TestARestartedNodeIsReadyOnceItsTeamIsBack(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "bo")
		bo := team[1]
		bo.Stop()
		t.Delay(team[0].Host, bo.Host, 300*time.Millisecond)
		mustServe(t, bo)
		for bo.API().Ready(t.Context()) != nil {
			time.Sleep(10 * time.Millisecond)
		}
		expectVotes(t, 2, bo)
	})
}

func TestABatchThatWantsAllVotesWaitsForANewcomersCard(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := join(t, "ana", nil), laptop.New(t, "bo")
		t.Delay(ana.Host, bo.Host, 300*time.Millisecond)
		link := membersOf(t, ana).JoinLink
		joined := make(chan error)
		go func() { joined <- bo.Serve("--join", link) }()
		for len(membersOf(t, ana).Members) < 2 {
			time.Sleep(10 * time.Millisecond)
		}
		batch, err := ana.API().Batch(t.Context(), []api.Features{setosa}, api.Options{Wait: "all", Method: api.Soft})
		if err != nil || batch.Status != api.StatusOK || <-joined != nil {
			t.Errorf("%+v, %v", batch, err)
		}
	})
}

func TestDNSNameResolvingToSelfIsFollowedWhenItChanges(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		s := newService(t)
		first, second := s.add(1)[0], s.add(1)[0]
		s.publish(first)
		s.start(first)
		mustServe(t, second, s.flags[2:]...)
		time.Sleep(time.Hour)
		s.publish(second)
		time.Sleep(10 * time.Second)
		expectVotes(t, 2, second, first)
	})
}

func TestARemovedReplicaIsNotReady(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		s := newService(t)
		s.publish(s.add(3)...)
		s.start(s.replicas...)
		time.Sleep(time.Minute)
		mustRemove(t, s.replicas[0], "n2-knn")
		for i, l := range s.replicas {
			if err := l.API().Ready(t.Context()); (err != nil) != (i == 2) {
				t.Errorf("%s: %v", l.Name, err)
			}
		}
	})
}

func TestARemovedReplicaIsToldNothingButThat(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		s := newService(t)
		s.publish(s.add(3)...)
		s.start(s.replicas...)
		time.Sleep(time.Minute)
		mustRemove(t, s.replicas[0], "n2-knn")
		s.replicas[0].Stop()
		s.replicas[1].Stop()
		time.Sleep(time.Minute)
		findings, _ := s.replicas[2].API().Doctor(t.Context())
		failed := slices.DeleteFunc(findings, func(f api.Finding) bool { return f.OK })
		if len(failed) != 1 || !strings.Contains(failed[0].What, "has removed this node") {
			t.Errorf("got %+v", failed)
		}
	})
}

func TestATokenFileThatNobodyConfirmsIsReported(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		s := newService(t)
		s.publish(s.add(2)...)
		s.start(s.replicas...)
		must.WriteFile(t, s.flags[3], strings.Repeat("A", 43))
		time.Sleep(time.Hour)
		if text := s.replicas[0].Terminal(); strings.Count(text, "the token of --token-file is not this team's") != 1 {
			t.Error(text)
		}
		expectVotes(t, 2, s.replicas...)
	})
}
