package event

import (
	"cmp"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"strings"

	"caucus/internal/phrase"
	"caucus/internal/plain"
	"caucus/ml"
	"caucus/node/api"
)

// A kind says how events of one api.EventKind are shown.
type kind struct {
	level   slog.Level
	message string // of the log record, which operators match; empty means the event's Detail
	verb    string // what the member did, for a kind whose events Summarize can merge
	text    func(api.Event) string
}

func (k kind) isTraffic() bool { return k.level == slog.LevelDebug }

const (
	debug = slog.LevelDebug
	info  = slog.LevelInfo
	warn  = slog.LevelWarn
)

// kinds has the level and the wording of every event.
var kinds = map[api.EventKind]kind{
	api.EventStart:        {level: info, message: "node started", verb: "started"},
	api.EventStop:         {level: info, message: "node stopping", text: says("this node is shutting down")},
	api.EventJoin:         {level: info, message: "member joined", verb: "joined"},
	api.EventRecovery:     {level: info, message: "member joined", verb: "reconnected"},
	api.EventFailure:      {level: warn, message: "member unreachable", verb: "stopped responding"},
	api.EventShutdown:     {level: info, message: "member left", verb: "shut down"},
	api.EventNewModel:     {level: info, message: "model changed", text: describeNewModel},
	api.EventLeave:        {level: info, message: "member left", text: about("%s is no longer in this node's team")},
	api.EventRemoval:      {level: info, message: "a member was removed", text: describeRemoval},
	api.EventRefusal:      {level: warn, message: "a removal was refused", text: describeRefusal},
	api.EventResignation:  {level: info, message: "administrator left", text: says(resigned)},
	api.EventIncompatible: {level: warn, message: "member has an incompatible version", text: because("%s")},
	api.EventNotJoined:    {level: warn, message: "not joined", text: because("NOT joined: %s")},
	api.EventPassword:     {level: info, message: "password rotated", text: says("this node has a new password")},
	api.EventURL:          {level: info, message: "public URL changed", text: describeURL},
	api.EventTunnel:       {level: warn, message: "tunnel not open", text: because("the tunnel is NOT open: %s")},
	api.EventModelDown:    {level: warn, message: "model server down", text: about("the model server of %s is down")},
	api.EventModelUp:      {level: info, message: "model server up", text: about("the model server of %s is up again")},
	api.EventMuted:        {level: warn, message: "member muted", text: about(muted)},
	api.EventUnmuted:      {level: info, message: "member unmuted", text: about("%s is no longer muted")},
	api.EventNotLent:      {level: warn, message: "lending refused", text: because("%s")},
	api.EventMismatch:     {level: warn, message: mismatch, text: describeMismatch},
	api.EventCutOff:       {level: warn, message: cutOff, text: because("requests were cut off after %s (--drain-timeout)")},
	api.EventNote:         {level: warn, text: because("%s")},

	api.EventVote:       {level: debug, message: "vote", text: describeVote},
	api.EventPrediction: {level: debug, message: "prediction", text: describePrediction},
	api.EventGossip:     {level: debug, message: "round received", text: describeGossip},
	api.EventRepair:     {level: debug, message: "missed rounds received", text: describeRepair},
	api.EventRepairSent: {level: debug, message: "missed rounds sent", text: describeRepair},
	api.EventWeights:    {level: debug, message: "weights changed", text: describeWeights},
	api.EventDropped:    {level: warn, text: describeDropped},
}

const (
	muted    = "%s is muted for failing this node's validation"
	cutOff   = "drain timeout exceeded; cutting off the remaining requests"
	resigned = "the administrator has left, so any member can now remove another"
	mismatch = `the members' tables differ ("caucus compare" shows how)`
)

func levelOf(e api.Event) slog.Level {
	if isFailedVote(e) {
		return warn
	}
	return kinds[e.Kind].level
}

// isFailedVote includes abstentions, since an error of a model server is one.
func isFailedVote(e api.Event) bool {
	switch e.Outcome {
	case api.Error, api.Abstain, api.Busy, api.Timeout:
		return e.Kind == api.EventVote
	}
	return false
}

// Describe returns an event as one line of plain text. Names, labels and reasons can come from other members.
func Describe(e api.Event) string {
	k := kinds[e.Kind]
	if k.text != nil {
		return plain.Line(k.text(e))
	}
	return plain.Line(e.Member + " " + k.verb + describeMember(e))
}

func says(text string) func(api.Event) string {
	return func(api.Event) string { return text }
}

func about(format string) func(api.Event) string {
	return func(e api.Event) string { return fmt.Sprintf(format, e.Member) }
}

func because(format string) func(api.Event) string {
	return func(e api.Event) string { return fmt.Sprintf(format, e.Detail) }
}

func describeMember(e api.Event) string {
	route := e.URL
	if e.Peer != "" {
		route = "relayed by " + e.Peer
	}
	details := slices.DeleteFunc([]string{e.Model, route}, func(detail string) bool { return detail == "" })
	if len(details) == 0 {
		return ""
	}
	return " (" + strings.Join(details, ", ") + ")"
}

func describeNewModel(e api.Event) string {
	text := fmt.Sprintf("%s changed its model from %s to %s", e.Before.Member, describeModel(e.Before), describeModel(e.After))
	if e.After.Member != e.Before.Member {
		text += ", and is now named " + e.After.Member
	}
	return text
}

func describeModel(m api.ModelSummary) string {
	switch {
	case m.Error > 0:
		return fmt.Sprintf("%s (MAE %s)", m.Model, ml.Thousands(strconv.FormatFloat(ml.RoundSignificant(m.Error, 3), 'f', -1, 64)))
	case m.Accuracy > 0:
		return fmt.Sprintf("%s (accuracy %.1f%%)", m.Model, 100*m.Accuracy)
	}
	return m.Model
}

// remover names who removed a member. A stored removal may lack that name.
func remover(e api.Event) string { return cmp.Or(e.Peer, "a member") }

func describeRemoval(e api.Event) string { return remover(e) + " removed " + e.Member }

func describeRefusal(e api.Event) string {
	return fmt.Sprintf("%s tried to remove %s, but is not the administrator", remover(e), e.Member)
}

func describeURL(e api.Event) string {
	if e.URL == "" {
		return "this node has no public URL any more"
	}
	return "this node's public URL is " + e.URL
}

func describeMismatch(e api.Event) string {
	if len(e.Members) == 0 {
		return mismatch
	}
	return fmt.Sprintf(`the table of %s differs ("caucus compare" shows how)`, phrase.AndOthers(e.Members, 4))
}

func describeVote(e api.Event) string {
	voter := e.Member
	if e.Lent {
		voter = "the lent model of " + voter
	}
	switch {
	case e.Outcome != api.OK:
		return fmt.Sprintf("%s gave no vote (%s)", voter, cmp.Or(e.Detail, e.Outcome))
	case e.Label == "":
		return fmt.Sprintf("%s voted on %s in %s", voter, ml.CountRows(e.Count), latency(e))
	case e.Weight != nil:
		return fmt.Sprintf("%s voted %s in %s, with weight %.0f%%", voter, e.Label, latency(e), 100**e.Weight)
	}
	return fmt.Sprintf("%s voted %s in %s", voter, e.Label, latency(e))
}

func latency(e api.Event) string {
	if e.MS < 10 {
		return fmt.Sprintf("%.1f ms", e.MS)
	}
	return fmt.Sprintf("%.0f ms", e.MS)
}

func describePrediction(e api.Event) string {
	if e.Count != 1 {
		return fmt.Sprintf("%s: the ensemble predicted %s in %s", round(e), ml.CountRows(e.Count), latency(e))
	}
	return fmt.Sprintf("%s: the ensemble predicted %s in %s", round(e), cmp.Or(e.Label, "nothing"), latency(e))
}

func round(e api.Event) string { return fmt.Sprintf("round %.4s", e.Round) }

func describeGossip(e api.Event) string {
	const format = "%s of %s (%s) came from %s by %s"
	return fmt.Sprintf(format, round(e), e.Member, cmp.Or(e.Label, "no prediction"), e.Peer, e.Path)
}

func describeRepair(e api.Event) string {
	rounds := fmt.Sprint(e.Count, " missed rounds")
	if e.Count == 1 {
		rounds = "1 missed round"
	}
	if e.Kind == api.EventRepairSent {
		return fmt.Sprintf("%s pulled %s from this node", e.Peer, rounds)
	}
	return fmt.Sprintf("this node pulled %s from %s", rounds, e.Peer)
}

// describeWeights lists all voters of a small team. In a large one, it lists the first whose weight has changed.
func describeWeights(e api.Event) string {
	const most = 8
	var parts []string
	for _, w := range e.Weights {
		switch {
		case len(parts) == most:
		case w.Before != nil:
			parts = append(parts, fmt.Sprintf("%s %.0f%% -> %.0f%%", w.Member, 100**w.Before, 100*w.Weight))
		case len(e.Weights) <= most:
			parts = append(parts, fmt.Sprintf("%s %.0f%%", w.Member, 100*w.Weight))
		}
	}
	if len(e.Weights) > most {
		parts = append(parts, fmt.Sprintf(`"caucus weights" lists all %d`, len(e.Weights)))
	}
	return "on average, " + strings.Join(parts, ", ")
}

func describeDropped(e api.Event) string {
	return fmt.Sprintf("%d events were skipped, since this reader was too slow", e.Count)
}

// ChangesMembers reports whether an event changes who is online.
func ChangesMembers(e api.Event) bool {
	return kinds[e.Kind].verb != "" || e.Kind == api.EventLeave || e.Kind == api.EventRemoval
}

// Summarize returns the sentences for some notices. It merges consecutive members that did the same, and omits
// that a member reconnected if it has brought a new model.
func Summarize(events []api.Event) (sentences []string) {
	hasNewModel := map[string]bool{}
	for _, e := range events {
		hasNewModel[e.MemberID] = hasNewModel[e.MemberID] || e.Kind == api.EventNewModel
	}
	isImplied := func(e api.Event) bool { return e.Kind == api.EventRecovery && hasNewModel[e.MemberID] }
	events = slices.DeleteFunc(slices.Clone(events), isImplied)
	for len(events) > 0 {
		first := events[0]
		verb := kinds[first.Kind].verb
		if verb == "" {
			sentences = append(sentences, first.Text)
			events = events[1:]
			continue
		}
		var names []string
		for ; len(events) > 0 && events[0].Kind == first.Kind; events = events[1:] {
			names = append(names, events[0].Member)
		}
		sentences = append(sentences, plain.Line(phrase.AndOthers(names, 4)+" "+verb))
	}
	return sentences
}
