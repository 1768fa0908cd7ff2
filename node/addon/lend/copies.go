package lend

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"sync"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/team"
)

// borrowed is the JSON format in which a lent copy is saved.
type borrowed struct {
	ID   identity.ID
	Card ml.Card
	team.Copy
}

// Copies are the models that this node has borrowed. Each has a file in the state folder.
type Copies struct {
	folder *state.Folder
	log    *slog.Logger

	mu        sync.Mutex
	byOwner   map[identity.ID]*team.Copy
	downloads map[identity.ID]*download
}

// A download is the part of a member's model file that has arrived so far.
type download struct {
	sum     [sha256.Size]byte
	file    []byte
	refused *uint32 // version of the model that was unusable and is not requested again; nil if none
}

const (
	lentFolder = "lent" // subfolder of the state folder
	MaxCopies  = 50
)

var topicCopy = cluster.Topic{Name: "copy", Question: cluster.One(api.SentNothing), Answer: sentCopies}

func sentCopies(_ context.Context, body []byte) (string, int) {
	if len(body) <= sha256.Size { // only the hash was sent, because the member already has the file
		return api.SentCopies, 0
	}
	return api.SentCopies, 1
}

// Start makes the node download the models that its teammates lend. If file, this node's saved model, is not nil, teammates
// may download it in turn. maySend must approve each such transfer, and may block.
func Start(t *team.Team, file []byte, maySend func(cancel <-chan struct{}) bool) error {
	c, err := Open(t.Folder, t.Log)
	if err != nil {
		return err
	}
	if file != nil {
		t.Cluster.HandleFetch(topicCopy, func(have []byte, w io.Writer) error {
			if !maySend(t.Context().Done()) {
				return errors.New("this node lends no model")
			}
			return Send(w, file, have)
		})
	}
	t.Cluster.KeepContacts(func(id identity.ID) bool { return c.All()[id] != nil }) // remember offline lenders, or Prune drops their models
	show := func(f *team.Facts) { f.Copies = c.All() }
	t.Update(show)
	t.FetchMissing(10*time.Second, c.Lacks, func(ctx context.Context, m *team.Member) error {
		defer t.Update(show)
		err := c.Fetch(m, func(have []byte) (io.ReadCloser, error) { return t.Cluster.Fetch(ctx, m.ID, topicCopy, have) })
		if err != nil {
			t.Log.Warn("cannot fetch the model that a member lends. It is asked itself", "member", m.Name, "error", err)
		}
		return err
	})
	t.Watch(func(_ context.Context, v *team.View) {
		if c.Prune(func(id identity.ID) bool {
			m := v.Member(id)
			return t.Cluster.Knows(id) && (m == nil || m.Profile == nil || m.Lends)
		}) {
			t.Update(show)
		}
	})
	return nil
}

// Open loads the copies saved in the state folder, and deletes damaged ones.
func Open(folder *state.Folder, log *slog.Logger) (*Copies, error) {
	c := &Copies{folder: folder, log: log, byOwner: map[identity.ID]*team.Copy{}, downloads: map[identity.ID]*download{}}
	if err := os.MkdirAll(folder.Path(lentFolder), 0o700); err != nil {
		return nil, state.CannotWrite(folder.Path(lentFolder), err)
	}
	files, _ := os.ReadDir(folder.Path(lentFolder)) // ignore the error: missing copies are fetched again
	for _, file := range files {
		path := folder.Path(filepath.Join(lentFolder, file.Name()))
		var copied borrowed
		text, err := os.ReadFile(path)
		if err == nil {
			err = json.Unmarshal(text, &copied)
		}
		if err == nil && file.Name() != string(copied.ID) {
			err = errors.New("it was not written to the end")
		}
		if err == nil {
			copied.Model, err = Read(copied.File, copied.Card)
		}
		if err == nil {
			err = c.add(copied.ID, &copied.Copy)
		}
		if err != nil {
			log.Warn("a lent model is damaged. This node fetches it again", "file", path, "error", err)
			os.Remove(path)
		}
	}
	return c, nil
}

func fileOf(id identity.ID) string { return filepath.Join(lentFolder, string(id)) }

// add stores a member's copy, replacing its previous one.
func (c *Copies) add(id identity.ID, copied *team.Copy) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byOwner[id] == nil && len(c.byOwner) == MaxCopies {
		return errNoRoom
	}
	c.byOwner[id] = copied
	return nil
}

var errNoRoom = fmt.Errorf("this node has %d lent models already", MaxCopies)

func (c *Copies) hasRoom(id identity.ID) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.byOwner[id] != nil || len(c.byOwner) < MaxCopies
}

// All returns the copies, keyed by owner.
func (c *Copies) All() map[identity.ID]*team.Copy {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.byOwner)
}

// state returns a member's current copy (nil if there is none) and its download, which it creates if needed.
func (c *Copies) state(id identity.ID) (*team.Copy, *download) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.downloads[id] == nil {
		c.downloads[id] = &download{}
	}
	return c.byOwner[id], c.downloads[id]
}

// Lacks reports whether m's model should be downloaded: m lends it, this node lacks the current version, and there is room.
func (c *Copies) Lacks(m *team.Member) bool {
	if m.Profile == nil || m.CardPending || !m.Lends || !c.hasRoom(m.ID) {
		return false
	}
	old, f := c.state(m.ID)
	return (old == nil || old.Version != m.Version) && (f.refused == nil || *f.refused != m.Version)
}

// Fetch downloads m's model, resuming an interrupted download. The ask callback sends the request, whose body is the file's
// hash and the number of bytes received so far. For each member, only one call may run at a time.
func (c *Copies) Fetch(m *team.Member, ask func(have []byte) (io.ReadCloser, error)) (err error) {
	if !c.hasRoom(m.ID) {
		return errNoRoom
	}
	old, f := c.state(m.ID)
	if f.file == nil && old != nil { // usually the model is unchanged, and then only its hash is transferred
		f.sum, f.file = sha256.Sum256(old.File), old.File
	}
	if err := f.read(ask); err != nil {
		return err
	}
	fetched := &borrowed{m.ID, m.Original().Card, team.Copy{Name: m.Name, Version: m.Version, Time: time.Now(), File: f.file}}
	f.file, f.refused = nil, new(m.Version)
	if len(fetched.File) <= maxSize && sha256.Sum256(fetched.File) != f.sum {
		return errors.New("the copy is damaged")
	}
	if old != nil && bytes.Equal(old.File, fetched.File) && team.Fits(old.Model, fetched.Card) { // same model; only the card changed
		fetched.Model, f.refused = old.Model, nil
		return c.add(m.ID, &fetched.Copy)
	}
	if fetched.Model, err = Read(fetched.File, fetched.Card); err == nil {
		err = CheckSpeed(fetched.Model, fetched.Card)
	}
	if err != nil {
		return fmt.Errorf("the copy cannot be used: %w", err)
	}
	f.refused = nil
	if err := c.add(m.ID, &fetched.Copy); err != nil { // concurrent downloads have taken the last free slot
		return err
	}
	text, err := json.Marshal(fetched)
	if err != nil {
		return err
	}
	if err := c.folder.WriteOrRetry(fileOf(m.ID), text); err != nil {
		c.log.Warn("a lent model votes, but is not saved yet", "member", m.Name, "error", err)
	}
	return nil
}

// read downloads the rest of the file. It starts over if the owner's file has changed.
func (f *download) read(ask func(have []byte) (io.ReadCloser, error)) error {
	stream, err := ask(binary.BigEndian.AppendUint64(f.sum[:], uint64(len(f.file))))
	if err != nil {
		return err
	}
	defer stream.Close()
	var sum [sha256.Size]byte
	if _, err := io.ReadFull(stream, sum[:]); err != nil {
		return err
	}
	if sum != f.sum {
		f.sum, f.file = sum, nil
	}
	rest, err := io.ReadAll(io.LimitReader(stream, int64(maxSize+1-len(f.file))))
	f.file = append(f.file, rest...)
	return err
}

// Prune deletes the copies of the members for which mayLend is false, and reports whether it deleted any.
func (c *Copies) Prune(mayLend func(identity.ID) bool) (deleted bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id := range c.byOwner {
		if !mayLend(id) {
			delete(c.byOwner, id)
			c.folder.Remove(fileOf(id))
			deleted = true
		}
	}
	maps.DeleteFunc(c.downloads, func(id identity.ID, _ *download) bool { return !mayLend(id) })
	return deleted
}
