package node

import (
	"slices"

	"caucus/internal/advice"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/note"
	"caucus/node/team"
)

// teamNotes returns the notes about the team as a whole.
func (n *Node) teamNotes(view *team.View) note.List {
	return slices.Concat(n.soleRelayNote(), n.lostRelayNote(), n.replicasNote(view))
}

// isInClass reports whether the team has a handed-out table. It then depends on the teacher anyway, and students should
// not open tunnels.
func (n *Node) isInClass() bool { return n.addOns.teacher != "" || n.addOns.teamHasHandOut() }

// soleRelayNote warns while one member's tunnel holds the team together.
func (n *Node) soleRelayNote() note.List {
	relay, ok := n.cluster.SoleRelay()
	if !ok || n.isInClass() {
		return nil
	}
	fix := advice.OpenTunnel(n.withTunnel())
	if relay.ID == n.cluster.Self().ID {
		fix = advice.AskForTunnel
	}
	return note.List{note.SoleRelay.With("member", relay.Name, "members_only", n.switches.MembersOnly).WithFix(fix)}
}

// lostRelayNote names the members that are out of reach because their relay is offline, and says how to reconnect.
func (n *Node) lostRelayNote() note.List {
	relay, cutOff := n.cluster.LostRelay()
	if cutOff == nil || n.isInClass() || n.JoinProblem() != nil {
		return nil
	}
	lost := note.LostRelay.With("members", cutOff, "member", relay.Name)
	if n.public.PublicURL() != "" || n.cluster.Link().URL != n.cluster.Self().URL { // the link leads to a tunnel
		return note.List{lost.WithFix(advice.Rejoin(n.joinFlag()))}
	}
	return note.List{lost.WithFix(advice.Reconnect(n.withTunnel()))}
}

// replicasNote says how to retire replicas if so many are missing that no prediction is confident. A replica without a
// volume returns as a new member, and its predecessor stays offline.
func (n *Node) replicasNote(view *team.View) note.List {
	if n.finder.TokenFile == nil || n.JoinProblem() != nil {
		return nil
	}
	away := consensus.AwayFrom(view)
	names := away.Names
	missing := away.JustGone
	voting := 0
	for _, m := range view.Voters {
		switch {
		case m.IsExcluded():
		case m.Online || m.LentInUse != nil:
			voting++
		default:
			names = append(names, m.Name)
			missing++
		}
	}
	if missing == 0 || missing < voting {
		return nil
	}
	return note.List{note.HalfOffline.With("members", names).WithFix(advice.Retire.On(view.Address))}
}

// findingsOf returns notes as the failed checks of one of doctor's questions.
func findingsOf(question string, notes note.List) (found []api.Finding) {
	for _, one := range notes {
		found = append(found, api.Finding{Question: question, What: one.Text + ".", Do: one.Fix.Text})
	}
	return found
}
