package team

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/internal/clock"
	"caucus/ml"
	"caucus/node/api"
)

// cardsFile has all members' model cards, so that a reply can name the offline members that would have voted.
const cardsFile state.File[map[identity.ID]savedCard] = "cards.json"

var (
	// topicCard requests a member's Card; the reply is a cardReply in JSON. The request has the hash of the caller's
	// Card.Groups.
	topicCard = cluster.Topic{Name: "card", Request: cluster.SingleItem(api.SentNothing), Reply: cluster.SingleItem(api.SentCards)}
	// topicMet lets a joining node wait until a member has received its model card. The member replies only then, with the
	// number of online teammates whose cards it has, in JSON.
	topicMet = cluster.Topic{Name: "met", Request: cluster.SingleItem(api.SentNothing), Reply: cluster.SingleItem(api.SentNothing)}
)

// A cardReply is a member's Card. Groups makes up most of a card's size, so it is omitted (SameGroups) if the caller's own
// Groups are identical, as they are when both were trained on the same table.
type cardReply struct {
	Card
	SameGroups bool `json:"same_summary,omitempty"`
}

func encodeGroups(card Card) (text, hash []byte) {
	text, _ = json.Marshal(card.Groups) // cannot fail: cards are sent as JSON
	sum := sha256.Sum256(text)
	return text, sum[:16]
}

// exchangeCards starts serving this node's card, fetching the other members' cards, and saving them to disk.
func (t *Team) exchangeCards() {
	t.Cluster.Handle(topicCard, func(ctx context.Context, from identity.ID, groupsHash []byte) ([]byte, error) {
		t.awaitTokenOf(ctx, from)
		reply := cardReply{Card: t.OwnCard()}
		if _, hash := encodeGroups(reply.Card); bytes.Equal(hash, groupsHash) {
			reply.Groups, reply.SameGroups = nil, true
		}
		return json.Marshal(reply)
	})
	t.Cluster.Handle(topicMet, func(ctx context.Context, from identity.ID, _ []byte) ([]byte, error) {
		v := t.Await(ctx, func(v *View) bool { return slices.Contains(v.withCurrentCards(), from) })
		return json.Marshal(len(v.withCurrentCards()))
	})
	t.FetchMissing(time.Second, func(m *Member) bool { return m.CardPending }, t.fetchCard)
	t.Watch(func(_ context.Context, v *View) {
		if err := t.saveCards(); err != nil {
			t.Log.Warn("cannot save the members' model cards", "error", err)
		}
		// Batch the writes of a large team.
		clock.Sleep(t.ctx, time.Duration(len(v.Members)*len(v.Members))*10*time.Millisecond)
	})
}

// awaitTokenOf waits briefly for this node to take the token of its inviter, whose session begins a moment earlier. Until
// then, the digests on the card are keyed with the old token, and the same table would look like another one.
func (t *Team) awaitTokenOf(ctx context.Context, peer identity.ID) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	t.Await(ctx, func(*View) bool { return t.Cluster.IsTeammate(peer, t.Cluster.Membership().Tag()) })
}

func (t *Team) fetchCard(ctx context.Context, m *Member) error {
	ctx, cancel := t.Cluster.WithTimeout(ctx, m.ID, 10*time.Second)
	defer cancel()
	ownGroups, hash := encodeGroups(t.CurrentView().Self.Card)
	answer, err := t.Cluster.Ask(ctx, m.ID, topicCard, hash)
	if err != nil {
		return err
	}
	var reply cardReply
	if err = json.Unmarshal(answer, &reply); err == nil && reply.SameGroups {
		err = json.Unmarshal(ownGroups, &reply.Groups)
	}
	card, p := reply.Card, &Profile{version: m.Version}
	if err := cmp.Or(err, card.Check()); err != nil {
		t.Log.Debug("model card refused", "member", m.Name, "error", err)
	} else {
		p = NewProfile(card, m.Version, t.newRemote(m.ID, card))
	}
	t.Update(func(f *Facts) { f.Cards[m.ID] = p })
	return nil
}

// withCurrentCards lists the other online members whose current cards have arrived.
func (v *View) withCurrentCards() (ids []identity.ID) {
	for _, m := range v.Members[1:] {
		if m.Online && !m.CardPending {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// AwaitCards waits until this node and all online members have each other's cards, so that the next request gets all
// votes.
func (t *Team) AwaitCards(ctx context.Context) {
	const maxAsked = 12             // ask only some members: in a team of 100, everyone asking everyone is 10,000 requests
	others := map[identity.ID]int{} // the number of cards that each member reports
	t.Await(ctx, func(v *View) bool {
		met, expected := v.withCurrentCards(), 1
		for _, id := range met {
			n, asked := others[id]
			if !asked && len(others) < maxAsked {
				answer, _ := t.Cluster.Ask(ctx, id, topicMet, nil)
				_ = json.Unmarshal(answer, &n)
			}
			others[id], expected = n, max(expected, n)
		}
		return len(met) >= expected && !slices.ContainsFunc(v.Members, func(m *Member) bool { return m.CardPending })
	})
}

// SetModel swaps in a model that predicts the same, but has other column or label names, or a newer model card.
func (t *Team) SetModel(m ml.Model) {
	t.changeCard(func(p *Profile) { p.model, p.Card.Card = m, t.UnredactedCard(m).Redacted(p.Least) })
}

// IsCardOutdated reports whether this node's published card differs from what its model reports now.
func (t *Team) IsCardOutdated() bool {
	own := t.CurrentView().Self
	return !reflect.DeepEqual(t.UnredactedCard(own.model).Redacted(own.Least).Canonical(), own.Card.Card)
}

// UnredactedCard returns the full model card of this node's model m, with its out-of-fold diagnostics. Redact it before
// sending.
func (t *Team) UnredactedCard(m ml.Model) ml.Card {
	card := m.Card().CountingPersons(t.personCounts)
	card.Facts = cmp.Or(t.heldOutFacts.Load(), card.Facts)
	card.ConsecutiveFolds = card.ConsecutiveFolds || t.hasConsecutiveFolds.Load()
	card.Dropped = t.dropped
	card.Persons = t.persons
	if !t.spelling.IsZero() {
		card.Spelling = t.spelling
	}
	return card
}

// SetCredit publishes on this node's card how well each member's model predicts this node's rows.
func (t *Team) SetCredit(credit map[identity.ID]Credit) {
	t.changeCard(func(p *Profile) { p.Credit = credit })
}

func (t *Team) changeCard(change func(*Profile)) {
	t.Update(func(f *Facts) {
		p := *f.Cards[f.Self.ID]
		change(&p)
		if p.Edition.Run != 0 {
			p.Edition.Change++
		}
		f.Cards[f.Self.ID] = NewProfile(p.Card, 0, p.model)
	})
	t.Refresh() // update the view before the other members fetch the new card
	t.Cluster.ModelChanged()
}

type savedCard struct {
	Version uint32 `json:"version"`
	Card    Card   `json:"card"`
}

// loadCards reads the members' saved model cards, and adds this node's. Private details are removed even from this node's
// own card, so that nothing computed from a View can leak them. Only the model has the unredacted card.
func (t *Team) loadCards(model ml.Model, own Card) {
	var saved map[identity.ID]savedCard
	text, _ := t.Folder.ReadFile(string(cardsFile)) // the file is missing on the first start
	_ = json.Unmarshal(text, &saved)                // unlike cardsFile.Load, this keeps the other cards if one has a wrong type
	t.facts.Cards = map[identity.ID]*Profile{}
	for id, k := range saved {
		if k.Card.Check() == nil {
			t.facts.Cards[id] = NewProfile(k.Card, k.Version, t.newRemote(id, k.Card))
		}
	}
	self := t.Folder.Key().ID()
	if last := saved[self].Card; own.Lends && own.Groups.SameTable(last.Groups) {
		own.Credit = last.Credit // reuse the saved scores, so that a restart does not change the predictions
	}
	own.Card = t.UnredactedCard(model).Redacted(own.Least)
	t.facts.Cards[self] = NewProfile(own, 0, model)
}

// saveCards writes the cards of all members, online or not, if any card has changed.
func (t *Team) saveCards() error {
	t.mu.Lock()
	cards := maps.Clone(t.facts.Cards)
	t.mu.Unlock()
	if maps.Equal(cards, t.written) {
		return nil
	}
	t.written = cards
	saved := map[identity.ID]savedCard{}
	for id, p := range cards {
		if p.model != nil {
			saved[id] = savedCard{p.version, p.Card}
		}
	}
	return cardsFile.SaveOrRetry(t.Folder, saved)
}

// WidenTrimmed extends the ranges of columns to those of all voters, unless one of them has published its exact extremes,
// as earlier releases did.
func (v *View) WidenTrimmed(columns []ml.Column) []ml.Column {
	if slices.ContainsFunc(v.Voters, func(m *Member) bool { return m.Profile != nil && m.HasExactRanges() }) {
		return columns
	}
	return v.Similarity().Widen(columns)
}
