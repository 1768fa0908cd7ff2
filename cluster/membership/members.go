package membership

import (
	"cmp"
	"maps"
	"slices"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
	"caucus/cluster/reach"
)

// A Member is what a node knows about another one's place in the team. Gossip alone makes nobody a member: that takes a
// session, or a teammate's introduction.
type Member struct {
	Name        string
	NeverMet    bool           // this node knows the member only from a teammate; see Introduced
	Proved      ledger.TokenID // of its last handshake with this node
	MissedToken bool           // this node has got a new token since their last session

	// These are not stored.
	isApart       bool // since its last session, it has shown a removal that does not count
	hasFalsePin   bool // during the current session, it has named an administrator without proof
	hasRivalToken bool // see State.Rivals
}

// Printable makes a text that a peer has chosen, such as its name, safe to show.
func Printable(s string) string { return reach.Printable(s, 64) }

// IsMember reports whether a node is another member, online or not.
func (s State) IsMember(id identity.ID) bool {
	_, ok := s.Members[id]
	return ok
}

// NameOrID returns the name of a member or of this node, or the beginning of its ID if it is not known.
func (s State) NameOrID(id identity.ID) string {
	if id == s.Self {
		return s.Name
	}
	return cmp.Or(s.Members[id].Name, Printable(id.Short()))
}

// Audience returns the other members, without those that a Dispute bars.
func (s State) Audience() []identity.ID {
	return slices.DeleteFunc(slices.Collect(maps.Keys(s.Members)), s.isBarred)
}

// namesWhere returns the sorted names of the members that pass a test.
func (s State) namesWhere(test func(identity.ID, Member) bool) (names []string) {
	for id, m := range s.Members {
		if test(id, m) {
			names = append(names, m.Name)
		}
	}
	slices.Sort(names)
	return names
}

// Sorted returns the IDs in the order of their names.
func (n Names) Sorted() []identity.ID {
	return slices.SortedFunc(maps.Keys(n), func(a, b identity.ID) int {
		return cmp.Or(cmp.Compare(n[a], n[b]), cmp.Compare(a, b))
	})
}

// edit changes a member. It ignores other nodes.
func (t *transition) edit(id identity.ID, change func(*Member)) {
	if m, ok := t.Members[id]; ok {
		change(&m)
		t.Members[id] = m
	}
}

func (t *transition) forget(id identity.ID) {
	delete(t.Members, id)
	t.effects.Forget = append(t.effects.Forget, id)
}

// forgetRefusals follows a token change: the members may have refused only the old token.
func (t *transition) forgetRefusals() {
	for id, m := range t.Members {
		m.MissedToken = true
		m.hasRivalToken = false
		t.Members[id] = m
	}
	t.effects.Redial = true
}

// SessionStarted says that a peer has proved a token in a handshake. That makes it a member, even after its removal,
// since it must have been invited again.
type SessionStarted struct {
	Peer  identity.ID
	Name  string
	Token identity.Token
}

func (e SessionStarted) apply(t *transition) {
	t.Members[e.Peer] = Member{
		Name:        Printable(e.Name),
		Proved:      ledger.IDOf(e.Token),
		hasFalsePin: t.Members[e.Peer].hasFalsePin,
	}
	t.Removed = without(t.Removed, e.Peer)

	// The session disproves that the peer has removed this node, or has split off.
	t.Removals = slices.DeleteFunc(t.Removals, func(r SignedRemoval) bool {
		return r.By == e.Peer && r.Signed == nil && t.isOwnRemoval(r)
	})
	t.History.Disputes = t.History.Disputes.settled(e.Peer)
	if t.History.Conflict.By == e.Peer {
		t.History.Conflict = Conflict{}
	}
}

// SessionsKept names members whose sessions have outlasted a token change.
type SessionsKept struct{ Peers []identity.ID }

func (e SessionsKept) apply(t *transition) {
	for _, id := range e.Peers {
		t.edit(id, func(m *Member) { m.MissedToken = false })
	}
}

// SessionEnded says that there is no session with a peer any more.
type SessionEnded struct{ Peer identity.ID }

func (e SessionEnded) apply(t *transition) {
	t.edit(e.Peer, func(m *Member) { m.hasFalsePin = false })
	t.effects.Notify = true
}

// Forgotten drops a member without changing the team's token.
type Forgotten struct{ ID identity.ID }

func (e Forgotten) apply(t *transition) {
	t.forget(e.ID)
	t.effects.Save = true
}

// Admits reports whether node id still belongs to this team. since is the tag of the token that the team had when id
// was a member. A removed node is admitted only if since is the current tag: knowing that token means that it was
// invited again.
func (s State) Admits(id identity.ID, since Tag) bool {
	if slices.Contains(s.Removed, id) {
		return since == s.Tag() && !s.RemovalStatus().IsBehind
	}
	return s.IsTeam(since)
}

// Introduced adds an absent member that a teammate has named, if State.Accepts it. The member can then be removed by
// its name. That gives it no right to the next token; see State.Rights.
type Introduced struct {
	ID    identity.ID
	Name  string
	Since Tag // of a token that the team had while the member was in it
	// IsSigned says that the member itself has signed Since. Only then can a removed member come back.
	IsSigned bool
}

// Accepts reports whether an introduced node belongs to this team.
func (s State) Accepts(e Introduced) bool {
	if _, err := identity.ParseID(string(e.ID)); err != nil || e.ID == s.Self {
		return false
	}
	if slices.Contains(s.Removed, e.ID) && !e.IsSigned {
		return false
	}
	return s.Admits(e.ID, e.Since)
}

func (e Introduced) apply(t *transition) {
	if !t.Accepts(e) || t.IsMember(e.ID) {
		return
	}
	t.Removed = without(t.Removed, e.ID)
	t.Members[e.ID] = Member{Name: Printable(e.Name), NeverMet: true}
	t.effects.Save = true
}
