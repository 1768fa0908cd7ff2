package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
)

// Members with the same token compare digests of their records when a session begins, and after news. If those differ,
// they fetch each other's records. A team without records sends no digests.

const maxHistoryBytes = 320 << 10

// sharedHistory is the reply on topicHistory.
type sharedHistory struct {
	Chain      ledger.Chain      `json:"rotations,omitempty"`
	Departures ledger.Departures `json:"departures,omitempty"`
}

func (c *Cluster) sharedHistory() sharedHistory {
	c.mu.Lock()
	defer c.mu.Unlock()
	h := c.currentHistory()
	return sharedHistory{h.Chain, h.Departures}
}

// historyDigest returns the seal of this node's token and a hash of its records, or "" if it has no records.
func (c *Cluster) historyDigest() string {
	h := c.sharedHistory()
	if len(h.Chain)+len(h.Departures) == 0 {
		return ""
	}
	token, _ := c.config.Folder.Token()
	departures, _ := json.Marshal(h.Departures) // cannot fail for this type
	return tagOf(token).seal() + token.Digest(append(departures, h.Chain.Head().Token...))
}

func (c *Cluster) tellDigest(peer identity.ID, digest string) {
	if digest != "" {
		c.sessions.Tell(peer, topicDigest, []byte(digest))
	}
}

func (c *Cluster) announceHistory() {
	digest := c.historyDigest()
	for peer := range c.sessions.Peers() {
		c.tellDigest(peer, digest)
	}
}

func (c *Cluster) onDigest(from identity.ID, digest []byte) {
	c.awaitSwitch()
	c.fetching <- struct{}{} // one at a time, since most peers have the same news
	defer func() { <-c.fetching }()
	hasSameToken := strings.HasPrefix(string(digest), c.TeamTag().seal())
	if hasSameToken && string(digest) != c.historyDigest() && c.sessions.IsConnected(from) {
		c.fetchHistory(c.ctx, from)
	}
}

func (c *Cluster) serveHistory(_ context.Context, _ identity.ID, seal []byte) ([]byte, error) {
	c.tokenMu.Lock()
	defer c.tokenMu.Unlock()
	if string(seal) != c.TeamTag().seal() { // a session can be older or newer than this node's token
		return nil, nil
	}
	return json.Marshal(c.sharedHistory())
}

// fetchHistory takes a peer's records. After a failure, the next session tries again.
func (c *Cluster) fetchHistory(ctx context.Context, peer identity.ID) {
	ctx, cancel := context.WithTimeout(ctx, 2*c.config.Pace)
	defer cancel()
	text, err := c.sessions.Ask(ctx, peer, topicHistory, []byte(c.TeamTag().seal()))
	var theirs sharedHistory
	if err != nil || len(text) > maxHistoryBytes || json.Unmarshal(text, &theirs) != nil {
		return
	}
	before := c.historyDigest()
	c.inheritChain(theirs.Chain)
	c.takeOffer(peer, offer{Chain: theirs.Chain})
	c.takeDepartures(theirs.Departures...)
	if c.historyDigest() != before {
		c.announceHistory()
	}
}

// inheritChain gives a newcomer the rotations that have led to its token, so that listed members can catch up from it.
func (c *Cluster) inheritChain(chain ledger.Chain) {
	c.tokenMu.Lock()
	defer c.tokenMu.Unlock()
	token, _ := c.config.Folder.Token()
	c.mu.Lock()
	admin := cmp.Or(c.adminID(), c.formerAdmin())
	hasChain := len(c.history.of(token).Chain) > 0
	c.mu.Unlock()
	if hasChain || !chain.IsValid() || chain.Head().Token != ledger.IDOf(token) {
		return
	}
	if _, found := c.findUnauthorised(ledger.Fork{Theirs: chain}, admin); found && admin != "" {
		return
	}
	c.mu.Lock()
	defer c.unlockAndSave()
	c.history = c.history.of(token)
	c.history.Chain = chain
	c.takeResignationIn(chain)
}
