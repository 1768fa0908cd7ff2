package cluster

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/session"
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

// storedRemoval is an entry of removals.json.
type storedRemoval struct {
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

func (c *Cluster) signRemoval(m Member, number uint64) storedRemoval {
	s := statement{
		Number:   number,
		Removed:  m.ID,
		Replaces: c.TeamTag().seal(),
		Name:     m.Name,
		ByName:   c.config.Folder.Name(),
		Time:     time.Now().Unix(),
	}
	text, _ := json.Marshal(s) // cannot fail for strings and integers
	return c.storedRemovalOf(s, c.self, c.config.Folder.Key().Sign(append([]byte(removalMagic), text...)))
}

func parseStatement(signed []byte) (s statement, author identity.ID, err error) {
	author, message, err := identity.Verify(signed)
	if err != nil {
		return s, "", err
	}
	text, isRemoval := bytes.CutPrefix(message, []byte(removalMagic))
	if !isRemoval || len(signed) > maxSignedSize {
		return s, "", errors.New("a signed message is not a removal")
	}
	return s, author, json.Unmarshal(text, &s)
}

// storedRemovalOf prefers the names that this node knows to those that the remover has chosen.
func (c *Cluster) storedRemovalOf(s statement, author identity.ID, signed []byte) storedRemoval {
	removal := Removal{
		ID:     s.Removed,
		Name:   cmp.Or(c.Name(s.Removed), printable(s.Name)),
		By:     author,
		ByName: cmp.Or(c.Name(author), printable(s.ByName)),
		Time:   time.Unix(max(0, min(s.Time, time.Now().Unix())), 0),
		Number: s.Number,
	}
	return storedRemoval{Removal: removal, Replaces: s.Replaces, Signed: signed}
}

// isSignedBy reports whether a node has signed a removal in this team. The caller must hold c.mu.
func (c *Cluster) isSignedBy(r storedRemoval, author identity.ID) bool {
	return r.Signed != nil && r.By == author && c.hasSeal(r.Replaces)
}

// refuse records removals that this node does not obey. Their sender has another token now, so their session ends.
func (c *Cluster) refuse(from identity.ID, removals ...storedRemoval) {
	c.mu.Lock()
	for _, r := range removals {
		r.IsRefused = true
		r.Signed = nil
		c.addRemoval(r)
	}
	if k := c.known[from]; k != nil {
		k.isApart = true
	}
	c.unlockAndNotify()
	if c.sessions.IsConnected(from) {
		time.AfterFunc(c.config.Pace/5, func() { c.sessions.Drop(from) }) // after the reply
	}
}

// addRemoval records a removal once. Refused ones, which any member can cause, cannot evict the others.
func (s *roster) addRemoval(r storedRemoval) {
	if i := slices.IndexFunc(s.removals, r.isSame); i >= 0 {
		s.removals[i].complete(r)
		return
	}
	s.removals = append(s.removals, r)
	if len(s.removals) > session.MaxSessions {
		oldest := max(0, slices.IndexFunc(s.removals, func(r storedRemoval) bool { return r.Signed == nil }))
		s.removals = slices.Delete(s.removals, oldest, oldest+1)
	}
}

func (r storedRemoval) isSame(other storedRemoval) bool {
	return r.ID == other.ID && r.Number == other.Number && r.IsRefused == other.IsRefused
}

// complete adds what a later report of the same removal knows.
func (r *storedRemoval) complete(later storedRemoval) {
	if r.Signed == nil && r.By == later.By {
		r.Signed = later.Signed
		r.Replaces = later.Replaces
	}
}

// Removals returns the team's removals that this node has heard of, the newest last.
func (c *Cluster) Removals() (removals []Removal) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, r := range c.removals {
		removals = append(removals, r.Removal)
	}
	return removals
}

func (c *Cluster) signedRemovals() (signed [][]byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, r := range c.removals {
		if r.Signed != nil {
			signed = append(signed, r.Signed)
		}
	}
	return signed
}

// lastSigned returns the highest token number of the signed removals.
func (s *roster) lastSigned() (number uint64) {
	for _, r := range s.removals {
		if r.Signed != nil {
			number = max(number, r.Number)
		}
	}
	return number
}

// applyRemovals forgets the members that a peer lists as removed. With an administrator, each needs her signature.
func (c *Cluster) applyRemovals(theirs teamList) {
	var proven []storedRemoval
	for _, signed := range theirs.Signed {
		if s, author, err := parseStatement(signed); err == nil {
			proven = append(proven, c.storedRemovalOf(s, author, signed))
		}
	}
	removed := slices.DeleteFunc(slices.Clone(theirs.Removed), c.sessions.IsConnected)
	c.mu.Lock()
	defer c.unlockAndSave()
	admin := cmp.Or(c.adminID(), c.formerAdmin())
	proven = slices.DeleteFunc(proven, func(r storedRemoval) bool { return admin != "" && !c.isSignedBy(r, admin) })
	for _, r := range proven {
		k := c.known[r.ID]
		r.IsHistory = k == nil || k.lastSeen.IsZero() || !slices.Contains(theirs.Removed, r.ID)
		c.addRemoval(r)
	}
	for _, id := range removed {
		isProven := slices.ContainsFunc(proven, func(r storedRemoval) bool { return r.ID == id })
		if isProven || admin == "" {
			c.remove(id)
		}
	}
}

// tellRemoved lets a member know who removes it. It waits only briefly, since that member is not locked out yet.
func (c *Cluster) tellRemoved(ctx context.Context, id identity.ID) {
	if !c.sessions.IsConnected(id) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, c.config.Pace/5)
	defer cancel()
	_, _ = c.sessions.Ask(ctx, id, topicRemoved, nil) // otherwise it learns only that the token has changed
}

func (c *Cluster) onRemoved(by identity.ID, _ []byte) {
	c.tokenMu.Lock()
	defer c.tokenMu.Unlock()
	_, number := c.config.Folder.Token()
	r := Removal{ID: c.self, Name: c.NameOrID(c.self), By: by, ByName: c.NameOrID(by), Time: time.Now(), Number: number + 1}
	r.IsRefused = c.checkMayRemove(by) != nil
	c.mu.Lock()
	defer c.unlockAndNotify()
	if !slices.Contains(c.removed, by) { // its own removal may have overtaken this message
		c.addRemoval(storedRemoval{Removal: r, Replaces: c.TeamTag().seal()})
	}
}

// isOwnRemoval reports whether a removal is that of this node, and has replaced its present token.
func (c *Cluster) isOwnRemoval(r storedRemoval) bool {
	return r.ID == c.self && !r.IsRefused && r.Replaces == c.TeamTag().seal()
}

// RemovedBy returns the name of the member that has removed this node since it got its token, or "". A remover
// that is still connected has not gone through with it.
func (c *Cluster) RemovedBy() string {
	c.mu.Lock()
	removals := slices.Clone(c.removals)
	status := c.removalStatus()
	head := c.history.Chain.Head()
	c.mu.Unlock()
	for _, r := range removals {
		if c.isOwnRemoval(r) && !c.sessions.IsConnected(r.By) {
			return r.ByName
		}
	}
	if status.IsLockedOut && head.Statement != nil && slices.Contains(head.Removed, c.self) {
		return status.Remover
	}
	return ""
}
