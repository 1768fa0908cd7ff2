package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
	"caucus/cluster/session"
)

// A removal hands the next token only to keys with a right to the current one. Cluster.rights decides that from this
// node's own evidence. Before a removal, the online members are asked for theirs.

const maxRightsBytes = 128 << 10

// rights is the reply on topicRights. A key that is in neither field is unknown.
type rights struct {
	Entitled  map[identity.ID]string `json:"entitled"` // with their names
	LockedOut []identity.ID          `json:"locked_out"`
}

// SetLenders sets the source of the tags that lenders have signed in their newest manifests. Call it before Start.
func (c *Cluster) SetLenders(signedTags func() map[identity.ID]TeamTag) { c.signedTags = signedTags }

// rights decides which other members have a right to the current token. A member has one if the last removal lists
// it, or if it has proved the token itself: in a handshake, or in a signed manifest. A former member without one is
// locked out, and so is one that a Dispute bars. A teammate's unsigned offer counts only in a team without signed
// removals.
func (c *Cluster) rights() rights {
	signedTags := c.signedTags()
	c.mu.Lock()
	defer c.mu.Unlock()
	token, _ := c.config.Folder.Token()
	tokenID := ledger.IDOf(token)
	tag := tagOf(token)
	h := c.history.of(token)
	hasSignedRemovals := len(h.Chain) > 0 || c.lastSigned() > 0

	r := rights{Entitled: map[identity.ID]string{}}
	for id, name := range h.Chain.Head().Stays { // these may have been offline since before this node joined
		if !h.Departures.IsGone(id) {
			r.Entitled[id] = printable(name)
		}
	}
	former := slices.Clone(c.removed)
	for id, k := range c.known {
		hasProved := k.provedToken == tokenID || signedTags[id] == tag
		isUnchallenged := !hasSignedRemovals && !k.tokenChanged
		switch {
		case k.lastSeen.IsZero():
		case h.Chain.Head().Lists(id), hasProved, isUnchallenged:
			r.Entitled[id] = k.Name
		case !k.NeverMet, signedTags[id] != "":
			former = append(former, id)
		}
	}
	for _, d := range h.Disputes.open() {
		delete(r.Entitled, d.Theirs.ID)
		former = append(former, d.Theirs.ID)
	}
	delete(r.Entitled, c.self)
	r.LockedOut = slices.DeleteFunc(former, r.has)
	return r
}

func (r rights) has(id identity.ID) bool {
	_, isEntitled := r.Entitled[id]
	return isEntitled
}

// listable returns the other members that have a right to the current token.
func (c *Cluster) listable() (online, offline []Member) {
	r := c.rights()
	online = c.others(func(m *Member, _ *peerState, _ bool) bool { return r.has(m.ID) && m.Online && !m.Left })
	for _, m := range online {
		delete(r.Entitled, m.ID)
	}
	return online, membersOf(r.Entitled)
}

func membersOf(names map[identity.ID]string) (members []Member) {
	for id, name := range names {
		members = append(members, Member{ID: id, Name: name})
	}
	slices.SortFunc(members, byName)
	return members
}

// shortName cuts a name, so that the longest list of members fits a chain.
func shortName(name string) string { return fmt.Sprintf("%.24s", name) }

// Keepable returns the offline members that a removal can keep, as far as this node knows them itself.
func (c *Cluster) Keepable() []Member {
	_, offline := c.listable()
	return offline
}

// MetByOthers returns the further members that the removal of a member can keep: those that only teammates have met.
func (c *Cluster) MetByOthers(ctx context.Context, nameOrID string) []Member {
	removed, err := c.find(nameOrID)
	if err != nil { // Remove reports it
		return nil
	}
	return c.metByOthers(ctx, removed.ID)
}

// metByOthers asks all online members but the removed one. Any of them may lie, so a key does not count if this node
// or one of them knows it as locked out, and a reply does not count if it would overfill the team.
func (c *Cluster) metByOthers(ctx context.Context, removed identity.ID) []Member {
	replies := c.askForRights(ctx, removed)
	own := c.rights()
	h := c.sharedHistory()
	isLockedOut := map[identity.ID]bool{}
	for _, r := range append(replies, own) {
		for _, id := range r.LockedOut {
			isLockedOut[id] = true
		}
	}
	isNoNews := func(id identity.ID, _ string) bool {
		parsed, err := identity.ParseID(string(id))
		isValid := err == nil && len(parsed) == len(c.self)
		isFormer := isLockedOut[id] || h.Chain.Mentions(id) || h.Departures.IsGone(id)
		return !isValid || isFormer || id == c.self || own.has(id)
	}
	for _, r := range replies {
		maps.DeleteFunc(r.Entitled, isNoNews)
	}
	// The shortest replies come first, so that a long one cannot crowd them out.
	slices.SortFunc(replies, func(a, b rights) int { return cmp.Compare(len(a.Entitled), len(b.Entitled)) })
	met := map[identity.ID]string{}
	for _, r := range replies {
		maps.DeleteFunc(r.Entitled, func(id identity.ID, _ string) bool { return met[id] != "" })
		if len(own.Entitled)+len(met)+len(r.Entitled) > session.MaxSessions {
			continue
		}
		for id, name := range r.Entitled {
			met[id] = cmp.Or(shortName(printable(name)), id.Short())
		}
	}
	return membersOf(met)
}

// askForRights returns the replies that arrive in time.
func (c *Cluster) askForRights(ctx context.Context, except identity.ID) (replies []rights) {
	ctx, cancel := context.WithTimeout(ctx, 2*c.config.Pace)
	defer cancel()
	seal := []byte(c.TeamTag().seal())
	var asking sync.WaitGroup
	var mu sync.Mutex
	for peer := range c.sessions.Peers() {
		if peer == except {
			continue
		}
		asking.Go(func() {
			text, err := c.sessions.Ask(ctx, peer, topicRights, seal)
			var r rights
			if err != nil || len(text) > maxRightsBytes || json.Unmarshal(text, &r) != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			replies = append(replies, r)
		})
	}
	asking.Wait()
	return replies
}

func (c *Cluster) serveRights(_ context.Context, _ identity.ID, seal []byte) ([]byte, error) {
	c.tokenMu.Lock()
	defer c.tokenMu.Unlock()
	if string(seal) != c.TeamTag().seal() { // a session can be older or newer than this node's token
		return nil, nil
	}
	return json.Marshal(c.rights())
}
