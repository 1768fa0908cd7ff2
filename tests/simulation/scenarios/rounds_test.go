//go:build full || simulate

package scenarios

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"caucus/cluster/replog"
	"caucus/cluster/state"
	"caucus/node/api"
)

// A round is a prediction that a scenario has asked for.
type round struct {
	id       string
	asker    *person
	time     time.Time
	audience []*person // those whom the reply named, and who must get the round
	excluded []*person // those who must never get it
}

// barred returns the names of the members to which a split forbids p's node to send anything.
func (p *person) barred() (names []string) {
	type dispute struct {
		Theirs  struct{ Name string }
		Settled bool
	}
	const file state.File[struct{ Disputes []dispute }] = "membership.json"
	for _, d := range file.LoadOrZero(state.Dir(filepath.Join(p.Home, "nodes", p.Name))).Disputes {
		if !d.Settled {
			names = append(names, d.Theirs.Name)
		}
	}
	return names
}

// noteRound records who must get a round, and who must not. team is the asker's list of members after the reply, and
// barredBefore the result of person.barred before the request.
func (s *scenario) noteRound(p *person, answer api.Consensus, team api.Members, barredBefore []string, isPrivate bool) {
	barredAfter := p.barred()
	r := round{id: answer.Round, asker: p, time: time.Now()}
	if isPrivate {
		p.neverSent = append(p.neverSent, r.id)
	}
	contacts, _ := os.ReadFile(filepath.Join(p.Home, "nodes", p.Name, "members.json")) // a missing file means no teammates
	isShared := !isPrivate && answer.Invited+len(answer.Missing) > 1 && !s.exceedsRoundRate(p)
	for _, other := range s.people {
		isListed := slices.ContainsFunc(team.Members, func(m api.Member) bool { return m.Name == other.Name && !m.FromFile })
		hasVote := slices.ContainsFunc(answer.Votes, func(v api.Vote) bool { return v.Name == other.Name })
		isMissing := slices.Contains(answer.Missing, other.Name)
		isKnown := isListed || hasVote || isMissing || p.mayHaveLostWrites || strings.Contains(string(contacts), `"`+other.Name+`"`)
		wasBarred := slices.Contains(barredBefore, other.Name)
		isBarred := slices.Contains(barredAfter, other.Name)
		switch {
		case wasBarred && isBarred && !p.mayHaveLostWrites: // the reply names it as missing nonetheless
			r.excluded = append(r.excluded, other)
		case other != p && (isPrivate || !isKnown && other.storedToken() != p.token()):
			r.excluded = append(r.excluded, other)
		case wasBarred || isBarred: // it is unknown whether the bar held when the round was shared
		case isShared && (isListed && hasVote || isMissing):
			r.audience = append(r.audience, other)
		}
	}
	s.rounds = append(s.rounds, r)
}

// exceedsRoundRate reports whether a node may have used up its burst of rounds.
func (s *scenario) exceedsRoundRate(p *person) bool {
	recent := 0
	for _, r := range s.rounds {
		if r.asker == p && time.Since(r.time) <= replog.AppendBurst/replog.AppendRate*time.Second {
			recent++
		}
	}
	return recent >= replog.AppendBurst
}

// checkRounds checks that each recent round has reached all of its audience who are connected to a holder, and nobody else, and
// that all nodes agree on the order.
func (s *scenario) checkRounds(teams map[*person]api.Members) {
	lists := map[*person][]string{}
	for _, p := range s.running() {
		rounds, _ := get[[]api.Round](s, p, "/rounds")
		for _, r := range rounds {
			if slices.Contains(lists[p], r.ID) || r.Row != nil && r.Asked != teams[p].Members[0].Name {
				s.broken("a round is listed twice, or has a teammate's row", "%s has %+v", p.Name, r)
			}
			lists[p] = append(lists[p], r.ID)
		}
	}
	for _, r := range s.rounds[max(0, len(s.rounds)-replog.Capacity/2):] {
		for _, p := range s.running() {
			s.checkRound(r, p, teams[p], lists)
		}
	}
	for a, listA := range lists {
		for b, listB := range lists {
			if !slices.Equal(alsoIn(listA, listB), alsoIn(listB, listA)) {
				s.broken("two nodes order rounds differently", "%s has %v, and %s %v", a.Name, listA, b.Name, listB)
			}
		}
	}
}

func (s *scenario) checkRound(r round, p *person, team api.Members, lists map[*person][]string) {
	hasRound := slices.Contains(lists[p], r.id)
	if hasRound && slices.Contains(r.excluded, p) {
		s.broken("a round has left its audience", "%s has %s of %s", p.Name, r.id, r.asker.Name)
	}
	if hasRound || !slices.Contains(r.audience, p) {
		return
	}
	for _, holder := range s.running() {
		mayRelay := !holder.settings.isOn("here") && holder.unsure["here"] == ""
		if mayRelay && slices.Contains(online(team), holder.Name) && slices.Contains(lists[holder], r.id) {
			s.broken("a round has not reached its audience", "%s lacks %s of %s, which %s has", p.Name, r.id, r.asker.Name, holder.Name)
		}
	}
}

// alsoIn returns those of ids that others has too, in the order of ids.
func alsoIn(ids, others []string) []string {
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return !slices.Contains(others, id) })
}
