package agent

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"caucus/cluster/identity"
	"caucus/cmd/caucus/terminal/describe"
	"caucus/internal/plain"
	"caucus/node/api"
	"caucus/node/api/shell"
	"caucus/node/note"
)

// showNotes prints the notes about the team that have not been printed yet.
func (s *screen) showNotes(ctx context.Context) {
	adopting := s.Status().StillAdopting()
	team := s.Members(ctx)
	isAlone := len(team.Members) == 1
	notes := s.teamLeft(team)
	if team.Admin != nil {
		notes = append(notes, describe.Admin(team))
	}
	if team.NewTable != "" {
		notes = append(notes, team.NewTable+" Press Ctrl-C and run:\n  "+s.restartCommand("", ""))
		team.Members = team.Members[:1]
		team.Differences = nil
	} else if task := team.TeamTask; task != nil && s.noData {
		notes = append(notes, s.teamTaskNotes(task)...)
		if task.WholeTeam {
			team.Members = team.Members[:1]
			team.Differences = nil
		}
	}
	team = withoutMembers(team, adopting)
	var hints note.List
	findings := describe.FindingNotes(slices.DeleteFunc(team.Differences, s.wasPrinted), s.URL())
	for _, n := range append(describe.MemberNotes(team), findings...) {
		if n.Severity == note.IsHint {
			hints = append(hints, n)
		} else {
			notes = append(notes, plain.Line(n.String()))
		}
	}
	if s.hasOwnTable && s.CanTakeTable() {
		notes = append(notes, s.tableOffer())
	}
	if !s.joins() && isAlone && s.restartCommand != nil {
		if other := s.neighbour(); other != "" {
			s.Terminal.Hint("Another node runs on this machine", "To join it, press Ctrl-C and run: "+s.restartCommand("join", other))
		}
	}
	notes = append(slices.DeleteFunc(notes, s.seen), s.lastingNotes(team.NoteList())...)
	if len(notes) > 0 {
		s.Terminal.Println()
	}
	for _, text := range notes {
		s.Terminal.Show(note.Notice("%s", note.Lines(text)))
	}
	s.Terminal.Show(hints...)
}

// lastingNotes returns those notes about the team that have held for discoveryTimeout, each once. Members that start or
// restart cause brief ones.
func (s *screen) lastingNotes(notes note.List) (texts []string) {
	before := s.teamNotes
	s.teamNotes = map[string]time.Time{}
	for _, n := range notes {
		key := n.Code + n.Fix.Text // the names may change while the advice stays
		since, isKnown := before[key]
		if !isKnown {
			since = time.Now()
			s.recheck = time.After(discoveryTimeout)
		}
		s.teamNotes[key] = since
		if time.Since(since) >= discoveryTimeout && !s.seen(key) {
			texts = append(texts, plain.Line(n.String()))
		}
	}
	return texts
}

// teamTaskNotes tells a user without data which data the team needs, and how to add it.
func (s *screen) teamTaskNotes(task *api.TeamTask) []string {
	command := s.restartCommand("data", "YOUR.csv") + shell.Flag("label", cmp.Or(task.Target, "COLUMN"))
	if task.Images {
		command = s.restartCommand("data", "YOUR-PICTURES/")
	}
	notes := []string{fmt.Sprintf("%s\n%s\nTo vote, press Ctrl-C and run this with your own data:\n  %s", task.Problem, task.Bring, command)}
	if task.URL != "" {
		notes = append(notes, "Without a file, you can query your team at "+task.URL)
	}
	return notes
}

// withoutMembers returns team without the named teammates, and without the differences that concern only them.
func withoutMembers(team api.Members, names []string) api.Members {
	isOther := func(name string) bool { return !slices.Contains(names, name) }
	team.Members = slices.DeleteFunc(team.Members, func(m api.Member) bool { return m.ID != team.Self && !isOther(m.Name) })
	team.Differences = slices.DeleteFunc(team.Differences, func(d api.Difference) bool {
		return len(d.Members) > 0 && !slices.ContainsFunc(d.Members, isOther)
	})
	return team
}

// tableOffer says how to swap the user's table for the handed-out one.
func (s *screen) tableOffer() string {
	link := "LINK-OF-YOUR-TEAM"
	if len(s.links) > 0 {
		link = s.links[0].String()
	}
	return "Your team hands out a table for its hidden test. To train on that table instead of yours, press Ctrl-C and run:\n  " +
		s.restartCommand("data", "") + " --model auto" + shell.Flag("join", link) // the old --model may not suit that table
}

// teamLeft returns a note if a join link has moved this node out of its previous team.
func (s *screen) teamLeft(team api.Members) []string {
	if link, err := identity.ParseLink(team.JoinLink); err != nil || len(s.links) == 0 || len(team.Members) == 1 || *link.Token == s.before.Token {
		return nil
	}
	var names []string
	for _, old := range s.before.Teammates {
		if slices.ContainsFunc(team.Members, func(m api.Member) bool { return m.ID == old.ID }) {
			return nil
		}
		names = append(names, old.Name)
	}
	if len(names) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("This node has left the team of %s. To go back, use their join link", strings.Join(names[:min(3, len(names))], ", "))}
}

// neighbour returns the address of another node on this machine, or "".
func (s *screen) neighbour() string {
	running, _ := api.FindRunning(s.Machine) // ignore the error: the result is only used for a hint
	for _, r := range running {
		if r.URL != s.URL() {
			return r.URL
		}
	}
	return ""
}

// wasPrinted reports whether the warning d was printed before, and marks it as printed. Warnings about more than three members
// count as the same even if the members differ.
func (s *screen) wasPrinted(d api.Difference) bool {
	if len(d.Members) > 3 {
		return s.seen(fmt.Sprint(d.Kind, d.Columns))
	}
	return s.seen(fmt.Sprint(d.Kind, d.Columns, d.Members))
}

// seen records key, and reports whether it was recorded before.
func (s *screen) seen(key string) bool {
	printed := s.notes[key]
	s.notes[key] = true
	return printed
}
