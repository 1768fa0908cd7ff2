//go:build full || simulate

package scenarios

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/node/api"
)

// These steps and invariants are about who has a right to the next token. The model does not believe the removers: it
// knows which tokens each person has had, and who has met whom.

// A tokenHistory is what the model keeps about a person's tokens.
type tokenHistory struct {
	had map[string]bool     // the tokens that her node has stored, or that she has typed
	met map[*person]contact // the last session with each teammate that has lasted long enough to be saved
}

// A contact is a session that the model has seen.
type contact struct {
	token string
	time  time.Time
}

func (s *scenario) lend(p *person, _ []string) {
	before := p.membership
	if s.restartLending(p) {
		p.membership = before
	}
}

func (s *scenario) restartLending(p *person, args ...string) bool {
	p.settings = settings{"lend": "true"}
	p.mayHaveLent = true
	return s.restartWith(p, append(args, "--model", "tree", "--lend")...)
}

// poseAs starts a node as another person's second name: "flo poses-as cy bo" joins bo's address with the token that cy
// has stored, whether or not cy was removed.
func (s *scenario) poseAs(p *person, words []string) {
	owner := s.person(words[0])
	host := s.person(words[1])
	address, _, _ := strings.Cut(host.link, "#join=")
	if p == owner || p == host || address == "" || owner.link == "" {
		return
	}
	host.membership.hasLeft = false
	owner.membership.hasLeft = false
	p.membership.tokenNumber = 0
	p.followed = address + "#join=" + owner.storedToken()
	p.followedTeam = owner.team
	p.hasFollowed = false
	p.changedTeam = time.Now()
	s.restartLending(p, "--join", p.followed)
}

// noteTokens runs after each step.
func (s *scenario) noteTokens(p *person) {
	if p.had == nil {
		p.tokenHistory = tokenHistory{had: map[string]bool{}, met: map[*person]contact{}}
	}
	_, typed, _ := strings.Cut(p.followed, "#join=")
	p.had[typed] = true
	p.had[p.storedToken()] = true
	isLinked := slices.ContainsFunc(s.people, func(other *person) bool { return other.followed != "" })
	if !isLinked || !p.Runs() {
		return
	}
	team, _ := get[api.Members](s, p, "/members")
	for _, m := range team.Members {
		other := s.person(m.Name)
		isTogether := other != p && other.Runs() && other.island == p.island && other.storedToken() == p.storedToken()
		if isTogether && m.State != api.Offline && time.Since(m.Since) > 20*time.Second {
			p.met[other] = contact{p.storedToken(), time.Now()}
		}
	}
}

// hasRightTo reports whether p has had a token, or the removal that made it has rightly kept her. No removal of the
// model has made the token of a merge, so any that is not superseded may stand for it.
func (s *scenario) hasRightTo(p *person, token string) bool {
	hasMade := func(r removal) bool { return r.token == token }
	isMerged := !slices.ContainsFunc(s.removals, hasMade)
	return p.had[token] || slices.ContainsFunc(s.removals, func(r removal) bool {
		return (hasMade(r) || isMerged) && slices.Contains(r.listed, p.Name)
	})
}

// metByTeammates returns the members that a removal must offer to keep: those that the remover, or a teammate that
// she can ask, has met under her token. team is her list of members.
func (s *scenario) metByTeammates(remover, victim *person, team api.Members) (met []*person) {
	token := remover.storedToken()
	for _, witness := range s.running() {
		isOnline := slices.Contains(online(team), witness.Name) && remover.hasLastingSession(witness)
		if witness == victim || witness != remover && !isOnline || witness.storedToken() != token {
			continue
		}
		for p, c := range witness.met {
			isCurrent := c.token == token && p.isSettledSince(c.time) && witness.isSettledSince(c.time)
			if isCurrent && p != victim && !s.wasEverOmitted(p) {
				met = append(met, p)
			}
		}
	}
	return met
}

// hasLastingSession reports whether the last step has shown a session between two people.
func (p *person) hasLastingSession(other *person) bool { return p.met[other].time.Equal(time.Now()) }

// haveNoWayToMeet reports whether two people have never met, and nobody with one of them has the address of anybody
// with the other.
func (s *scenario) haveNoWayToMeet(a, b *person) bool {
	canCall := func(from, to *person) bool {
		ours, _ := s.members(from)
		theirs, _ := s.members(to)
		isTheirs := func(name string) bool { return slices.Contains(online(theirs), name) }
		return slices.ContainsFunc(online(ours), func(name string) bool {
			return slices.ContainsFunc(s.person(name).addressBook(), isTheirs)
		})
	}
	return a.met[b].token+b.met[a].token == "" && !canCall(a, b) && !canCall(b, a)
}

// addressBook returns the names of the members whose address p's node has saved.
func (p *person) addressBook() (names []string) {
	var contacts []struct {
		Name string
		URLs []string
	}
	text, _ := os.ReadFile(filepath.Join(p.Home, "nodes", p.Name, "members.json")) // a missing file means no members
	_ = json.Unmarshal(text, &contacts)
	for _, c := range contacts {
		if len(c.URLs) > 0 {
			names = append(names, c.Name)
		}
	}
	return names
}

// wasEverOmitted reports whether a removal has omitted p, or she has left. A teammate's word does not undo that.
func (s *scenario) wasEverOmitted(p *person) bool {
	return p.team != "" || slices.ContainsFunc(s.removals, func(r removal) bool {
		return !slices.Contains(r.listed, p.Name) && p.had[r.replaced]
	})
}

// checkRemovedGetNoRows runs after a healing. Whoever has met a remover has then seen her removal, even from the other
// side of a split. It counts unless she was removed by name, or has yielded.
func (s *scenario) checkRemovedGetNoRows() {
	for _, r := range s.removals {
		isRemoved := slices.ContainsFunc(s.removals, func(other removal) bool { return other.victim == r.by })
		stands := r.by.Runs() && r.by.storedToken() == r.token && !r.by.hasCheated && !isRemoved
		if !stands || !r.by.isSettledSince(r.time) || !r.victim.isSettledSince(r.time) || s.firstToken != "" {
			continue
		}
		if team, _ := s.members(r.by); team.LinkOutdated || team.JoinProblem != "" {
			continue
		}
		for _, p := range s.running() {
			hasMet := p.met[r.by].token == r.replaced && p.isSettledSince(p.met[r.by].time)
			if hasMet && p != r.victim && s.getsVoteOf(p, r.victim) {
				const rule = "a node sends rows to a member that a teammate has removed"
				s.broken(rule, "%s asks %s", p.Name, r.victim.Name)
			}
		}
	}
}

// generateRights writes a scenario in which members lend, join while others sleep, and come back under second names.
func (w *writer) generateRights() {
	w.people = []string{"ana", "bo", "cy"}
	newcomers := []string{"di", "ed", "flo"}
	w.step("ana", w.pick("founds", "resumes", "resumes"))
	for _, who := range w.people[1:] {
		w.step(who, "follows ana")
		w.step(who, w.pick("lends", "resumes"))
	}
	w.step("all wait 30s")
	for range 8 + w.IntN(8) {
		switch who := w.anybody(); w.IntN(10) {
		case 0, 1:
			w.step(who, w.pick("stops", "stops", "is-killed", "moves-to 1"))
		case 2, 3, 4:
			remover := w.pick(who, "ana", w.people[len(w.people)-1])
			w.step(remover, "expels", w.anybody(), w.pick("keeping", "keeping", ""))
		case 5, 6, 7:
			if len(newcomers) > 0 {
				who = newcomers[0]
				newcomers = newcomers[1:]
				w.joinUnseen(who)
				w.people = append(w.people, who)
			}
		default:
			w.step(who, w.pick("lends", "resumes", "moves-to 0"))
		}
		w.step("all wait", w.pick("3s", "30s", "30s"))
	}
	for _, i := range w.Perm(len(w.people)) {
		w.step(w.people[i], "resumes")
	}
	w.step("all heal")
}

// joinUnseen lets a newcomer or a second name join while a member sleeps, and often go before that one returns.
func (w *writer) joinUnseen(who string) {
	sleeper := w.anybody()
	host := w.anybody()
	w.step(sleeper, "stops")
	w.step(host, "resumes")
	w.step(who, w.pick("follows", "follows", "poses-as "+w.anybody()), host)
	if w.chance(0.3) {
		w.step(who, "lends")
	}
	w.step("all wait 30s")
	if w.chance(0.6) {
		w.step(who, "stops")
	}
	w.step(sleeper, "resumes")
}

func TestRightToTheNextToken(t *testing.T) {
	const team = `
		bo follows ana
		cy follows ana
		di follows ana
		all wait 30s`
	for name, text := range map[string]string{
		"a locked-out lender": `
			bo lends
			all wait 30s
			bo stops
			ana expels cy
			ed follows ana
			all wait 30s
			ed expels di keeping
			bo resumes`,
		"a second name and a sleeper": `
			bo moves-to 1
			all wait 2m
			ana expels cy keeping
			flo moves-to 1
			flo poses-as cy bo
			all wait 30s
			flo stops
			all heal
			ana expels di keeping
			flo resumes`,
		"members who never meet": `
			ana stops
			ed follows bo
			all wait 30s
			ed stops
			ana resumes
			all wait 30s
			ana expels cy keeping
			ed resumes`,
		"a removed member removes, unaware": `
			bo moves-to 1
			cy moves-to 1
			all wait 2m
			ana expels cy keeping
			cy expels di`,
	} {
		t.Run(name+" among equals", func(t *testing.T) { play(t, "ana resumes"+team+text+"\nall heal") })
		t.Run(name+" under an administrator", func(t *testing.T) { play(t, "ana founds"+team+text+"\nall heal") })
	}
}
