//go:build full || bench

package laptop_test

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// homes is a team whose members are each behind a router.
type homes struct {
	*simulation.T
	members []*laptop.Laptop
	tunnels []*simulation.Tunnel
}

// newHomes starts ana with a tunnel, and the others by her invitation.
func newHomes(t *simulation.T, others ...string) *homes {
	ana, tunnel, _ := behindTunnel(t, "ana")
	h := &homes{T: t, members: []*laptop.Laptop{ana}, tunnels: []*simulation.Tunnel{tunnel}}
	for _, name := range others {
		l := atHome(t, name)
		mustServe(t, l, "--name", name, "--join", lastInvitation(ana))
		h.members = append(h.members, l)
	}
	time.Sleep(time.Minute)
	return h
}

// openTunnel restarts a member with a tunnel.
func (h *homes) openTunnel(l *laptop.Laptop) {
	l.Stop()
	h.tunnels = append(h.tunnels, l.OpenTunnel(5001))
	mustServe(h.T, l)
	time.Sleep(time.Minute)
}

// freeze closes a laptop: its connections stay open, and nothing arrives.
func (h *homes) freeze(l *laptop.Laptop) {
	for _, tunnel := range h.tunnels {
		h.Cut(l.Host, tunnel.Server)
	}
}

var printedLinks = regexp.MustCompile(`caucus serve .*--join "(\S+)"`)

// lastInvitation returns the links in the last command that a console has printed.
func lastInvitation(l *laptop.Laptop) (links string) {
	for _, match := range printedLinks.FindAllStringSubmatch(l.Terminal(), -1) {
		links = match[1]
	}
	return links
}

// expectNote checks that GET /members and doctor have a text, and that the console has printed it once.
func expectNote(t *simulation.T, l *laptop.Laptop, text, fix string) {
	t.Helper()
	expectText(t, membersOf(t, l).Notes, text, fix)
	findings, err := l.API().Doctor(t.Context())
	isNote := func(f api.Finding) bool {
		return !f.OK && strings.Contains(f.What, text) && strings.Contains(f.Do, fix)
	}
	if err != nil || !slices.ContainsFunc(findings, isNote) {
		t.Errorf("doctor at %s lacks %q: %+v, %v", l.Name, text, findings, err)
	}
	if strings.Count(l.Terminal(), text) != 1 {
		t.Errorf("%s should print %q once:\n%s", l.Name, text, l.Terminal())
	}
}

func expectNoNote(t *simulation.T, nodes ...*laptop.Laptop) {
	t.Helper()
	for _, l := range nodes {
		if notes := membersOf(t, l).Notes; notes != nil {
			t.Errorf("%s has the notes %q", l.Name, notes)
		}
	}
}

const onlyThroughAna = "Some members reach each other only through ana"

func TestEachMemberIsToldOfASoleRelayUntilASecondTunnelOpens(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		h := newHomes(t, "bo", "cy", "di")
		time.Sleep(time.Hour)
		expectNote(t, h.members[0], onlyThroughAna, "a teammate restarts with: caucus serve --tunnel srv.us")
		for _, l := range h.members[1:] {
			expectNote(t, l, onlyThroughAna, "caucus serve --node "+l.Name+" --tunnel srv.us")
			expectText(t, membersOf(t, l).Notes, "anyone on the Internet can then query")
		}
		h.openTunnel(h.members[1])
		expectNoNote(t, h.members...)
	})
}

func TestRemovalWarnsOnlyOfTheSoleRelay(t *testing.T) {
	const warning = "Without the tunnel of ana"
	for _, test := range []struct {
		name, removed   string
		hasSecondTunnel bool
		stopped         []int
		isRestarted     bool // the remover is
		isWarned        bool
	}{
		{name: "the only relay", removed: "ana", isWarned: true},
		{name: "while the others are offline", removed: "ana", stopped: []int{2, 3}, isWarned: true},
		{name: "while it is offline", removed: "ana", stopped: []int{0}, isWarned: true},
		{name: "on the next day", removed: "ana", stopped: []int{2, 3, 0}, isRestarted: true, isWarned: true},
		{name: "a member behind it", removed: "cy"},
		{name: "one of two relays", removed: "ana", hasSecondTunnel: true},
	} {
		simulation.RunCase(t, test.name, func(t *simulation.T) {
			h := newHomes(t, "bo", "cy", "di")
			if test.hasSecondTunnel {
				h.openTunnel(h.members[3])
			}
			for _, i := range test.stopped {
				h.members[i].Stop()
				time.Sleep(2 * time.Minute)
			}
			if test.isRestarted {
				h.members[1].Stop()
				mustServe(t, h.members[1])
			}
			bo := h.members[1].API()
			before, err := bo.MembersBeforeRemoving(t.Context(), test.removed)
			if err != nil || strings.HasPrefix(before.RemovalWarning, warning) != test.isWarned {
				t.Errorf("before: %q, %v", before.RemovalWarning, err)
			}
			after, err := bo.Remove(t.Context(), test.removed)
			if err != nil || after.Warning != before.RemovalWarning {
				t.Errorf("after: %q, %v", after.Warning, err)
			}
		})
	}
}

func TestATeamThatNeedsNoSecondTunnelGetsNoRelayNote(t *testing.T) {
	for name, start := range map[string]func(*simulation.T) []*laptop.Laptop{
		"one network": func(t *simulation.T) []*laptop.Laptop { return newTeam(t, "ana", "bo", "cy") },
		"one network, with a tunnel": func(t *simulation.T) []*laptop.Laptop {
			team := newTeam(t, "ana", "bo", "cy")
			team[0].OpenTunnel(5001)
			return team
		},
		"one network, with two firewalls": func(t *simulation.T) []*laptop.Laptop {
			team := append(newTeam(t, "ana"), atHome(t, "bo"), atHome(t, "cy"))
			for _, l := range team[1:] {
				mustServe(t, l, "--join", lastInvitation(team[0]))
			}
			return team
		},
		"a team of two": func(t *simulation.T) []*laptop.Laptop { return newHomes(t, "bo").members },
		"a class": func(t *simulation.T) []*laptop.Laptop {
			l := newLesson(t, 300)
			l.addStudents(2)
			return append([]*laptop.Laptop{l.teacher}, l.students...)
		},
		"two tunnels": func(t *simulation.T) []*laptop.Laptop {
			h := newHomes(t, "bo")
			h.openTunnel(h.members[1])
			for _, name := range []string{"cy", "di"} {
				l := atHome(t, name)
				mustServe(t, l, "--name", name, "--join", lastInvitation(h.members[0]))
				h.members = append(h.members, l)
			}
			time.Sleep(time.Minute)
			mustServe(t, h.members[1]) // a restart is too brief for a note
			return h.members
		},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			team := start(t)
			time.Sleep(10 * time.Minute)
			expectNoNote(t, team...)
			for _, l := range team {
				if strings.Contains(l.Terminal(), " through ") {
					t.Error(l.Terminal())
				}
			}
			team[0].Kill()
			time.Sleep(2 * time.Minute)
			for _, l := range team[1:] {
				if strings.Contains(l.Terminal(), "reached through") {
					t.Error(l.Terminal())
				}
			}
		})
	}
}

// outages are the ways in which a member goes away.
var outages = map[string]func(*homes, *laptop.Laptop){
	"stops":   func(_ *homes, l *laptop.Laptop) { l.Stop() },
	"crashes": func(_ *homes, l *laptop.Laptop) { l.Kill() },
	"freezes": (*homes).freeze,
}

func TestATeamThatLostItsRelayReconnectsAsTheConsoleSays(t *testing.T) {
	for name, outage := range outages {
		simulation.RunCase(t, "the relay "+name, func(t *simulation.T) {
			h := newHomes(t, "bo", "cy", "di")
			ana, bo := h.members[0], h.members[1]
			outage(h, ana)
			time.Sleep(2 * time.Minute)
			const lost = "cy and di were reached through ana, who is offline"
			expectNote(t, bo, lost, "caucus serve --node bo --tunnel srv.us")
			h.openTunnel(bo)
			expectNote(t, bo, lost, "ask them to restart with: caucus serve --join")
			for _, l := range h.members[2:] {
				mustServe(t, l, "--join", lastInvitation(bo))
			}
			time.Sleep(30 * time.Second)
			expectVotes(t, 3, h.members[1:]...)
			if notes := fmt.Sprint(membersOf(t, bo).Notes); strings.Contains(notes, "reached through") {
				t.Error(notes)
			}
		})
	}
}

func TestTheRelayIsNotBlamedForAMemberThatWentFirst(t *testing.T) {
	for name, outage := range outages {
		simulation.RunCase(t, "the member "+name, func(t *simulation.T) {
			h := newHomes(t, "bo", "cy")
			outage(h, h.members[2])
			time.Sleep(5 * time.Minute)
			expectNoNote(t, h.members[:2]...)
			h.members[0].Kill()
			time.Sleep(time.Minute)
			expectNoNote(t, h.members[1])
		})
	}
}

// awaitVotes returns how long it takes until each of the nodes gets the votes of all of them.
func awaitVotes(t *simulation.T, nodes []*laptop.Laptop) time.Duration {
	start := time.Now()
	lacksVotes := func(l *laptop.Laptop) bool { return askAt(t, l, api.Options{}).Counted < len(nodes) }
	for slices.ContainsFunc(nodes, lacksVotes) && time.Since(start) < 5*time.Minute {
		time.Sleep(500 * time.Millisecond)
	}
	return time.Since(start)
}

func TestATeamWithTwoTunnelsOutlivesAnyMember(t *testing.T) {
	for name, outage := range outages {
		for gone := range 4 {
			for _, idle := range []time.Duration{0, 28 * time.Second} { // requests may speed up the repair
				simulation.RunCase(t, fmt.Sprintf("member %d %s, %v idle", gone, name, idle), func(t *simulation.T) {
					h := newHomes(t, "bo", "cy", "di")
					h.openTunnel(h.members[1])
					invitation := lastInvitation(h.members[0])
					outage(h, h.members[gone])
					rest := slices.Delete(slices.Clone(h.members), gone, gone+1)
					time.Sleep(idle)
					took := idle + awaitVotes(t, rest)
					t.Log("they vote together after", took)
					if took > 30*time.Second {
						t.Error("that is over 30 s")
					}

					eve := atHome(t, "eve")
					start := time.Now()
					mustServe(t, eve, "--name", "eve", "--join", "Paste this: caucus serve --join "+invitation)
					t.Log("the newcomer starts after", time.Since(start))
					if time.Since(start) > 15*time.Second || !strings.Contains(eve.Terminal(), "You are in") {
						t.Error(eve.Terminal())
					}
					time.Sleep(15 * time.Second)
					expectVotes(t, 4, append(rest, eve)...)
				})
			}
		}
	}
}

func TestAnInvitationListsUpToThreeTunnelsTheOwnFirst(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		h := newHomes(t, "bo", "cy", "di", "eve")
		expect := func(l *laptop.Laptop, hosts ...string) {
			t.Helper()
			var links []string
			for _, host := range hosts {
				links = append(links, "https://"+host+".tunnel.test/#join="+tokenOf(t, l))
			}
			team := membersOf(t, l)
			_, got, _ := strings.Cut(team.Invitation, " --join ")
			want := `"` + strings.Join(links, ",") + `"`
			if got != want || team.JoinLink != links[0] || strings.Contains(team.Invitation, "--tunnel") {
				t.Errorf("%s: %s and %s, want %s", l.Name, team.Invitation, team.JoinLink, hosts)
			}
		}
		ana, di, eve := h.members[0], h.members[3], h.members[4]
		expect(ana, "ana")
		expect(eve, "ana")
		for _, l := range h.members[1:4] {
			h.openTunnel(l)
		}
		expect(di, "di", "ana", "bo")
		expect(eve, "ana", "bo", "cy")
		ana.Stop()
		time.Sleep(time.Minute)
		expect(eve, "bo", "cy", "di")
	})
}

func TestANewcomerStartsWithinFifteenSecondsIfNobodyResponds(t *testing.T) {
	for name, silence := range map[string]func(*simulation.T, *laptop.Laptop){
		"frozen": func(_ *simulation.T, l *laptop.Laptop) { // its port accepts connections
			hang := func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }
			l.Start().Serve(":5001", http.HandlerFunc(hang))
		},
		"unreachable": func(_ *simulation.T, l *laptop.Laptop) { l.MoveHome() },
	} {
		for _, inviters := range []int{1, 3} {
			simulation.RunCase(t, fmt.Sprint(inviters, " ", name), func(t *simulation.T) {
				var links []string
				for _, l := range newTeam(t, []string{"ana", "bo", "cy"}[:inviters]...) {
					links = append(links, membersOf(t, l).JoinLink)
					l.Stop()
					silence(t, l)
				}
				eve := laptop.New(t, "eve")
				start := time.Now()
				mustServe(t, eve, "--join", strings.Join(links, ","))
				t.Log(time.Since(start))
				if time.Since(start) > 15*time.Second {
					t.Error(eve.Terminal())
				}
				expectText(t, eve.Terminal(), "NOT joined", "keeps trying")
			})
		}
	}
}

func TestReplacedReplicasAreNamedWithTheCommandThatRetiresThem(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		s := newService(t)
		first := s.add(1)[0]
		s.publish(first)
		s.start(first)
		for rollout := range 3 {
			for _, l := range s.replicas[1:] {
				l.Kill()
			}
			s.start(s.add(2)...)
			time.Sleep(time.Minute)
			if rollout < 2 {
				expectNoNote(t, first)
			}
		}
		for _, later := range []time.Duration{0, time.Hour} {
			time.Sleep(later)
			expectNote(t, first, "is offline: n1-knn, n2-knn, n3-knn and n4-knn", "remove NAME --keep-token")
		}
		for _, l := range s.replicas[1:3] {
			if _, err := first.API().Retire(t.Context(), l.Name+"-knn"); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(time.Second)
		if expectNoNote(t, first); !askAt(t, first, api.Options{}).Clear {
			t.Error("the prediction is not confident")
		}
	})
}
