package membership

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
)

// A team's founder can be its administrator, whose removals are the only ones that count. Each token that she makes
// commits to her ID, the hash of her key (identity.NewTokenOf). So any member can name her to another, who checks that
// against the token and pins her. It does not matter who lets a newcomer in, and a pin holds in no other team. Only her
// signed resignation ends the role.

// A Pin names an administrator. It has no secret.
type Pin struct {
	ID          identity.ID `json:"id"`
	Name        string      `json:"name"`
	Resignation []byte      `json:"resignation,omitempty"` // signed by her, for the token that the team had then
}

// An AdminRecord is what a node stores about its administrator. It may be that of an earlier team.
type AdminRecord struct {
	Pin
	ResignedAt Tag `json:"resigned_at,omitempty"` // of the token for which Resignation was verified
	// Entry is the first token that this node had in the team, once a removal has replaced it. An administrator must
	// have made that one too, or a member of a team of equals could claim the role with a removal.
	Entry []byte `json:"entry,omitempty"`
}

// IsZero reports whether there is nothing to store, as in most teams.
func (a AdminRecord) IsZero() bool { return a.ID == "" && a.Entry == nil }

const resignationMagic = "resignation\x01"

func resignationText(seal string) []byte { return []byte(resignationMagic + seal) }

// takeResignation stores a resignation, if the pinned administrator has signed it for one of these tokens.
func (a *AdminRecord) takeResignation(signed []byte, tags ...Tag) (isValid bool) {
	author, text, err := identity.Verify(signed)
	i := slices.IndexFunc(tags, func(tag Tag) bool { return bytes.Equal(text, resignationText(tag.Seal())) })
	if err != nil || author != a.ID || i < 0 {
		return false
	}
	a.Resignation = signed
	a.ResignedAt = tags[i]
	return true
}

// AdminID returns the ID of the team's administrator, or "" if the members are equal.
func (s State) AdminID() identity.ID {
	if s.Admin.ID == "" || !s.Token.IsOf(s.Admin.ID) || s.Admin.ResignedAt == s.Tag() {
		return ""
	}
	return s.Admin.ID
}

// IsAdmin reports whether this node is the administrator of its team.
func (s State) IsAdmin() bool { return s.AdminID() == s.Self }

// formerAdmin returns the pinned administrator, if the user has given this node a later token of her team that she has
// not made, or "". Either it comes from somebody else's removal, or this node has missed her resignation. It cannot tell
// which, so it obeys new removals among those who have that token, but not their list of earlier ones.
func (s State) formerAdmin() identity.ID {
	entry, hasEntry := s.entryToken()
	if !hasEntry || !entry.IsOf(s.Admin.ID) {
		return ""
	}
	if s.AdminID() != "" || s.IsTeam(s.Admin.ResignedAt) {
		return ""
	}
	return s.Admin.ID
}

// entryToken returns AdminRecord.Entry, if that is of this team.
func (s State) entryToken() (token identity.Token, ok bool) {
	copy(token[:], s.Admin.Entry)
	return token, s.Admin.Entry != nil && s.IsTeam(TagOf(token))
}

// keepEntry remembers a token that a removal replaces, if it was this node's first.
func (t *transition) keepEntry(old identity.Token) {
	if _, hasEntry := t.entryToken(); !hasEntry {
		t.Admin.Entry = old[:]
	}
}

// An Admin describes a team's administrator, as this node has pinned it.
type Admin struct {
	ID          identity.ID // empty if the members are equal
	Name        string
	HasResigned bool     // another node was the administrator
	Former      string   // the name of the pinned administrator, if she has not made this node's present token
	Conflicts   []string // the members that name an administrator whose proof fails here
}

// Administrator describes the team's administrator.
func (s State) Administrator() Admin {
	a := Admin{
		ID:          s.AdminID(),
		HasResigned: s.Admin.ResignedAt == s.Tag() && s.Admin.ID != s.Self,
		Conflicts:   s.namesWhere(func(_ identity.ID, m Member) bool { return m.hasFalsePin }),
	}
	switch {
	case s.formerAdmin() != "":
		a.Former = s.Admin.Name
	case a.ID == "":
	case a.ID == s.Self:
		a.Name = s.Name
	case s.Members[a.ID].Name != "":
		a.Name = s.Members[a.ID].Name
	default:
		a.Name = s.Admin.Name
	}
	return a
}

// A NotAdminError refuses a removal by another member than the administrator.
type NotAdminError struct{ Admin string }

func (e NotAdminError) Error() string {
	return fmt.Sprintf("only the team's administrator can remove a member. Ask %s", e.Admin)
}

// CheckMayRemove returns a NotAdminError if the team has an administrator, and that is another node than id.
func (s State) CheckMayRemove(id identity.ID) error {
	if admin := s.Administrator(); admin.ID != "" && admin.ID != id {
		return NotAdminError{admin.Name}
	}
	return nil
}

// LeadsAdminAway reports whether a token would take this node away from the members that it administers. It knows its
// team's later tokens even after its state directory was restored from a backup.
func (s State) LeadsAdminAway(token identity.Token) bool {
	return s.IsAdmin() && len(s.Members) > 0 && !token.IsOf(s.Self)
}

// isStillAdmins reports whether an administrator has made a token, and only somebody else has replaced it.
func (s State) isStillAdmins(token identity.Token) bool {
	// This node may never have got her pin.
	candidates := slices.Concat(s.Removed, []identity.ID{s.Admin.ID}, slices.Collect(maps.Keys(s.Members)))
	i := slices.IndexFunc(candidates, token.IsOf)
	if i < 0 {
		return false
	}
	admin := candidates[i]
	hasResigned := s.Admin.ID == admin && s.Admin.Resignation != nil
	hasReplaced := slices.ContainsFunc(s.Removals, func(r SignedRemoval) bool {
		return r.By == admin && r.Replaces == TagOf(token).Seal()
	})
	return !s.Token.IsOf(admin) && !hasResigned && !hasReplaced
}

// findUnauthorised returns the peer's first rotation that the administrator has neither made nor resigned before.
func (s State) findUnauthorised(fork ledger.Fork, admin identity.ID) (_ ledger.Rotation, found bool) {
	var seals []string
	for _, tag := range s.tags() {
		seals = append(seals, tag.Seal())
	}
	for _, r := range s.history().Chain { // a node that is behind has never had these tokens
		seals = append(seals, r.Seal)
	}
	hasResignation := func(r ledger.Rotation) bool {
		author, text, err := identity.Verify(r.Resignation)
		isOfTeam := slices.ContainsFunc(seals, func(seal string) bool { return bytes.Equal(text, resignationText(seal)) })
		return err == nil && author == admin && isOfTeam
	}
	if slices.ContainsFunc(fork.Common, hasResignation) { // a node that is behind still has the administrator's token
		return ledger.Rotation{}, false
	}
	for _, r := range fork.Theirs {
		if hasResignation(r) {
			break
		}
		if r.Author != admin {
			return r, true
		}
		seals = append(seals, r.Seal)
	}
	return ledger.Rotation{}, false
}

// Founded makes this node the administrator of a new team. Save the state, and then give it a token of
// identity.NewTokenOf: a pin without its token does no harm.
type Founded struct{}

func (Founded) apply(t *transition) {
	t.Admin = AdminRecord{Pin: Pin{ID: t.Self, Name: t.Name}}
	t.forgetRecords()
}

// Resigned makes the members equal, if this node is their administrator. The node keeps the resignation, so that it
// can still tell them if it rejoins.
type Resigned struct{ Key *identity.Key }

func (e Resigned) apply(t *transition) {
	if t.IsAdmin() {
		t.Admin.ResignedAt = t.Tag()
		t.Admin.Resignation = e.Key.Sign(resignationText(t.Tag().Seal()))
	}
}

// takeResignationIn learns from a chain that the administrator has left.
func (t *transition) takeResignationIn(chain ledger.Chain) {
	tags := t.tags()
	for _, r := range chain {
		if slices.Contains(tags, t.Admin.ResignedAt) {
			return
		}
		if t.Admin.takeResignation(r.Resignation, tags...) && !chain.Head().Lists(t.Admin.ID) {
			t.forget(t.Admin.ID)
		}
	}
}
