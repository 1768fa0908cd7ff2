package membership

import (
	"cmp"
	"slices"
	"time"

	"caucus/cluster/identity"
)

// A List has a team's current and removed members. A node asks a peer for it after joining with a new token.
type List struct {
	Members []identity.ID `json:"members"`
	Removed []identity.ID `json:"removed"`
	Tags    []Tag         `json:"tags"`

	Signed      [][]byte `json:"signed,omitempty"` // the signed removals
	Pin         *Pin     `json:"pin,omitempty"`
	Resignation []byte   `json:"resignation,omitempty"` // of the last administrator, whose token may have been replaced
}

// List returns this node's List.
func (s State) List() List {
	names := Names{}
	for id, m := range s.Members {
		names[id] = m.Name
	}
	list := List{Members: names.Sorted(), Removed: s.Removed, Tags: s.tags(), Pin: s.teamPin()}
	for _, r := range s.Removals {
		if r.Signed != nil {
			list.Signed = append(list.Signed, r.Signed)
		}
	}
	if slices.Contains(list.Tags, s.Admin.ResignedAt) {
		list.Resignation = s.Admin.Resignation
	}
	return list
}

// Adopted follows a TokenSet with a token that is not from a removal. It voids the records of the earlier token.
type Adopted struct{}

func (Adopted) apply(t *transition) { t.History = t.history() }

// Joined says that a peer has let this node in with a new token, which it has Adopted. If that is another team's, the
// node forgets all earlier teammates that are not connected with the new token.
type Joined struct {
	Peer      identity.ID
	Theirs    List   // empty if the peer has sent none, which proves nothing
	Number    uint64 // how often the peer's team has replaced its token
	Before    List   // this node's, before it dialled
	OldToken  identity.Token
	Connected Set
}

func (e Joined) apply(t *transition) {
	isSameTeam := e.isSameTeam()
	if !isSameTeam {
		t.forgetRecords()
		for _, old := range e.Before.Members {
			if old != e.Peer && !e.Connected[old] {
				t.forget(old)
				// It may have connected just now, and only a new session makes it a member again.
				t.effects.Drop = append(t.effects.Drop, old)
			}
		}
	}
	for id := range t.Members {
		t.edit(id, func(m *Member) { m.isApart = false }) // this node may have joined their side
	}
	t.Tags = e.Theirs.Tags
	t.forgetRefusals()
	if isSameTeam {
		t.keepEntry(e.OldToken)
	}
	t.effects.Save = true
}

// isSameTeam reports whether the two lists share a tag. A complete list has Number+1 tags, but a stored one may lack
// the first ones. So if theirs has fewer, a member in common is enough.
func (e Joined) isSameTeam() bool {
	if slices.ContainsFunc(e.Before.Tags, func(tag Tag) bool { return slices.Contains(e.Theirs.Tags, tag) }) {
		return true
	}
	lacksTags := uint64(len(e.Theirs.Tags)) <= e.Number
	isShared := func(id identity.ID) bool { return id == e.Peer || slices.Contains(e.Theirs.Members, id) }
	return lacksTags && slices.ContainsFunc(e.Before.Members, isShared)
}

// ResignationListed learns from a peer's list that the administrator has left.
type ResignationListed struct {
	Theirs    List
	Connected Set
}

func (e ResignationListed) apply(t *transition) {
	if !t.Admin.takeResignation(e.Theirs.Resignation, e.Theirs.Tags...) {
		return
	}
	if admin := t.Admin.ID; !slices.Contains(e.Theirs.Members, admin) && !e.Connected[admin] {
		t.forget(admin)
		t.effects.Save = true
	}
}

// RemovalsListed forgets the members that a peer lists as removed. With an administrator, each needs her signature.
type RemovalsListed struct {
	Theirs    List
	Connected Set
	Now       time.Time
}

func (e RemovalsListed) apply(t *transition) {
	admin := cmp.Or(t.AdminID(), t.formerAdmin())
	proven := Set{}
	for _, signed := range e.Theirs.Signed {
		r, err := t.parseRemoval(signed, e.Now)
		if err != nil {
			continue
		}
		if admin == "" || t.isSignedBy(r, admin) {
			r.IsHistory = !t.IsMember(r.ID) || !slices.Contains(e.Theirs.Removed, r.ID)
			t.addRemoval(r)
			proven[r.ID] = true
		}
	}
	for _, id := range e.Theirs.Removed {
		counts := admin == "" || proven[id]
		if counts && !e.Connected[id] {
			t.remove(id)
		}
	}
	t.effects.Save = true
}

// isSignedBy reports whether a node has signed a removal in this team.
func (s State) isSignedBy(r SignedRemoval, author identity.ID) bool {
	return r.By == author && s.HasSeal(r.Replaces)
}

// TokenFileRead gives a starting node the token of its token file. If the node's team has ever replaced its token, the
// file may be outdated, and only a teammate can confirm it. An administrator takes only her own tokens.
type TokenFileRead struct{ Token identity.Token }

func (e TokenFileRead) apply(t *transition) {
	if e.Token == t.Token || t.Number > 0 || t.LeadsAdminAway(e.Token) {
		return
	}
	if t.AdminID() != "" {
		t.keepEntry(t.Token) // it counts only if the new token turns out to be of the same team
	}
	t.effects.Token = &TokenSet{Token: e.Token}
}

// NumberLearnt completes what TokenFileRead has begun: a file does not say how often the team has replaced its token.
// It does nothing, and leaves Effects.Token nil, if the node has another token or a number by now.
type NumberLearnt struct {
	Token  identity.Token
	Number uint64
	Tags   []Tag
}

func (e NumberLearnt) apply(t *transition) {
	if t.Token == e.Token && t.Number == 0 {
		t.Tags = e.Tags
		t.effects.Token = &TokenSet{Token: e.Token, Number: e.Number}
	}
}
