package lend

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/membership"
	"caucus/node/api"
	"caucus/node/team"
)

// topicOffers carries a node's list of offers: one for its own manifest, and one for each offline owner whose copy it has. A
// node sends the list to every member whenever it changes. The member then fetches the manifests that are newer than those it
// has. In a team where nobody lends, nothing is sent.
var topicOffers = cluster.Topic{Name: "copy-offers", Request: cluster.SingleItem(api.SentNothing), Reply: cluster.SingleItem(api.SentNothing)}

// An offer tells a member that the sender has a certain manifest. Offers are not signed, so they are not trusted: the most
// that one can do is start a download, or add a name to the list of missing members.
type offer struct {
	Owner      identity.ID    `json:"owner"`
	Name       string         `json:"name"`
	Team       membership.Tag `json:"team"`
	Edition    team.Edition   `json:"edition,omitzero"` // zero if the owner lends, but its copy cannot be passed on
	Withdrawal bool           `json:"withdrawal,omitempty"`
}

func (m *manifest) offer() offer {
	return offer{m.owner, m.Name, m.Team, m.edition(), m.isWithdrawal()}
}

// A receipt is the reply to a list of offers.
type receipt struct {
	Offers   []offer `json:"offers"`    // the receiver's own list
	Fetching bool    `json:"fetching"`  // the receiver still wants one of the sender's offers
	HasYours bool    `json:"has_yours"` // the receiver has the sender's current copy on disk
}

// sentOffers records the offers that this node last sent to a member. A member that restarts loses them, and must get them again.
type sentOffers struct {
	offers  []offer
	version uint32 // the member's Version when they were sent, to detect a restart
}

// mayPassOn reports whether this node may send a borrowed copy or a withdrawal to other members. It must be complete and up
// to date, be signed for this team, and pass the export policy.
func (e *exchange) mayPassOn(l loan) bool {
	return l.isComplete() && e.own.Policy.CheckBorrowed(l.newest.owner, l.newest.Card.Card) == nil &&
		e.team.Cluster.Membership().Admits(l.newest.owner, l.newest.Team) && !e.isOutdated(l.newest.offer())
}

// isOutdated reports whether the owner has restarted since it signed the offered manifest, as its card shows. A withdrawal
// stays valid after a restart, unless the owner lends again.
func (e *exchange) isOutdated(o offer) bool {
	card := e.team.CardOf(o.Owner)
	return card != nil && card.Edition.Run > o.Edition.Run && (!o.Withdrawal || card.IsLender())
}

func (e *exchange) isOnline(id identity.ID) bool {
	m := e.team.CurrentView().Member(id)
	return m != nil && m.Online
}

func (e *exchange) offers() (offers []offer) {
	if own := e.own.current(); own != nil {
		offers = append(offers, own.offer())
	}
	for id, l := range e.store.snapshot() {
		switch {
		case e.isOnline(id):
		case e.mayPassOn(l):
			offers = append(offers, l.newest.offer())
		case l.newest == nil:
			offers = append(offers, offer{Owner: id, Name: l.model.Name, Team: e.team.Cluster.Membership().Tag()})
		case !l.newest.isWithdrawal() && e.team.Cluster.Membership().Admits(id, l.newest.Team):
			offers = append(offers, offer{Owner: id, Name: l.newest.Name, Team: l.newest.Team})
		}
	}
	slices.SortFunc(offers, func(a, b offer) int { return cmp.Compare(a.Owner, b.Owner) })
	return offers
}

func takesOffers(m *team.Member) bool {
	return m.Online && m.Profile != nil && !m.CardPending
}

// lacksOffers reports whether m lacks this node's current offers.
func (e *exchange) lacksOffers(m *team.Member) bool {
	e.mu.Lock()
	last := e.sent[m.ID]
	e.mu.Unlock()
	if m.HasRestartedSince(last.version) {
		last.offers = nil
	}
	return takesOffers(m) && !slices.Equal(last.offers, e.offers())
}

// tell sends this node's offers to m.
func (e *exchange) tell(ctx context.Context, m *team.Member) (r receipt, err error) {
	ctx, cancel := e.team.Cluster.WithTimeout(ctx, m.ID, 10*time.Second)
	defer cancel()
	offers := e.offers()
	question, _ := json.Marshal(offers) // cannot fail: offers have only strings and numbers
	reply, err := e.team.Cluster.Ask(ctx, m.ID, topicOffers, question)
	if err := cmp.Or(err, decodeOffers(reply, &r)); err != nil {
		return r, err
	}
	e.hear(m.ID, r.Offers)
	if e.own.File == nil {
		e.holders.remove(m.ID)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.sent[m.ID] = sentOffers{offers, m.Version}
	return r, nil
}

func decodeOffers(text []byte, to any) error {
	const maxOfferSize = 400
	if len(text) > maxOwners*maxOfferSize {
		return errors.New("too many lent models are offered")
	}
	return json.Unmarshal(text, to)
}

func (e *exchange) serveOffers() {
	e.team.Cluster.Handle(topicOffers, func(_ context.Context, from identity.ID, question []byte) ([]byte, error) {
		var offers []offer
		if err := decodeOffers(question, &offers); err != nil {
			return nil, err
		}
		e.hear(from, offers)
		r := receipt{Offers: e.offers(), Fetching: len(e.wanted(from)) > 0}
		if p := e.store.snapshot()[from].signedModel; p != nil && e.store.isStored(from) {
			r.HasYours = slices.ContainsFunc(offers, func(o offer) bool { return o.Owner == from && o.Edition == p.edition() })
		}
		return json.Marshal(r)
	})
}

// A heardOffer is an offer that this node has received.
type heardOffer struct {
	offer
	isSpent bool // don't fetch it again: the sender has no such copy, it is unusable, or there is no room
}

// hear records the offers that a member has sent. Its lists can arrive out of order, so an offer replaces the earlier one for
// the same owner only if its edition is newer.
func (e *exchange) hear(from identity.ID, offers []offer) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.heard[from] == nil {
		e.heard[from] = map[identity.ID]heardOffer{}
	}
	heard := e.heard[from]
	if len(heard)+len(offers) > maxOwners { // make room: the sender may have dropped old withdrawals
		isOffered := map[identity.ID]bool{}
		for _, o := range offers {
			isOffered[o.Owner] = true
		}
		maps.DeleteFunc(heard, func(owner identity.ID, _ heardOffer) bool { return !isOffered[owner] })
	}
	for _, o := range offers {
		old, isKnown := heard[o.Owner]
		if isKnown && o.Edition.After(old.Edition) || !isKnown && len(heard) <= maxOwners {
			heard[o.Owner] = heardOffer{offer: o}
			e.team.Changed()
		}
	}
}

func (e *exchange) heardFrom(from identity.ID) []heardOffer {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Collect(maps.Values(e.heard[from]))
}

// spend makes this node ignore an offer from now on.
func (e *exchange) spend(from identity.ID, o offer) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.heard[from][o.Owner].offer == o {
		e.heard[from][o.Owner] = heardOffer{o, true}
	}
}

// wanted returns the offers of a member that this node should fetch. It skips offers for another owner who is online, since
// that owner's copy is fetched from the owner directly.
func (e *exchange) wanted(from identity.ID) (offers []offer) {
	for _, o := range e.heardFrom(from) {
		if !o.isSpent && (o.Owner == from || !e.isOnline(o.Owner)) && e.lacks(o.offer) {
			offers = append(offers, o.offer)
		}
	}
	return offers
}

// lacks reports whether this node needs the offered copy or withdrawal, and may store it.
func (e *exchange) lacks(o offer) bool {
	return o.Edition.Run > 0 && e.store.lacks(o) && e.team.Cluster.Membership().Admits(o.Owner, o.Team) && !e.isOutdated(o)
}

// introduceOwners adds the owners of offered copies to the cluster's known members. Answers then list such an owner as
// missing until its copy has been downloaded, or for good if the copy cannot be passed on.
func (e *exchange) introduceOwners() {
	loans := e.store.snapshot()
	for _, m := range e.team.CurrentView().Members[1:] {
		for _, o := range e.heardFrom(m.ID) {
			if m.Online && o.Owner != m.ID && !o.Withdrawal && loans[o.Owner].newest == nil {
				e.team.Cluster.Keeper.Introduce(membership.Introduced{ID: o.Owner, Name: o.Name, Since: o.Team})
			}
		}
	}
}
