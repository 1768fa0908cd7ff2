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

// News says what labelled rows a member has.
type News struct {
	Labels  int    `json:"labels"`
	Version uint32 `json:"version"` // differs when the labels do

	// Turn grows with each change; it is 0 before 0.7.0. It tells late news from new ones. And who has fetched rows just
	// before an undo sees that they are old, although the version is the same again. So that this holds across a
	// restart, each start counts from another number.
	Turn uint32 `json:"turn,omitzero"`
}

// ModelChanged tells the others that this node's model is another one now.
func (c *Cluster) ModelChanged() {
	c.mu.Lock()
	if c.isKnown { // else gossip would tell everybody of this node twice
		c.version++
	}
	c.unlockChanged()
}

// SetNews tells the others what labelled rows this node has now. It sets Turn itself.
func (c *Cluster) SetNews(news News) {
	c.mu.Lock()
	news.Turn = c.news.Turn
	if news != c.news {
		c.news = news
		c.news.Turn = cmp.Or(news.Turn, rand.Uint32N(1<<30)) + 1
	}
	c.unlockChanged()
}

// tellNews returns what tells the others whenever this node has other metadata. In another network, it also looks
// who can still be reached.
func (c *Cluster) tellNews() func() time.Duration {
	told, address := c.list.LocalNode().Meta, c.config.Local()
	return func() time.Duration {
		if now := c.config.Local(); now != address {
			address = now
			c.sessions.Check(0, 2*time.Second)
			c.wake()
		}
		if now := c.metadata(); !bytes.Equal(now, told) {
			told = now
			for id := range c.sessions.Peers() {
				c.sessions.Tell(id, topicNews, now)
			}
			c.list.UpdateNode(time.Nanosecond) // gossip goes on without anybody waiting
		}
		return atRest
	}
}

// metadata is what memberlist spreads about each node. Any member can change it on the way.
type metadata struct {
	Kind    string `json:"kind,omitempty"`
	URL     string `json:"url,omitempty"`
	Version uint32 `json:"version"`
	News    News   `json:"news,omitzero"`
}

func (c *Cluster) metadata() []byte {
	self := c.Self()
	b, _ := json.Marshal(metadata{self.Kind, self.URL, self.Version, self.News})
	if len(b) > memberlist.MetaMaxSize { // memberlist would panic
		b, _ = json.Marshal(metadata{Version: self.Version})
	}
	return b
}

// describe reads the metadata of a node. Any member can have written them.
func describe(n *memberlist.Node) Member {
	var data metadata
	json.Unmarshal(n.Meta, &data)
	link, err := identity.ParseLink(data.URL)
	if err != nil || len(link.URL) > 250 {
		link.URL = ""
	}
	return Member{ID: identity.ID(n.Name), Kind: printable(data.Kind), URL: link.URL, Version: data.Version, News: data.News}
}

func printable(s string) string { return reach.Printable(s, 64) }

// takeNews takes what a member says about itself.
func (c *Cluster) takeNews(from identity.ID, metadata []byte) {
	m := describe(&memberlist.Node{Name: string(from), Meta: metadata})
	c.mu.Lock()
	defer c.unlockChanged()
	if k := c.known[m.ID]; k != nil {
		m.Since, k.hasTold = k.Since, true
		k.hear(m)
	}
}
