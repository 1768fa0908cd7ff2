package membership

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
)

// A Tag identifies one token of a team, without revealing it. Each removal replaces the token, so a node keeps the tags
// of its team's earlier tokens too.
type Tag string

// TagOf returns the tag of a token.
func TagOf(token identity.Token) Tag { return Tag(token.Digest([]byte("team"))) }

// Seal returns what stands for a token in a signed message. Unlike the tag, it proves no membership.
func (t Tag) Seal() string {
	sum := sha256.Sum256([]byte(t))
	return hex.EncodeToString(sum[:10])
}

// Tag returns the tag of the team's current token.
func (s State) Tag() Tag { return TagOf(s.Token) }

// tags returns the tags of the team's tokens, the current one last.
func (s State) tags() []Tag {
	current := s.Tag()
	end := 1 + slices.Index(s.Tags, current) // cut after the current tag: changeToken appends the next one early
	if end == 0 {                            // the saved tags are those of an earlier team
		return []Tag{current}
	}
	return slices.Clone(s.Tags[max(0, end-MaxMembers):end])
}

// IsTeam reports whether tag is that of the team's current token, or of an earlier one.
func (s State) IsTeam(tag Tag) bool { return slices.Contains(s.tags(), tag) }

// HasSeal is IsTeam for the seal of a tag.
func (s State) HasSeal(seal string) bool {
	return slices.ContainsFunc(s.tags(), func(tag Tag) bool { return tag.Seal() == seal })
}

// HasHad reports whether a token is this node's, or among all that it has recorded for its team.
func (s State) HasHad(token identity.Token) bool {
	if token == s.Token {
		return true
	}
	return slices.Contains(s.Tags, s.Tag()) && slices.Contains(s.Tags, TagOf(token))
}

// TokenIDs returns the IDs of the team's tokens, as far as this node knows them.
func (s State) TokenIDs() (ids []string) {
	for _, id := range append(s.history().Chain.Tokens(), ledger.IDOf(s.Token)) {
		ids = append(ids, string(id))
	}
	return slices.Compact(ids)
}

// IsOutdated reports whether a valid removal has replaced a token. The node's own is never outdated: its link may lead
// to a member that has the current one.
func (s State) IsOutdated(token identity.Token) bool {
	if token == s.Token {
		return false
	}
	isReplaced := s.HasHad(token) || s.history().Chain.HasReplaced(ledger.IDOf(token))
	return isReplaced && !s.isStillAdmins(token)
}

// TokenSet says that the state directory has this token now.
type TokenSet struct {
	Token  identity.Token
	Number uint64
}

func (e TokenSet) apply(t *transition) {
	t.Token = e.Token
	t.Number = e.Number
}

// A tokenChange takes this node to a later token of its team.
type tokenChange struct {
	token    identity.Token
	number   uint64
	chain    ledger.Chain    // ends with token
	tags     []Tag           // of tokens that this node may have missed
	removals []SignedRemoval // that are news
}

// rotate signs the replacement of this node's token, and changes nothing.
func (s State) rotate(key *identity.Key, token identity.Token, terms ledger.Terms) tokenChange {
	terms.Seal = TagOf(token).Seal()
	if pin := s.teamPin(); pin != nil {
		terms.Resignation = pin.Resignation
	}
	rotation := ledger.Rotate(key, s.Token, token, terms)
	chain := append(slices.Clone(s.history().Chain), rotation)
	return tokenChange{token: token, number: terms.Number, chain: chain.Trimmed()}
}

// changeToken is the first half of a token change: it records the next token, so that a crash cannot lose it.
func (t *transition) changeToken(change tokenChange) {
	t.keepEntry(t.Token)
	t.Tags = withTags(t.tags(), change.tags, TagOf(change.token))
	t.History = t.history()
	t.History.Chain = change.chain
	t.History.Next = change.token[:]

	t.effects.Save = true
	t.effects.Token = &TokenSet{Token: change.token, Number: change.number}
	t.effects.KeepListed = new(change.chain.Head())
	t.then(tokenChanged(change))
}

// tokenChanged is the second half of a token change. By now, no removed member can begin a session.
type tokenChanged tokenChange

func (e tokenChanged) apply(t *transition) {
	t.History.For = TagOf(e.token)
	t.History.Chain = e.chain
	t.History.Conflict = Conflict{}
	t.History.Next = nil
	t.applyChain(e.chain, e.removals)
	t.forgetRefusals()
	t.effects.Save = true
}

// Started completes a token change that a crash has interrupted. Apply it before the first session.
type Started struct{ Now time.Time }

func (e Started) apply(t *transition) {
	h := t.history()
	if len(h.Next) != len(identity.Token{}) || len(h.Chain) == 0 {
		return
	}
	t.changeToken(tokenChange{
		token:    identity.Token(h.Next),
		number:   h.Chain.Head().Number,
		chain:    h.Chain,
		removals: t.removalsIn(h.Chain, e.Now),
	})
}

// withTags returns the tags of both lists, and current as the last one.
func withTags(ours, theirs []Tag, current Tag) []Tag {
	for _, tag := range theirs[max(0, len(theirs)-MaxMembers/2):] {
		if len(tag) == len(current) && !slices.Contains(ours, tag) {
			ours = append(ours, tag)
		}
	}
	return append(without(ours, current), current)
}

// without deletes a value from a list, in place.
func without[T comparable](list []T, value T) []T {
	return slices.DeleteFunc(list, func(other T) bool { return other == value })
}
