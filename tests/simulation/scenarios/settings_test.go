//go:build full || simulate

package scenarios

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"caucus/cluster/state"
	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation/laptop"
)

// settings are the words of a step, such as lend=true, or what a node says that it has. There, data and test are the
// names of files, and label is the column to predict.
type settings map[string]string

func (s settings) isOn(name string) bool { return s[name] == "true" }

func (s settings) deleteAll(names []string) {
	for _, name := range names {
		delete(s, name)
	}
}

// needFiles reports whether a running node reads its files for a change to these settings.
func (s settings) needFiles() bool {
	others := maps.Clone(s)
	others.deleteAll([]string{"here", "members-only"})
	for _, name := range []string{"lend", "send-rows"} {
		if !others.isOn(name) {
			delete(others, name)
		}
	}
	return len(s) == 0 || len(others) > 0
}

func (p *person) hasTable() bool { return p.settings["label"] == "result" }

// nowhere is a link at which no node answers.
const nowhere = "http://10.9.9.9:5001/#join=AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"

// wish reads the settings of a step. It leaves out what makes no sense now.
func (s *scenario) wish(p *person, words []string) (asked settings, saysYes bool) {
	asked = settings{}
	for _, word := range words {
		if name, value, isSetting := strings.Cut(word, "="); isSetting {
			asked[name] = value
		}
	}
	if asked["data"]+p.settings["data"] == "" { // the flowers have no such columns
		delete(asked, "drop")
		delete(asked, "send-rows")
	}
	if !p.hasTable() {
		delete(asked, "ignore")
	}
	if name := asked["with"]; name != "" && name != "none" && !state.Exists(s.person(name).mailPath()) {
		delete(asked, "with")
	}
	if p.isFull || asked["data"]+p.settings["data"] == "" {
		asked.deleteAll(fileSettings)
	}
	p.mayHaveLent = p.mayHaveLent || asked.isOn("lend")
	p.mayHaveSent = p.mayHaveSent || asked.isOn("send-rows")
	p.mayPredictTargets = p.mayPredictTargets || cmp.Or(asked["model"], p.settings["model"]) != "linear"
	p.tokenBeforeLink = p.storedToken()
	p.contest.hasKeptATest = p.contest.hasKeptATest || asked.isOn("hand-out") || asked["test"] != ""
	if asked["join"] != "" && p.pending != nil {
		p.doubt(p.pending)
	}
	switch name := asked["join"]; name {
	case "":
	case "nowhere":
		asked["join"] = nowhere
	default:
		inviter := s.person(name)
		if inviter.Runs() {
			s.members(inviter)
		}
		if asked["join"] = inviter.link; inviter.link == "" {
			delete(asked, "join")
		} else if inviter.token() != p.token() || inviter.token() != p.storedToken() {
			s.forget(p)
			s.hasMoved = s.hasMoved || p.settings != nil
			p.contest.board = nil
		}
	}
	p.mayHaveMoved = p.mayHaveMoved || asked["join"] != ""
	if asked["join"] != "" && p.pending == nil {
		p.pending = settings{}
	}
	if p.pending != nil {
		maps.Copy(p.pending, asked)
	}
	return asked, slices.Contains(words, "yes")
}

// mustWork reports whether nothing stands in the way of a change. With a test, the model does not say: then there are
// many good reasons to refuse one.
func (s *scenario) mustWork(p *person, asked settings, saysYes bool) bool {
	mayAsk := asked["data"]+asked["join"] != ""
	if p.isFull || p.mayCrash || p.unsure != nil || p.contest.hasKeptATest || mayAsk && !saysYes {
		return false
	}
	leadsTo := func(other *person) bool {
		isOwn := strings.HasPrefix(other.link, "http://"+other.Address().String()+":") || other.tunnel != nil && strings.HasPrefix(other.link, other.tunnel.URL)
		isItsLink := other.link == asked["join"] && other.token() == other.storedToken() && !s.isBehind(other, p)
		return other != p && isItsLink && isOwn && other.Runs() && other.canBeCalled() && !other.mayCrash && !other.isJoining
	}
	return asked["join"] == "" || s.cutSince.IsZero() && !p.isJoining && slices.ContainsFunc(s.people, leadsTo)
}

var yesCode = regexp.MustCompile(`--yes (\w+)`)

// typeCommand stops the node of a person, and starts it with some settings.
func (s *scenario) typeCommand(p *person, words []string) {
	p.Stop()
	p.hasNewMail = false
	s.checkSent(p, p.settings)
	asked, saysYes := s.wish(p, words)
	args, mustWork := s.commandLine(p, asked), s.mustWork(p, asked, saysYes)
	if asked["drop"] == "false" && asked["join"] != "" { // the flag may be the inviter's, so it must lift nothing
		delete(asked, "drop")
	}
	if asked["join"] == nowhere { // with new settings, the node stays away from its team
		s.forget(p)
	}
	// A join and the end of handing out are saved before any question, so the next start asks that of a killed one.
	saysYes = saysYes || len(asked) == 0 && (p.unsure["join"] != "" || p.unsure["hand-out"] == "false")
	err := p.Serve(args...)
	if code := yesCode.FindStringSubmatch(cmpOr(err, "")); code != nil && saysYes {
		s.note("says yes to: %v", err)
		s.checkSent(p, p.settings)
		p.contest.agree()
		err = p.Serve(append(args, "--yes", code[1])...)
	}
	switch {
	case errors.Is(err, laptop.ErrKilled):
		s.wasKilled(p, asked)
	case err == nil:
		if asked["data"] != "" && asked["drop"] == "" && p.settings.isOn("drop") && p.unsure == nil {
			asked["drop"] = "true" // dropped columns stay dropped in another table
		}
		if _, isAsked := asked["send-rows"]; isAsked && p.settings != nil { // a new process has no old setting
			p.settings["send-rows"] = asked["send-rows"]
		}
		s.confirm(p, asked, mustWork, true)
		if p.isFull { // the terminal warns that the settings were not saved
			p.doubt(asked)
		}
	case p.unsure.isOn("here") && strings.Contains(err.Error(), "cannot both hand out"): // a killed start has saved it
		s.note("refused: %v", err)
	case p.unsure.isOn("hand-out") && p.unsure["join"] != "" && strings.Contains(err.Error(), "To agree, add --hand-out"):
		s.note("refused: %v", err)
	case len(asked) == 0 && !p.isEdited && !p.isFull:
		s.broken("a node does not start as it was", "%s: %v", p.Name, err)
	case mustWork:
		s.broken("a change is refused for no reason", "%s: %v", p.Name, err)
	default:
		s.note("refused: %v", err)
	}
}

func (s *scenario) commandLine(p *person, asked settings) []string {
	args := []string{"--name", p.Name}
	for _, name := range sortedKeys(asked) {
		value := asked[name]
		switch {
		case value == "none" || name == "drop" && value == "false":
			value = ""
		case name == "drop":
			value = secretColumns
		case name == "answers":
			value = s.askedPath(p)
		case name == "with":
			value = s.person(value).mailPath()
		case name == "data" || name == "test":
			s.file(p, value)
			value = p.path(value)
		}
		if args = append(args, "--"+name+"="+value); name == "data" {
			args = append(args, "--label=result")
		}
	}
	return args
}

// click changes settings in the web UI.
func (s *scenario) click(p *person, words []string) {
	s.members(p)
	token := p.token()
	asked, saysYes := s.wish(p, words)
	asked.deleteAll([]string{"labels-from", "answers", "id", "allow-guessing"}) // the web UI does not have them
	body, request, mustWork := s.pageBody(p, asked), "PATCH /settings", s.mustWork(p, asked, saysYes)
	if hasNewFile := p.isEdited || p.hasNewMail; hasNewFile && asked.needFiles() {
		mustWork = false
	}
	_, err := laptop.Call[api.Setup](p.Laptop, request, body)
	for tries := 0; statusOf(err) == http.StatusConflict && saysYes && tries < 3; tries++ {
		s.note("says yes to: %v", err)
		s.checkSent(p, p.settings)
		p.contest.agree()
		_, err = laptop.Call[api.Setup](p.Laptop, request+"?confirm=true", body)
	}
	switch {
	case err == nil:
		s.confirm(p, asked, mustWork, asked.needFiles())
	case !p.Runs() && errors.Is(p.Err(), laptop.ErrKilled):
		s.wasKilled(p, asked)
	case !p.Runs():
		s.broken("a refused change has stopped the node", "%s: %v", p.Name, p.Err())
	case mustWork:
		s.broken("a change is refused for no reason", "%s: %v", p.Name, err)
	default:
		s.note("refused: %v", err)
		s.checkRefused(p, asked["join"], token)
	}
}

func statusOf(err error) int {
	if problem, ok := errors.AsType[*api.Problem](err); ok {
		return problem.Status
	}
	return 0
}

// pageBody uploads the files that are asked for, and returns the body of PATCH /settings.
func (s *scenario) pageBody(p *person, asked settings) map[string]any {
	body := map[string]any{}
	for name, value := range asked {
		switch {
		case name == "drop" && value == "true":
			body[name] = strings.Split(secretColumns, ",")
		case name == "drop" || (name == "ignore" || name == "with") && value == "none":
			body[name] = []string{}
		case name == "with":
			file, _ := os.ReadFile(s.person(value).mailPath()) // wish has seen that it is there
			upload := fmt.Sprint(value, "-", len(s.log), ".caucus")
			p.Send("PUT /files/"+upload, bytes.NewReader(file))
			body[name] = []string{upload}
		case name == "ignore":
			body[name] = []string{value}
		case value == "true" || value == "false":
			body[name] = value == "true"
		case value == "none":
			body[name] = ""
		case name == "data" || name == "test":
			rows, upload := s.file(p, value).rows, fmt.Sprint(value, "-", len(s.log), ".csv")
			p.Send("PUT /files/"+upload, strings.NewReader(s.csv(p, rows))) // a failed upload gets the change refused
			p.tables[upload], body[name] = &table{rows: rows}, upload
		default:
			body[name] = value
		}
	}
	if asked["data"] != "" {
		body["label"] = "result"
	}
	return body
}

// settingsOf asks a node for its settings.
func (s *scenario) settingsOf(p *person) (settings, bool) {
	setup, ok := get[api.Setup](s, p, "/settings")
	labels, okToo := get[api.Labels](s, p, "/labels")
	if !ok || !okToo {
		return nil, false
	}
	now, text := setup.Settings, strconv.FormatBool
	return p.addFileSettings(settings{
		"data": *now.Data, "test": *now.Test, "label": *now.Label, "model": *now.Model, "drop": text(len(*now.Drop) > 0),
		"lend": text(*now.Lend), "here": text(*now.Here), "members-only": text(*now.MembersOnly), "hand-out": text(*now.HandOut),
		"send-rows":   text(*now.SendRows),
		"ignore":      strings.Join(*now.Ignore, ","),
		"labels-from": labels.From[strings.LastIndex(labels.From, " ")+1:],
	}), true
}

// confirm takes the settings of a node that has started. They must be those that were asked for, and else the old ones.
func (s *scenario) confirm(p *person, asked settings, mustWork, hasReadFiles bool) {
	now, ok := s.settingsOf(p)
	if !ok {
		s.wasKilled(p, asked)
		return
	}
	otherTable := asked["data"]+p.unsure["data"] != "" || now["label"] != p.settings["label"]
	for _, name := range sortedKeys(now) {
		want, isAsked := asked[name]
		_, isUnsure := p.unsure[name]
		goesWithTable := !slices.Contains([]string{"here", "members-only", "labels-from"}, name)
		switch {
		case isAsked && fileName(now[name]) != fileName(strings.TrimSuffix(want, "none")):
			s.broken("a setting is not as it was asked for", "%s has %s=%s, and asked for %s", p.Name, name, now[name], want)
		case isAsked || isUnsure || p.settings == nil || otherTable && goesWithTable:
		case slices.Contains(consents, name) && !now.givesConsent(name) && p.mayHaveMoved:
		case name == "allow-guessing" && asked["answers"]+p.unsure["answers"]+asked["id"] != "":
		case now[name] != p.settings[name]:
			s.broken("a setting is lost", "%s has %s=%s, and had %s", p.Name, name, now[name], p.settings[name])
		}
	}
	s.checkSendRowsHasEnded(p, asked, now)
	s.checkSent(p, p.settings, now)
	if p.settings = now; !p.isFull {
		p.unsure = nil
	}
	if hasReadFiles {
		p.readFiles()
	}
	s.checkLabelled(p)
	s.checkHandedOut(p)
	s.checkExportPolicy(p)
	s.noteJoin(p, asked["join"])
	if p.isJoining && p.pending != nil {
		s.forget(p)
	} else if !p.isFull && !p.mayCrash {
		p.mayHaveMoved = p.mayHaveMoved && (p.pending != nil || !hasReadFiles)
		p.pending = nil
	}
	if link := asked["join"]; link != "" && mustWork && p.Runs() && !strings.HasSuffix(link, "="+p.token()) {
		s.broken("a good link has not let a node in", "%s has %s, and was given %s", p.Name, p.link, link)
	}
}

// consents are the settings that end in another team.
var consents = []string{"lend", "send-rows", "hand-out", "test"}

// givesConsent is isOn, and also knows that a test is a file.
func (s settings) givesConsent(name string) bool {
	return s.isOn(name) || name == "test" && s[name] != ""
}

// followConsents notes the consents that a running node has ended by itself.
func (s *scenario) followConsents(p *person) {
	if !p.mayHaveMoved || !p.Runs() {
		return
	}
	now, ok := s.settingsOf(p)
	hasEnded := func(name string) bool { return p.settings.givesConsent(name) && !now.givesConsent(name) }
	if !ok || !slices.ContainsFunc(consents, hasEnded) {
		return
	}
	s.checkSent(p, p.settings, now)
	for _, name := range consents {
		if hasEnded(name) {
			p.settings[name] = now[name]
		}
	}
	s.checkExportPolicy(p)
}

// readFiles notes that the node has the present rows of its files.
func (p *person) readFiles() {
	p.isEdited = false
	p.read = nil
	for _, name := range []string{"data", "test"} {
		if t := p.tables[p.settings[name]]; t != nil {
			p.read = append(p.read, t.rows...)
		}
	}
}

// wasKilled notes that nobody knows whether a change was made.
func (s *scenario) wasKilled(p *person, asked settings) {
	s.note("was killed")
	p.doubt(asked)
	if asked.isOn("hand-out") || p.settings.isOn("hand-out") {
		p.contest.loseTrack()
	}
	p.contest.hasUsed = with(with(p.contest.hasUsed, "own"), asked["data"])
	p.Program.Sent() // either settings may have counted
}

func (p *person) doubt(asked settings) {
	if p.unsure == nil {
		p.unsure = settings{}
	}
	maps.Copy(p.unsure, asked)
}

// checkRefused checks that the web UI has left a node as it was. What it has sent is checked after each step.
func (s *scenario) checkRefused(p *person, link, token string) {
	if now, ok := s.settingsOf(p); ok && !maps.Equal(now, p.settings) {
		s.broken("a refused change has changed settings", "%s has %v, and had %v", p.Name, now, p.settings)
	}
	if _, ok := s.members(p); ok && p.token() != token && strings.HasSuffix(link, "="+p.token()) && !p.isJoining {
		s.broken("a refused change has changed the team", "%s", p.Name)
	}
	s.checkLabelled(p)
}

// rename gives a node another name, and then its old one, by which the scenario knows it. All its settings must stay.
func (s *scenario) rename(p *person, _ []string) {
	if p.isFull || p.mayCrash {
		return
	}
	for _, name := range []string{"Dr " + p.Name, p.Name} {
		setup, err := laptop.Call[api.Setup](p.Laptop, "PATCH /settings", api.Settings{Name: &name})
		if err != nil || *setup.Settings.Name != name {
			s.broken("a node does not take a new name", "%s: %v", name, err)
		}
	}
	s.confirm(p, nil, true, false)
}

// set fixes a weight as "caucus set" does, and clears it again. All other settings must stay.
func (s *scenario) set(p *person, _ []string) {
	if p.isFull || p.mayCrash {
		return
	}
	for _, weights := range [][]string{{p.Name + "=2"}, {}} {
		setup, err := p.API().Set(s.t.Context(), api.Settings{Weights: &weights}, false)
		if err != nil || !slices.Equal(*setup.Settings.Weights, weights) {
			s.broken("a node does not take new weights", "%s: %v", p.Name, err)
		}
	}
	s.confirm(p, nil, true, false)
}

// tighten turns on members-only while the file of the table has a new category, and then undoes that edit.
func (s *scenario) tighten(p *person, _ []string) {
	const category = "never-served"
	name := fileName(p.settings["data"])
	if p.isFull || p.mayCrash || p.settings["data"] != name+".csv" { // an upload cannot be edited
		return
	}
	edited := strings.ReplaceAll(s.csv(p, s.file(p, name).rows), ",blue,", ","+category+",")
	must.WriteFile(s.t, p.path(name), edited)
	defer s.save(p, name)
	s.click(p, []string{"members-only=true"})
	if _, card, _ := p.Send("GET /card", nil); strings.Contains(card, category) {
		s.broken("tightening has published an edit", "%s has %s", p.Name, card)
	}
}
