//go:build full || simulate

package scenarios

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"caucus/cluster/session"
	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// These steps are about who is in which team. Their nodes predict Iris, and their scenarios end with "all heal".

const serviceName = "voters.test"

// A membership is what a person wants of a team.
type membership struct {
	isReplica   bool
	inviter     *person // whose link the running node was started with
	linkToken   string  // the token of that link, until the node has joined
	hasLeft     bool    // nobody has used her link since she left
	callsAtExit int     // the connections that she had opened by then
	tokenNumber uint64  // the highest that the node has had in its team
}

func (s *scenario) tokenFile() string {
	if s.sharedFolder == "" {
		s.sharedFolder = s.t.TempDir()
	}
	return filepath.Join(s.sharedFolder, "token")
}

func (s *scenario) fileToken() string {
	text, _ := os.ReadFile(s.tokenFile()) // before the first replica there is none
	return string(text[:min(len(text), 43)])
}

func (p *person) storedNumber() uint64 {
	var secret struct{ Number uint64 }
	text, _ := os.ReadFile(filepath.Join(p.Home, "nodes", p.Name, "secret.json")) // the first time there is none
	_ = json.Unmarshal(text, &secret)
	return secret.Number
}

// restartWith starts a node, and reports whether it runs. Only a refused token may keep it from that.
func (s *scenario) restartWith(p *person, args ...string) bool {
	p.Stop()
	p.membership = membership{tokenNumber: p.membership.tokenNumber}
	err := p.Serve(append(args, "--name", p.Name)...)
	if err != nil && !errors.Is(err, session.ErrToken) && !slices.Contains(args, "--admin") {
		s.broken("a node does not start", "%s: %v", p.Name, err)
	}
	if err != nil {
		s.note("refused: %v", err)
		return false
	}
	s.members(p)
	return true
}

// deploy starts a replica, with the same command line and token file as all others.
func (s *scenario) deploy(p *person, _ []string) {
	if !slices.Contains(s.published, p.Host) {
		s.published = append(s.published, p.Host)
		s.t.SetName(serviceName, s.published...)
	}
	p.Stop()
	mustRun := slices.ContainsFunc(s.running(), func(other *person) bool {
		return s.cutSince.IsZero() && other.membership.isReplica && s.fileLeadsTo(p, other) && !s.isLockedOut(other)
	})
	runs := s.restartWith(p, "--join", serviceName+":5001", "--token-file", s.tokenFile())
	if mustRun && !runs {
		s.broken("a replica with the team's token does not start", "%s", p.Name)
	}
	p.membership.isReplica = runs
	if s.firstToken == "" {
		s.firstToken = s.fileToken()
	}
}

// fileLeadsTo reports whether the token file has the token of another replica, which is not behind p's.
func (s *scenario) fileLeadsTo(p, other *person) bool {
	hasToken := other.storedToken() == p.storedToken() && !s.isRevoked(p)
	isAhead := other.storedNumber() > p.storedNumber() || hasToken
	return other.storedToken() == s.fileToken() && isAhead
}

func (s *scenario) scaleDown(p *person, _ []string) {
	p.Stop()
	s.published = slices.DeleteFunc(slices.Clone(s.published), func(h *simulation.Host) bool { return h == p.Host })
	s.t.SetName(serviceName, s.published...)
}

// writeToken is the operator, who writes a node's token into the file, or by mistake the first one.
func (s *scenario) writeToken(p *person, _ []string) {
	token := s.firstToken
	if p != nil && p.membership.isReplica {
		token = p.storedToken()
	}
	if token == "" {
		return
	}
	must.WriteFile(s.t, s.tokenFile(), token)
}

// resume starts a node without flags. A pending join must go on.
func (s *scenario) resume(p *person, _ []string) {
	before := p.membership
	if s.restartWith(p) && before.linkToken != "" {
		p.membership = before
		if !p.isJoining && !p.hasFollowed && p.storedNumber() == 0 && p.storedToken() != before.linkToken {
			s.broken("a pending join is forgotten", "%s", p.Name)
		}
	}
}

func (s *scenario) found(p *person, _ []string) { s.restartWith(p, "--admin") }

// follow starts a node with the link that another has shown last, even if that one does not run now.
func (s *scenario) follow(p *person, words []string) {
	inviter := s.person(words[0])
	if inviter.Runs() {
		s.members(inviter)
	}
	if inviter == p || inviter.link == "" || inviter.isJoining {
		return
	}
	p.membership.tokenNumber = 0 // a link may lead back, if that is what the user types
	inviter.membership.hasLeft = false
	p.followed = inviter.link
	p.followedTeam = inviter.team
	p.hasFollowed = false
	p.changedTeam = time.Now()
	if s.restartWith(p, "--join", inviter.link) {
		p.membership.inviter = inviter
		if p.isJoining && p.storedToken() != inviter.token() {
			p.membership.linkToken = inviter.token()
		}
	}
}

// quit leaves the team, or gives up a pending join.
func (s *scenario) quit(p *person, _ []string) {
	if _, err := p.API().Leave(s.t.Context()); err != nil {
		s.broken("a node does not leave", "%s: %v", p.Name, err)
	}
	s.members(p)
	p.team = p.storedToken()
	p.hasFollowed = false
	p.changedTeam = time.Now()
	time.Sleep(30 * time.Second) // for the dials that were under way
	p.membership = membership{hasLeft: true, callsAtExit: p.Traffic().Calls}
}

// expel removes a member. With "anyway", the node first takes its administrator for resigned, as if it cheated.
func (s *scenario) expel(p *person, words []string) {
	if slices.Contains(words, "anyway") {
		p.Stop()
		p.disownAdmin()
		p.hasCheated = true
		if !s.restartWith(p) {
			return
		}
		time.Sleep(10 * time.Second)
	}
	victim := s.person(words[0])
	loyal := map[*person]api.Members{}
	for _, other := range s.running() {
		if team, _ := s.members(other); team.Admin != nil && team.Admin.Name != p.Name && !other.isJoining {
			loyal[other] = team
		}
	}
	made, err := s.removeMember(p, victim, slices.Contains(words, "keeping"))
	s.removals = append(s.removals, made...)
	s.note("%v", cmpOr(err, "done"))
	time.Sleep(10 * time.Second)
	for other, before := range loyal {
		after, _ := s.members(other)
		if after.JoinLink != before.JoinLink || knows(before, victim) && !knows(after, victim) {
			s.broken("a node obeys another than its administrator", "%s has %+v", other.Name, after)
		}
	}
}

// disownAdmin marks the node's pin as resigned, if it has one.
func (p *person) disownAdmin() {
	path := filepath.Join(p.Home, "nodes", p.Name, "admin.json")
	var pin map[string]any
	text, _ := os.ReadFile(path) // a missing file means no pin
	if json.Unmarshal(text, &pin) == nil && pin != nil {
		pin["resigned_at"] = tagOf(p.storedToken())
		text, _ = json.Marshal(pin)
		_ = os.WriteFile(path, text, 0o600) // at worst, the node does not cheat
	}
}

func knows(team api.Members, p *person) bool {
	return slices.ContainsFunc(slices.Concat(team.Members, team.Absent), func(m api.Member) bool { return m.Name == p.Name })
}

// noteMembership checks after each step that no token file has taken a node back behind a removal.
func (s *scenario) noteMembership(p *person) {
	m := &p.membership
	if number := p.storedNumber(); m.isReplica && number < m.tokenNumber {
		s.broken("a token file undoes a removal", "%s has the token %d, and had %d", p.Name, number, m.tokenNumber)
	}
	m.tokenNumber = p.storedNumber()
	if m.linkToken == p.storedToken() {
		m.linkToken = ""
	}
}

// heal repairs the network, waits six minutes in which nobody does anything, and checks who is in which team.
func (s *scenario) heal(*person, []string) {
	for _, p := range s.people {
		p.island = 0
	}
	for _, p := range s.people {
		s.connectIslands(p)
	}
	s.cutSince = time.Time{}
	time.Sleep(6 * time.Minute)
	for _, p := range s.running() {
		calls := p.Traffic().Calls
		team, _ := s.members(p)
		if m := p.membership; m.hasLeft && (calls > m.callsAtExit || len(team.Members) > 1) {
			s.broken("a node that has left still sends", "%s has dialled %d times", p.Name, calls-m.callsAtExit)
		}
		for _, other := range s.running() {
			if s.mustFind(p, other) && !slices.Contains(online(team), other.Name) {
				s.broken("a team has not converged", "%s lists %v, and not %s", p.Name, online(team), other.Name)
			}
		}
	}
	s.checkListedAreTogether()
	s.checkRemovedGetNoRows()
}

// isLockedOut reports whether a removal has omitted p, and its node says so. Its token then opens no session.
func (s *scenario) isLockedOut(p *person) bool {
	isUnlisted := p.missedRemoval == p.storedToken() || slices.ContainsFunc(s.removals, func(r removal) bool {
		return !slices.Contains(r.listed, p.Name) || !p.isSettledSince(r.time)
	})
	if !isUnlisted {
		return false
	}
	team, _ := s.members(p)
	return team.LinkOutdated
}

// mustFind reports whether p wants the team of another node, and has its token and its address.
func (s *scenario) mustFind(p, other *person) bool {
	m := p.membership
	if s.isLockedOut(other) {
		return false
	}
	hasToken := p.storedToken() == other.storedToken() && !s.isLockedOut(p)
	if m.isReplica && other.membership.isReplica {
		return hasToken || s.fileLeadsTo(p, other)
	}
	return m.inviter == other && (hasToken || m.linkToken == other.storedToken() && p.isJoining)
}

// generateMembership writes a scenario about replicas, or about a team with an administrator.
func (w *writer) generateMembership() {
	change := (*writer).changeClass
	if w.chance(0.5) {
		change = (*writer).changeService
		for _, who := range w.people {
			w.step(who, "moves-to", w.pick("0", "1"))
			w.step(who, "deploys")
		}
	} else {
		w.step(w.people[0], "founds")
		for i, who := range w.people[1:] {
			w.step(who, "follows", w.people[w.IntN(i+1)])
		}
	}
	for range 5 + w.IntN(12) {
		switch who := w.anybody(); w.IntN(8) {
		case 0:
			w.step(who, "moves-to", w.pick("0", "1"))
		case 1:
			w.step(who, w.pick("stops", "is-killed", "quits"))
		case 2:
			w.step(w.pick("all heal", "all wait 2m", "all wait 1h"))
		default:
			change(w, who)
		}
		w.step("all wait", w.pick("1ms", "400ms", "3s", "30s"))
	}
	w.step("all heal")
}

func (w *writer) changeService(who string) {
	switch w.IntN(6) {
	case 0, 1:
		w.step(who, "expels", w.anybody())
		w.step(w.pick(who, who, "all"), "writes-token")
	case 2:
		w.step(who, "scales-down")
	default:
		w.step(who, "deploys")
	}
}

func (w *writer) changeClass(who string) {
	switch w.IntN(6) {
	case 0:
		w.step(w.pick(who, w.people[0]), "expels", w.anybody())
	case 1:
		w.step(who, "expels", w.anybody(), "anyway")
	case 2:
		w.interruptJoin(who)
	case 3:
		w.step(who, "resumes")
	default:
		w.step(who, "follows", w.anybody())
	}
}

// interruptJoin leaves or restarts while the inviter is off.
func (w *writer) interruptJoin(who string) {
	inviter := w.anybody()
	w.step(inviter, "stops")
	w.step(who, "follows", inviter)
	w.step(who, w.pick("quits", "resumes"))
	w.step(inviter, "resumes")
}

func TestMembership(t *testing.T) {
	for name, text := range map[string]string{
		"replicas that start apart merge": `
			cy moves-to 1
			di moves-to 1
			ana deploys
			bo deploys
			cy deploys
			di deploys
			all wait 1h
			all heal`,
		"a replica that was down during two removals follows the token file": `
			ana deploys
			bo deploys
			cy deploys
			di deploys
			all wait 30s
			ana expels di
			di scales-down
			bo stops
			ana expels cy
			cy scales-down
			ana writes-token
			bo deploys
			all writes-token
			bo deploys
			all heal`,
		"a running replica that missed a removal follows the token file": `
			ana deploys
			bo deploys
			cy deploys
			all wait 30s
			bo moves-to 1
			all wait 5m
			ana expels cy
			cy scales-down
			ana writes-token
			all heal`,
		"leaving ends a pending join": `
			ana founds
			ana stops
			bo follows ana
			bo quits
			ana resumes
			all heal`,
		"a join outlasts a crash, with an administrator and without": `
			ana founds
			cy resumes
			ana stops
			cy stops
			bo follows ana
			di follows cy
			bo is-killed
			bo resumes
			di resumes
			ana resumes
			cy resumes
			all heal`,
		"a join succeeds hours later": `
			ana founds
			ana stops
			bo follows ana
			all wait 3h
			ana resumes
			all heal`,
		"only the administrator's removal counts": `
			ana founds
			bo follows ana
			cy follows bo
			di follows ana
			bo expels ana
			di expels ana anyway
			ana expels di
			all heal`,
	} {
		t.Run(name, func(t *testing.T) { play(t, text) })
	}
}
