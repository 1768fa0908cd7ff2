package membership

import (
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
)

// An Offer is what a node tells a present or former member about the team's removals.
type Offer struct {
	Chain ledger.Chain `json:"rotations,omitempty"`

	// Only a key on the last list gets these.
	Token string `json:"token,omitempty"`
	Tags  []Tag  `json:"tags,omitempty"`
}

// token returns the offered token, if the last rotation names it.
func (o Offer) token() (_ identity.Token, ok bool) {
	token, err := identity.ParseToken(o.Token)
	return token, err == nil && ledger.IDOf(token) == o.Chain.Head().Token
}

// OfferFor returns the offer for a peer with another token. Anybody can be that peer, and a stranger learns nothing.
func (s State) OfferFor(peer identity.ID) Offer {
	h := s.history()
	wasMember := s.IsMember(peer) || h.Chain.Mentions(peer)
	if !wasMember || h.Departures.HasLeft(peer) || s.isBarred(peer) {
		return Offer{}
	}
	offer := Offer{Chain: h.Chain.VisibleTo(peer, s.Members[peer].Proved)}
	if head := h.Chain.Head(); head.Lists(peer) && head.Token == ledger.IDOf(s.Token) {
		offer.Token = s.Token.String()
		offer.Tags = s.tags()
	}
	return offer
}

// AgreesWith reports whether a peer that has made an offer has this node's token, or will take it.
func (s State) AgreesWith(peer identity.ID, theirs Offer) bool {
	head := theirs.Chain.Head()
	return head.Token == ledger.IDOf(s.Token) && head.Lists(peer)
}

// Offered is the one event that judges a peer's rotations. It sets Effects.Verdict. The Signer is needed for a merge.
type Offered struct {
	Signer
	From  identity.ID
	Offer Offer
}

func (e Offered) apply(t *transition) {
	verdict, fork := ledger.Compare(t.history().Chain, ledger.IDOf(t.Token), e.Offer.Chain)
	t.effects.Verdict = verdict
	if pin := t.teamPin(); pin != nil && verdict != ledger.Keep {
		if r, found := t.findUnauthorised(fork, pin.ID); found {
			t.refuse(e.From, t.removalsIn(ledger.Chain{r}, e.Now))
			t.effects.Err = NotAdminError{pin.Name}
			return
		}
	}
	switch verdict {
	case ledger.Same, ledger.Follow:
		e.follow(t, fork)
	case ledger.Yield:
		e.follow(t, fork)
		t.then(conflictFound{By: fork.Ours[0].Author, ByName: authorName(fork.Ours[0])})
	case ledger.Merge:
		e.merge(t, fork)
	case ledger.Split:
		e.split(t, fork)
		t.refuse(e.From, nil)
	case ledger.Keep:
		if len(fork.Theirs) > 0 {
			t.refuse(e.From, nil)
		}
	}
}

// follow takes the peer's branch. Without its token, this node is behind from now on.
func (e Offered) follow(t *transition, fork ledger.Fork) {
	chain := fork.Followed()
	token, hasToken := e.Offer.token()
	switch {
	case hasToken && t.IsTeam(TagOf(token)): // this node has had it already
	case hasToken && chain.Head().Lists(t.Self):
		t.changeToken(tokenChange{
			token:    token,
			number:   chain.Head().Number,
			chain:    chain,
			tags:     e.Offer.Tags,
			removals: t.removalsIn(fork.Theirs, e.Now),
		})
	case len(fork.Theirs) > 0:
		t.fallBehind(fork, e.Now)
	}
}

// merge ends a fork with a fresh token, if this node is on both lists and may remove.
func (e Offered) merge(t *transition, fork ledger.Fork) {
	counted := fork.Counted()
	status := t.RemovalStatus()
	if status.IsLockedOut {
		return
	}
	if !counted.Theirs.Head().Lists(t.Self) {
		t.fallBehind(counted, e.Now)
		return
	}
	mayRotate := !status.IsBehind && t.CheckMayRemove(t.Self) == nil
	if !mayRotate || !counted.Ours.Head().Lists(t.Self) {
		return
	}
	change := t.rotate(e.Key, e.Next, fork.Merged())
	change.tags = e.Offer.Tags
	change.removals = t.removalsIn(counted.Theirs, e.Now)
	t.changeToken(change)
}

// fallBehind records that the peer's branch has replaced this node's token.
func (t *transition) fallBehind(fork ledger.Fork, now time.Time) {
	chain := fork.Followed()
	t.History = t.history()
	t.History.Chain = chain
	t.effects.KeepListed = new(chain.Head())
	t.then(fellBehind{chain: chain, removals: t.removalsIn(fork.Theirs, now)})
}

// fellBehind forgets the removed members once their sessions have ended, so that none of them can add itself again.
type fellBehind struct {
	chain    ledger.Chain
	removals []SignedRemoval
}

func (e fellBehind) apply(t *transition) {
	t.applyChain(e.chain, e.removals)
	t.effects.Save = true
	t.effects.SpreadHistory = true
}

// refuse records removals that this node does not obey. Their sender has another token now, so its session ends.
func (t *transition) refuse(from identity.ID, removals []SignedRemoval) {
	for _, r := range removals {
		r.IsRefused = true
		r.Signed = nil
		t.addRemoval(r)
	}
	t.edit(from, func(m *Member) { m.isApart = true })
	t.effects.Notify = true
	t.effects.DropSoon = append(t.effects.DropSoon, from)
}
