package cluster

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"slices"
	"sync"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
	"caucus/cluster/membership"
	"caucus/cluster/state"
)

const (
	contactsFile = "members.json"
	removedFile  = "removed.json"    // ids of removed members
	tagsFile     = "team.json"       // tags of the team's tokens
	removalsFile = "removals.json"   // who removed whom
	adminFile    = "admin.json"      // the team's administrator
	historyFile  = "membership.json" // signed membership records

	contactRetention = 30 * 24 * time.Hour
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
	Proved ledger.TokenID `json:"proved,omitempty"` // see membership.Member
}

// lastSeen returns the zero time if the date is damaged.
func (c contact) lastSeen() time.Time {
	seen, _ := time.Parse(time.DateOnly, c.Seen)
	return seen
}

// saved is what a state directory says about the team.
type saved struct {
	state    membership.State
	contacts []contact
	problem  error             // why the contacts could not be decoded
	err      error             // matches state.ErrUnreadable if any file does
	texts    map[string]string // the content of each file, so that a restart needs no free disk space
}

// readSaved reads a state directory. Most teams need only some of the files, so those may be missing.
func readSaved(folder *state.Folder) saved {
	s := saved{texts: map[string]string{}}
	decode := func(file string, content any) error {
		text, err := folder.ReadFile(file)
		s.texts[file] = cmp.Or(string(text), "null")
		if errors.Is(err, state.ErrUnreadable) {
			s.err = err
		}
		if err != nil {
			return err
		}
		return json.Unmarshal(text, content)
	}
	s.state.Self = folder.Key().ID()
	s.state.Name = folder.Name()
	s.state.Token, s.state.Number = folder.Token()
	_ = decode(removedFile, &s.state.Removed)
	_ = decode(tagsFile, &s.state.Tags)
	_ = decode(removalsFile, &s.state.Removals)
	_ = decode(adminFile, &s.state.Admin)
	if decode(historyFile, &s.state.History) != nil {
		s.state.History = membership.History{} // a damaged file must leave no unverified record
	}

	var contacts []contact
	if err := decode(contactsFile, &contacts); err != nil {
		if !errors.Is(err, fs.ErrNotExist) {
			s.problem = err
		}
		return s
	}
	s.state.Members = map[identity.ID]membership.Member{}
	for _, c := range contacts {
		if _, err := identity.ParseID(string(c.ID)); err != nil {
			continue
		}
		s.contacts = append(s.contacts, c)
		s.state.Members[c.ID] = membership.Member{Name: c.Name, NeverMet: c.NeverMet, Proved: c.Proved, MissedToken: c.Missed}
		if c.lastSeen().IsZero() { // it is dialled, like a node that gossip has named
			delete(s.state.Members, c.ID)
		}
	}
	return s
}

func savedContacts(folder *state.Folder) []contact {
	return state.File[[]contact](contactsFile).LoadOrZero(folder)
}

// HasMembers reports whether the node with this folder was in a team.
func HasMembers(folder *state.Folder) bool { return len(savedContacts(folder)) > 0 }

// MemberURLs returns the URLs of all members that are saved in a state directory.
func MemberURLs(folder *state.Folder) (urls []string) {
	for _, c := range savedContacts(folder) {
		urls = append(urls, c.URLs...)
	}
	return urls
}

// HasHadToken reports whether token is the current or an earlier token of the team that is saved in folder.
func HasHadToken(folder *state.Folder, token identity.Token) bool {
	own, _ := folder.Token()
	tags := state.File[[]membership.Tag](tagsFile).LoadOrZero(folder)
	return membership.State{Token: own, Tags: tags}.HasHad(token)
}

// IsOutdated reports whether a valid removal has replaced the token of a link, according to a state directory.
func IsOutdated(folder *state.Folder, link identity.Link) bool {
	own, _ := folder.Token()
	return link.Token != nil && *link.Token != own && readSaved(folder).state.IsOutdated(*link.Token)
}

// A store saves a Roster in the state directory.
type store struct {
	folder   *state.Folder
	log      *slog.Logger
	roster   *Roster
	isPinned func(identity.ID) bool // see Keeper.KeepContacts

	mu    sync.Mutex        // held while saving
	texts map[string]string // last content written to each file, by its name
}

func (s *store) saveOrWarn() {
	if err := s.save(); err != nil {
		s.log.Warn("saving the members' addresses failed", "error", err)
	}
}

// save writes the files that have changed.
func (s *store) save() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	team, contacts, isIncompatible := s.roster.snapshot()
	contacts = s.withoutExpired(contacts, isIncompatible)
	var admin, history any // most teams need neither file
	if !team.Admin.IsZero() {
		admin = team.Admin
	}
	if !team.History.IsZero() {
		history = team.History
	}
	err := errors.Join(
		s.write(contactsFile, contacts),
		s.write(removedFile, team.Removed),
		s.write(tagsFile, team.Tags),
		s.write(removalsFile, team.Removals),
		s.write(adminFile, admin),
		s.write(historyFile, history),
	)
	s.roster.setOnDisk(contacts)
	return err
}

// withoutExpired drops members that were last seen over 30 days before the most recently seen member. Counting from
// that date instead of from today lets a team survive a summer break or a wrong clock. A member with another protocol
// stays, since it cannot be seen.
func (s *store) withoutExpired(contacts []contact, isIncompatible membership.Set) []contact {
	if len(contacts) == 0 {
		return contacts
	}
	newest := slices.MaxFunc(contacts, func(a, b contact) int { return cmp.Compare(a.Seen, b.Seen) })
	oldest := newest.lastSeen().Add(-contactRetention).Format(time.DateOnly)
	return slices.DeleteFunc(contacts, func(c contact) bool {
		return c.Seen < oldest && !s.isPinned(c.ID) && !isIncompatible[c.ID]
	})
}

func (s *store) write(file string, content any) error {
	text, err := json.MarshalIndent(content, "", " ")
	if err != nil || string(text) == s.texts[file] {
		return err
	}
	s.texts[file] = string(text) // set even if the write fails: WriteOrRetry keeps trying, and one warning is enough
	return s.folder.WriteOrRetry(file, text)
}

// snapshot returns what a store saves. The contacts are sorted by ID, and never nil.
func (r *Roster) snapshot() (team membership.State, contacts []contact, isIncompatible membership.Set) {
	r.mu.Lock()
	defer r.mu.Unlock()
	contacts = []contact{}
	isIncompatible = membership.Set{}
	for id, m := range r.state.Members {
		p := r.peers[id]
		isIncompatible[id] = p.Incompatible != nil
		contacts = append(contacts, contact{
			ID:       id,
			Name:     m.Name,
			URLs:     p.urls,
			Seen:     p.lastSeen.Format(time.DateOnly),
			Typed:    slices.DeleteFunc(slices.Clone(p.urls), func(url string) bool { return !r.typed[url] }),
			Left:     p.Left,
			Missed:   m.MissedToken,
			NeverMet: m.NeverMet,
			Proved:   m.Proved,
			Relay:    p.lastRelay,
		})
	}
	slices.SortFunc(contacts, func(a, b contact) int { return cmp.Compare(a.ID, b.ID) })
	return r.state, contacts, isIncompatible
}

func (r *Roster) setOnDisk(contacts []contact) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.onDisk = contacts
}
