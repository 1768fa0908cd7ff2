package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
	"caucus/cluster/membership"
	"caucus/cluster/session"
)

// Limits of peers' replies.
const (
	maxListBytes    = 256 << 10
	maxHistoryBytes = 320 << 10
	maxRightsBytes  = 128 << 10
)

// A syncer exchanges membership records over the sessions, and hands what it learns to the Keeper.
//
// Members with the same token compare digests of their records when a session begins, and after news. If those differ,
// they fetch each other's records. A team without records sends no digests.
type syncer struct {
	config   Config
	tasks    *tasks
	sessions *session.Manager
	roster   *Roster
	keeper   *Keeper

	switching chan struct{} // full until a node with a link's token knows which team that is; see switchToken
	fetching  chan struct{} // full while the node fetches records; see onDigest
}

func newSyncer(config Config, tasks *tasks, sessions *session.Manager, keeper *Keeper) *syncer {
	s := &syncer{
		config:    config,
		tasks:     tasks,
		sessions:  sessions,
		roster:    keeper.roster,
		keeper:    keeper,
		switching: make(chan struct{}, 1),
		fetching:  make(chan struct{}, 1),
	}
	sessions.Handle(topicTeam, s.serveList)
	sessions.Handle(topicHistory, s.serveHistory)
	sessions.Handle(topicDigest, noAnswer(s.onDigest))
	sessions.Handle(topicAdmin, noAnswer(s.onPin))
	sessions.Handle(topicDeparture, noAnswer(s.onDeparture))
	sessions.Handle(topicToken, s.onNewToken)
	sessions.Handle(topicRotated, noAnswer(s.onRotated))
	return s
}

// greet compares records with a peer whose session has begun.
func (s *syncer) greet(peer identity.ID) {
	s.keeper.tellPin(peer)
	s.keeper.tellDigest(peer)
	s.learnTokenNumber(peer)

	// Ask whether the administrator has left, since this node's inviter may not have known that.
	s.awaitSwitch()
	if s.roster.Membership().Administrator().Former != "" && s.sessions.IsConnected(peer) {
		s.fetchRemovals(peer)
	}
}

// switchToken adopts the token with which this node has joined a peer, and learns from that peer who is in the team.
// before lists the earlier teammates.
func (s *syncer) switchToken(ctx context.Context, peer identity.ID, token membership.TokenSet, before membership.List) error {
	s.switching <- struct{}{}
	defer func() { <-s.switching }()
	old := s.roster.Membership().Token
	err := s.keeper.adoptToken(peer, token)
	theirs, _ := s.fetchList(ctx, peer) // an empty one proves nothing, and removes nobody
	s.keeper.update(membership.Joined{
		Peer:      peer,
		Theirs:    theirs,
		Number:    token.Number,
		Before:    before,
		OldToken:  old,
		Connected: s.roster.connected(),
	})
	s.takeListedPin(peer, theirs) // the administrator decides which removals count
	s.fetchHistory(ctx, peer)
	s.takeListedRemovals(theirs)
	s.keeper.announceHistory()
	s.keeper.tellPin(peer) // its session may have begun before this node had the token
	return err
}

// awaitSwitch waits for a running switchToken. Until that ends, a token from a removal looks like a team's first.
func (s *syncer) awaitSwitch() {
	s.switching <- struct{}{}
	<-s.switching
}

// learnTokenNumber asks a peer what a token file does not say: how often the team has replaced its token, and whom it
// has removed.
func (s *syncer) learnTokenNumber(peer identity.ID) {
	team := s.roster.Membership()
	number := s.sessions.TokenNumber(peer, team.Token)
	if s.config.Sources.TokenFile == nil || team.Number > 0 || number == 0 {
		return
	}
	theirs, ok := s.fetchList(s.tasks.ctx, peer)
	if !ok {
		return // the next session tries again
	}
	// A failed write of the token is retried.
	effects := s.keeper.updateBetweenChanges(membership.NumberLearnt{Token: team.Token, Number: number, Tags: theirs.Tags})
	if effects.Token != nil {
		s.takeListedPin(peer, theirs)
		s.fetchHistory(s.tasks.ctx, peer)
		s.takeListedRemovals(theirs)
	}
}

func (s *syncer) serveList(context.Context, identity.ID, []byte) ([]byte, error) {
	return json.Marshal(s.roster.Membership().List())
}

func (s *syncer) fetchList(ctx context.Context, peer identity.ID) (_ membership.List, ok bool) {
	ctx, cancel := context.WithTimeout(ctx, session.HandshakeTimeout)
	defer cancel()
	return askJSON[membership.List](ctx, s.sessions, peer, topicTeam, nil, maxListBytes)
}

// fetchRemovals catches up on signed removals, which a node lacks if its inviter's list did not arrive.
func (s *syncer) fetchRemovals(peer identity.ID) {
	if theirs, ok := s.fetchList(s.tasks.ctx, peer); ok {
		s.takeListedPin(peer, theirs)
		s.takeListedRemovals(theirs)
	}
}

// takeListedPin learns from a peer's list who the administrator is, or that she has left meanwhile.
func (s *syncer) takeListedPin(peer identity.ID, theirs membership.List) {
	s.keeper.update(membership.ResignationListed{Theirs: theirs, Connected: s.roster.connected()})
	if theirs.Pin != nil {
		s.keeper.update(membership.PinShown{From: peer, Pin: *theirs.Pin, Connected: s.roster.connected()})
	}
}

func (s *syncer) takeListedRemovals(theirs membership.List) {
	s.keeper.update(membership.RemovalsListed{Theirs: theirs, Connected: s.roster.connected(), Now: time.Now()})
}

func (s *syncer) onPin(from identity.ID, body []byte) {
	s.awaitSwitch()
	var m membership.PinMessage
	if json.Unmarshal(body, &m) != nil || m.Token != s.roster.Membership().Tag().Seal() {
		return
	}
	s.keeper.update(membership.PinShown{From: from, Pin: m.Pin, Connected: s.roster.connected()})
	if s.roster.Membership().LacksRemovals(m) {
		s.fetchRemovals(from)
	}
}

func (s *syncer) onDigest(from identity.ID, body []byte) {
	s.awaitSwitch()
	s.fetching <- struct{}{} // one at a time, since most peers have the same news
	defer func() { <-s.fetching }()
	digest := string(body)
	team := s.roster.Membership()
	hasSameToken := strings.HasPrefix(digest, team.Tag().Seal())
	if hasSameToken && digest != team.Digest() && s.sessions.IsConnected(from) {
		s.fetchHistory(s.tasks.ctx, from)
	}
}

func (s *syncer) serveHistory(_ context.Context, _ identity.ID, seal []byte) ([]byte, error) {
	team := s.keeper.settled()
	if string(seal) != team.Tag().Seal() { // a session can be older or newer than this node's token
		return nil, nil
	}
	return json.Marshal(team.Records())
}

// fetchHistory takes a peer's records. After a failure, the next session tries again.
func (s *syncer) fetchHistory(ctx context.Context, peer identity.ID) {
	ctx, cancel := context.WithTimeout(ctx, 2*s.config.Pace)
	defer cancel()
	seal := []byte(s.roster.Membership().Tag().Seal())
	theirs, ok := askJSON[membership.Records](ctx, s.sessions, peer, topicHistory, seal, maxHistoryBytes)
	if !ok {
		return
	}
	before := s.roster.Membership().Digest()
	s.keeper.updateBetweenChanges(membership.ChainShown{Chain: theirs.Chain})
	s.keeper.takeOffer(peer, membership.Offer{Chain: theirs.Chain})
	s.keeper.takeDepartures(theirs.Departures...)
	if s.roster.Membership().Digest() != before {
		s.keeper.announceHistory()
	}
}

func (s *syncer) onDeparture(_ identity.ID, message []byte) {
	var d ledger.Departure
	if json.Unmarshal(message, &d) == nil && s.keeper.takeDepartures(d) {
		s.keeper.announceHistory()
	}
}

// newToken is the message that a node sends to the others when it removes a member.
type newToken struct {
	Token    string           `json:"token"`
	Rotation *ledger.Rotation `json:"rotation"`
}

// onNewToken accepts the new team token that a member sends after removing somebody.
func (s *syncer) onNewToken(_ context.Context, from identity.ID, message []byte) ([]byte, error) {
	var m newToken
	if err := json.Unmarshal(message, &m); err != nil {
		return nil, err
	}
	token, err := identity.ParseToken(m.Token)
	if err != nil {
		return nil, err
	}
	if m.Rotation == nil {
		return nil, errors.New("a new token lacks its signed rotation")
	}
	return nil, s.keeper.takeRotation(from, *m.Rotation, token)
}

// onRotated waits briefly for the token that a peer has got. Without it, their session ends, so that they catch up.
func (s *syncer) onRotated(from identity.ID, seal []byte) {
	s.tasks.pause(s.config.Pace)
	if !s.roster.Membership().HasSeal(string(seal)) {
		s.sessions.Drop(from)
	}
}
