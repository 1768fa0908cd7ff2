package lend

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"sync"

	"caucus/cluster/identity"
	"caucus/cluster/membership"
	"caucus/cluster/state"
	"caucus/ml"
	"caucus/node/model/lent"
	"caucus/node/scoring/heldout"
	"caucus/node/team"
)

// Each owner has a file in these subfolders of the state directory.
const (
	lentFolder     = "lent"      // the owner's copy; see the type borrowed
	manifestFolder = "manifests" // the newest manifests: they change more often than the copy, and outlive it
)

// maxOwners is how many owners a node keeps track of, including those who have withdrawn their copy. A further owner
// replaces the oldest withdrawal.
const maxOwners = 500

var errNoRoom = fmt.Errorf("this node has reached its limit of %d lent models", lent.MaxCopies)

// borrowed is the JSON format of a file in lentFolder.
type borrowed struct {
	ID   identity.ID
	Card ml.Card
	team.LentModel
	Manifest []byte `json:",omitempty"` // nil for an unsigned copy, which votes but is not passed on
	Votes    []byte `json:",omitempty"`
}

// A loan is what this node has from one owner. Any field may be nil.
type loan struct {
	newest      *manifest       // the newest manifest seen from the owner; older ones are refused
	model       *team.LentModel // the copy that votes; it lags behind newest while new parts are being downloaded
	signedModel *SignedModel    // the same copy in signed form, to pass on; nil if it was stored without a manifest
}

// isComplete reports whether this node has all that the newest manifest describes.
func (l loan) isComplete() bool {
	return l.newest.isWithdrawal() || l.signedModel != nil && l.signedModel.edition() == l.newest.edition()
}

// A Store holds what this node has borrowed, in memory and in the state directory.
type Store struct {
	folder *state.Folder
	log    *slog.Logger
	table  *heldout.Votes // this node's table, which decrypts the out-of-fold predictions in copies; may be nil

	mu        sync.Mutex
	loans     map[identity.ID]loan
	downloads map[identity.ID]*download
}

// Open loads the copies saved in the state directory, and deletes damaged ones.
func Open(folder *state.Folder, log *slog.Logger, table *heldout.Votes) (*Store, error) {
	c := &Store{folder: folder, log: log, table: table, loans: map[identity.ID]loan{}, downloads: map[identity.ID]*download{}}
	if err := c.loadEach(lentFolder, c.loadModel); err != nil {
		return nil, err
	}
	return c, c.loadEach(manifestFolder, c.loadManifests)
}

func (c *Store) loadEach(subfolder string, load func(identity.ID, []byte) error) error {
	dir := c.folder.Path(subfolder)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return state.CannotWrite(dir, err)
	}
	files, _ := os.ReadDir(dir) // ignore the error: missing copies are fetched again
	for _, file := range files {
		path := filepath.Join(dir, file.Name())
		text, err := os.ReadFile(path)
		if err != nil { // the error may be transient, and this may be the team's last copy
			c.log.Warn("reading a lent model failed; the next start tries again", "file", path, "error", err)
			continue
		}
		if err := load(identity.ID(file.Name()), text); err != nil {
			c.log.Warn("a lent model is damaged; fetching it again", "file", path, "error", err)
			os.Remove(path)
		}
	}
	return nil
}

var errHalfWritten = errors.New("the file is truncated")

func (c *Store) loadModel(id identity.ID, text []byte) error {
	var saved borrowed
	err := json.Unmarshal(text, &saved)
	switch {
	case err != nil:
		return err
	case saved.ID != id:
		return errHalfWritten
	case !hasRoom(c.loans, id):
		return errNoRoom
	case saved.Manifest == nil:
		if saved.Model, err = lent.Read(saved.File, saved.Card); err == nil {
			c.loans[id] = loan{model: &saved.LentModel}
		}
		return err
	}
	p := &SignedModel{file: saved.File, votes: saved.Votes}
	if p.manifest, err = parseManifest(saved.Manifest); err != nil {
		return err
	}
	if err := p.load(nil); err != nil {
		return err
	}
	c.loans[id] = loan{p.manifest, p.asLentModel(c.table), p}
	return nil
}

func (c *Store) loadManifests(id identity.ID, text []byte) error {
	var saved [][]byte
	if err := json.Unmarshal(text, &saved); err != nil {
		return err
	}
	for _, signed := range saved {
		m, err := parseManifest(signed)
		switch {
		case err != nil:
			return err
		case m.owner != id:
			return errHalfWritten
		case m.edition().After(c.loans[id].newest.edition()):
			c.apply(m)
		}
	}
	return nil
}

func hasRoom(loans map[identity.ID]loan, id identity.ID) bool {
	others := 0
	for owner, l := range loans {
		if owner != id && !l.newest.isWithdrawal() {
			others++
		}
	}
	return others < lent.MaxCopies
}

// lacks reports whether an offer is newer or more complete than what this node has, and there is room for it.
func (c *Store) lacks(o offer) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	l := c.loans[o.Owner]
	isNews := o.Edition.After(l.newest.edition()) || o.Edition == l.newest.edition() && !l.isComplete()
	return isNews && (o.Withdrawal || hasRoom(c.loans, o.Owner))
}

// setManifest stores m, unless this node already has that manifest or a newer one from the same owner.
func (c *Store) setManifest(m *manifest) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	l, isKnown := c.loans[m.owner]
	switch {
	case !m.edition().After(l.newest.edition()):
		return nil
	case !m.isWithdrawal() && !hasRoom(c.loans, m.owner):
		return errNoRoom
	case !isKnown && len(c.loans) >= maxOwners:
		oldest := c.oldestWithdrawal()
		if oldest == nil || m.isWithdrawal() && !m.Time.After(oldest.Time) { // or teammates would trade old ones forever
			return errNoRoom
		}
		c.forget(oldest.owner)
	}
	saved := [][]byte{m.signed}
	if l.signedModel != nil && !m.isWithdrawal() && !m.hasPartsOf(l.signedModel.manifest) { // the old copy votes until the new one is here
		saved = [][]byte{l.signedModel.signed, m.signed}
	}
	text, _ := json.Marshal(saved) // cannot fail for bytes
	c.write(manifestFolder, m.owner, text)
	c.apply(m)
	return nil
}

// oldestWithdrawal returns nil if there is none. The caller must hold c.mu.
func (c *Store) oldestWithdrawal() (oldest *manifest) {
	for _, l := range c.loans {
		if l.newest.isWithdrawal() && (oldest == nil || l.newest.Time.Before(oldest.Time)) {
			oldest = l.newest
		}
	}
	return oldest
}

// forget deletes all that this node has from an owner. The caller must hold c.mu.
func (c *Store) forget(id identity.ID) {
	delete(c.loans, id)
	delete(c.downloads, id)
	c.remove(lentFolder, id)
	c.remove(manifestFolder, id)
}

// apply records m as the newest manifest of its owner. If m names a new model or new votes, the old copy keeps voting until
// they are downloaded. The old copy is deleted at once if m is a withdrawal, or if m also switches on --members-only.
func (c *Store) apply(m *manifest) {
	l := c.loans[m.owner]
	l.newest = m
	switch old := l.signedModel; {
	case old != nil && m.hasPartsOf(old.manifest) && ml.MatchesCard(old.model, m.Card.Card):
		l.signedModel = &SignedModel{manifest: m, file: old.file, votes: old.votes, model: old.model}
		l.model = l.signedModel.asLentModel(c.table)
	case m.isWithdrawal(), old != nil && m.Card.MembersOnly && !old.Card.MembersOnly:
		l.model, l.signedModel = nil, nil
		c.remove(lentFolder, m.owner)
	}
	c.loans[m.owner] = l
}

// setModel stores a loaded signed model, unless a newer manifest or a withdrawal arrived during its download.
func (c *Store) setModel(p *SignedModel) {
	copied := p.asLentModel(c.table)
	text, _ := json.Marshal(borrowed{p.owner, p.Card.Card, *copied, p.signed, p.votes}) // cannot fail: the card came as JSON
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.loans[p.owner].newest.edition() == p.edition() {
		c.loans[p.owner] = loan{p.manifest, copied, p}
		c.write(lentFolder, p.owner, text)
	}
}

func (c *Store) write(subfolder string, id identity.ID, content []byte) {
	if err := c.folder.WriteOrRetry(filepath.Join(subfolder, string(id)), content); err != nil {
		c.log.Warn("saving a lent model failed; will retry", "member", id, "error", err)
	}
}

// isStored reports whether all that this node has from an owner is on disk, and so survives a restart.
func (c *Store) isStored(id identity.ID) bool {
	return !c.folder.IsPending(filepath.Join(lentFolder, string(id))) && !c.folder.IsPending(filepath.Join(manifestFolder, string(id)))
}

func (c *Store) remove(subfolder string, id identity.ID) {
	_ = c.folder.Remove(filepath.Join(subfolder, string(id))) // ignore the error: there may be no such file
}

func (c *Store) snapshot() map[identity.ID]loan {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.loans)
}

// All returns the copies, keyed by owner.
func (c *Store) All() map[identity.ID]*team.LentModel {
	all := map[identity.ID]*team.LentModel{}
	for id, l := range c.snapshot() {
		if l.model != nil {
			all[id] = l.model
		}
	}
	return all
}

// signedTags returns the team tag in each owner's newest manifest.
func (c *Store) signedTags() map[identity.ID]membership.Tag {
	tags := map[identity.ID]membership.Tag{}
	for id, l := range c.snapshot() {
		if l.newest != nil {
			tags[id] = l.newest.Team
		}
	}
	return tags
}

// Prune deletes the copies for which isLent is false. It keeps withdrawals: without them, this node would accept an old copy
// again from a teammate who still has one.
func (c *Store) Prune(isLent func(identity.ID, team.Edition) bool) {
	for id, l := range c.snapshot() {
		if l.newest.isWithdrawal() || isLent(id, l.newest.edition()) {
			continue
		}
		c.mu.Lock()
		if c.loans[id] == l {
			c.forget(id)
		}
		c.mu.Unlock()
	}
}
