//go:build full || bench

package laptop_test

import (
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"caucus/node/api"
	"caucus/tests/proxy"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// A service is a group of replicas behind one DNS name.
type service struct {
	*simulation.T
	flags    []string
	replicas []*laptop.Laptop
}

func newService(t *simulation.T) *service {
	return &service{T: t, flags: []string{"--join", "voters.test:5001", "--token-file", filepath.Join(t.TempDir(), "token")}}
}

// add makes replicas, without starting them.
func (s *service) add(n int) []*laptop.Laptop {
	for range n {
		s.replicas = append(s.replicas, laptop.New(s.T, fmt.Sprint("n", len(s.replicas))))
	}
	return s.replicas[len(s.replicas)-n:]
}

func (s *service) publish(replicas ...*laptop.Laptop) {
	var hosts []*simulation.Host
	for _, l := range replicas {
		hosts = append(hosts, l.Host)
	}
	s.SetName("voters.test", hosts...)
}

func (s *service) start(replicas ...*laptop.Laptop) {
	var starting sync.WaitGroup
	for _, l := range replicas {
		starting.Go(func() {
			if err := l.Serve(s.flags...); err != nil {
				s.Error(err)
			}
		})
	}
	starting.Wait()
}

func expectVotes(t *simulation.T, want int, nodes ...*laptop.Laptop) {
	t.Helper()
	for _, l := range nodes {
		if answer := askAt(t, l, api.Options{}); answer.Counted != want {
			t.Errorf("%s: %s, want %d votes\n%s", l.Name, answer.Summary, want, l.Terminal())
		}
	}
}

func TestReplicasFormOneTeamFromOneDNSName(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		s := newService(t)
		s.publish(s.add(4)...)
		s.start(s.replicas...)
		time.Sleep(15 * time.Second)
		expectVotes(t, 4, s.replicas...)
	})
}

func TestTwoGroupsOfReplicasMerge(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		s := newService(t)
		for range 2 { // each pair gets a stale answer from DNS
			pair := s.add(2)
			s.publish(pair...)
			s.start(pair...)
		}
		s.publish(s.replicas...)
		time.Sleep(15 * time.Second)
		expectVotes(t, 4, s.replicas...)
	})
}

func TestALoneReplicaSaysSoAndResolvesAgain(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		s := newService(t)
		first, second := s.add(1)[0], s.add(1)[0]
		s.publish(first)
		s.start(first)
		if !strings.Contains(first.Terminal(), "voters.test leads only to this node itself") {
			t.Error(first.Terminal())
		}
		time.Sleep(5 * time.Minute)
		mustServe(t, second, s.flags[2:]...) // without --join, so the first must find it
		s.publish(first, second)
		time.Sleep(10 * time.Second)
		expectVotes(t, 2, first, second)

		if _, err := first.API().Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		calls := first.Traffic().Calls
		time.Sleep(time.Minute)
		if expectVotes(t, 1, first, second); first.Traffic().Calls > calls {
			t.Error("a node that has left still dials its old team")
		}
	})
}

func TestAReplicaWithAnOutdatedTokenFileIsTold(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		s := newService(t)
		s.publish(s.add(4)...)
		kept, removed, second, third := s.replicas[0], s.replicas[1], s.replicas[2], s.replicas[3]
		s.start(kept, removed)
		time.Sleep(10 * time.Second)
		if _, err := kept.API().Remove(t.Context(), "n1-knn"); err != nil {
			t.Fatal(err)
		}
		refused := second.Serve(s.flags...) // also by the removed node, whose token it has
		s.publish(kept, third)
		err := third.Serve(s.flags...)
		for _, text := range []string{fmt.Sprint(refused), fmt.Sprint(err)} {
			if !strings.Contains(text, "write it into the --token-file") {
				t.Error(text)
			}
		}
	})
}

func TestTheSameListOfAddressesWorksOnEachNode(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		s := newService(t)
		s.flags = append(s.flags, "--listen", "5001")
		s.flags[1] = ""
		for _, l := range s.add(3) {
			s.flags[1] += l.Address().String() + ":5001,"
		}
		late := s.replicas[0]
		for _, l := range s.replicas[1:] {
			t.Cut(late.Host, l.Host)
		}
		for _, l := range slices.Backward(s.replicas) {
			s.start(l)
		}
		time.Sleep(10 * time.Second)
		expectVotes(t, 2, s.replicas[1:]...)

		time.Sleep(5 * time.Minute)
		for _, l := range s.replicas[1:] {
			t.Mend(late.Host, l.Host)
			t.Mend(l.Host, late.Host)
		}
		time.Sleep(time.Minute)
		expectVotes(t, 3, s.replicas...)
	})
}

// Only bo can dial, and after an hour he does so once in five minutes.
func TestRequestOrWebUITriggersReconnectWithinTenSeconds(t *testing.T) {
	for name, wake := range map[string]func(*simulation.T, *laptop.Laptop){
		"a request":         func(t *simulation.T, l *laptop.Laptop) { askAt(t, l, api.Options{}) },
		"a private request": func(t *simulation.T, l *laptop.Laptop) { askAt(t, l, api.Options{Here: true}) },
		"a page":            func(_ *simulation.T, l *laptop.Laptop) { l.OpenEvents().Close() },
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana, bo := join(t, "ana", nil), laptop.New(t, "bo")
			bo.MoveHome()
			mustServe(t, bo, "--join", membersOf(t, ana).JoinLink)
			ana.Stop()
			time.Sleep(time.Hour)
			wake(t, bo) // in vain, which must not delay the next attempt
			time.Sleep(time.Second)
			mustServe(t, ana)
			wake(t, bo)
			time.Sleep(10 * time.Second)
			if members := membersOf(t, bo).Members; len(members) != 2 || members[1].State != api.Online {
				t.Errorf("bo lists %+v", members)
			}
		})
	}
}

func TestDoctorNoticesAProxyWithoutWebSockets(t *testing.T) {
	for name, passesWebSockets := range map[string]bool{"with": true, "without": false} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana := laptop.New(t, "ana")
			forward := proxy.To("http://localhost:5001", ana.Browser.Client().Transport)
			ana.Browser.Serve(":8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if !passesWebSockets {
					r.Header.Del("Upgrade")
				}
				forward.ServeHTTP(w, r)
			}))
			mustServe(t, ana, "--public-url", fmt.Sprint("http://", ana.Address(), ":8080"))
			found, err := ana.API().Doctor(t.Context())
			if err != nil || found[0].OK != passesWebSockets || strings.Contains(found[0].What, "WebSockets") == passesWebSockets {
				t.Errorf("%+v, %v", found, err)
			}
		})
	}
}

func TestStaleLentModelWithSameNameIsReported(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana")
		ana, lost := team[0], join(t, "cy", team, "--model", "tree", "--lend")
		time.Sleep(10 * time.Second)
		oldID := membersOf(t, lost).Self[:4]
		lost.Stop()
		if notes := askAt(t, ana, api.Options{}).Notes; strings.Contains(fmt.Sprint(notes), "remove") {
			t.Errorf("a copy without a namesake: %q", notes)
		}
		join(t, "cy", team, "--model", "tree", "--lend")
		time.Sleep(10 * time.Second)
		for _, text := range []string{fmt.Sprint(askAt(t, ana, api.Options{}).Notes), ana.Terminal()} {
			if strings.Count(text, "caucus remove") != 1 || !strings.Contains(text, "caucus remove "+oldID) {
				t.Errorf("want the advice to remove %s, once: %s", oldID, text)
			}
		}
		if _, err := ana.API().Remove(t.Context(), oldID); err != nil {
			t.Fatal(err)
		}
		expectVotes(t, 2, ana)
	})
}
