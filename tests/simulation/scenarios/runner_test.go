//go:build full || simulate

package scenarios

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/cluster/state"
	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// A step is one line of a scenario: who, a verb, and words for the verb.
type step struct {
	who, verb string
	words     []string
}

func (s step) String() string { return strings.Join(append([]string{s.who, s.verb}, s.words...), " ") }

func parse(text string) (steps []step) {
	for line := range strings.Lines(text) {
		if words := strings.Fields(line); len(words) > 0 {
			words = append(words, make([]string, max(0, 2-len(words)))...) // play refuses a line without a verb
			steps = append(steps, step{words[0], words[1], words[2:]})
		}
	}
	return steps
}

// A scenario is being played.
type scenario struct {
	t      *simulation.T
	people []*person
	layout layout
	log    []string // the steps so far, and what came of them

	meetings   map[[2]*person]meeting // keyed by the two people who met
	weights    map[*person]weights    // weights at the last "calm" step; nil after a step that may change them
	cutSince   time.Time              // zero while all lines work
	isBackLate bool                   // since the last calm, a node has started that was off for longer than longCut
	hasMoved   bool                   // somebody has gone to another team, where the lent models of the old one are not passed on
	planted    int                    // counts the values that were planted in requests and labelled rows

	rounds    []round
	firstTags map[string]string // for the tag of each token that a removal has made, see teamOf

	published    []*simulation.Host // the replicas behind the DNS name
	sharedFolder string             // has their token file
	firstToken   string             // of that file
	removals     []removal
	isRacing     bool // two removals are under way, so neither reply need show its own list
}

// A person has a laptop, some files, and beliefs about the node: these are the model.
type person struct {
	*laptop.Laptop
	folder   string            // folder with the person's own files
	tables   map[string]*table // keyed by file or upload name
	tunnel   *simulation.Tunnel
	island   int
	atHome   bool
	isFull   bool // the disk
	mayCrash bool // a crash is planned for one of the next writes

	mayHaveLostWrites bool // isFull or mayCrash was set at some time

	link         string   // the join link that the node showed last
	isJoining    bool     // the node keeps trying a link, so its team may change at any time
	settings     settings // the last confirmed settings; nil before the first start
	unsure       settings // were asked for, and the process was killed or could not write them down
	mayHaveMoved bool     // it has left its team or got a link, so its consents may end at any time
	pending      settings // were asked for with a link or since, and end if another link cancels that join
	read         []row    // training and test rows, as they were at the last start
	isEdited     bool     // a file has changed since then
	hasNewMail   bool     // the file of --with was overwritten, and a restart will read it
	labelled     []int    // how many labelled rows it has; several counts if it was killed while they changed
	undone       []int    // the value of labelled before the last rows were added
	mostShared   int      // the most that it has had when she shared them
	neverSent    []string // values that were planted in requests and labelled rows with --here
	contest      contestModel
	mayHaveLent  bool
	deadUntil    map[*person]time.Time // the node has heard that an owner's lent models from before this time are void

	isKeptByPolicy bool // her settings ask for a copy, but the model is trained on rows of a hidden test

	missedRemoval string // the token of a removal that her node has not confirmed, or that a crash has cut short

	offSince time.Time // when her node stopped; zero while it runs

	membership membership
	linkHistory
	tokenHistory
	sampleHistory
}

// play plays a scenario, and fails the test at the first rule that is broken. It ends each scenario with a calm minute.
func play(t *testing.T, text string) {
	if steps := parse(text); len(steps) > 0 && steps[0].verb == "plant" {
		playPlanted(t, steps)
		return
	}
	simulation.Run(t, func(t *simulation.T) {
		s := &scenario{t: t, meetings: map[[2]*person]meeting{}, firstTags: map[string]string{}}
		start := time.Now()
		steps := parse(text)
		if len(steps) > 0 && !slices.Contains([]string{"calm", "heal"}, steps[len(steps)-1].verb) {
			steps = append(steps, step{who: "all", verb: "calm"})
		}
		for _, step := range steps {
			if !grammar.MatchString(step.String()) {
				t.Fatalf("%q is no step: see verbs in steps_test.go", step)
			}
			s.log = append(s.log, fmt.Sprintf("%8.2fs %s", time.Since(start).Seconds(), step))
			if !keepsWeights(step) {
				s.weights = nil
			}
			verbs[step.verb](s, s.person(step.who), step.words)
			for _, p := range s.people {
				if step.verb == "types" || step.verb == "clicks" || step.verb == "renames" {
					delete(p.contest.figures, step.who)
				}
				s.noteAbsence(p)
				s.noteMembership(p)
				s.noteTokens(p)
				s.checkRemovalsHold(p)
				s.checkSent(p, p.settings)
				s.checkRecipients(p)
				s.checkNoCopyIsBack(p)
			}
		}
		t.Logf("the scenario:\n%s", strings.Join(s.log, "\n"))
		t.Logf("simulated %v", time.Since(start))
	})
}

// person returns the person with a name, who gets a laptop at the first mention. "all" is nobody.
func (s *scenario) person(name string) *person {
	if name == "all" {
		return nil
	}
	if i := slices.IndexFunc(s.people, func(p *person) bool { return p.Name == name }); i >= 0 {
		return s.people[i]
	}
	p := &person{Laptop: laptop.New(s.t, name), folder: s.t.TempDir(), tables: map[string]*table{}, labelled: []int{0}}
	p.Prepare = record
	s.people = append(s.people, p)
	s.connectIslands(p)
	return p
}

func (s *scenario) running() []*person {
	return slices.DeleteFunc(slices.Clone(s.people), func(p *person) bool { return !p.Runs() })
}

// note adds to the log of the scenario.
func (s *scenario) note(format string, args ...any) {
	s.log = append(s.log, "            "+fmt.Sprintf(format, args...))
}

// broken ends the scenario. rule is short and has no names or values, so that a search can tell faults apart.
func (s *scenario) broken(rule, format string, args ...any) {
	s.t.Helper()
	for _, p := range s.people {
		s.t.Logf("the terminal of %s:\n%s", p.Name, p.Terminal())
	}
	s.t.Logf("the scenario:\n%s", strings.Join(s.log, "\n"))
	s.t.Fatalf("BROKEN: %s: %s", rule, fmt.Sprintf(format, args...))
}

// get asks a node for something that it must always tell. A crash that was planned may come first: then ok is false.
func get[T any](s *scenario, p *person, path string) (reply T, ok bool) {
	s.t.Helper()
	reply, err := laptop.Call[T](p.Laptop, "GET "+path, nil)
	if err != nil && p.Runs() {
		s.broken("a node does not answer", "%s, GET %s: %v", p.Name, path, err)
	}
	return reply, err == nil
}

// members returns the team as a node lists it, and keeps its link.
func (s *scenario) members(p *person) (api.Members, bool) {
	team, ok := get[api.Members](s, p, "/members")
	if ok {
		p.link, p.isJoining = team.JoinLink, team.JoinProblem != ""
	}
	return team, ok
}

// token returns that of the team in which the person was last seen.
func (p *person) token() string {
	_, token, _ := strings.Cut(p.link, "#join=")
	return token
}

// storedToken returns that of the state directory. A teammate may have changed it since the person was last seen.
func (p *person) storedToken() string {
	secrets, _ := state.Peek(filepath.Join(p.Home, "nodes", p.Name)) // the first time there is none
	return secrets.Token.String()
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
