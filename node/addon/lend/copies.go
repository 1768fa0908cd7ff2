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

// borrowed is a copy as it is kept, in JSON.
type borrowed struct {
	ID   identity.ID
	Card ml.Card
	team.Copy
}

// Copies are the models that this node has borrowed. Each has a file in the state folder.
type Copies struct {
	folder *state.Folder
	log    *slog.Logger

	mu       sync.Mutex
	of       map[identity.ID]*team.Copy
	fetching map[identity.ID]*fetching
}

// fetching is what has come of a file so far.
type fetching struct {
	sum     [sha256.Size]byte
	file    []byte
	refused *uint32 // this version cannot be used, and is not asked for again
}

const (
	lentFolder = "lent" // in the state folder
	MostCopies = 50
)

var topicCopy = cluster.Topic{Name: "copy", Question: cluster.One(api.SentNothing), Answer: sentCopies}

func sentCopies(_ context.Context, body []byte) (string, int) {
	if len(body) <= sha256.Size { // the member has it already
		return api.SentCopies, 0
	}
	return api.SentCopies, 1
}

// Start lets a node borrow the models that its teammates lend. It lends file, unless that is nil.
// mayLeave is asked before each sending, and may wait.
func Start(t *team.Team, file []byte, mayLeave func() bool) error {
	c, err := Open(t.Folder, t.Log)
	if err != nil {
		return err
	}
	if file != nil {
		t.Cluster.HandleFetch(topicCopy, func(have []byte, w io.Writer) error {
			if !mayLeave() {
				return errors.New("this node lends no model")
			}
			return Send(w, file, have)
		})
	}
	t.Cluster.KeepContacts(func(id identity.ID) bool { return c.All()[id] != nil }) // else the copy would go, too
	show := func(f *team.Facts) { f.Copies = c.All() }
	t.Update(show)
	t.Collect(10*time.Second, c.Lacks, func(ctx context.Context, m *team.Member) error {
		defer t.Update(show)
		err := c.Fetch(m, func(have []byte) (io.ReadCloser, error) { return t.Cluster.Fetch(ctx, m.ID, topicCopy, have) })
		if err != nil {
			t.Log.Warn("cannot fetch the model that a member lends. It is asked itself", "member", m.Name, "error", err)
		}
		return err
	})
	t.Watch(func(_ context.Context, v *team.View) {
		if c.Keep(func(id identity.ID) bool {
			m := v.Member(id)
			return t.Cluster.Knows(id) && (m == nil || m.Profile == nil || m.Lends)
		}) {
			t.Update(show)
		}
	})
	return nil
}

// Open reads the copies that the node has already.
func Open(folder *state.Folder, log *slog.Logger) (*Copies, error) {
	c := &Copies{folder: folder, log: log, of: map[identity.ID]*team.Copy{}, fetching: map[identity.ID]*fetching{}}
	if err := os.MkdirAll(folder.Path(lentFolder), 0o700); err != nil {
		return nil, state.CannotWrite(folder.Path(lentFolder), err)
	}
	files, _ := os.ReadDir(folder.Path(lentFolder)) // else they are fetched again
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

// add puts a copy in the place of the old one.
func (c *Copies) add(id identity.ID, copied *team.Copy) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.of[id] == nil && len(c.of) == MostCopies {
		return errNoRoom
	}
	c.of[id] = copied
	return nil
}

var errNoRoom = fmt.Errorf("this node has %d lent models already", MostCopies)

// hasRoom reports whether a copy of this member can be added.
func (c *Copies) hasRoom(id identity.ID) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.of[id] != nil || len(c.of) < MostCopies
}

// All returns the copies, by their owners.
func (c *Copies) All() map[identity.ID]*team.Copy {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.of)
}

// state returns what is here of a member's model.
func (c *Copies) state(id identity.ID) (*team.Copy, *fetching) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.fetching[id] == nil {
		c.fetching[id] = &fetching{}
	}
	return c.of[id], c.fetching[id]
}

// Lacks reports whether a member lends a model that is new here, and for which there is room.
func (c *Copies) Lacks(m *team.Member) bool {
	if m.Profile == nil || m.Awaited || !m.Lends || !c.hasRoom(m.ID) {
		return false
	}
	old, f := c.state(m.ID)
	return (old == nil || old.Version != m.Version) && (f.refused == nil || *f.refused != m.Version)
}

// Fetch fetches the model of a member, and goes on where the line broke the last time. ask asks
// the member for its file, and says what is here. For one member, only one call may run at a time.
func (c *Copies) Fetch(m *team.Member, ask func(have []byte) (io.ReadCloser, error)) (err error) {
	if !c.hasRoom(m.ID) {
		return errNoRoom
	}
	old, f := c.state(m.ID)
	if f.file == nil && old != nil { // mostly, the model is the same
		f.sum, f.file = sha256.Sum256(old.File), old.File
	}
	if err := f.read(ask); err != nil {
		return err
	}
	news := &borrowed{m.ID, m.Original().Card, team.Copy{Name: m.Name, Version: m.Version, Time: time.Now(), File: f.file}}
	f.file, f.refused = nil, new(m.Version)
	if len(news.File) <= maxSize && sha256.Sum256(news.File) != f.sum {
		return errors.New("the copy is damaged")
	}
	if old != nil && bytes.Equal(old.File, news.File) && team.Fits(old.Model, news.Card) { // its owner has only measured others
		news.Model, f.refused = old.Model, nil
		return c.add(m.ID, &news.Copy)
	}
	if news.Model, err = Read(news.File, news.Card); err == nil {
		err = Try(news.Model, news.Card)
	}
	if err != nil {
		return fmt.Errorf("the copy cannot be used: %w", err)
	}
	f.refused = nil
	if err := c.add(m.ID, &news.Copy); err != nil { // others were quicker
		return err
	}
	text, err := json.Marshal(news)
	if err != nil {
		return err
	}
	if err := c.folder.Keep(fileOf(m.ID), text); err != nil {
		c.log.Warn("a lent model votes, but is not saved yet", "member", m.Name, "error", err)
	}
	return nil
}

// read reads what is missing of the file.
func (f *fetching) read(ask func(have []byte) (io.ReadCloser, error)) error {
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

// Keep deletes the copies of all who have left, or lend no more. It reports whether there was one.
func (c *Copies) Keep(mayLend func(identity.ID) bool) (deleted bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id := range c.of {
		if !mayLend(id) {
			delete(c.of, id)
			c.folder.Remove(fileOf(id))
			deleted = true
		}
	}
	maps.DeleteFunc(c.fetching, func(id identity.ID, _ *fetching) bool { return !mayLend(id) })
	return deleted
}
