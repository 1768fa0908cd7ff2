package status

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"caucus/cluster"
	"caucus/cluster/membership"
	"caucus/cluster/session"
	"caucus/internal/phrase"
	"caucus/node/api"
	"caucus/node/event"
)

// A removal is listed for a day, and only the newest few.
const (
	removalAge     = 24 * time.Hour
	listedRemovals = 10
)

// addAdmin adds the team's administrator and its recent removals to the reply of GET /members.
func addAdmin(reply *api.Members, c *cluster.Cluster, isJoined bool) {
	admin := c.Membership().Administrator()
	if admin.ID != "" {
		reply.Admin = &api.Admin{ID: string(admin.ID), Name: admin.Name}
	}
	reply.RemovedBy = c.Keeper.RemovedBy()
	reply.AdminNotes = append(adminNotes(c, admin, isJoined), conflictNotes(c)...)
	for _, m := range c.Remover.Keepable() {
		reply.Keepable = append(reply.Keepable, api.MemberKey{ID: string(m.ID), Name: m.Name})
	}
	for _, r := range slices.Backward(c.Membership().Removals) {
		if time.Since(r.Time) < removalAge && len(reply.Removals) < listedRemovals {
			removal := api.Removal{Name: r.Name, By: r.ByName, Time: r.Time, IsRefused: r.IsRefused}
			removal.Text = event.Describe(removalEvent(r.Removal))
			reply.Removals = append(reply.Removals, removal)
		}
	}
}

func removalEvent(r membership.Removal) api.Event {
	e := api.Event{Kind: api.EventRemoval, Member: r.Name, MemberID: string(r.ID), Peer: r.ByName, PeerID: string(r.By)}
	if r.IsRefused {
		e.Kind = api.EventRefusal
	}
	return e
}

// conflictNotes reports concurrent removals that could not be merged.
func conflictNotes(c *cluster.Cluster) (notes []string) {
	if conflict := c.Membership().RemovalStatus().Conflict; conflict.By != "" && !conflict.IsSplit {
		const text = "a removal by %s is undone, since that member had been locked out itself. " +
			"Check the members, and repeat the removal if needed"
		notes = append(notes, fmt.Sprintf(text, conflict.ByName))
	}
	if split := splitNote(c); split != "" {
		notes = append(notes, split)
	}
	return notes
}

// splitNote says how the team has split, or returns "".
func splitNote(c *cluster.Cluster) string {
	const lockout = "%s and a member on this side have locked each other out"
	status := c.Membership().RemovalStatus()
	apart := c.Keeper.MembersApart()
	rivals := c.Membership().Rivals()
	switch {
	case len(status.Disputes) > 0:
		return disputeNote(status)
	case status.Conflict.IsSplit && apart != nil: // the other side's link could let a removed member in
		const text = "the team has split: " + lockout + ". This node's link brings back %s"
		return fmt.Sprintf(text, status.Conflict.ByName, phrase.First(apart, 3))
	case rivals != nil:
		const text = "the team may have split: %s followed a different removal, or joined another team. " +
			"After a split, one side joins by the other's link"
		return fmt.Sprintf(text, phrase.First(rivals, 3))
	case status.Conflict.IsSplit && !c.Keeper.IsOnThisSide(status.Conflict.By): // its record can outlast the split
		return fmt.Sprintf(lockout, status.Conflict.ByName)
	}
	return ""
}

// disputeNote names the removals of the first open dispute, and the ways to settle it.
func disputeNote(status membership.RemovalStatus) string {
	var barred []string
	for _, d := range status.Disputes {
		barred = append(barred, d.Theirs.Name)
	}
	const text = "the team has split: %s removed %s, and %s removed %s. This node sends nothing to %s. " +
		"To change sides, join by the link of %[1]s"
	d := status.Disputes[0]
	note := fmt.Sprintf(text, d.Theirs.ByName, d.Theirs.Name, d.Ours.ByName, d.Ours.Name, phrase.First(barred, 3))
	if status.IsBehind { // it cannot remove anybody
		return note
	}
	return note + ". To stay, remove " + d.Theirs.ByName
}

// adminNotes warns of members that may not follow this node when somebody is removed.
func adminNotes(c *cluster.Cluster, admin membership.Admin, isJoined bool) (notes []string) {
	if admin.Conflicts != nil {
		const text = "the administrator that %s would obey is not the one of this node's join link, " +
			"so a removal may split the team. Ask the team's founder for the link"
		notes = append(notes, fmt.Sprintf(text, phrase.First(admin.Conflicts, 3)))
	}
	if admin.Former != "" {
		const text = "the administrator %s has not made this node's join link, so this node is apart from that team. " +
			"Ask %[1]s for the link. To stay here instead, leave and join again"
		notes = append(notes, fmt.Sprintf(text, admin.Former))
	}
	var dropouts []string
	for _, m := range c.Away() {
		hasOtherLink := errors.Is(m.Problem, session.ErrNewer) || errors.Is(m.Problem, cluster.ErrDiverged)
		if m.ID == admin.ID && errors.Is(m.Problem, session.ErrOlder) {
			notes = append(notes, "the administrator "+admin.Name+" has an older join link, or has left the team")
		} else if m.ID != admin.ID && hasOtherLink {
			dropouts = append(dropouts, m.Name)
		}
	}
	if dropouts != nil && isJoined && splitNote(c) == "" {
		link := "This node's link"
		if admin.ID != "" && !c.IsAdminPresent() { // she may have replaced this node's link, too
			link = "The link of " + admin.Name
		}
		note := phrase.First(dropouts, 3) + " dropped out, and got a newer join link, " +
			"as by a removal that does not count. " + link + " brings them back"
		if admin.ID == c.Self().ID {
			note += ". If this node was restored from a backup, join by their link instead"
		}
		notes = append(notes, note)
	}
	return notes
}
