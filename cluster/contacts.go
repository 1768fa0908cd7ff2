package cluster

import (
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/state"
)

const (
	contactsFile = "members.json"
	removedFile  = "removed.json" // since 0.3.0
	contactsKept = 30 * 24 * time.Hour
	maxURLs      = 3 // for each node
)

// contact is how a member is kept in the state folder.
type contact struct {
	ID   identity.ID `json:"id"`
	Name string      `json:"name"`
	URLs []string    `json:"urls"`
	Seen string      `json:"seen"` // a day such as 2026-12-31

	// Since 0.2.0:
	Typed []string `json:"typed,omitempty"` // those of the URLs that a person typed
	Left  bool     `json:"left,omitempty"`  // it said goodbye

	Missed bool `json:"missed,omitempty"` // as in known; since 0.6.0
}

// HasMembers reports whether the node with this folder was in a team.
func HasMembers(folder *state.Folder) bool { return len(savedContacts(folder)) > 0 }

// MemberURLs returns where the node with this folder has met other members.
func MemberURLs(folder *state.Folder) (urls []string) {
	for _, saved := range savedContacts(folder) {
		urls = append(urls, saved.URLs...)
	}
	return urls
}

func savedContacts(folder *state.Folder) (contacts []contact) {
	b, _ := os.ReadFile(folder.Path(contactsFile)) // there is none the first time
	if json.Unmarshal(b, &contacts) != nil {
		return nil
	}
	return contacts
}

func (c *Cluster) load() {
	removed, _ := os.ReadFile(c.config.Folder.Path(removedFile)) // most teams have none
	json.Unmarshal(removed, &c.removed)
	c.saved[removedFile] = cmp.Or(string(removed), "null")
	b, err := os.ReadFile(c.config.Folder.Path(contactsFile))
	if errors.Is(err, os.ErrNotExist) {
		return
	}
	var contacts []contact
	if err == nil {
		err = json.Unmarshal(b, &contacts)
	}
	if err != nil {
		c.config.Log.Warn("cannot read where the other members are. Join again with a link", "file", c.config.Folder.Path(contactsFile), "error", err)
		return
	}
	for _, saved := range contacts {
		seen, _ := time.Parse(time.DateOnly, saved.Seen)
		if id, err := identity.ParseID(string(saved.ID)); err == nil {
			k := c.entry(id)
			c.filed = append(c.filed, saved)
			k.Name, k.urls, k.seen, k.Left, k.missed = saved.Name, saved.URLs, seen, saved.Left, saved.Missed
			for _, url := range saved.Typed {
				c.typed[url] = true
			}
		}
	}
}

// keepContacts saves the first contacts at once, so that a node which is killed then finds its team again. Later it
// waits some seconds for more. Calls do not wait for a slow disk.
func (c *Cluster) keepContacts() time.Duration {
	peers := time.Duration(len(c.sessions.Peers()))
	c.saveOrWarn()
	c.pause(min(peers, 1+peers/10) * c.config.Pace)
	return atRest
}

// unlockForgotten is unlockChanged after members were forgotten. It writes that down first, since Knows waits for it.
func (c *Cluster) unlockForgotten() {
	c.mu.Unlock()
	c.saveOrWarn()
	c.Changed()
}

func (c *Cluster) saveOrWarn() {
	if err := c.save(); err != nil {
		c.config.Log.Warn("cannot save where the other members are", "error", err)
	}
}

// KeepContacts names the members that are not forgotten, however long they are away. Call it before Start.
func (c *Cluster) KeepContacts(of func(identity.ID) bool) { c.keeps = of }

// save writes the contacts if they changed. It leaves out who was last here 30 days before the last one who was. The
// clock does not decide that, so a team outlasts a summer, and a start with a wrong date.
func (c *Cluster) save() error {
	c.saving.Lock()
	defer c.saving.Unlock()
	contacts, newest := []contact{}, time.Time{}
	c.mu.Lock()
	for id, k := range c.known {
		if k.seen.After(newest) {
			newest = k.seen
		}
		if !k.seen.IsZero() {
			typed := slices.DeleteFunc(slices.Clone(k.urls), func(url string) bool { return !c.typed[url] })
			contacts = append(contacts, contact{id, k.Name, k.urls, k.seen.Format(time.DateOnly), typed, k.Left, k.missed})
		}
	}
	removed := slices.Clone(c.removed)
	c.mu.Unlock()
	oldest := newest.Add(-contactsKept).Format(time.DateOnly)
	contacts = slices.DeleteFunc(contacts, func(k contact) bool { return k.Seen < oldest && (c.keeps == nil || !c.keeps(k.ID)) })
	slices.SortFunc(contacts, func(a, b contact) int { return cmp.Compare(a.ID, b.ID) })
	err := errors.Join(c.write(contactsFile, contacts), c.write(removedFile, removed))
	c.mu.Lock()
	defer c.mu.Unlock()
	c.filed = contacts
	return err
}

func (c *Cluster) write(file string, content any) error {
	b, err := json.MarshalIndent(content, "", " ")
	if err != nil || string(b) == c.saved[file] {
		return err
	}
	c.saved[file] = string(b) // also if it cannot be written yet: one warning is enough
	return c.config.Folder.Keep(file, b)
}

// addURL puts a URL to the front. It comes from a link that a person typed, from the local network, or from the member
// itself. Those of last time are read by load.
func (k *known) addURL(url string) {
	if url != "" {
		urls := append([]string{url}, slices.DeleteFunc(slices.Clone(k.urls), func(old string) bool { return old == url })...)
		k.urls = urls[:min(len(urls), maxURLs)]
	}
}

// addresses returns the URLs at which a member may be called. addURL says where they come from.
func (c *Cluster) addresses(id identity.ID) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.entry(id).urls
}
