// Package labels stores rows whose true labels users have supplied: on this node, or on the members named in
// --labels-from (its "teachers").
//
// A row's target stays on its node until Store.Share, and so do the features of a row that was labelled under --here.
// Each node announces changes to its shared rows by gossip, as cluster.LabelsDigest. Nodes that use its rows then fetch
// them. Only the owner of the rows saves them to disk.
package labels

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"reflect"
	"slices"
	"sync"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/node/input"
	"caucus/node/privacy"
	"caucus/node/server"
	"caucus/node/team"
)

// A Store has the labelled rows of one node.
type Store struct {
	config   Config
	tables   []knownTable // the first is the present one
	folder   *state.Folder
	log      *slog.Logger
	from     []string                   // whose labels this node uses: "me", "members", names or ids
	announce func(cluster.LabelsDigest) // announces this node's labels to the team
	changed  func()                     // called when the result of TrainingRows changes
	idKey    []byte                     // secret HMAC key for row ids
	canAsk   func([]Row) bool           // reports whether rows fit into one prediction request

	mu       sync.Mutex // guards the fields below
	own      []Packed
	aside    map[string][]Packed // the rows for other targets or tables, by knownTable.Name: they are only kept
	sample   []Row               // up to MaxRows of this node's rows, without the columns in s.config.Drop
	shared   []Row               // like sample, but only of the rows that members can fetch, and the columns of models
	models   []input.Names       // the features of the team's models
	audience audience
	others   map[identity.ID]*owner
	teachers *team.Named // the nodes that s.from stands for

	hasUnsavedTables bool
	withholdsColumns bool // a model uses a column of the shared rows that the consent did not name
}

// Open loads the labelled rows from a state directory. The node always uses its own, whatever c.From says.
func Open(folder *state.Folder, c Config, log *slog.Logger) (*Store, error) {
	s := &Store{
		config: c, folder: folder, log: log, from: c.From, announce: func(cluster.LabelsDigest) {}, changed: func() {},
		canAsk: func([]Row) bool { return true }, idKey: []byte(folder.Key().HashKey()),
		others: map[identity.ID]*owner{},
	}
	if !slices.Contains(s.from, team.Me) {
		s.from = append([]string{team.Me}, s.from...)
	}
	saved := tablesFile.LoadOrZero(folder)
	s.tables = withPresentTable(saved, knownTable{Target: c.Target, Columns: c.Columns, Width: c.Width})
	s.hasUnsavedTables = !reflect.DeepEqual(s.tables, saved)
	err := s.load()
	if err != nil {
		return nil, err
	}
	if s.audience, err = readAudience(folder); err != nil {
		return nil, err
	}
	s.takeSample()
	s.teachers = team.OpenNamed(s.from, team.FirstKey, folder, teachersFile, log)
	return s, nil
}

// Config holds the user's settings for labelled rows.
type Config struct {
	Target  string   // ml.ColumnKey of the column that the node predicts, or "" if that has no name
	Columns []string // the features of its table or model, or nil if they have no names
	Width   int      // the number of its model's features, or 0 if that is unknown

	CommonestShare func() float64 // see dataset.Dataset.CommonestShare; nil without a table

	From []string // whose labels this node uses: "me", "members", names or ids
	Drop []string // columns to remove from this node's rows

	Persons privacy.PersonColumns // these stay in the rows, to group them, but are never shared

	FormerNames map[string]string // stored ids may hash these column names; see dataset.FormerNames

	Here      bool // the node runs with --here, so new rows are local
	KeepsTest bool // this node owns a hidden test, so it shares no labelled rows: they may be rows of that test
}

// Start opens this node's labelled rows, serves /labels, and shares the rows with members. It also fetches the rows of the
// members named in c.From, if they predict the same target.
func Start(srv *server.Server, c Config, uploads TestReader) (*Store, error) {
	t := srv.Team
	s, err := Open(t.Folder, c, t.Log)
	if err != nil {
		return nil, err
	}
	s.canAsk = func(rows []Row) bool { return canAsk(t.CurrentView(), rows) }
	s.followTeam(t.Cluster)
	s.SetModels(modelsIn(t.CurrentView()))
	if !c.Here {
		s.announce = t.Cluster.SetLabelsDigest
	}
	s.changed = func() { t.Update(func(f *team.Facts) { f.Labelled++ }) }
	if len(s.own) > 0 {
		s.announce(s.digest())
		s.changed()
	}
	routes{srv, s, uploads}.add()
	t.Cluster.HandleFetch(topicLabels, func(from identity.ID, have []byte, w io.Writer) error {
		if !t.Cluster.IsTeammate(from, s.sharedWith()) {
			return errors.New("no labelled row is shared with this team")
		}
		return s.send(have, w)
	})
	t.FetchMissing(10*time.Second,
		func(m *team.Member) bool {
			return m.SharesTask() && s.RecordDigest(m.ID, m.Name, m.LabelsDigest) && !m.CardPending
		},
		func(ctx context.Context, m *team.Member) error { return s.fetch(ctx, t.Cluster, m) })
	t.Watch(func(_ context.Context, v *team.View) {
		s.followTeam(t.Cluster)
		s.SetModels(modelsIn(v))
		s.Forget(func(id identity.ID) bool {
			m := v.Member(id)
			return !t.Cluster.IsKnownMember(id) || m != nil && m.OtherTask != ""
		})
	})
	return s, nil
}

// Rows returns the labelled rows that members can fetch, or a sample if there are many.
func (s *Store) Rows() []Row {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.shared)
}

// Errors of Add and Undo. The store is unchanged after either.
var (
	ErrFull   = fmt.Errorf("this node has reached its limit of %d labelled rows", maxStored)
	ErrNoUndo = errors.New("there is nothing to undo: only the last addition can be undone")
)

// Add saves labelled rows, each in place of a stored one with its id. If they don't all fit, it saves a sample of the new
// ones and returns how many it left out. Rows that are all stored already change nothing, not even the undo point.
func (s *Store) Add(rows []Packed) (left int, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	stored := map[string]Packed{}
	for _, row := range s.own {
		stored[s.id(row)] = row
	}
	rows = distinct(s.forSaving(rows), s.id)
	var again, fresh []Packed
	isRepeated := true
	for i, row := range rows {
		old, isStored := stored[s.id(row)]
		row.scope = scopeUnder(s.config.Here)
		if shared := row.withScope(teamScope); shared == old && !s.config.Here {
			row = shared
		}
		rows[i] = row
		isRepeated = isRepeated && row == old
		if isStored {
			again = append(again, row)
		} else {
			fresh = append(fresh, row)
		}
	}
	if isRepeated {
		return 0, nil
	}
	if room := max(0, maxStored-len(s.own)); len(fresh) > room {
		left, rows = len(fresh)-room, slices.Concat(again, stableSample(fresh, room))
	}
	if left > 0 && len(rows) == 0 {
		return left, ErrFull
	}
	return left, s.replaceWithUndo(distinct(slices.Concat(s.own, rows), s.id))
}

// replace overwrites this node's labelled rows, and announces the change. The caller must hold s.mu.
func (s *Store) replace(own []Packed) error {
	if err := s.writeRows(labelsFile, own); err != nil {
		return err
	}
	s.own = own
	s.takeSample()
	s.announce(s.digest())
	s.changed()
	return nil
}

// takeSample recomputes s.sample and s.shared. The caller must hold s.mu.
func (s *Store) takeSample() {
	s.sample = s.sampleOf(s.withoutCopies(s.own))
	s.takeShared()
}

func (s *Store) sampleOf(rows []Packed) []Row {
	chosen := stableSample(s.forSharing(rows), MaxRows)
	sample := make([]Row, len(chosen))
	for i, row := range chosen {
		sample[i] = row.unpack()
	}
	return sample
}
