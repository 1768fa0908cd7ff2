package cluster

import (
	"bytes"
	"cmp"
	"encoding/json"
	"math/rand/v2"
	"time"

	"github.com/hashicorp/memberlist"

	"caucus/cluster/identity"
	"caucus/cluster/reach"
)

// LabelsDigest summarises a member's labelled rows, so that others know when to fetch them.
type LabelsDigest struct {
	Rows int    `json:"labels"`
	Hash uint32 `json:"version"` // changes whenever the labelled rows do

	// Sequence counts the changes, so that updates can be put in order. Hash cannot do that:
	// after rows are added and then undone, it has its old value again, and a member that fetched in between would see no
	// change. Each run of the node counts from a random number, so that a restart is unlikely to repeat a Sequence.
	Sequence uint32 `json:"turn,omitzero"`
}

// ModelChanged tells the other members that this node has a new model.
func (c *Cluster) ModelChanged() {
	c.mu.Lock()
	if c.announced { // if no member has heard of this node yet, a new version would only cause a needless second broadcast
		c.version++
	}
	c.unlockAndNotify()
}

// SetLabelsDigest tells the others what labelled rows this node has now. It sets Sequence itself.
func (c *Cluster) SetLabelsDigest(digest LabelsDigest) {
	c.mu.Lock()
	digest.Sequence = c.labelsDigest.Sequence
	if digest != c.labelsDigest {
		c.labelsDigest = digest
		c.labelsDigest.Sequence = cmp.Or(digest.Sequence, rand.Uint32N(1<<30)) + 1
	}
	c.unlockAndNotify()
}

// SetModelDown tells the others whether this node's model server is down. The model keeps its version, so nobody validates
// it again.
func (c *Cluster) SetModelDown(isDown bool) {
	c.mu.Lock()
	c.modelDown = isDown
	c.unlockAndNotify()
}

// announceTask returns the background task that broadcasts this node's metadata when it changes. If the local address has
// changed, the task also checks all sessions and dials missing members.
func (c *Cluster) announceTask() func() time.Duration {
	sent, address := c.list.LocalNode().Meta, c.config.Local()
	return func() time.Duration {
		if now := c.config.Local(); now != address {
			address = now
			c.sessions.CheckAfterMove(2 * time.Second)
			c.wake()
		}
		if now := c.metadata(); !bytes.Equal(now, sent) {
			sent = now
			for id := range c.sessions.Peers() {
				c.sessions.Tell(id, topicMetadata, now)
			}
			c.list.UpdateNode(time.Nanosecond) // don't wait: the broadcast continues after the timeout
		}
		return idleInterval
	}
}

// metadata is what memberlist spreads about each node. It is not signed, so any member can alter it.
type metadata struct {
	Kind    string       `json:"kind,omitempty"`
	URL     string       `json:"url,omitempty"`
	Version uint32       `json:"version"`
	Labels  LabelsDigest `json:"news,omitzero"`
	Down    bool         `json:"down,omitempty"`
	Metered bool         `json:"metered,omitempty"`
	Public  bool         `json:"public,omitempty"`
}

func (c *Cluster) metadata() []byte {
	self := c.Self()
	b, _ := json.Marshal(metadata{
		Kind: self.Kind, URL: self.URL, Version: self.Version, Labels: self.LabelsDigest,
		Down: self.ModelDown, Metered: c.config.Metered, Public: c.config.Public() != "",
	})
	if len(b) > memberlist.MetaMaxSize { // memberlist would panic
		b, _ = json.Marshal(metadata{Version: self.Version})
	}
	return b
}

// parseMetadata decodes and sanitises a node's metadata, which any member could have forged.
func parseMetadata(n *memberlist.Node) Member {
	var data metadata
	json.Unmarshal(n.Meta, &data)
	link, err := identity.ParseLink(data.URL)
	if err != nil || len(link.URL) > 250 {
		link.URL = ""
	}
	return Member{
		ID: identity.ID(n.Name), Kind: printable(data.Kind), URL: link.URL, Version: data.Version,
		LabelsDigest: data.Labels, ModelDown: data.Down, Metered: data.Metered, isPublic: data.Public,
	}
}

func printable(s string) string { return reach.Printable(s, 64) }

// onMetadata handles a topicMetadata message, in which a member sends its own metadata.
func (c *Cluster) onMetadata(from identity.ID, metadata []byte) {
	m := parseMetadata(&memberlist.Node{Name: string(from), Meta: metadata})
	c.mu.Lock()
	defer c.unlockAndNotify()
	if k := c.known[m.ID]; k != nil {
		m.Since, k.sentMetadata = k.Since, true
		k.ModelDown, k.Metered = m.ModelDown, m.Metered // not taken from gossip, which may be stale or forged
		k.applyMetadata(m)
	}
}
