package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"caucus/cluster/session"
	"caucus/internal/advice"
	"caucus/internal/phrase"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/node/api"
	"caucus/node/api/shell"
	"caucus/node/consensus/wording"
	"caucus/node/team"
)

// Members returns the team, this node first.
func (n *Node) Members(context.Context) api.Members { return n.members(n.team.CurrentView()) }

func (n *Node) members(view *team.View) api.Members {
	members := n.recent.Members(view)
	if note, _ := n.addOns.namesNote(); note != "" {
		members[0].Notes = append(members[0].Notes, note)
	}
	reply := api.Members{
		Self: string(n.cluster.Self().ID), JoinLink: n.JoinLink(), Invitation: n.invitation(members), Members: members,
		Differences: slices.Clone(view.Findings()), NewTable: n.addOns.newTableNote(), Teacher: string(n.addOns.teacher),
	}
	reply.Absent = n.absentMembers(view)
	markIncompatible(reply.Members, view)
	markIncompatible(reply.Absent, view)
	reply.Noted = api.NewNoted(n.teamNotes(view))
	reply.MembersOnly = view.HasMembersOnly
	if reply.NewTable == "" {
		reply.TeamTask = teamTask(view)
	}
	n.addAdmin(&reply)
	if problem := n.public.TunnelProblem(); problem != nil {
		reply.TunnelProblem, reply.Advice = problem.Error(), advice.In(problem)
	}
	if problem := n.JoinProblem(); problem != nil {
		reply.JoinProblem = problem.Error()
		reply.Advice = append(reply.Advice, advice.In(problem)...)
		reply.LinkOutdated = errors.Is(problem, session.ErrToken)
	}
	reply.Advice = append(reply.Advice, wording.MemberFixes(view)...)
	if n.switches.Here {
		reply.InvitationNote = "Your inputs stay on this machine, so teammates vote only if they lend their models (--lend), or send you a model file. " +
			"Every member then has that model, which can reveal exact ranges and rare categories of their table."
	}
	return reply
}

// absentMembers describes the known teammates that view.Members no longer lists.
func (n *Node) absentMembers(view *team.View) []api.Member {
	absent := team.View{Self: view.Self, Members: []*team.Member{view.Self}} // Recent.Members expects this node first
	for _, m := range view.Away {
		if view.Member(m.ID) == nil {
			absent.Members = append(absent.Members, m)
		}
	}
	return n.recent.Members(&absent)[1:]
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

// invitation returns the "caucus serve" flags to send to a new teammate: --join with the links, and usually either a
// placeholder for --data or a --model that the team lacks.
func (n *Node) invitation(members []api.Member) string {
	settings := "--model " + api.NewKind(members)
	if card := n.Card(); n.addOns.teamHasHandOut() {
		settings = "" // a student's node downloads the teacher's table; the model is chosen later
	} else if card.IsImageModel() {
		settings = "--data YOUR-PICTURES/"
	} else if card.Target != "" && !card.IsIris() {
		settings = "--data YOUR.csv" + shell.Flag("label", card.Target)
	}
	if strings.HasPrefix(settings, "--data") {
		settings += n.privacyFlags
	}
	if n.switches.MembersOnly { // otherwise anyone could query this model through the teammate's node
		settings += " --members-only"
	}
	return strings.TrimSpace(settings + " " + n.joinFlag())
}

// joinFlag returns --join with the links of an invitation.
func (n *Node) joinFlag() string { return fmt.Sprintf("--join %q", strings.Join(n.JoinLinks(), ",")) }

// privacyFlags returns this node's privacy flags for the invitation, so that a teammate who pastes
// it gets the same protection.
func (c Config) privacyFlags() (flags string) {
	if c.Table != nil { // only the names that this table has
		c.Drop = c.Table.Dropped
	}
	if len(c.Drop) > 0 { // "+" adds to the teammate's own --drop list instead of replacing it
		flags = " --drop " + shell.Quote("+"+shell.Columns(c.Drop))
	}
	if c.Table != nil && c.Table.PersonColumn != "" && !dataset.IsNoPersons(c.Table.PersonColumn) { // a teammate may lack a column called none
		flags += shell.Flag("person", c.Table.PersonColumn)
	}
	if c.MinRows > centroids.MinRows || c.MinRows == 0 {
		flags += fmt.Sprint(" --groups ", c.MinRows)
	}
	if c.Here {
		flags += " --here"
	}
	return flags
}

// WithheldLabels returns how many labelled rows await the user's consent to be sent.
func (n *Node) WithheldLabels() int { return n.addOns.labels().Withheld }

// HandsOut reports whether this node gives a training table to its teammates (--hand-out).
func (n *Node) HandsOut() bool { return n.addOns.handsOut }

// CanTakeTable reports whether a teammate offers a training table for this node to download.
func (n *Node) CanTakeTable() bool { return !n.HandsOut() && n.addOns.teamHasHandOut() }

// FetchTable downloads the handed-out table for the next start. Call it only if CanTakeTable is true.
func (n *Node) FetchTable(ctx context.Context) error { return n.addOns.fetchTable(ctx) }

// JoinLink returns the link with which another node joins this team.
func (n *Node) JoinLink() string { return n.cluster.Link().String() }

// JoinLinks returns JoinLink, and the links to further tunnels of the team.
func (n *Node) JoinLinks() (links []string) {
	for _, link := range n.cluster.Links() {
		links = append(links, link.String())
	}
	return links
}

// Status reports whether this node is in its team, and says so, with the reason for a failure.
func (n *Node) Status() (in bool, text string) { return n.status(n.others()) }

// OnlineSummary says how many members are online.
func (n *Node) OnlineSummary() string { return n.onlineSummary(n.others()) }

func (n *Node) onlineSummary(here, missing []string) string {
	var incompatible []string
	for _, m := range n.cluster.Incompatible() {
		incompatible = append(incompatible, m.Name)
	}
	online := 1 + len(here)
	all := online + len(missing) + len(incompatible)
	switch {
	case all == 1:
		return "Online: only this node."
	case all == online:
		return fmt.Sprintf("Online: %d members.", online)
	}
	text := fmt.Sprintf("%d of %d members are online.", online, all)
	lead := " Offline: "
	if online == 1 {
		text = fmt.Sprintf("1 of %d members is online.", all)
		lead = " Waiting for "
	}
	if len(missing) > 0 {
		text += lead + phrase.First(missing, 3) + "."
	}
	if len(incompatible) > 0 {
		text += " Incompatible version: " + phrase.First(incompatible, 3) + "."
	}
	return text
}

// SearchHelp returns advice on reconnecting, or "" if none is needed.
func (n *Node) SearchHelp() string { return n.searchHelp(n.others()) }

func (n *Node) status(here, missing []string) (in bool, text string) {
	if err := n.joinProblem(here); err != nil {
		return false, "NOT joined: " + err.Error()
	}
	switch {
	case len(missing) > 0, n.cluster.Incompatible() != nil:
		return true, "You are in: " + n.onlineSummary(here, missing)
	case len(here) == 0:
		return true, "You are in: your node runs." + n.ownNameNote()
	}
	return true, fmt.Sprintf("You are in: %d members.", 1+len(here))
}

// searchHelp returns advice on reconnecting if no known teammate is online 10 s or more after the start, and otherwise "".
func (n *Node) searchHelp(here, names []string) string {
	if time.Since(n.started) < joinTimeout || len(here) > 0 || n.joinProblem(here) != nil || n.splitNote() != "" {
		return ""
	}
	if n.lostRelayNote() != nil { // it has this advice
		return ""
	}
	for _, m := range n.cluster.Away() {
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
	help := fmt.Sprintf("Nobody else was found. If %s should be online, send them this line:\n  caucus serve --join %q", phrase.First(names, 3), n.JoinLink())
	if n.public.PublicURL() == "" && !n.public.HasTunnel() {
		help += "\nFrom another network, they need a tunnel to you. Press Ctrl-C, run this, and send the new line:\n  " + n.withTunnel()
	}
	return help
}

// outsideContainer says how others reach a node in a container. It names no command, since a file usually starts it.
const outsideContainer = "Others need a tunnel (--tunnel srv.us), " +
	"or a published port (--public-url http://HOST:PORT). In Compose, set CAUCUS_TUNNEL or CAUCUS_PUBLIC_URL."

// LinkNote returns a warning if some teammates may be unable to use the join link, and otherwise "".
func (n *Node) LinkNote() string {
	link := n.cluster.Link().URL
	switch {
	case link != n.cluster.Self().URL: // a teammate's tunnel
	case strings.HasPrefix(link, "http://") && n.public.PublicURL() == "" && !n.public.HasTunnel() && n.machine.InContainer:
		return "This node runs in a container, so only other containers can use this link. " + outsideContainer
	}
	return ""
}

// others returns the names of the online teammates, and of those that recently dropped out without announcing it. If nobody
// is online, the second list also has those that dropped out days ago. Neither has those with another protocol.
func (n *Node) others() (here, missing []string) {
	for _, m := range n.team.CurrentView().Members[1:] {
		if m.Since.IsZero() || m.IsArriving() || m.Incompatible != nil { // the first is an absent lender
			continue
		}
		if m.Online {
			here = append(here, m.Name)
		} else {
			missing = append(missing, m.Name)
		}
	}
	if len(here) > 0 {
		return here, missing
	}
	for _, m := range n.cluster.Away() {
		if !m.Left && m.Incompatible == nil && !slices.Contains(missing, m.Name) {
			missing = append(missing, m.Name)
		}
	}
	return here, missing
}

// NumPresent returns the number of online members whose model cards have arrived, including this node.
func (n *Node) NumPresent() int {
	here, _ := n.others()
	return 1 + len(here)
}

// StillAdopting returns the names of the members that have just joined without classes, and when that excuse ends for
// all. A model server takes them from a teammate within seconds, so a warning that it cannot vote would be a false alarm.
func (n *Node) StillAdopting() (names []string, until time.Time) {
	for _, m := range n.team.CurrentView().Members[1:] {
		end := m.Since.Add(joinTimeout)
		if m.Online && (m.Profile == nil || !m.HasTarget()) && time.Now().Before(end) {
			names = append(names, m.Name)
			if end.After(until) {
				until = end
			}
		}
	}
	return names, until
}

// withTunnel returns the command that starts this node with an address on the Internet.
func (n *Node) withTunnel() string { return n.restartCommand("tunnel", "srv.us") }

// TunnelNote says that the tunnel is open, or why it is not. Without Config.Tunnel it says nothing.
func (n *Node) TunnelNote() string {
	if !n.public.HasTunnel() {
		return ""
	}
	if problem := n.public.TunnelProblem(); problem != nil {
		return fmt.Sprintf("The tunnel is NOT open: %v\nThis node keeps trying.", problem)
	}
	return fmt.Sprintf("The tunnel is open: anyone on the Internet can query %s\nTo close it, press Ctrl-C and run: %s", n.public.PublicURL(), n.restartCommand("tunnel", ""))
}
