package privacy

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/node/api"
)

const sentFile state.File[Counts] = "sent.json"

const (
	saveDelay  = 2 * time.Second
	maxEntries = 5000 // limit on the counted pairs of recipient and kind of content; a team of a hundred has 700

	// Guests is the recipient ID for all clients without the password.
	Guests identity.ID = ""
	// LinkHolders is the recipient ID for those who download a handed-out table before they have a node.
	LinkHolders identity.ID = "who has the link"
	others      identity.ID = "others" // shared recipient ID for members beyond maxEntries
)

// A Counter counts what this node has sent, by recipient and kind of content. The counts survive restarts.
type Counter struct {
	cluster *cluster.Cluster
	folder  *state.Folder

	mu      sync.Mutex
	since   time.Time
	entries map[entryKey]*api.Sent
	saving  *time.Timer // nil while the file is up to date
}

type entryKey struct {
	to   identity.ID
	what string
}

// Counts are the totals of what this node has sent, as stored in sentFile.
type Counts struct {
	Since time.Time  `json:"since"`
	Sent  []api.Sent `json:"sent"`
}

// OpenCounter loads the saved counts. If the file is missing or damaged, it starts at zero and resets Counts.Since.
func OpenCounter(c *cluster.Cluster, folder *state.Folder) *Counter {
	saved, err := sentFile.Load(folder)
	if err != nil {
		saved = Counts{Since: time.Now()}
	}
	counter := &Counter{cluster: c, folder: folder, since: saved.Since, entries: map[entryKey]*api.Sent{}}
	for _, sent := range saved.Sent {
		counter.entries[entryKey{identity.ID(sent.Node), sent.What}] = &sent
	}
	return counter
}

// Add records that n items of one kind, such as api.SentVotes, were sent to a recipient.
func (c *Counter) Add(to identity.ID, what string, n int) {
	if n == 0 {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.entries[entryKey{to, what}] == nil && len(c.entries) >= maxEntries && to != Guests {
		to = others
	}
	sent := c.entries[entryKey{to, what}]
	if sent == nil {
		sent = &api.Sent{Node: string(to), Name: cmp.Or(c.cluster.Name(to), string(to), "all strangers"), What: what}
		c.entries[entryKey{to, what}] = sent
	}
	sent.Count += n
	sent.Last = time.Now()
	if c.saving == nil {
		c.saving = time.AfterFunc(saveDelay, func() { _ = c.Save() }) // ignore the error: the next Add saves again
	}
}

// Counts returns a copy of the totals, sorted by recipient. Clients without the password come first.
func (c *Counter) Counts() *Counts {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.counts()
}

func (c *Counter) counts() *Counts {
	all := &Counts{Since: c.since}
	for _, sent := range c.entries {
		sent.Name = cmp.Or(c.cluster.Name(identity.ID(sent.Node)), sent.Name)
		if identity.ID(sent.Node) == LinkHolders {
			sent.Name = "holders of the join link"
		}
		all.Sent = append(all.Sent, *sent)
	}
	slices.SortFunc(all.Sent, func(a, b api.Sent) int {
		return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.What, b.What))
	})
	return all
}

// Save writes the counts to the state directory.
func (c *Counter) Save() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.saving != nil {
		c.saving.Stop()
		c.saving = nil
	}
	return sentFile.SaveOrRetry(c.folder, *c.counts())
}
