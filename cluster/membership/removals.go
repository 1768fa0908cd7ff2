package membership

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
)

// A Removal says who has removed whom.
type Removal struct {
	ID        identity.ID `json:"id"`
	Name      string      `json:"name"`
	By        identity.ID `json:"by"` // may be empty in a stored, unsigned one
	ByName    string      `json:"by_name"`
	Time      time.Time   `json:"time"`
	Number    uint64      `json:"number"`            // of the token that it has made
	IsRefused bool        `json:"refused,omitempty"` // this node has not obeyed it
	IsHistory bool        `json:"history,omitempty"` // it has changed nothing here, as for a later newcomer
}

// A SignedRemoval is a Removal with its proof.
type SignedRemoval struct {
	Removal
	Replaces string `json:"replaces,omitempty"` // see statement
	Signed   []byte `json:"signed,omitempty"`   // nil if it was refused, only announced, or stored without one
}

// A statement is what a remover signs. Members pass it on, so it has no token.
type statement struct {
	Number   uint64      `json:"number"`
	Removed  identity.ID `json:"removed"`
	Replaces string      `json:"replaces"` // the sealed tag of the previous token, so that it counts in no other team
	Name     string      `json:"name"`
	ByName   string      `json:"by_name"`
	Time     int64       `json:"time"` // Unix seconds
}

const (
	removalMagic  = "removal\x01" // begins a signed statement, so that nothing else that a node signs can pass for one
	maxSignedSize = 700           // bytes
)

func (s statement) sign(key *identity.Key) []byte {
	text, _ := json.Marshal(s) // cannot fail for strings and integers
	return key.Sign(append([]byte(removalMagic), text...))
}

// parseRemoval verifies a signed statement.
func (s State) parseRemoval(signed []byte, now time.Time) (SignedRemoval, error) {
	author, message, err := identity.Verify(signed)
	if err != nil {
		return SignedRemoval{}, err
	}
	text, isRemoval := bytes.CutPrefix(message, []byte(removalMagic))
	if !isRemoval || len(signed) > maxSignedSize {
		return SignedRemoval{}, errors.New("a signed message is not a removal")
	}
	var stated statement
	if err := json.Unmarshal(text, &stated); err != nil {
		return SignedRemoval{}, err
	}
	return s.removalOf(stated, author, signed, now), nil
}

// removalOf prefers the names that this node knows to those that the remover has chosen.
func (s State) removalOf(stated statement, author identity.ID, signed []byte, now time.Time) SignedRemoval {
	removal := Removal{
		ID:     stated.Removed,
		Name:   cmp.Or(s.Members[stated.Removed].Name, Printable(stated.Name)),
		By:     author,
		ByName: cmp.Or(s.Members[author].Name, Printable(stated.ByName)),
		Time:   time.Unix(max(0, min(stated.Time, now.Unix())), 0),
		Number: stated.Number,
	}
	return SignedRemoval{Removal: removal, Replaces: stated.Replaces, Signed: signed}
}

// removalsIn returns who has removed whom in some rotations.
func (s State) removalsIn(chain ledger.Chain, now time.Time) (removals []SignedRemoval) {
	for _, rotation := range chain {
		r, err := s.parseRemoval(rotation.Statement, now)
		if err == nil && r.By == rotation.Author && slices.Contains(rotation.Removed, r.ID) {
			removals = append(removals, r)
		}
	}
	return removals
}

func (r SignedRemoval) isSame(other SignedRemoval) bool {
	return r.ID == other.ID && r.Number == other.Number && r.IsRefused == other.IsRefused
}

// addRemoval records a removal once. Refused ones, which any member can cause, cannot evict the others.
func (t *transition) addRemoval(r SignedRemoval) {
	if i := slices.IndexFunc(t.Removals, r.isSame); i >= 0 {
		if earlier := &t.Removals[i]; earlier.Signed == nil && earlier.By == r.By {
			earlier.Signed = r.Signed
			earlier.Replaces = r.Replaces
		}
		return
	}
	t.Removals = append(t.Removals, r)
	if len(t.Removals) > MaxMembers {
		oldest := max(0, slices.IndexFunc(t.Removals, func(r SignedRemoval) bool { return r.Signed == nil }))
		t.Removals = slices.Delete(t.Removals, oldest, oldest+1)
	}
}

// remove forgets a member, and records its id so that members who are offline can learn of the removal.
func (t *transition) remove(id identity.ID) {
	t.forget(id)
	if _, err := identity.ParseID(string(id)); err == nil && !slices.Contains(t.Removed, id) {
		t.Removed = append(t.Removed[max(0, len(t.Removed)-MaxMembers):], id)
	}
}

// lastSigned returns the highest token number of the signed removals.
func (s State) lastSigned() (number uint64) {
	for _, r := range s.Removals {
		if r.Signed != nil {
			number = max(number, r.Number)
		}
	}
	return number
}

// RemovalAnnounced says that a member is about to remove this node.
type RemovalAnnounced struct {
	By  identity.ID
	Now time.Time
}

func (e RemovalAnnounced) apply(t *transition) {
	t.effects.Notify = true
	if slices.Contains(t.Removed, e.By) { // its own removal has overtaken this message
		return
	}
	removal := Removal{
		ID:        t.Self,
		Name:      t.Name,
		By:        e.By,
		ByName:    t.NameOrID(e.By),
		Time:      e.Now,
		Number:    t.Number + 1,
		IsRefused: t.CheckMayRemove(e.By) != nil,
	}
	t.addRemoval(SignedRemoval{Removal: removal, Replaces: t.Tag().Seal()})
}

// isOwnRemoval reports whether a removal is that of this node, and has replaced its present token.
func (s State) isOwnRemoval(r SignedRemoval) bool {
	return r.ID == s.Self && !r.IsRefused && r.Replaces == s.Tag().Seal()
}

// RemovedBy returns the name of the member that has removed this node since it got its token, or "". A remover
// that is still connected has not gone through with it.
func (s State) RemovedBy(isConnected func(identity.ID) bool) string {
	for _, r := range s.Removals {
		if s.isOwnRemoval(r) && !isConnected(r.By) {
			return r.ByName
		}
	}
	status := s.RemovalStatus()
	head := s.History.Chain.Head()
	if status.IsLockedOut && head.Statement != nil && slices.Contains(head.Removed, s.Self) {
		return status.Remover
	}
	return ""
}
