package cluster

import (
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
	"caucus/cluster/state"
)

const (
	contactsFile     = "members.json"
	removedFile      = "removed.json"    // ids of removed members
	tagsFile         = "team.json"       // tags of the team's tokens
	removalsFile     = "removals.json"   // who removed whom
	adminFile        = "admin.json"      // the team's administrator
	historyFile      = "membership.json" // signed membership records
	contactRetention = 30 * 24 * time.Hour
	maxURLs          = 3 // URLs remembered per member
)

// contact is a member's entry in members.json.
type contact struct {
	ID   identity.ID `json:"id"`
	Name string      `json:"name"`
	URLs []string    `json:"urls"`
	Seen string      `json:"seen"` // date of the last session, such as 2026-12-31

	Typed []string `json:"typed,omitempty"` // the subset of URLs that the user typed
	Left  bool     `json:"left,omitempty"`  // the member said goodbye when it stopped

	Missed   bool `json:"missed,omitempty"`    // this node changed its team token after it last met the member
	NeverMet bool `json:"never_met,omitempty"` // see Member.NeverMet

	Relay  identity.ID    `json:"relay,omitempty"`  // see Member.lastRelay
	Proved ledger.TokenID `json:"proved,omitempty"` // see peerState.provedToken
}

// HasMembers reports whether the node with this folder was in a team.
func HasMembers(folder *state.Folder) bool { return len(savedContacts(folder)) > 0 }

// HasHadToken reports whether token is the current or an earlier token of the team that is saved in folder.
func HasHadToken(folder *state.Folder, token identity.Token) bool {
	tags := readSaved[[]TeamTag](folder, tagsFile)
	own, _ := folder.Token()
	return token == own || slices.Contains(tags, tagOf(own)) && slices.Contains(tags, tagOf(token))
}

// MemberURLs returns the URLs of all members that are saved in a state directory.
func MemberURLs(folder *state.Folder) (urls []string) {
	for _, saved := range savedContacts(folder) {
		urls = append(urls, saved.URLs...)
	}
	return urls
}

func savedContacts(folder *state.Folder) []contact { return readSaved[[]contact](folder, contactsFile) }

// readSaved returns the content of a state file, or the zero value if it is missing or damaged.
func readSaved[T any](folder *state.Folder, file string) (zero T) {
	var content T
	text, _ := os.ReadFile(folder.Path(file)) // most teams need only some of the files
	if json.Unmarshal(text, &content) != nil {
		return zero
	}
	return content
}

func (c *Cluster) load() {
	files := map[string]any{removedFile: &c.removed, tagsFile: &c.tags, removalsFile: &c.removals, adminFile: &c.admin}
	files[historyFile] = new(any) // decoded below, so that a damaged file leaves no unverified record
	for file, content := range files {
		text, _ := os.ReadFile(c.config.Folder.Path(file)) // ignore the error: most teams have removed nobody
		json.Unmarshal(text, content)
		c.saved[file] = cmp.Or(string(text), "null")
	}
	c.history = readSaved[history](c.config.Folder, historyFile)
	b, err := os.ReadFile(c.config.Folder.Path(contactsFile))
	if errors.Is(err, os.ErrNotExist) {
		return
	}
	var contacts []contact
	if err == nil {
		err = json.Unmarshal(b, &contacts)
	}
	if err != nil {
		c.config.Log.Warn("reading the members' addresses failed; join again with a join link", "file", c.config.Folder.Path(contactsFile), "error", err)
		return
	}
	c.saved[contactsFile] = string(b) // so that a restart needs no free disk space
	for _, saved := range contacts {
		seen, _ := time.Parse(time.DateOnly, saved.Seen)
		if id, err := identity.ParseID(string(saved.ID)); err == nil {
			k := c.entry(id)
			c.onDisk = append(c.onDisk, saved)
			k.Name, k.urls, k.lastSeen, k.Left, k.tokenChanged = saved.Name, saved.URLs, seen, saved.Left, saved.Missed
			k.NeverMet = saved.NeverMet
			k.lastRelay = saved.Relay
			k.provedToken = saved.Proved
			for _, url := range saved.Typed {
				c.typed[url] = true
			}
		}
	}
}

// persistContacts is the background task that saves the contacts, so that a slow disk does not delay dialling. It saves the
// first contact at once, so a killed node finds its team again. Later changes are batched for a few seconds.
func (c *Cluster) persistContacts() time.Duration {
	peers := time.Duration(len(c.sessions.Peers()))
	c.saveOrWarn()
	c.pause(min(peers, 1+peers/10) * c.config.Pace)
	return idleInterval
}

// unlockAndSave is like unlockAndNotify, but saves the contacts before it notifies. Use it after forgetting a member,
// because Cluster.IsKnownMember stays true until the change is saved.
func (c *Cluster) unlockAndSave() {
	c.mu.Unlock()
	c.saveOrWarn()
	c.Changed()
}

func (c *Cluster) saveOrWarn() {
	if err := c.save(); err != nil {
		c.config.Log.Warn("saving the members' addresses failed", "error", err)
	}
}

// KeepContacts sets a predicate for members that are never forgotten, however long they are offline. Call it before Start.
func (c *Cluster) KeepContacts(of func(identity.ID) bool) { c.isPinned = of }

// save writes the contacts if they changed. It drops members that were last seen over 30 days before the most recently seen
// member. Counting from that date instead of from today lets a team survive a summer break or a wrong clock. A member
// with another protocol stays, since it cannot be seen.
func (c *Cluster) save() error {
	c.saveMu.Lock()
	defer c.saveMu.Unlock()
	contacts, newest := []contact{}, time.Time{}
	isIncompatible := map[identity.ID]bool{}
	c.mu.Lock()
	for id, k := range c.known {
		isIncompatible[id] = k.Incompatible != nil
		if k.lastSeen.After(newest) {
			newest = k.lastSeen
		}
		if !k.lastSeen.IsZero() {
			typed := slices.DeleteFunc(slices.Clone(k.urls), func(url string) bool { return !c.typed[url] })
			contacts = append(contacts, contact{
				ID:       id,
				Name:     k.Name,
				URLs:     k.urls,
				Seen:     k.lastSeen.Format(time.DateOnly),
				Typed:    typed,
				Left:     k.Left,
				Missed:   k.tokenChanged,
				NeverMet: k.NeverMet,
				Proved:   k.provedToken,
				Relay:    k.lastRelay,
			})
		}
	}
	removed, tags := slices.Clone(c.removed), c.tags
	removals := slices.Clone(c.removals)
	var admin *adminState // most teams need no file
	if c.admin.ID != "" || c.admin.Entry != nil {
		admin = new(c.admin)
	}
	var records *history
	if len(c.history.Chain)+len(c.history.Departures)+len(c.history.Disputes) > 0 {
		records = new(c.history)
	}
	c.mu.Unlock()
	oldest := newest.Add(-contactRetention).Format(time.DateOnly)
	contacts = slices.DeleteFunc(contacts, func(k contact) bool {
		isPinned := c.isPinned != nil && c.isPinned(k.ID)
		return k.Seen < oldest && !isPinned && !isIncompatible[k.ID]
	})
	slices.SortFunc(contacts, func(a, b contact) int { return cmp.Compare(a.ID, b.ID) })
	err := errors.Join(c.write(contactsFile, contacts), c.write(removedFile, removed), c.write(tagsFile, tags))
	err = errors.Join(err, c.write(removalsFile, removals), c.write(adminFile, admin), c.write(historyFile, records))
	c.mu.Lock()
	defer c.mu.Unlock()
	c.onDisk = contacts
	return err
}

func (c *Cluster) write(file string, content any) error {
	b, err := json.MarshalIndent(content, "", " ")
	if err != nil || string(b) == c.saved[file] {
		return err
	}
	c.saved[file] = string(b) // set even if the write fails: WriteOrRetry keeps trying, and one warning is enough
	return c.config.Folder.WriteOrRetry(file, b)
}

// addURL makes url the first one to dial. URLs come from typed links, local discovery, or the member itself.
func (k *peerState) addURL(url string) {
	if url != "" {
		urls := append([]string{url}, slices.DeleteFunc(slices.Clone(k.urls), func(old string) bool { return old == url })...)
		k.urls = urls[:min(len(urls), maxURLs)]
	}
}

// addresses returns the URLs at which a member may be dialled, the newest first.
func (c *Cluster) addresses(id identity.ID) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.entry(id).urls
}
