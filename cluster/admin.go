package cluster

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"caucus/cluster/identity"
	"caucus/cluster/session"
	"caucus/cluster/state"
)

// A team's founder can be its administrator, whose removals are the only ones that count. Each token that she makes
// commits to her ID, the hash of her key (identity.NewTokenOf). So any member can name her to another, who checks that
// against the token and pins her. It does not matter who lets a newcomer in, and a pin holds in no other team. Only her
// signed resignation ends the role.

// A pin names an administrator. It has no secret.
type pin struct {
	ID          identity.ID `json:"id"`
	Name        string      `json:"name"`
	Resignation []byte      `json:"resignation,omitempty"` // signed by her, for the token that the team had then
}

// adminState is the content of admin.json. It may be that of an earlier team.
type adminState struct {
	pin
	ResignedAt TeamTag `json:"resigned_at,omitempty"` // of the token for which Resignation was verified
	// Entry is the first token that this node had in the team, once a removal has replaced it. An administrator must
	// have made that one too, or a member of a team of equals could claim the role with a removal.
	Entry []byte `json:"entry,omitempty"`
}

// seal returns what stands for a token in a signed message. Unlike the tag, it proves no membership.
func (t TeamTag) seal() string {
	sum := sha256.Sum256([]byte(t))
	return hex.EncodeToString(sum[:10])
}

const resignationMagic = "resignation\x01"

func resignationText(at TeamTag) []byte { return []byte(resignationMagic + at.seal()) }

// takeResignation stores a resignation, if the pinned administrator has signed it for one of these tokens.
func (s *adminState) takeResignation(signed []byte, tags ...TeamTag) (isValid bool) {
	author, text, err := identity.Verify(signed)
	i := slices.IndexFunc(tags, func(tag TeamTag) bool { return bytes.Equal(text, resignationText(tag)) })
	if err != nil || author != s.ID || i < 0 {
		return false
	}
	s.Resignation = signed
	s.ResignedAt = tags[i]
	return true
}

// of returns the administrator of the team with this token, or "" if its members are equal.
func (s adminState) of(token identity.Token) identity.ID {
	if s.ID == "" || !token.IsOf(s.ID) || s.ResignedAt == tagOf(token) {
		return ""
	}
	return s.ID
}

// A pinMessage tells a peer who the administrator is. Teams that never had one send none.
type pinMessage struct {
	pin
	Token      string `json:"token"`            // sealed, since a session can be older or newer than the sender's token
	LastSigned uint64 `json:"signed,omitempty"` // see roster.lastSigned
}

// ErrAdminStays refuses an administrator's link to another team. Her old team would never hear that she has gone.
var ErrAdminStays = fmt.Errorf("%w: this node administers its team", session.ErrToken)

// ErrNotFounder refuses Config.Admin.
var ErrNotFounder = errors.New("only the founder of a new team can be its administrator")

// A NotAdminError refuses a removal by another member than the administrator.
type NotAdminError struct{ Admin string }

func (e NotAdminError) Error() string {
	return fmt.Sprintf("only the team's administrator can remove a member. Ask %s", e.Admin)
}

// adminID returns the ID of the administrator, or "" if the members are equal. The caller must hold c.mu.
func (c *Cluster) adminID() identity.ID {
	token, _ := c.config.Folder.Token()
	return c.admin.of(token)
}

// formerAdmin returns the pinned administrator, if the user has given this node a later token of her team that she has
// not made, or "". Either it comes from somebody else's removal, or this node has missed her resignation. It cannot tell
// which, so it obeys new removals among those who have that token, but not their list of earlier ones. The caller must
// hold c.mu.
func (c *Cluster) formerAdmin() identity.ID {
	entry, hasEntry := c.entryToken()
	if !hasEntry || !entry.IsOf(c.admin.ID) || c.adminID() != "" || slices.Contains(c.teamTags(), c.admin.ResignedAt) {
		return ""
	}
	return c.admin.ID
}

// isAdmin reports whether the node with this folder is the administrator of its team.
func isAdmin(folder *state.Folder) bool {
	saved := readSaved[adminState](folder, adminFile)
	token, _ := folder.Token()
	return saved.of(token) == folder.Key().ID()
}

// leadsAdminAway reports whether a token would take an administrator away from her members. She knows her team's later
// tokens even after her state directory was restored from a backup.
func leadsAdminAway(folder *state.Folder, token identity.Token) bool {
	return isAdmin(folder) && HasMembers(folder) && !token.IsOf(folder.Key().ID())
}

// CheckFounder returns ErrNotFounder unless the node with this folder can start with Config.Admin. joins says that it
// has a join link or a token file.
func CheckFounder(folder *state.Folder, joins bool) error {
	if !isAdmin(folder) && (joins || HasMembers(folder)) {
		return ErrNotFounder
	}
	return nil
}

// found starts a new team with this node as its administrator, if Config.Admin asks for that. Call it after load.
func (c *Cluster) found() error {
	folder := c.config.Folder
	if !c.config.Admin || isAdmin(folder) {
		return nil
	}
	joins := len(c.config.Links) > 0 || c.config.Sources.TokenFile != nil
	if err := CheckFounder(folder, joins); err != nil {
		return err
	}
	c.admin = adminState{pin: pin{ID: c.self, Name: folder.Name()}}
	c.forgetRecords()
	if err := c.save(); err != nil { // a pin without its token does no harm
		return err
	}
	return folder.SetToken(identity.NewTokenOf(c.self), 0)
}

// An Admin describes a team's administrator, as this node has pinned it.
type Admin struct {
	ID          identity.ID // empty if the members are equal
	Name        string
	IsPresent   bool     // she is this node or connected to it, so this node has her current token
	HasResigned bool     // another node was the administrator
	Former      string   // the name of the pinned administrator, if she has not made this node's present token
	Conflicts   []string // the members that name an administrator whose proof fails here
}

// Admin returns the team's administrator.
func (c *Cluster) Admin() Admin {
	connected := c.sessions.Peers()
	c.mu.Lock()
	defer c.mu.Unlock()
	a := Admin{ID: c.adminID(), HasResigned: c.admin.ResignedAt == c.TeamTag() && c.admin.ID != c.self}
	_, isConnected := connected[a.ID]
	a.IsPresent = isConnected || a.ID == c.self
	switch k := c.known[a.ID]; {
	case c.formerAdmin() != "":
		a.Former = c.admin.Name
	case a.ID == "":
	case a.ID == c.self:
		a.Name = c.config.Folder.Name()
	case k != nil && k.Name != "":
		a.Name = k.Name
	default:
		a.Name = c.admin.Name
	}
	for _, k := range c.known {
		if k.hasFalsePin {
			a.Conflicts = append(a.Conflicts, k.Name)
		}
	}
	slices.Sort(a.Conflicts)
	return a
}

func (c *Cluster) checkMayRemove(id identity.ID) error {
	if admin := c.Admin(); admin.ID != "" && admin.ID != id {
		return NotAdminError{admin.Name}
	}
	return nil
}

// teamPin returns the pin for this node's token, even after a resignation, or nil. The caller must hold c.mu.
func (c *Cluster) teamPin() *pin {
	if token, _ := c.config.Folder.Token(); c.admin.ID == "" || !token.IsOf(c.admin.ID) {
		return nil
	}
	p := c.admin.pin
	if c.admin.ResignedAt != c.TeamTag() {
		p.Resignation = nil
	}
	return &p
}

// pinMessage returns this node's pinMessage, or nil if it has no pin.
func (c *Cluster) pinMessage() []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.teamPin()
	if p == nil {
		return nil
	}
	message, _ := json.Marshal(pinMessage{*p, c.TeamTag().seal(), c.lastSigned()}) // cannot fail for these types
	return message
}

// tellPin sends a peer this node's pin, if it has one.
func (c *Cluster) tellPin(peer identity.ID) {
	if message := c.pinMessage(); message != nil {
		c.sessions.Tell(peer, topicAdmin, message)
	}
}

func (c *Cluster) onPin(from identity.ID, body []byte) {
	c.awaitSwitch()
	var m pinMessage
	if json.Unmarshal(body, &m) != nil || m.Token != c.TeamTag().seal() {
		return
	}
	c.takePin(from, m.pin)
	c.mu.Lock()
	isBehind := c.adminID() != "" && m.LastSigned > c.lastSigned()
	c.mu.Unlock()
	if isBehind {
		c.fetchRemovals(from)
	}
}

// takePin takes over what a peer's pin proves for this node's token.
func (c *Cluster) takePin(from identity.ID, theirs pin) {
	c.mu.Lock()
	before := c.teamPin()
	isProven := c.isProven(theirs.ID)
	if k := c.known[from]; k != nil {
		k.hasFalsePin = !isProven
	}
	if isProven && before == nil {
		c.admin.pin = pin{ID: theirs.ID, Name: printable(theirs.Name)}
		c.admin.ResignedAt = ""
	}
	resigns := c.adminID() != "" && c.admin.takeResignation(theirs.Resignation, c.TeamTag())
	if isNews := isProven && before == nil || resigns; !isNews {
		c.unlockAndNotify()
		return
	}
	admin := c.admin.ID
	c.unlockAndSave()
	if resigns {
		c.Forget(admin) // this node may have missed her goodbye, too
	}
	for peer := range c.sessions.Peers() { // their sessions began before this node knew
		if peer != from {
			c.tellPin(peer)
		}
	}
}

// isProven reports whether this node's tokens show that a node has founded its team. The caller must hold c.mu.
func (c *Cluster) isProven(admin identity.ID) bool {
	token, _ := c.config.Folder.Token()
	entry, hasEntry := c.entryToken()
	return token.IsOf(admin) && (!hasEntry || entry.IsOf(admin))
}

// entryToken returns adminState.Entry, if that is of this team. The caller must hold c.mu.
func (c *Cluster) entryToken() (token identity.Token, ok bool) {
	copy(token[:], c.admin.Entry)
	return token, c.admin.Entry != nil && c.hasHad(token)
}

// keepEntry remembers a token that a removal replaces, if it was this node's first. The caller must hold c.mu.
func (c *Cluster) keepEntry(old identity.Token) {
	if _, hasEntry := c.entryToken(); !hasEntry {
		c.admin.Entry = old[:]
	}
}

// askForResignation asks a peer whether the administrator has left, since this node's inviter may not have known that.
func (c *Cluster) askForResignation(peer identity.ID) {
	c.awaitSwitch()
	if c.Admin().Former != "" && c.sessions.IsConnected(peer) {
		c.fetchRemovals(peer)
	}
}

// fetchRemovals catches up on signed removals, which a node lacks if its inviter's list did not arrive.
func (c *Cluster) fetchRemovals(peer identity.ID) {
	if theirs, err := c.fetchTeamList(c.ctx, peer); err == nil {
		c.takeListedPin(peer, theirs)
		c.applyRemovals(theirs)
	}
}

// IsResignationLost reports whether this node is an administrator whose members would not hear that it leaves.
func (c *Cluster) IsResignationLost() bool {
	for peer := range c.sessions.Peers() {
		if c.sessions.IsConnected(peer) {
			return false
		}
	}
	return c.Admin().ID == c.self && len(c.others(wasSeen)) > 0
}

// resign makes the members equal, if this node is their administrator. Those that are connected tell the others. The
// node keeps the resignation, so that it can still tell them if it rejoins.
func (c *Cluster) resign() {
	c.mu.Lock()
	isAdmin := c.adminID() == c.self
	if isAdmin {
		c.admin.ResignedAt = c.TeamTag()
		c.admin.Resignation = c.config.Folder.Key().Sign(resignationText(c.admin.ResignedAt))
	}
	c.mu.Unlock()
	if isAdmin {
		c.askAll(topicAdmin, c.pinMessage())
	}
}
