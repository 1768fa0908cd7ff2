package privacy

import (
	"cmp"
	"encoding/json"
	"os"
	"slices"
	"sync"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/node/api"
)

const (
	sentFile   = "sent.json" // in the state folder
	saveWithin = 2 * time.Second
	mostLines  = 5000 // pairs of recipient and content kind; a team of a hundred has 700

	// Strangers is the recipient ID for all clients without the password.
	Strangers identity.ID = ""
	others    identity.ID = "others" // shared recipient ID for members beyond maxEntries
)

// A Counter counts what this node has sent, by recipient and kind of content. The counts survive restarts.
type Counter struct {
	cluster *cluster.Cluster
	folder  *state.Folder

	mu     sync.Mutex
	since  time.Time
	lines  map[line]*api.Sent
	saving *time.Timer // nil while the file is up to date
}

type line struct {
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
	var kept Counts
	if text, err := os.ReadFile(folder.Path(sentFile)); err != nil || json.Unmarshal(text, &kept) != nil {
		kept = Counts{Since: time.Now()}
	}
	counter := &Counter{cluster: c, folder: folder, since: kept.Since, lines: map[line]*api.Sent{}}
	for _, sent := range kept.Sent {
		counter.lines[line{identity.ID(sent.Node), sent.What}] = &sent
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
	if c.lines[line{to, what}] == nil && len(c.lines) >= mostLines && to != Strangers {
		to = others
	}
	sent := c.lines[line{to, what}]
	if sent == nil {
		sent = &api.Sent{Node: string(to), Name: cmp.Or(c.cluster.Name(to), string(to), "all strangers"), What: what}
		c.lines[line{to, what}] = sent
	}
	sent.Count += n
	sent.Last = time.Now()
	if c.saving == nil {
		c.saving = time.AfterFunc(saveWithin, func() { _ = c.Save() }) // ignore the error: the next Add saves again
	}
}

// Counts returns a copy of the totals, sorted by recipient. Strangers come first.
func (c *Counter) Counts() *Counts {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.counts()
}

func (c *Counter) counts() *Counts {
	all := &Counts{Since: c.since}
	for _, sent := range c.lines {
		sent.Name = cmp.Or(c.cluster.Name(identity.ID(sent.Node)), sent.Name)
		all.Sent = append(all.Sent, *sent)
	}
	slices.SortFunc(all.Sent, func(a, b api.Sent) int {
		return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.What, b.What))
	})
	return all
}

// Save writes the counts to the state folder.
func (c *Counter) Save() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.saving != nil {
		c.saving.Stop()
		c.saving = nil
	}
	text, err := json.Marshal(c.counts())
	if err == nil {
		err = c.folder.Keep(sentFile, text)
	}
	return err
}
