// Package status tells the owner of a node how it is doing. It reads the team and the cluster, and decides nothing.
//
// A [Join] says whether the node is in its team, and a [Network] whether others can reach it. A [Reporter] builds the
// status line and the reply of GET /members from them, a [Doctor] runs the checks of "caucus doctor", and an [Observer]
// publishes changes as events.
package status

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/session"
	"caucus/internal/advice"
	"caucus/internal/phrase"
	"caucus/node/api"
	"caucus/node/consensus/history"
	"caucus/node/consensus/wording"
	"caucus/node/privacy"
	"caucus/node/team"
)

// A Reporter describes a node and its team.
type Reporter struct {
	Cluster *cluster.Cluster
	Team    *team.Team
	Recent  *history.Recent
	Join    *Join
	Network *Network

	Switches     privacy.Switches
	PrivacyFlags string // flags that the invitation passes on to teammates

	// The add-ons supply these.
	NamesNote    func() (note string, isAdopted bool) // about a model that came without feature or class names
	NewTableNote func() string                        // says that the teacher hands out another table, or returns ""
	HasHandOut   func() bool                          // reports whether some member hands out a table
	Teacher      identity.ID                          // the member whose handed-out table this node is trained on
}

const hereNote = "Your inputs stay on this machine, so teammates vote only if they lend their models (--lend), " +
	"or send you a model file. " +
	"Every member then has that model, which can reveal exact ranges and rare categories of their table."

// Members returns the team as view has it, this node first.
func (r *Reporter) Members(view *team.View) api.Members {
	members := r.Recent.Members(view)
	if note, _ := r.NamesNote(); note != "" {
		members[0].Notes = append(members[0].Notes, note)
	}
	reply := api.Members{
		Self:        string(r.Cluster.Self().ID),
		JoinLink:    r.Cluster.Link().String(),
		Invitation:  r.invitation(members),
		Members:     members,
		Absent:      absentMembers(r.Recent, view),
		Differences: slices.Clone(view.Findings()),
		NewTable:    r.NewTableNote(),
		Teacher:     string(r.Teacher),
		Noted:       api.NewNoted(r.teamNotes(view)),
		MembersOnly: view.HasMembersOnly,
	}
	markIncompatible(reply.Members, view)
	markIncompatible(reply.Absent, view)
	if reply.NewTable == "" {
		reply.TeamTask = teamTask(view)
	}
	joinProblem := r.Join.Problem()
	addAdmin(&reply, r.Cluster, joinProblem == nil)
	if problem := r.Network.Addresses.TunnelProblem(); problem != nil {
		reply.TunnelProblem = problem.Error()
		reply.Advice = advice.In(problem)
	}
	if joinProblem != nil {
		reply.JoinProblem = joinProblem.Error()
		reply.Advice = append(reply.Advice, advice.In(joinProblem)...)
		reply.LinkOutdated = errors.Is(joinProblem, session.ErrToken)
	}
	reply.Advice = append(reply.Advice, wording.MemberFixes(view)...)
	if r.Switches.Here {
		reply.InvitationNote = hereNote
	}
	return reply
}

// absentMembers describes the known teammates that view.Members no longer lists.
func absentMembers(recent *history.Recent, view *team.View) []api.Member {
	absent := team.View{Self: view.Self, Members: []*team.Member{view.Self}} // Recent.Members expects this node first
	for _, m := range view.Away {
		if view.Member(m.ID) == nil {
			absent.Members = append(absent.Members, m)
		}
	}
	return recent.Members(&absent)[1:]
}

// markIncompatible gives the members that have another protocol their version and that reason.
func markIncompatible(members []api.Member, view *team.View) {
	for _, away := range view.Away { // view.Members knows an absent lender only from its model
		i := slices.IndexFunc(members, func(m api.Member) bool { return m.ID == string(away.ID) })
		if away.Incompatible == nil || i < 0 {
			continue
		}
		m := &members[i]
		m.Program = away.Incompatible.Theirs
		m.Reason = away.Incompatible.Error()
		m.Incompatible = api.Newer
		if away.Incompatible.IsPeerOlder() {
			m.Incompatible = api.Older
		}
	}
}

// Line reports whether the node is in its team, and says so, with the reason for a failure.
func (r *Reporter) Line() (isIn bool, text string) { return r.line(presenceIn(r.Team)) }

func (r *Reporter) line(teammates presence) (isIn bool, text string) {
	if err := r.Join.problem(teammates); err != nil {
		return false, "NOT joined: " + err.Error()
	}
	incompatible := r.Cluster.Incompatible()
	switch {
	case len(teammates.missing) > 0, incompatible != nil:
		return true, "You are in: " + teammates.summary(incompatible)
	case teammates.isAlone():
		return true, "You are in: your node runs." + r.Join.ownNameNote()
	}
	return true, fmt.Sprintf("You are in: %d members.", teammates.numPresent())
}

// OnlineSummary says how many members are online.
func (r *Reporter) OnlineSummary() string {
	return presenceIn(r.Team).summary(r.Cluster.Incompatible())
}

// NumPresent returns the number of online members whose model cards have arrived, including this node.
func (r *Reporter) NumPresent() int { return presenceIn(r.Team).numPresent() }

// StillAdopting returns the names of the members that have just joined without classes. A model server takes them from a
// teammate within seconds, so a warning that it cannot vote would be a false alarm.
func (r *Reporter) StillAdopting() []string {
	names, _ := stillAdopting(r.Team.CurrentView())
	return names
}

// SearchHelp returns advice on reconnecting if no known teammate is online after JoinTimeout, and otherwise "".
func (r *Reporter) SearchHelp() string { return r.searchHelp(presenceIn(r.Team)) }

func (r *Reporter) searchHelp(teammates presence) string {
	if time.Since(r.Join.Started) < JoinTimeout || !teammates.isAlone() {
		return ""
	}
	hasOtherAdvice := r.Join.problem(teammates) != nil || splitNote(r.Cluster) != "" || r.lostRelayNote() != nil
	if hasOtherAdvice {
		return ""
	}
	names := slices.Clone(teammates.missing)
	for _, m := range r.Cluster.Away() {
		switch {
		case m.Incompatible != nil: // it was found
		case m.Left && m.Program != "": // it was connected during this run and then shut down, so the network is fine
			return ""
		case m.Left: // the member left before this node started
			names = append(names, m.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	const text = "Nobody else was found. If %s should be online, send them this line:\n  caucus serve --join %q"
	help := fmt.Sprintf(text, phrase.First(names, 3), r.Cluster.Link().String())
	if r.Network.isLocalOnly() {
		help += "\nFrom another network, they need a tunnel to you. Press Ctrl-C, run this, and send the new line:\n  "
		help += r.Network.withTunnel()
	}
	return help
}
