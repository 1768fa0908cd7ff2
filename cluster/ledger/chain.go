package ledger

import (
	"slices"

	"caucus/cluster/identity"
)

// A member that has missed more rotations than a chain holds needs the current link.
const (
	maxChainLength = 64
	maxChainBytes  = 128 << 10
)

// A Chain has successive rotations, the newest last. It is never changed in place.
type Chain []Rotation

// Head returns the newest rotation, or the zero value.
func (c Chain) Head() Rotation {
	if len(c) == 0 {
		return Rotation{}
	}
	return c[len(c)-1]
}

// IsValid reports whether each rotation replaces the token of the one before by a new one.
func (c Chain) IsValid() bool {
	if len(c.Trimmed()) < len(c) {
		return false
	}
	tokens := c.Tokens()
	for i, r := range c {
		if r.Replaces != tokens[i] || slices.Contains(tokens[:i+1], r.Token) {
			return false
		}
	}
	return true
}

// Trimmed returns the newest rotations that fit the bounds.
func (c Chain) Trimmed() Chain {
	size := 0
	for i, r := range slices.Backward(c) {
		size += len(r.signed)
		if size > maxChainBytes || len(c)-i > maxChainLength {
			return c[i+1:]
		}
	}
	return c
}

// Tokens returns the token that the chain starts from, and those that it has made.
func (c Chain) Tokens() (tokens []TokenID) {
	for i, r := range c {
		if i == 0 {
			tokens = append(tokens, r.Replaces)
		}
		tokens = append(tokens, r.Token)
	}
	return tokens
}

// HasReplaced reports whether a rotation has replaced a token.
func (c Chain) HasReplaced(token TokenID) bool {
	return slices.ContainsFunc(c, func(r Rotation) bool { return r.Replaces == token || slices.Contains(r.Covers, token) })
}

// Removes reports whether a rotation has removed a key by name.
func (c Chain) Removes(id identity.ID) bool {
	return slices.ContainsFunc(c, func(r Rotation) bool { return slices.Contains(r.Removed, id) })
}

// Mentions reports whether the chain shows that a key has been a member.
func (c Chain) Mentions(id identity.ID) bool {
	return c.Removes(id) || slices.ContainsFunc(c, func(r Rotation) bool { return r.Lists(id) })
}

// VisibleTo returns what a present or former member may see. For a former member, that ends with the rotation that has
// replaced the last token that it is known to have had. proved is one that it has proved in a handshake, or "".
func (c Chain) VisibleTo(id identity.ID, proved TokenID) Chain {
	for i, r := range slices.Backward(c) {
		isRemovedMember := slices.Contains(r.Removed, id) && !r.WasOut && len(r.Covers) == 0
		switch {
		case r.Lists(id), r.Token == proved:
			return c[:min(i+2, len(c))]
		case isRemovedMember, r.Replaces == proved, r.Number == 1: // no token is older than the team's first
			return c[:i+1]
		}
	}
	return nil
}

// keeps reports whether all rotations list a key.
func (c Chain) keeps(id identity.ID) bool {
	return !slices.ContainsFunc(c, func(r Rotation) bool { return !r.Lists(id) })
}

// removals returns the tokens that the chain's removals have made, including the merged ones.
func (c Chain) removals() (tokens []TokenID) {
	for _, r := range c {
		if len(r.Covers) == 0 {
			tokens = append(tokens, r.Token)
		}
		tokens = append(tokens, r.Covers...)
	}
	return newest(tokens, MaxListed/2)
}

// newest returns the last n distinct values.
func newest[T comparable](values []T, n int) (distinct []T) {
	seen := map[T]bool{}
	for _, v := range values {
		if !seen[v] {
			seen[v] = true
			distinct = append(distinct, v)
		}
	}
	return distinct[max(0, len(distinct)-n):]
}
