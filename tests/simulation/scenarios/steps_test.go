//go:build full || simulate

package scenarios

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"caucus/cluster/state"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// verbs are the steps of a scenario. Each can come at any time, and does nothing where it makes no sense. So any part of a
// scenario is a scenario, too.
var verbs = map[string]func(s *scenario, p *person, words []string){
	// Before the first start.
	"have":       (*scenario).chooseLayout, // all have numbers ids
	"is-at-home": func(_ *scenario, p *person, _ []string) { p.atHome = true; p.MoveHome() },
	"tunnels":    (*scenario).openTunnel,

	// The node. Settings are data=own|other|shared, test=a|b|c|none, model=KIND, drop=true|false, labels-from=members|me,
	// ignore=age|none, join=PERSON|nowhere, and true or false for lend, send-rows, here, members-only and hand-out. "yes" confirms all prompts.
	// In the terminal there are also answers=asked|none, id=id|none, allow-guessing=true, and with=PERSON|none for an exported file.
	"types":      (*scenario).typeCommand,           // stops the node, and types "caucus serve" with some settings
	"clicks":     whileRunning((*scenario).click),   // changes settings in the web UI
	"sets":       whileRunning((*scenario).set),     // changes the weighting as "caucus set" does, and then back
	"renames":    whileRunning((*scenario).rename),  // takes another name in the web UI, and then the old one
	"tightens":   whileRunning((*scenario).tighten), // turns on members-only while the table's file is edited
	"rotates":    whileRunning((*scenario).rotatePassword),
	"stops":      func(_ *scenario, p *person, _ []string) { p.Stop() },
	"is-killed":  func(_ *scenario, p *person, _ []string) { p.Kill() },
	"crashes-at": func(s *scenario, p *person, words []string) { p.crashAt(number(s, words[0])) }, // the nth next write
	"fills-disk": func(_ *scenario, p *person, _ []string) { p.fillDisk(true) },
	"frees-disk": func(_ *scenario, p *person, _ []string) { p.fillDisk(false) },

	// The team.
	"leaves":  whileRunning((*scenario).leave),
	"removes": whileRunning((*scenario).remove), // ana removes bo
	"exports": whileRunning((*scenario).export),
	"has":     whileRunning((*scenario).expectCopies), // ana has bo cy; only in written scenarios
	"ranks":   whileRunning((*scenario).expectRanked), // ana ranks bo cy; only in written scenarios
	"sent":    whileRunning((*scenario).expectSent),   // ana sent bo cy: her training rows; only in written scenarios
	"asks":    whileRunning((*scenario).ask),          // ana asks [here]
	"weighs":  whileRunning((*scenario).askWithout),   // ana weighs bo: with 0, and herself with 2
	"labels":  whileRunning((*scenario).label),        // ana labels 5|undo|clear|share
	"edits":   (*scenario).edit,                       // ana edits sort|shuffle|delete|add|answers|ages|unit|case|swap|undo

	// Who is in which team; see membership_test.go.
	"deploys":      (*scenario).deploy, // starts as a replica, with a DNS name and a token file
	"scales-down":  (*scenario).scaleDown,
	"writes-token": (*scenario).writeToken, // into the token file; "all" writes the first one again
	"founds":       (*scenario).found,      // with --admin
	"follows":      (*scenario).follow,     // bo follows ana: starts with her link, whether or not she runs
	"resumes":      (*scenario).resume,
	"quits":        whileRunning((*scenario).quit),
	"expels":       whileRunning((*scenario).expel), // ana expels bo [anyway|keeping]
	"races":        (*scenario).race,
	"repeats":      (*scenario).repeat,
	"lends":        (*scenario).lend,
	"poses-as":     (*scenario).poseAs, // flo poses-as cy bo: a second name of cy, which joins bo
	"heal":         (*scenario).heal,

	// The network. A calm repairs single cuts. Islands and delays stay.
	"cuts":     func(s *scenario, p *person, words []string) { s.cut(p, words[0], s.t.Cut) },
	"mutes":    func(s *scenario, p *person, words []string) { s.cut(p, words[0], s.t.CutOneWay) },
	"lags":     (*scenario).lag,          // ana lags bo 300ms
	"moves-to": (*scenario).moveToIsland, // ana moves-to 1: only people on the same island reach each other

	// Time.
	"wait": func(s *scenario, _ *person, words []string) { time.Sleep(duration(s, words[0])) },
	"calm": (*scenario).calm,
}

// grammar matches the steps that verbs can play, so that a typo does not pass for a test.
var grammar = regexp.MustCompile(strings.NewReplacer(
	"PERSON", `(ana|bo|cy|di|ed|flo)`, "TIME", `\d+(ms|s|m|h)`, "\n", "", "\t", "",
).Replace(`^(all (calm|heal|writes-token|wait TIME|have( labels| numbers)?( ids)?( three-classes)?)|PERSON (
	is-at-home|tunnels|sets|renames|tightens|rotates|stops|is-killed|fills-disk|frees-disk|leaves|exports( table)?|(has|ranks|sent)( PERSON)*|asks( here)?|(crashes-at|moves-to) \d+|
	deploys|scales-down|writes-token|founds|resumes|quits|follows PERSON|expels PERSON( anyway| keeping)?|repeats|races PERSON PERSON PERSON|
	lends|poses-as PERSON PERSON|
	labels (\d+|undo|clear|share)|edits (sort|shuffle|delete|add|answers|ages|unit|case|swap|undo)|(removes|cuts|mutes|weighs) PERSON|lags PERSON TIME|
	(types|clicks)( yes| ignore=(age|none)| data=(own|other|shared)| test=(a|b|c|none)| labels-from=(me|members)| join=(nowhere|PERSON)|
	 answers=(asked|none)| id=(id|none)| with=(none|PERSON)|
	 model=(auto|bayes|boost|knn|linear|randforest|svm|tree)| (drop|lend|send-rows|allow-guessing|here|members-only|hand-out)=(true|false))*))$`))

func whileRunning(do func(*scenario, *person, []string)) func(*scenario, *person, []string) {
	return func(s *scenario, p *person, words []string) {
		if p.Runs() {
			do(s, p, words)
		} else {
			s.note("does nothing: the node does not run")
		}
	}
}

func number(s *scenario, word string) (n int) {
	if _, err := fmt.Sscan(word, &n); err != nil {
		s.t.Fatal(word, err)
	}
	return n
}

func duration(s *scenario, word string) time.Duration {
	d, err := time.ParseDuration(word)
	must.NoError(s.t, err)
	return d
}

func (s *scenario) chooseLayout(_ *person, words []string) {
	s.layout = layout{numbers: slices.Contains(words, "numbers"), ids: slices.Contains(words, "ids")}
	s.layout.threeClasses = slices.Contains(words, "three-classes")
}

func (s *scenario) openTunnel(p *person, _ []string) {
	if p.tunnel == nil && p.settings == nil {
		p.tunnel = p.OpenTunnel(5001)
		s.connectIslands(p)
	}
}

func (p *person) fillDisk(isFull bool) {
	p.isFull = isFull
	p.mayHaveLostWrites = p.mayHaveLostWrites || isFull
	p.FillDisk(isFull)
}

func (p *person) crashAt(write int) {
	p.mayCrash = write > 0
	p.mayHaveLostWrites = p.mayHaveLostWrites || p.mayCrash
	p.CrashAtWrite(write)
}

func (p *person) canBeCalled() bool { return !p.atHome || p.tunnel != nil }

// hosts returns the laptop of a person, and the server of their tunnel.
func (p *person) hosts() []*simulation.Host {
	if p.tunnel != nil {
		return []*simulation.Host{p.Host, p.tunnel.Server}
	}
	return []*simulation.Host{p.Host}
}

// eachLine calls change for each line from one person to another.
func eachLine(from, to *person, change func(from, to *simulation.Host)) {
	for _, a := range from.hosts() {
		for _, b := range to.hosts() {
			if from != to {
				change(a, b)
			}
		}
	}
}

func (s *scenario) cut(p *person, other string, how func(from, to *simulation.Host)) {
	eachLine(p, s.person(other), how)
	if s.cutSince.IsZero() {
		s.cutSince = time.Now()
	}
}

func (s *scenario) lag(p *person, words []string) {
	eachLine(p, s.person(words[0]), func(from, to *simulation.Host) { s.t.Delay(from, to, duration(s, words[1])) })
}

func (s *scenario) moveToIsland(p *person, words []string) {
	p.island = number(s, words[0])
	s.connectIslands(p)
}

// connectIslands restores the links of a person to all on the same island, and cuts the others.
func (s *scenario) connectIslands(p *person) {
	for _, other := range s.people {
		if other.island == p.island {
			eachLine(p, other, s.t.Mend)
		} else {
			s.cut(p, other.Name, s.t.Cut)
		}
	}
}

func (s *scenario) leave(p *person, _ []string) {
	s.members(p)
	before := p.token()
	_, err := laptop.Call[api.Members](p.Laptop, "POST /leave", nil)
	s.forget(p)
	p.contest.board = nil
	if team, ok := s.members(p); ok && err == nil && (p.token() == before || slices.ContainsFunc(team.Members[1:], p.isTeammate)) {
		s.broken("who has left is still in the team", "%s lists %v", p.Name, team.Members)
	}
	p.mayHaveMoved = true
	time.Sleep(time.Second) // the node restarts without its consents after the reply
	s.followConsents(p)
}

func (s *scenario) remove(p *person, words []string) {
	other := s.person(words[0])
	teamBefore, _ := s.members(p)
	before := p.token()
	wasInTeam := s.meetings[[2]*person{p, other}].token == before // a non-member can only be taken off a leaderboard
	removed, err := laptop.Call[api.Removed](p.Laptop, "POST /members/"+other.Name+"/remove", nil)
	s.note("%v", cmpOr(err, fmt.Sprint("not confirmed by ", removed.Unconfirmed)))
	s.forget(other)
	// After a crash or on a full disk, a removal may have effects although the stored token is the old one.
	isReplyLost := err != nil && (p.storedToken() != before || !p.Runs() || p.isFull)
	if isReplyLost {
		other.missedRemoval = before
	}
	for _, member := range s.people {
		wasOffline := !slices.Contains(online(teamBefore), member.Name)
		if slices.Contains(removed.Unconfirmed, member.Name) || isReplyLost && wasOffline && member.storedToken() == before {
			member.missedRemoval = before
		}
	}
	p.contest.board = nil
	team, ok := s.members(p)
	after := p.token()
	if !ok {
		after = p.tokenOfNextStart()
	}
	s.firstTags[tagOf(after)] = s.teamOf(tagOf(before))
	if !ok || err != nil || p.isFull {
		return
	}
	isListed := slices.ContainsFunc(team.Members, func(m api.Member) bool { return m.Name == other.Name && p.isTeammate(m) })
	if wasInTeam && (isListed || p.token() == before) {
		s.broken("who was removed is still in the team", "%s lists %v", p.Name, team.Members)
	}
	if p.token() != before {
		p.hearEnd(other, time.Now())
	}
	for pair, m := range s.meetings { // the team goes on with its new token
		if m.token == before && !pair[0].isFull && !slices.Contains(removed.Unconfirmed, pair[0].Name) {
			m.token = p.token()
			s.meetings[pair] = m
		}
	}
}

func (s *scenario) rotatePassword(p *person, _ []string) {
	old := p.API()
	now, err := old.RotatePassword(s.t.Context())
	if err != nil {
		s.note("refused: %v", err)
		if secrets, err := state.Peek(filepath.Join(p.Home, "nodes", p.Name)); err == nil {
			p.Password = secrets.Password
		}
		return
	}
	p.Password = now.Password
	if _, err := old.Members(s.t.Context()); err == nil {
		s.broken("an old password is still valid", "%s", p.Name)
	}
}

func cmpOr(err error, otherwise string) string {
	if err != nil {
		return err.Error()
	}
	return otherwise
}

// label adds labelled rows, or takes some back. The rows of one step differ only in the columns that can be dropped.
func (s *scenario) label(p *person, words []string) {
	if !p.hasTable() {
		return
	}
	if words[0] == "share" {
		s.shareLabels(p)
		return
	}
	var rows []api.Labelled
	request, after := "POST /labels/"+words[0], p.undone
	switch words[0] {
	case "undo":
	case "clear":
		after = []int{0}
	default:
		request, rows, after = "POST /labels", s.newLabelled(p, number(s, words[0])), nil
		for _, n := range p.labelled {
			after = append(after, n+len(rows))
		}
	}
	_, err := laptop.Call[api.Labels](p.Laptop, request, rows)
	_, isRefused := errors.AsType[*api.Problem](err)
	switch {
	case isRefused:
		s.note("refused: %v", err)
	case err != nil: // the node was killed
		p.labelled, p.undone = slices.Concat(p.labelled, after), slices.Concat(p.undone, p.labelled)
	default:
		p.labelled, p.undone = after, p.labelled
	}
	s.checkLabelled(p)
}

// shareLabels shares a person's labelled rows, unless some are planted as never to leave.
func (s *scenario) shareLabels(p *person) {
	if slices.Contains(p.neverSent, labelledMarkOf(p)+"-locally") {
		return
	}
	p.mostShared = max(p.mostShared, slices.Max(p.labelled))
	if _, err := laptop.Call[api.Labels](p.Laptop, "POST /labels/share", nil); err != nil {
		s.note("refused: %v", err)
	}
}

// newLabelled returns rows that --drop makes equal in pairs. More equal rows would count as copies.
func (s *scenario) newLabelled(p *person, count int) (rows []api.Labelled) {
	s.planted++
	r := s.layout.newRow(randomFor(p.Name, s.planted), 0, "")
	colour := labelledMarkOf(p)
	if p.settings.isOn("here") {
		colour += "-locally"
		p.neverSent = append(p.neverSent, colour)
	}
	for i := range count {
		features := map[string]ml.Value{
			"size": ml.Parse(r.size), "age": ml.Number(float64(r.age + i/2)), "colour": ml.Text(colour),
			"name": ml.Text(fmt.Sprint(secretOf(p), "-", s.planted, "-", i)), "ward": ml.Text(fmt.Sprint(secretOf(p), "-ward-", i%3)),
		}
		rows = append(rows, api.Labelled{Features: &api.Features{ByName: features}, Label: r.answer})
	}
	return rows
}

func labelledMarkOf(p *person) string { return "labelled-by-" + p.Name }

// checkLabelled holds the number of a node's own labelled rows against the model.
func (s *scenario) checkLabelled(p *person) {
	if !p.Runs() {
		return
	}
	if labels, ok := get[api.Labels](s, p, "/labels"); ok {
		if !slices.Contains(p.labelled, labels.Given[p.Name]) {
			s.broken("labelled rows are lost or made up", "%s has %d, and was told %v", p.Name, labels.Given[p.Name], p.labelled)
		}
		p.labelled = []int{labels.Given[p.Name]}
	}
}
