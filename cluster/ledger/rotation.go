// Package ledger has the signed records of a team's membership, and the rules for combining them. It does no I/O, and
// reads no clock.
//
// A [Rotation] replaces the team's token, and lists the keys that may get the new one. A node keeps the rotations that
// it has accepted as a [Chain], and [Compare] says what to do about a peer's chain. [Departures] says who has left.
package ledger

import (
	"bytes"
	"encoding/json"
	"errors"

	"caucus/cluster/identity"
)

// MaxListed bounds the keys in one rotation.
const MaxListed = 512

const rotationMagic = "rotation\x01"

// A TokenID names a token without revealing it.
type TokenID identity.ID

// IDOf returns the ID of a token.
func IDOf(token identity.Token) TokenID { return TokenID(token.Key().ID()) }

// Terms are what the author of a rotation signs.
type Terms struct {
	Replaces TokenID                `json:"replaces"`
	Token    TokenID                `json:"token"`
	Number   uint64                 `json:"number"`
	Stays    map[identity.ID]string `json:"stays"` // with their names
	Removed  []identity.ID          `json:"removed"`
	// WasOut says that the removed key had no right to the replaced token.
	WasOut bool `json:"was_out,omitempty"`
	// Covers is set in a merge of concurrent removals, and has the tokens that those have made.
	Covers []TokenID `json:"covers,omitempty"`

	Statement   []byte `json:"statement,omitempty"`   // who removed whom, signed on its own; a merge has none
	Seal        string `json:"seal"`                  // stands for the new token in a resignation
	Resignation []byte `json:"resignation,omitempty"` // of the administrator who made the replaced token
}

// A Rotation is signed by its author, and countersigned with the token that it replaces. So a node can verify a series
// of rotations without the tokens in between. Its JSON form is the signed message, which decoding verifies.
type Rotation struct {
	Terms
	Author identity.ID
	signed []byte
}

// Rotate signs the replacement of the token old by next. It sets terms.Replaces and terms.Token.
func Rotate(author *identity.Key, old, next identity.Token, terms Terms) Rotation {
	terms.Replaces = IDOf(old)
	terms.Token = IDOf(next)
	return Rotation{Terms: terms, Author: author.ID(), signed: old.Key().Sign(sign(author, rotationMagic, terms))}
}

// Lists reports whether a key stays.
func (r Rotation) Lists(id identity.ID) bool {
	_, isListed := r.Stays[id]
	return isListed
}

func (r Rotation) MarshalJSON() ([]byte, error) { return json.Marshal(r.signed) }

func (r *Rotation) UnmarshalJSON(text []byte) error {
	if err := json.Unmarshal(text, &r.signed); err != nil {
		return err
	}
	if len(r.signed) > maxChainBytes {
		return errors.New("a rotation is too large")
	}
	token, inner, err := identity.Verify(r.signed)
	if err != nil {
		return err
	}
	r.Author, err = verify(inner, rotationMagic, &r.Terms)
	switch {
	case err != nil:
		return err
	case TokenID(token) != r.Replaces:
		return errors.New("a rotation is not signed with the token that it replaces")
	case max(len(r.Stays), len(r.Removed), len(r.Covers)) > MaxListed:
		return errors.New("a rotation lists too many keys")
	}
	return r.checkIDs()
}

// checkIDs bounds the size of what later rotations copy from this one.
func (r Rotation) checkIDs() error {
	ids := append([]identity.ID{identity.ID(r.Token)}, r.Removed...)
	for id := range r.Stays {
		ids = append(ids, id)
	}
	for _, token := range r.Covers {
		ids = append(ids, identity.ID(token))
	}
	for _, id := range ids {
		if _, err := identity.ParseID(string(id)); err != nil || len(id) != len(r.Author) {
			return errors.New("a rotation has an invalid ID")
		}
	}
	return nil
}

// sign puts magic before the content, so that no other signed message can pass for this kind.
func sign(author *identity.Key, magic string, content any) []byte {
	text, _ := json.Marshal(content) // cannot fail for this package's types
	return author.Sign(append([]byte(magic), text...))
}

func verify(signed []byte, magic string, content any) (identity.ID, error) {
	author, message, err := identity.Verify(signed)
	if err != nil {
		return "", err
	}
	text, hasMagic := bytes.CutPrefix(message, []byte(magic))
	if !hasMagic {
		return "", errors.New("a signed message is of another kind")
	}
	return author, json.Unmarshal(text, content)
}
