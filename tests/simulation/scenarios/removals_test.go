//go:build full || simulate

package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"caucus/node/api"
)

// These steps and invariants are about members that miss removals. The model has only what the removers were shown.

// A linkHistory is what the model keeps about a person's links across restarts.
type linkHistory struct {
	followed    string    // the link that she typed last
	hasFollowed bool      // the node has got its token, and not left since
	changedTeam time.Time // when she last typed or followed a link, or left
	hasCheated  bool

	// A team that began with a leave is known by its first token. All others are "".
	team, followedTeam string
}

// A removal is one that a node has confirmed.
type removal struct {
	by, victim *person
	listed     []string // names of the members that were online, or kept
	replaced   string   // the token before
	token      string   // the remover's, just afterwards
	time       time.Time
	isVoid     bool // the node has replied that another removal took precedence
}

// removeMember returns the removal, or nothing if the node has refused it.
func (s *scenario) removeMember(p, victim *person, keepOffline bool) ([]removal, error) {
	if !s.isRacing {
		synctest.Wait() // else a goodbye of this instant could arrive between the list and the removal
	}
	before, err := p.API().Members(s.t.Context())
	if err != nil {
		return nil, err
	}
	r := removal{by: p, victim: victim, replaced: p.storedToken(), time: time.Now()}
	met := s.metByTeammates(p, victim, before)
	reply, err := p.API().RemoveWith(s.t.Context(), victim.Name, api.RemoveOptions{KeepOffline: keepOffline})
	r.token = p.storedToken()
	if r.token == r.replaced {
		return nil, err
	}
	r.isVoid = err != nil
	r.listed = slices.Concat(online(before), reply.Kept, []string{p.Name})
	if after, err := p.API().Members(s.t.Context()); err == nil {
		// A member who returns during the removal is neither online before, nor kept as offline.
		wasTooLate := func(name string) bool {
			return !knows(before, s.person(name)) || !keepOffline && slices.Contains(reply.Unconfirmed, name)
		}
		r.listed = append(r.listed, slices.DeleteFunc(online(after), wasTooLate)...)
	}
	if s.isRacing { // the rights may depend on the other removal
		return []removal{r}, err
	}
	if !r.isVoid {
		s.checkNobodyIsDroppedSilently(r, before, reply)
	}
	r.listed = s.rightlyListed(r)
	for _, other := range met {
		if keepOffline && !r.isVoid && !slices.Contains(r.listed, other.Name) {
			s.broken("a removal locks out a member that it should keep", "%s omits %s", p.Name, other.Name)
		}
	}
	return []removal{r}, err
}

// checkNobodyIsDroppedSilently checks that a removal's reply names each member that the remover has met and still
// listed, unless that member stays.
func (s *scenario) checkNobodyIsDroppedSilently(r removal, before api.Members, reply api.Removed) {
	named := slices.Concat(r.listed, reply.Unconfirmed, reply.LockedOut)
	for other := range r.by.met {
		if other != r.victim && knows(before, other) && !slices.Contains(named, other.Name) {
			s.broken("a removal drops a member without naming it", "%s omits %s", r.by.Name, other.Name)
		}
	}
}

// rightlyListed returns the members of a removal's list that had a right to the token that it replaced.
func (s *scenario) rightlyListed(r removal) []string {
	return slices.DeleteFunc(r.listed, func(name string) bool {
		return name == r.victim.Name || !s.hasRightTo(s.person(name), r.replaced)
	})
}

// race makes two removals at the same moment: "ana races bo cy di" lets ana remove cy, and bo remove di.
func (s *scenario) race(p *person, words []string) {
	var made [2][]removal
	var removing sync.WaitGroup
	s.isRacing = true
	for i, remover := range []*person{p, s.person(words[0])} {
		if victim := s.person(words[i+1]); remover.Runs() {
			removing.Go(func() { made[i], _ = s.removeMember(remover, victim, true) })
		}
	}
	removing.Wait()
	s.isRacing = false
	both := slices.Concat(made[0], made[1])
	if len(both) == 2 && !p.had[both[0].replaced] { // the first has replaced the token of the second
		slices.Reverse(both)
	}
	for _, r := range both {
		r.listed = s.rightlyListed(r)
		s.removals = append(s.removals, r)
	}
	time.Sleep(10 * time.Second)
}

// repeat starts a node with the link that it last followed. If that worked, it is no new invitation.
func (s *scenario) repeat(p *person, _ []string) {
	if p.followed == "" {
		s.restartWith(p)
		return
	}
	if !p.hasFollowed {
		p.changedTeam = time.Now()
	}
	s.restartWith(p, "--join", p.followed)
}

// isSettledSince reports whether no link, token file or leave can have changed p's team since then.
func (p *person) isSettledSince(then time.Time) bool {
	isPending := p.followed != "" && !p.hasFollowed
	return p.changedTeam.Before(then) && !isPending
}

// isContested reports whether another removal has locked out the author of r, which may void r.
func (s *scenario) isContested(r removal) bool {
	return slices.ContainsFunc(s.removals, func(other removal) bool { return !slices.Contains(other.listed, r.by.Name) })
}

// isRevoked reports whether a removal that omits p has replaced p's token.
func (s *scenario) isRevoked(p *person) bool {
	return slices.ContainsFunc(s.removals, func(r removal) bool {
		return r.replaced == p.storedToken() && !slices.Contains(r.listed, p.Name)
	})
}

// checkRemovalsHold runs after each step.
func (s *scenario) checkRemovalsHold(p *person) {
	if !p.hasFollowed && p.followed != "" && strings.HasSuffix(p.followed, p.storedToken()) {
		p.hasFollowed = true
		p.team = p.followedTeam
		p.changedTeam = time.Now()
	}
	if len(s.removals) == 0 || s.firstToken != "" { // a token file is a current link for everybody
		return
	}
	for _, r := range s.removals {
		isHeld := !s.isContested(r) && r.by.isSettledSince(r.time) // so the remover's later tokens count, too
		hasToken := p.storedToken() == r.token || isHeld && p.storedToken() == r.by.storedToken()
		if hasToken && !slices.Contains(r.listed, p.Name) && p.isSettledSince(r.time) && !r.isVoid {
			s.broken("an unlisted key has a token without a link", "%s has that of %s", p.Name, r.by.Name)
		}
		if !isHeld || !p.Runs() || p == r.victim || !p.isSettledSince(r.time) || !r.victim.isSettledSince(r.time) {
			continue
		}
		team, _ := s.members(p)
		knowsOfIt := slices.ContainsFunc(team.Removals, func(known api.Removal) bool {
			isSame := known.Name == r.victim.Name && known.By == r.by.Name && known.Time.Unix() >= r.time.Unix()
			return isSame && !known.IsRefused
		})
		if knowsOfIt && s.getsVoteOf(p, r.victim) {
			s.broken("a node sends rows to a key that it knows to be removed", "%s asks %s", p.Name, r.victim.Name)
		}
	}
}

// getsVoteOf reports whether a row that p is asked about reaches another node. A lent model votes locally.
func (s *scenario) getsVoteOf(p, other *person) bool {
	reply, _ := get[api.Consensus](s, p, "/consensus?features=5.1,3.5,1.4,0.2&wait=all")
	return slices.ContainsFunc(reply.Votes, func(v api.Vote) bool {
		return v.Name == other.Name && v.Outcome == "ok" && v.Copy.IsZero()
	})
}

// checkListedAreTogether checks that those whom all removals have listed are one team, unless they report a split.
func (s *scenario) checkListedAreTogether() {
	if len(s.removals) == 0 || s.firstToken != "" {
		return
	}
	listed := slices.DeleteFunc(s.running(), func(p *person) bool {
		return slices.ContainsFunc(s.removals, func(r removal) bool {
			return !slices.Contains(r.listed, p.Name) || !p.isSettledSince(r.time) || p.hasCheated
		})
	})
	maySplit := slices.ContainsFunc(s.removals, s.isContested)
	for _, p := range listed {
		team, _ := s.members(p)
		if maySplit && strings.Contains(fmt.Sprint(team.AdminNotes), "the team has split") {
			continue
		}
		if s.isTokenLost() && strings.Contains(team.JoinProblem, "no teammate with the new join link is online") {
			continue
		}
		for _, other := range listed {
			isTogether := slices.Contains(online(team), other.Name) && p.storedToken() == other.storedToken()
			// Whoever joins another team without leaving stays on the old one's list.
			if knows(team, other) && p.team == other.team && !isTogether && !s.haveNoWayToMeet(p, other) {
				s.broken("a listed member has not caught up", "%s lists %v, and not %s", p.Name, online(team), other.Name)
			}
		}
	}
}

// isTokenLost reports whether the last remover has left the team, and nobody has its token. Then nobody can catch up.
func (s *scenario) isTokenLost() bool {
	last := s.removals[len(s.removals)-1]
	hasToken := func(p *person) bool { return p.storedToken() == last.token }
	return !last.by.isSettledSince(last.time) && !slices.ContainsFunc(s.people, hasToken)
}

// generateRemovals writes a scenario in which members sleep through removals, among equals or under an administrator.
func (w *writer) generateRemovals() {
	w.people = []string{"ana", "bo", "cy", "di", "ed", "flo"}
	w.step("ana", w.pick("founds", "resumes", "resumes"))
	for i, who := range w.people[1:] {
		w.step(who, "follows", w.people[w.IntN(i+1)])
	}
	w.step("all wait 30s")
	for range 6 + w.IntN(10) {
		switch who := w.anybody(); w.IntN(12) {
		case 0, 1, 2:
			w.step(who, w.pick("stops", "is-killed"))
		case 3, 4:
			w.step(who, "moves-to", w.pick("0", "1", "1", "2"))
		case 5, 6, 7:
			w.step(w.pick(who, "ana"), "expels", w.anybody(), w.pick("keeping", "keeping", "keeping", ""))
		case 8:
			w.step(who, "races", w.anybody(), w.anybody(), w.anybody())
		case 9:
			w.step(who, w.pick("quits", "follows "+w.anybody()))
		case 10:
			w.interruptJoin(who)
		default:
			w.step(who, "repeats")
		}
		w.step("all wait", w.pick("400ms", "3s", "30s"))
	}
	for _, i := range w.Perm(len(w.people)) {
		w.step(w.people[i], w.pick("repeats", "resumes"))
	}
	w.step("all heal")
}

func TestMissedRemovals(t *testing.T) {
	const team = `
		bo follows ana
		cy follows bo
		di follows cy
		ed follows cy
		all wait 30s`
	for name, text := range map[string]string{
		"a member sleeps through two": `
			di stops
			ana expels cy keeping
			ana expels bo keeping
			ana stops
			di repeats`,
		"a sleeper is not kept": `
			di stops
			ana expels cy
			di resumes`,
		"a member is invited again while the remover sleeps": `
			di stops
			ana expels cy
			bo stops
			di follows ana
			di stops
			bo resumes
			all wait 30s
			bo expels ed keeping`,
		"start lines are repeated": `
			cy moves-to 1
			ana expels cy
			di moves-to 1
			di repeats
			ed repeats`,
		"two at the same moment": `
			ed stops
			ana races bo cy di
			ed repeats`,
		"two in a partition": `
			bo moves-to 1
			cy moves-to 1
			all wait 2m
			ana expels cy keeping
			bo expels di keeping`,
		"a mutual one": `
			bo moves-to 1
			cy moves-to 1
			all wait 2m
			ana expels bo keeping
			bo expels ana keeping`,
	} {
		t.Run(name+" among equals", func(t *testing.T) { play(t, "ana resumes"+team+text+"\nall heal") })
		t.Run(name+" under an administrator", func(t *testing.T) { play(t, "ana founds"+team+text+"\nall heal") })
	}
}

func TestTwoLockedOutMembersStayApart(t *testing.T) {
	play(t, `
		ana types data=own model=tree
		bo types data=own join=ana model=tree
		cy types data=own join=ana model=tree
		di types data=own join=ana model=tree
		all calm
		cy stops
		di stops
		ana removes bo
		cy types
		di types
	`)
}

func TestARemovalDoesNotFetchBackAMemberOfAnotherTeam(t *testing.T) {
	play(t, `
		ana resumes
		bo follows ana
		cy follows ana
		di follows ana
		all wait 30s
		bo quits
		cy follows bo
		all wait 30s
		ana expels di keeping
		all heal
	`)
}

func TestARemovedMemberIsToldSoAlthoughItsInviterIsGone(t *testing.T) {
	play(t, `
		ana founds
		bo follows ana
		cy follows ana
		all wait 30s
		bo is-killed
		bo races ana ana bo
		ana quits
		ana follows bo
		bo repeats
		all heal
	`)
}
