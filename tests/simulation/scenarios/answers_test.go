//go:build full || simulate

package scenarios

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/api"
	"caucus/tests/simulation/laptop"
)

func question(colour string) *api.Features {
	return &api.Features{ByName: map[string]ml.Value{"size": ml.Number(48), "age": ml.Number(44), "colour": ml.Text(colour)}}
}

// ask requests a prediction for a row with a planted value.
func (s *scenario) ask(p *person, words []string) {
	s.planted++
	value, here := fmt.Sprint("asked-", s.planted, "-by-", p.Name), slices.Contains(words, "here")
	if here || p.settings.isOn("here") {
		p.neverSent = append(p.neverSent, value)
	}
	s.consensus(p, value, here)
	if p.hasTable() && s.planted%3 == 0 {
		s.explain(p, value, here)
	}
	if p.hasTable() && s.planted%3 == 1 {
		s.askWithStrays(p, value, here)
	}
}

// askWithStrays repeats a request with options that have no effect. Each must get a note, and here must still hold.
func (s *scenario) askWithStrays(p *person, colour string, here bool) {
	body := map[string]any{"features": question(colour), "here": here, "unlisted": true, "live": 1, "quorom": 9}
	answer, err := laptop.Call[api.Consensus](p.Laptop, "POST /consensus?weights=0", body)
	if p.Runs() && strings.Count(strings.Join(answer.Notes, ""), `" was ignored`) != 3 {
		s.broken("an ignored option gets no note", "%s: %q, %v", p.Name, answer.Notes, err)
	}
}

// explain repeats a request with why and a threshold, so the variants of its row pass the checks for planted values. If
// all voters take part, the explanation must sum to the prediction.
func (s *scenario) explain(p *person, colour string, here bool) {
	o := api.Options{Why: true, Threshold: api.Threshold{IsBalanced: true}, Timeout: "10s", Here: here, Unlisted: true}
	answer, err := laptop.Call[api.Consensus](p.Laptop, "POST /consensus", api.Question{Features: question(colour), Options: o})
	e := answer.Explanation
	if err != nil || e == nil || e.Without != nil {
		return
	}
	want, isClass := answer.Shares[e.Class]
	if !isClass {
		want = *answer.Prediction
	}
	if math.Abs(e.Output-want) > 1e-5*max(1, math.Abs(want)) {
		s.broken("an explanation does not sum to its prediction", "%s predicts %v, and explains %+v", p.Name, want, e)
	}
}

// consensus asks the team, and checks that the reply names every member that is missing.
func (s *scenario) consensus(p *person, colour string, here bool) (api.Consensus, bool) {
	q := api.Question{Features: question(colour), Options: api.Options{Wait: "all", Timeout: "10s", Here: here}}
	if !p.hasTable() {
		q.Features = &api.Features{List: ml.Row{ml.Number(5), ml.Number(3), ml.Number(1), ml.Number(0)}}
	}
	barred := p.barred()
	answer, err := laptop.Call[api.Consensus](p.Laptop, "POST /consensus", q)
	if err != nil && p.Runs() {
		s.broken("a question gets no answer", "%s: %v", p.Name, err)
	}
	team, ok := s.members(p)
	if ok && err == nil {
		s.noteRound(p, answer, team, barred, here || p.settings.isOn("here"))
	}
	if !ok || err != nil || !p.hasTable() {
		return answer, false
	}
	for _, other := range s.people {
		m := s.meetings[[2]*person{p, other}]
		if !m.hasVoted || m.token != p.token() || here || p.settings.isOn("here") || slices.Contains(answer.Missing, other.Name) {
			continue
		}
		i := slices.IndexFunc(answer.Votes, func(v api.Vote) bool { return v.Name == other.Name })
		if i < 0 || answer.Votes[i].Outcome == api.Offline {
			s.broken("an answer does not name who is missing", "%s lacks %s: %+v", p.Name, other.Name, answer)
		}
	}
	return answer, true
}

// askWithout fixes the weights for one request, which may skip slow members. The votes must count exactly so.
func (s *scenario) askWithout(p *person, words []string) {
	if !p.hasTable() || words[0] == p.Name {
		return
	}
	fixed := api.FixedWeights{p.Name: 2, words[0]: 0}
	q := api.Question{Features: question("red"), Options: api.Options{Weights: fixed, Unlisted: true}}
	answer, err := laptop.Call[api.Consensus](p.Laptop, "POST /consensus", q)
	if err != nil {
		s.note("refused: %v", err)
		return
	}
	wanted, total := weights{}, 0.0
	for _, vote := range answer.Votes {
		weight, isNamed := fixed[vote.Name]
		if !isNamed {
			weight = 1
		}
		if vote.Outcome == api.OK {
			wanted[vote.Name] = weight
			total += weight
		}
	}
	for _, vote := range answer.Votes {
		if vote.Outcome == api.OK && (vote.Name == words[0] || !isNear(vote.Weight, wanted[vote.Name]/total)) {
			s.broken("a vote does not have its fixed weight", "%s has %+v", p.Name, answer.Votes)
		}
	}
}

// weights has how much each vote on one row counts, by the name of its member.
type weights map[string]float64

// keepsWeights reports whether a step is only a restart, a request, or time.
func keepsWeights(s step) bool {
	harmless := []string{"wait", "calm", "asks", "weighs", "stops", "is-killed"}
	return slices.Contains(harmless, s.verb) || s.verb == "types" && len(s.words) == 0
}

// checkAnswers asks each node after a calm minute. All that are online must vote. If there were only restarts since the
// last calm, the votes count as they did.
func (s *scenario) checkAnswers(teams map[*person]api.Members) {
	now, isSettled := map[*person]weights{}, true
	for _, p := range s.running() {
		now[p] = weights{}
		isSettled = isSettled && s.isSettled(p, teams[p])
		answer, ok := s.consensus(p, "red", false)
		for i := 0; ok && i < len(answer.Votes); i++ {
			vote := answer.Votes[i]
			if vote.Outcome == api.OK {
				now[p][vote.Name] = vote.Weight
			}
			if !slices.Contains(online(teams[p]), vote.Name) || vote.Outcome == api.NotAsked && p.settings.isOn("here") {
				continue
			}
			if vote.Outcome != api.OK {
				s.broken("a member that is online does not vote", "%s has %+v", p.Name, vote)
			}
			s.checkVote(p, vote)
		}
	}
	sameRun := maps.EqualFunc(now, s.weights, func(weights, weights) bool { return true })
	for _, p := range s.running() {
		if before := s.weights[p]; sameRun && !maps.EqualFunc(now[p], before, isNear) {
			s.broken("a restart has changed weights", "%s has %v, and had %v", p.Name, now[p], before)
		}
	}
	if s.weights = now; !isSettled {
		s.weights = nil
	}
}

// isSettled reports whether a restart would bring a node back as it is. It would not if a file or a table waits for
// that. And a node keeps the labelled rows of others only while it runs, so it needs their owners to get them again.
func (s *scenario) isSettled(p *person, team api.Members) bool {
	labels, _ := get[api.Labels](s, p, "/labels")
	ownerIsAway := slices.ContainsFunc(sortedKeys(labels.Given), func(name string) bool { return !slices.Contains(online(team), name) })
	isWaiting := p.isEdited || p.hasNewMail || team.NewTable != ""
	isHalfRemoved := team.LinkOutdated && len(online(team)) > 1 // its remover has crashed, and only old sessions go on
	// A start with --data keeps a joining node from its old team even for the old table, and the next start does not.
	isKeptAway := p.isJoining && p.settings["data"] != "" && len(online(team)) == 1 && len(team.Absent) > 0
	return !isWaiting && !isHalfRemoved && !isKeptAway && p.unsure == nil && !(p.settings["labels-from"] == "members" && ownerIsAway)
}
