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
	mostLines  = 5000 // a team of a hundred has 700

	// Strangers stands for all who have no password.
	Strangers identity.ID = ""
	others    identity.ID = "others" // members for whom there is no line any more
)

// A Counter knows what has left, also on earlier days.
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

// Counts are what has left, as the file has it.
type Counts struct {
	Since time.Time  `json:"since"`
	Sent  []api.Sent `json:"sent"`
}

// OpenCounter goes on with the counts of last time. If they are damaged, it begins again, and the sheet says when.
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

// Add counts n things that leave.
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
		c.saving = time.AfterFunc(saveWithin, func() { _ = c.Save() }) // the next count tries again
	}
}

// Counts returns what has left. Strangers come first.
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

// Save writes the counts.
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
