// Package labels keeps rows with their right answers: those that were given to this node, and those of its teachers.
//
// Labels travel like this: memberlist spreads the News of each node. Who hears them and trusts
// the node asks for its Rows and takes them. Only their owner writes them to a file.
package labels

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/node/team"
)

// A Store has the labelled rows of one node.
type Store struct {
	folder  *identity.Folder
	log     *slog.Logger
	from    []string           // whose labels teach this node: me, members, names or ids
	tell    func(cluster.News) // the others
	changed func()             // is called when Taught has other rows

	mu       sync.Mutex // for what follows
	own      []Row
	sample   []Row // of own
	others   map[identity.ID]*owner
	teachers map[string]identity.ID // which nodes the names in from mean
}

// Open returns the store of the node with this state folder. It always learns from its own labels, too.
func Open(folder *identity.Folder, labelsFrom []string, log *slog.Logger) (*Store, error) {
	s := &Store{
		folder: folder, log: log, from: labelsFrom, tell: func(cluster.News) {}, changed: func() {},
		others: map[identity.ID]*owner{}, teachers: map[string]identity.ID{},
	}
	if !slices.Contains(s.from, "me") {
		s.from = append([]string{"me"}, s.from...)
	}
	var err error
	if s.own, err = readRows(folder, log); err != nil {
		return nil, err
	}
	s.sample = fairSample(s.own, MostRows)
	s.readTeachers()
	return s, nil
}

// Start opens the store of a node, gives its rows to members who ask, and fetches those of the members in labelsFrom.
func Start(t *team.Team, labelsFrom []string) (*Store, error) {
	s, err := Open(t.Folder, labelsFrom, t.Log)
	if err != nil {
		return nil, err
	}
	s.tell = t.Cluster.SetNews
	s.changed = func() { t.Update(func(f *team.Facts) { f.Labelled++ }) }
	if len(s.own) > 0 {
		s.tell(newsOf(s.own))
		s.changed()
	}
	t.Cluster.HandleFetch(topicLabels, s.send)
	t.Cluster.Handle(topicLabels, func(context.Context, identity.ID, []byte) ([]byte, error) {
		return json.Marshal(s.Rows())
	})
	t.Collect(10*time.Second,
		func(m *team.Member) bool { return s.Hear(m.ID, m.Name, m.News) },
		func(ctx context.Context, m *team.Member) error { return s.fetch(ctx, t.Cluster, m) })
	t.Watch(func(context.Context, *team.View) {
		s.Forget(func(id identity.ID) bool { return !t.Cluster.Knows(id) })
	})
	return s, nil
}

// Rows returns the labelled rows of this node, for those who learn from them: of very many, a fair sample.
func (s *Store) Rows() []Row {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sample
}

// Add keeps labelled rows of this node.
func (s *Store) Add(rows []Row) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	own := add(s.own, rows)
	if len(own) > mostKept {
		return fmt.Errorf("a node keeps %d labelled rows, and this one has %d. None of these %d was added: send fewer", mostKept, len(s.own), len(rows))
	}
	if len(own) > MostRows { // an earlier release would cut them
		if err := s.folder.Upgrade(); err != nil {
			return err
		}
	}
	if err := writeRows(s.folder, own); err != nil {
		return fmt.Errorf("the labels cannot be written down, so they don't count: %w", err)
	}
	s.own, s.sample = own, fairSample(own, MostRows)
	s.tell(newsOf(own))
	s.changed()
	return nil
}
