package status

import (
	"slices"

	"caucus/internal/advice"
	"caucus/node/consensus"
	"caucus/node/note"
	"caucus/node/team"
)

// teamNotes returns the notes about the team as a whole.
func (r *Reporter) teamNotes(view *team.View) note.List {
	return slices.Concat(r.soleRelayNote(), r.lostRelayNote(), r.replicasNote(view))
}

// isInClass reports whether the team has a handed-out table. It then depends on the teacher anyway, and students should
// not open tunnels.
func (r *Reporter) isInClass() bool { return r.Teacher != "" || r.HasHandOut() }

// soleRelayNote warns while one member's tunnel holds the team together.
func (r *Reporter) soleRelayNote() note.List {
	relay, ok := r.Cluster.SoleRelay()
	if !ok || r.isInClass() {
		return nil
	}
	fix := advice.OpenTunnel(r.Network.withTunnel())
	if relay.ID == r.Cluster.Self().ID {
		fix = advice.AskForTunnel
	}
	return note.List{note.SoleRelay.With("member", relay.Name, "members_only", r.Switches.MembersOnly).WithFix(fix)}
}

// lostRelayNote names the members that are out of reach because their relay is offline, and says how to reconnect.
func (r *Reporter) lostRelayNote() note.List {
	relay, cutOff := r.Cluster.LostRelay()
	if cutOff == nil || r.isInClass() || r.Join.Problem() != nil {
		return nil
	}
	lost := note.LostRelay.With("members", cutOff, "member", relay.Name)
	if r.Network.Addresses.PublicURL() != "" || r.Network.usesTeammatesTunnel() { // the link leads to a tunnel
		return note.List{lost.WithFix(advice.Rejoin(r.joinFlag()))}
	}
	return note.List{lost.WithFix(advice.Reconnect(r.Network.withTunnel()))}
}

// replicasNote says how to retire replicas if so many are missing that no prediction is confident. A replica without a
// volume returns as a new member, and its predecessor stays offline.
func (r *Reporter) replicasNote(view *team.View) note.List {
	if r.Join.Finder.TokenFile == nil || r.Join.Problem() != nil {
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
