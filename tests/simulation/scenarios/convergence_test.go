//go:build full || simulate

package scenarios

import (
	"encoding/json"
	"maps"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"caucus/node/api"
	"caucus/tests/simulation/laptop"
)

// A meeting says that one person's node has another one's address, and has had time to write it down.
type meeting struct {
	token    string // the team's token when the two met
	hasVoted bool   // the other one predicts the same
}

// forget is for a person who leaves a team, or may have.
func (s *scenario) forget(p *person) {
	p.deadUntil = nil
	maps.DeleteFunc(s.meetings, func(pair [2]*person, _ meeting) bool { return pair[0] == p || pair[1] == p })
}

// noteJoin notes whom a node has met by a link. A terminal may also say that it has not joined yet.
func (s *scenario) noteJoin(p *person, link string) {
	team, ok := s.members(p)
	if !ok || link == "" || team.JoinProblem != "" || p.isFull {
		return
	}
	for _, m := range team.Members[1:] {
		if pair := [2]*person{p, s.person(m.Name)}; m.State != api.Offline && link == m.URL+"/#join="+p.token() {
			s.meetings[pair] = meeting{p.token(), s.meetings[pair].hasVoted}
		}
	}
}

// longCut is the time after which nodes call a missing member less often than each half minute, unless somebody asks.
const longCut = 4 * time.Minute

// noteAbsence notes when a person's node stops, and whether it comes back after more than longCut.
func (s *scenario) noteAbsence(p *person) {
	switch {
	case p.Runs():
		s.isBackLate = s.isBackLate || !p.offSince.IsZero() && time.Since(p.offSince) > longCut
		p.offSince = time.Time{}
	case p.offSince.IsZero() && p.settings != nil:
		p.offSince = time.Now()
	}
}

// calm repairs all single cuts and disks, waits a minute, and checks all rules.
func (s *scenario) calm(*person, []string) {
	wasLong := s.isBackLate || !s.cutSince.IsZero() && time.Since(s.cutSince) > longCut
	s.isBackLate = false
	if !slices.ContainsFunc(s.people, func(p *person) bool { return p.island != s.people[0].island }) {
		s.cutSince = time.Time{}
	}
	for _, p := range s.people {
		s.connectIslands(p)
		p.fillDisk(false)
		p.crashAt(0)
	}
	if wasLong {
		s.checkReconnects()
	}
	time.Sleep(time.Minute)

	teams := map[*person]api.Members{}
	for _, p := range s.running() {
		s.followConsents(p)
		teams[p], _ = s.members(p)
	}
	s.checkMembers(teams)
	s.checkRounds(teams)
	for _, p := range s.running() {
		s.checkLabelled(p)
		s.checkMarks(p, true)
		s.checkTaught(p, teams[p])
		s.checkVersions(p, teams[p])
		s.checkCopies(p, teams[p])
		s.checkCopiesAreOfTeam(p, teams[p])
		s.checkPassedOn(p, teams)
		s.checkStranger(p, teams[p])
		for _, m := range teams[p].Members[1:] {
			if m.State != api.Offline {
				s.checkCard(p, s.person(m.Name), m)
				s.meetings[[2]*person{p, s.person(m.Name)}] = meeting{p.token(), m.State == api.Online && p.hasTable()}
			}
		}
	}
	for _, p := range s.people {
		s.checkTaken(p)
	}
	s.checkAnswers(teams)
}

// checkReconnects lets each person request a prediction or open the web UI. Within 10 s, her node must have all members
// whose address it can dial.
func (s *scenario) checkReconnects() {
	for _, p := range s.running() {
		s.members(p) // updates p.token
	}
	for i, p := range s.running() {
		deadline := time.Now().Add(10 * time.Second)
		if (i+len(s.log))%2 == 0 {
			s.ask(p, nil)
		} else {
			p.OpenEvents().Close()
		}
		for {
			team, _ := s.members(p)
			isMissing := func(other *person) bool { return s.canDial(p, other) && !slices.Contains(online(team), other.Name) }
			if !slices.ContainsFunc(s.running(), isMissing) {
				break
			}
			if time.Now().After(deadline) {
				s.broken("a request or a page does not reconnect", "%s lists %v", p.Name, online(team))
			}
			time.Sleep(250 * time.Millisecond)
		}
	}
}

// canDial reports whether a's node has a working address of its teammate b.
func (s *scenario) canDial(a, b *person) bool {
	m, hasMet := s.meetings[[2]*person{a, b}]
	isReachable := a.island == b.island && a.token() == b.token() && hasMet && m.token == a.token() && b.canBeCalled()
	return isReachable && !s.isLockedOut(a) && !s.isLockedOut(b)
}

func online(team api.Members) (names []string) {
	for _, m := range team.Members {
		if m.State != api.Offline {
			names = append(names, m.Name)
		}
	}
	slices.Sort(names)
	return names
}

// checkMembers checks that each node lists as online exactly those whom it can find, directly or through others.
func (s *scenario) checkMembers(teams map[*person]api.Members) {
	finds := func(a, b *person) bool {
		isConnected := slices.Contains(online(teams[a]), b.Name)
		return isConnected && a.island == b.island && a.token() == b.token() || s.canDial(a, b)
	}
	for _, p := range s.running() {
		group, want := []*person{p}, []string{p.Name}
		for i := 0; i < len(group); i++ {
			for _, other := range s.running() {
				if !slices.Contains(group, other) && (finds(group[i], other) || finds(other, group[i])) {
					group, want = append(group, other), append(want, other.Name)
				}
			}
		}
		slices.Sort(want)
		got := online(teams[p])
		if slices.ContainsFunc(got, func(name string) bool { return !slices.Contains(want, name) }) {
			s.broken("a node lists somebody who is gone", "%s lists %v, and not %v", p.Name, got, want)
		} else if !slices.Equal(got, want) {
			s.broken("members have not found each other", "%s lists %v, and not %v", p.Name, got, want)
		}
	}
}

// A keptCard is the card of a member, as a node keeps it for the next day.
type keptCard struct {
	Version uint32 // 0 in the member's own folder
	Card    json.RawMessage
}

func keptCardOf(p *person, id string) keptCard {
	var cards map[string]keptCard
	text, _ := os.ReadFile(filepath.Join(p.Home, "nodes", p.Name, "cards.json")) // a missing file means no cards
	_ = json.Unmarshal(text, &cards)
	return cards[id]
}

// checkVersions checks that all teammates of a node know it by the same version. Who has an older one would miss a change.
func (s *scenario) checkVersions(p *person, team api.Members) {
	versions := map[uint32][]string{}
	for _, name := range online(team) {
		if version := keptCardOf(s.person(name), team.Self).Version; name != p.Name {
			versions[version] = append(versions[version], name)
		}
	}
	if len(versions) > 1 {
		s.broken("a node has old news of a model", "%s is known by these versions: %v", p.Name, versions)
	}
}

// checkCard checks that a node has the newest card of a member that is online, and a lent model only if that member lends.
func (s *scenario) checkCard(p, owner *person, listed api.Member) {
	if got, want := string(keptCardOf(p, listed.ID).Card), string(keptCardOf(owner, listed.ID).Card); got != want || got == "" {
		s.broken("a node has an old card", "%s has of %s\n%s\nand not\n%s", p.Name, owner.Name, got, want)
	}
	if sameTask := p.settings["label"] == owner.settings["label"]; sameTask != (listed.State == api.Online) {
		s.broken("a member is in the wrong state", "%s lists %s as %s: %s", p.Name, owner.Name, listed.State, listed.Reason)
	}
	if listed.State == api.Online && owner.lends() == listed.Copy.IsZero() {
		s.broken("a copy is missing or left over", "%s has %+v", p.Name, listed)
	}
}

// checkCopies checks that a node keeps no lent model on its disk but those that it lists.
func (s *scenario) checkCopies(p *person, team api.Members) {
	files, _ := os.ReadDir(filepath.Join(p.Home, "nodes", p.Name, "lent")) // a missing folder means no lent models
	for _, file := range files {
		i := slices.IndexFunc(team.Members, func(m api.Member) bool { return m.ID == file.Name() })
		if i < 0 || team.Members[i].State != api.Offline && !s.person(team.Members[i].Name).lends() {
			s.broken("a copy is missing or left over", "%s has that of %s, and lists %+v", p.Name, file.Name(), team.Members)
		}
	}
}

// checkStranger asks a node without its password. Who is for members only must not answer, here or at a teammate's.
func (s *scenario) checkStranger(p *person, team api.Members) {
	if !p.hasTable() {
		return
	}
	answer, err := api.NewClient(p.URL, "").On(p.Browser.Machine).Consensus(s.t.Context(), *question("red"), api.Options{Wait: "all"})
	if p.settings.isOn("members-only") != (statusOf(err) == http.StatusUnauthorized) {
		s.broken("a stranger is let in or kept out against the settings", "%s: %v", p.Name, err)
	}
	for _, vote := range answer.Votes {
		isClosed := keptLoanOf(p, vote.Node).Card.MembersOnly
		if slices.Contains(online(team), vote.Name) {
			isClosed = s.person(vote.Name).settings.isOn("members-only")
		}
		if vote.Outcome == api.OK && isClosed {
			s.broken("a stranger gets a vote that is for members only", "%s gives %+v", p.Name, vote)
		}
	}
}

// checkTaught checks that a node knows of the labelled rows of its teammates, and has them if it uses them.
func (s *scenario) checkTaught(p *person, team api.Members) {
	labels, _ := get[api.Labels](s, p, "/labels")
	least := 0
	for _, m := range team.Members[1:] {
		owner := s.person(m.Name)
		if m.State != api.Online || !p.hasTable() {
			continue
		}
		theirs, _ := get[api.Labels](s, owner, "/labels")
		got, want := labels.Given[m.Name], theirs.Shared
		if least += got; got != want || want > owner.mostShared {
			s.broken("a node has old news of labelled rows", "%s counts %d of %s, and not %d", p.Name, got, m.Name, want)
		}
	}
	all := 0
	for _, count := range labels.Given {
		all += count
	}
	if own := p.labelled[0]; p.settings["labels-from"] == "members" && (labels.Used < own+least || labels.Used > all) && len(team.Members) == len(s.people) && len(online(team)) == len(s.people) {
		s.broken("a node lacks labelled rows of a teammate", "%s has %+v", p.Name, labels)
	}
}

// checkVote checks that a member's vote is what its own node says now: a lent model must be the newest one.
func (s *scenario) checkVote(p *person, vote api.Vote) {
	if p.settings["with"] == vote.Name && p.settings.isOn("here") && !s.person(vote.Name).lends() {
		return // only the file may answer
	}
	own, err := laptop.Call[api.Prediction](s.person(vote.Name).Laptop, "POST /predict", api.Question{Features: question("red")})
	if err != nil {
		s.broken("a node does not answer", "%s: %v", vote.Name, err)
	}
	isSame := strings.EqualFold(own.Label, vote.Label) && maps.EqualFunc(lowerKeys(own.Probabilities), lowerKeys(vote.Probabilities), isNear)
	if s.layout.numbers && own.Prediction != nil && vote.Prediction != nil {
		isSame = isNear(*own.Prediction, *vote.Prediction)
	}
	if !isSame {
		s.broken("a vote is not that of the newest model", "%s has %+v, and its owner says %+v", p.Name, vote, own)
	}
}

// lowerKeys undoes "edits case": each node shows the classes in its own spelling.
func lowerKeys(probabilities map[string]float64) map[string]float64 {
	lower := map[string]float64{}
	for class, p := range probabilities {
		lower[strings.ToLower(class)] = p
	}
	return lower
}

func isNear(a, b float64) bool { return math.Abs(a-b) <= 0.002*max(1, math.Abs(a)) }
