package membership

import "caucus/cluster/identity"

// A PinMessage tells a peer who the administrator is. Teams that never had one send none.
type PinMessage struct {
	Pin
	Token      string `json:"token"`            // sealed, since a session can be older or newer than the sender's token
	LastSigned uint64 `json:"signed,omitempty"` // the highest token number of the sender's signed removals
}

// teamPin returns the pin for this node's token, even after a resignation, or nil.
func (s State) teamPin() *Pin {
	if s.Admin.ID == "" || !s.Token.IsOf(s.Admin.ID) {
		return nil
	}
	pin := s.Admin.Pin
	if s.Admin.ResignedAt != s.Tag() {
		pin.Resignation = nil
	}
	return &pin
}

// PinMessage returns what this node tells its peers of the administrator, or nil if it has no pin.
func (s State) PinMessage() *PinMessage {
	pin := s.teamPin()
	if pin == nil {
		return nil
	}
	return &PinMessage{Pin: *pin, Token: s.Tag().Seal(), LastSigned: s.lastSigned()}
}

// LacksRemovals reports whether the sender of a pin has a removal by the administrator that this node has missed.
func (s State) LacksRemovals(theirs PinMessage) bool {
	return s.AdminID() != "" && theirs.LastSigned > s.lastSigned()
}

// isProven reports whether this node's tokens show that a node has founded its team.
func (s State) isProven(admin identity.ID) bool {
	if entry, hasEntry := s.entryToken(); hasEntry && !entry.IsOf(admin) {
		return false
	}
	return s.Token.IsOf(admin)
}

// PinShown takes over what a peer's pin proves for this node's token.
type PinShown struct {
	From      identity.ID
	Pin       Pin
	Connected Set
}

func (e PinShown) apply(t *transition) {
	isProven := t.isProven(e.Pin.ID)
	t.edit(e.From, func(m *Member) { m.hasFalsePin = !isProven })
	t.effects.Notify = true

	isNew := isProven && t.teamPin() == nil
	if isNew {
		t.Admin.Pin = Pin{ID: e.Pin.ID, Name: Printable(e.Pin.Name)}
		t.Admin.ResignedAt = ""
	}
	hasResigned := t.AdminID() != "" && t.Admin.takeResignation(e.Pin.Resignation, t.Tag())
	if hasResigned && !e.Connected[t.Admin.ID] {
		t.forget(t.Admin.ID) // this node may have missed her goodbye, too
	}
	if isNew || hasResigned {
		t.effects.Save = true
		t.effects.SpreadPinOf = e.From // the other sessions began before this node knew
	}
}
