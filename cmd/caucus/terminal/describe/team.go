package describe

import (
	"fmt"
	"slices"
	"strings"

	"caucus"
	"caucus/cmd/caucus/terminal"
	"caucus/internal/advice"
	"caucus/node/api"
	"caucus/node/api/shell"
	"caucus/node/note"
)

// MemberScore formats a member's score and its confidence interval. Each is empty if it was not measured.
func MemberScore(m api.Member) (score, interval string) {
	ends := m.Range
	switch {
	case m.Accuracy > 0:
		score = Accuracy(m.Accuracy, m.Balanced, nil)
	case m.Error > 0:
		score = MAE(m.Error)
	case m.Labelled != nil:
		score = labelledScore(*m.Labelled)
		ends = m.Labelled.Range
	}
	if m.Later != nil {
		score += "; time-based split: " + TimeSplitScore(m.Later)
	}
	if len(ends) == 2 {
		interval = fmt.Sprintf("%.0f to %s", 100*ends[0], Percent(ends[1]))
	}
	return score, interval
}

func labelledScore(s api.LabelledScore) string {
	var figure string
	switch {
	case s.Error != nil && s.IsBound:
		figure = MAE(*s.Error) + " or more"
	case s.Error != nil:
		figure = MAE(*s.Error)
	case s.Accuracy != nil && s.IsBound:
		figure = "at most " + Percent(*s.Accuracy)
	case s.Accuracy != nil:
		figure = Percent(*s.Accuracy)
	}
	return figure + " on " + CountLabelled(s.Rows)
}

// MemberNotes returns notes about the members. Differences between their tables are left to FindingNotes.
func MemberNotes(team api.Members) note.List {
	notes := note.Warnings(append(misfitNotes(team.Members), team.AdminNotes...)...)
	for _, m := range team.Members {
		if text := whoUpdates(team.Members[0], m); text != "" {
			notes = append(notes, note.Warning("%s", text))
		}
		if m.Asks != "" {
			notes = append(notes, note.Warning("%s sends its input rows to %s", m.Name, m.Asks))
		}
		for _, n := range m.NoteList() {
			n.Text = m.Name + ": " + n.Text
			notes = append(notes, n)
		}
	}
	return notes
}

// Admin names the team's administrator, with enough of its key's hash to compare it. team.Admin must be set.
func Admin(team api.Members) string {
	name := team.Admin.Name
	if team.Admin.ID == team.Self {
		name = "this node"
	}
	return fmt.Sprintf("%s is the team's administrator (key %.16s), and alone can remove members", name, team.Admin.ID)
}

// NonVoterNotes says why members are missing among the voters. If all teammates are, it adds this node's own notes,
// which may have the cause.
func NonVoterNotes(team api.Members) []string {
	notes := misfitNotes(team.Members)
	if notes == nil || slices.ContainsFunc(team.Members[1:], func(m api.Member) bool { return m.State == api.Online && !m.Excluded }) {
		return notes
	}
	for _, text := range team.Members[0].Notes {
		notes = append(notes, team.Members[0].Name+": "+text)
	}
	return notes
}

// misfitNotes names the members whose task differs from this node's. If all differ, it suggests checking this node's table.
func misfitNotes(members []api.Member) (notes []string) {
	online := 0 // the count includes this node
	for _, m := range members {
		if m.State == api.OtherTask || m.State == api.Online && m.Excluded {
			notes = append(notes, m.Name+" does not vote here: "+m.Reason)
		} else if m.State != api.Offline {
			online++
		}
	}
	if len(notes) > 1 && online == 1 {
		return []string{"no teammate's model is compatible with yours, so check your own table. For example, " + notes[0]}
	}
	return notes
}

// whoUpdates says who should update if a member has another version than this node.
func whoUpdates(self, m api.Member) string {
	switch order := caucus.CompareVersions(m.Program, self.Program); {
	case m.Program == "" || self.Program == "" || order == 0: // a version is unknown, or both are equivalent
		return ""
	case m.Incompatible != "": // its reason says so
		return ""
	case order > 0:
		return fmt.Sprintf("this node has version %s, and %s has %s: update this one", self.Program, m.Name, m.Program)
	default:
		return fmt.Sprintf("%s has version %s, and this node has %s: %[1]s should update", m.Name, m.Program, self.Program)
	}
}

// FindingNotes returns notes on up to five differences between the members' tables. It skips members that predict something
// else, since MemberNotes lists those.
func FindingNotes(differences []api.Difference, nodeURL string) (notes note.List) {
	for _, d := range differences {
		if d.Kind != api.InTask && len(notes) < 5 {
			notes = append(notes, note.Warning("%s", d.Text))
		}
	}
	if len(differences) > 0 {
		compare := advice.Advice{Text: "To compare them, run: " + terminal.Program() + " compare" + NodeFlag(nodeURL)}
		notes = append(notes, note.Hint("the members' tables differ").WithFix(compare))
	}
	return notes
}

// JoinCommand returns the command that teammates run to join.
func JoinCommand(invitation string) string {
	program := "caucus"
	if terminal.Program() == terminal.GoRun { // started by "go run", so a plain "caucus" may not work in the user's second terminal
		program = terminal.GoRun
	}
	return program + " serve " + terminal.Clean(invitation)
}

// NodeFlag returns the --node flag that directs a command to the node at url.
func NodeFlag(url string) string { return " --node " + shell.Quote(strings.TrimPrefix(url, "http://")) }
