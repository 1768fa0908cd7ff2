// Package labels keeps rows with their right answers: those that were given to this node, and those of its teachers.
//
// Labels travel like this: memberlist spreads the News of each node. Who hears them and trusts
// the node asks for its Rows and takes them. Only their owner writes them to a file.
package labels

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/node/team"
)

// A Store has the labelled rows of one node.
type Store struct {
	folder  *state.Folder
	log     *slog.Logger
	from    []string           // whose labels teach this node: me, members, names or ids
	tell    func(cluster.News) // the others
	changed func()             // is called when Taught has other rows
	drop    []string           // columns that no row of this node is kept or sent with
	idKey   []byte             // see newID
	canAsk  func([]Row) bool   // reports whether rows make one question

	keepsTest bool // as in Config

	mu       sync.Mutex // for what follows
	own      []Packed
	sample   []Row // of own, without the columns in drop
	others   map[identity.ID]*owner
	teachers map[string]identity.ID // which nodes the names in from mean
}

// Open returns the store of the node with this state folder. It always learns from its own labels, too.
func Open(folder *state.Folder, labelsFrom []string, log *slog.Logger) (*Store, error) {
	s := &Store{
		folder: folder, log: log, from: labelsFrom, tell: func(cluster.News) {}, changed: func() {},
		canAsk: func([]Row) bool { return true }, idKey: []byte(folder.Key().Password()),
		others: map[identity.ID]*owner{}, teachers: map[string]identity.ID{},
	}
	if !slices.Contains(s.from, "me") {
		s.from = append([]string{"me"}, s.from...)
	}
	var err error
	if s.own, err = readRows(folder, labelsFile, log); err != nil {
		return nil, err
	}
	s.takeSample()
	s.readTeachers()
	return s, nil
}

// Config is what the owner of a node has said about labelled rows.
type Config struct {
	From []string // whose labels teach it: me, members, names or ids
	Drop []string // columns to leave out of its own rows
	Here bool     // members are not told that it has rows

	KeepsTest bool // its rows may be those of the test, so members don't get them
}

// Start opens the store of a node, gives its rows to members who ask, and fetches those of its teachers.
// A member that predicts something else teaches nothing.
func Start(t *team.Team, c Config) (*Store, error) {
	s, err := Open(t.Folder, c.From, t.Log)
	if err != nil {
		return nil, err
	}
	s.drop, s.canAsk = c.Drop, func(rows []Row) bool { return canAsk(t.Now(), rows) }
	s.keepsTest = c.KeepsTest
	s.takeSample()
	if !c.Here && !c.KeepsTest && !t.Now().Self.IsPictures() {
		s.tell = t.Cluster.SetNews
	}
	s.changed = func() { t.Update(func(f *team.Facts) { f.Labelled++ }) }
	if len(s.own) > 0 {
		s.tell(s.news())
		s.changed()
	}
	t.Cluster.HandleFetch(topicLabels, s.send)
	t.Cluster.Handle(topicLabels, func(context.Context, identity.ID, []byte) ([]byte, error) {
		return json.Marshal(s.Rows())
	})
	t.Collect(10*time.Second,
		func(m *team.Member) bool { return m.SharesTask() && s.Hear(m.ID, m.Name, m.News) && !m.Awaited },
		func(ctx context.Context, m *team.Member) error { return s.fetch(ctx, t.Cluster, m) })
	t.Watch(func(_ context.Context, v *team.View) {
		s.Forget(func(id identity.ID) bool {
			m := v.Member(id)
			return !t.Cluster.Knows(id) || m != nil && m.OtherTask != ""
		})
	})
	return s, nil
}

// Rows returns the labelled rows of this node, for those who learn from them: of very many, a fair sample.
// Pictures are only for this node, and so is all if it keeps a test.
func (s *Store) Rows() []Row {
	if s.keepsTest {
		return []Row{}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(s.sample), Row.isPicture)
}

// KeepsTest is as in Config.
func (s *Store) KeepsTest() bool { return s.keepsTest }

// ErrFull and ErrNoUndo say why nothing has changed.
var (
	ErrFull = fmt.Errorf("this node has %d labelled rows, and keeps no more. "+
		"To make room: caucus label --undo, or caucus label --clear", mostKept)
	ErrNoUndo = errors.New("there is nothing to take back: that works once, for the last rows. " +
		"To delete all labelled rows: caucus label --clear")
)

// Add keeps labelled rows of this node. If there is no room for all, it keeps a fair sample of the new ones, and
// returns how many it has left out.
func (s *Store) Add(rows []Row) (left int, err error) {
	packed := make([]Packed, len(rows))
	for i, row := range rows {
		packed[i] = row.Pack()
	}
	return s.AddPacked(packed)
}

// AddPacked is Add for many rows.
func (s *Store) AddPacked(rows []Packed) (left int, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	rows = s.toKeep(rows)
	had := map[string]bool{}
	for _, row := range s.own {
		had[s.id(row)] = true
	}
	var again, fresh []Packed
	for _, row := range distinct(rows, s.id) {
		if had[s.id(row)] {
			again = append(again, row)
		} else {
			fresh = append(fresh, row)
		}
	}
	if room := max(0, mostKept-len(s.own)); len(fresh) > room {
		left, rows = len(fresh)-room, slices.Concat(again, fairSample(fresh, room))
	}
	if left > 0 && len(rows) == 0 {
		return left, ErrFull
	}
	lastUndo, noUndo := os.ReadFile(s.folder.Path(undoFile))
	if err := writeRows(s.folder, undoFile, s.own); err != nil {
		return 0, err
	}
	err = s.replace(distinct(slices.Concat(s.own, rows), s.id))
	if err != nil { // Undo must take back the rows of the last time, or say that it cannot
		if noUndo != nil || s.folder.Write(undoFile, lastUndo) != nil {
			os.Remove(s.folder.Path(undoFile))
		}
	}
	return left, err
}

// Undo brings back the rows as they were before the last Add, also on another day.
func (s *Store) Undo() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, err := os.Stat(s.folder.Path(undoFile)); err != nil {
		return ErrNoUndo
	}
	rows, err := readRows(s.folder, undoFile, s.log)
	if err != nil {
		return err
	}
	return s.replaceForGood(rows)
}

// Clear deletes all labelled rows of this node.
func (s *Store) Clear() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.replaceForGood([]Packed{})
}

func (s *Store) replaceForGood(own []Packed) error {
	if err := s.replace(own); err != nil {
		return err
	}
	return os.RemoveAll(s.folder.Path(undoFile))
}

// replace needs the lock.
func (s *Store) replace(own []Packed) error {
	if len(own) > MostRows { // an earlier release would cut them
		if err := s.folder.Upgrade(); err != nil {
			return err
		}
	}
	if slices.ContainsFunc(own, func(row Packed) bool { return row.isPicture }) {
		if err := s.folder.ProtectPictures(); err != nil {
			return err
		}
	}
	if err := writeRows(s.folder, labelsFile, own); err != nil {
		return err
	}
	s.own = own
	s.takeSample()
	s.tell(s.news())
	s.changed()
	return nil
}

// takeSample needs the lock.
func (s *Store) takeSample() {
	chosen := fairSample(s.toTell(s.own), MostRows)
	s.sample = make([]Row, len(chosen))
	for i, row := range chosen {
		s.sample[i] = row.unpack()
	}
}
