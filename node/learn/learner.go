// Package learn keeps rows with their right answers, and learns from them how much each member
// counts.
//
// Labels travel like this: memberlist spreads the News of each node. Who hears them and trusts
// the node asks for its Rows and takes them. Only their owner writes them to a file.
//
// In this folder: rows.go keeps the rows of this node, teachers.go and fetch.go take those of others,
// learner.go asks the members to predict them, weights.go learns from their answers, and team.go
// connects all this with a team.
package learn

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/node/api"
	"caucus/node/team"
	"caucus/node/vote"
)

// A Learner knows the labels and the weights of one node.
type Learner struct {
	folder  *identity.Folder
	log     *slog.Logger
	from    []string           // whose labels teach this node: me, members, names or ids
	tell    func(cluster.News) // the others
	weights atomic.Pointer[api.Weights]

	mu       sync.Mutex // for what follows
	own      []Row
	sample   []Row // of own
	others   map[identity.ID]*owner
	teachers map[string]identity.ID // which nodes the names in from mean
	changed  bool                   // there are rows that Learn has not seen

	scores // only for Learn
}

// scores are the members and what they say about the labelled rows.
type scores struct {
	members  []*team.Member                         // by their ids
	labels   []string                               // of the team: with others, old votes don't fit
	answers  map[identity.ID]map[string]vote.Ballot // by member and the row's key
	again    time.Time                              // when to ask for missing answers; zero if none are missing
	failures int                                    // in a row
}

// New returns the learner of the node with this state folder. It always learns from its own
// labels, too.
func New(folder *identity.Folder, labelsFrom []string, log *slog.Logger) (*Learner, error) {
	l := &Learner{
		folder: folder, log: log, from: labelsFrom, tell: func(cluster.News) {},
		others: map[identity.ID]*owner{}, teachers: map[string]identity.ID{},
	}
	if !slices.Contains(l.from, "me") {
		l.from = append([]string{"me"}, l.from...)
	}
	var err error
	if l.own, err = readRows(folder, log); err != nil {
		return nil, err
	}
	l.sample = fairSample(l.own, MostRows)
	l.readTeachers()
	l.weights.Store(weigh(nil, lessons{}, 0))
	return l, nil
}

// Rows returns the labelled rows of this node, for those who learn from them: of very many, a fair sample.
func (l *Learner) Rows() []Row {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.sample
}

// Add keeps labelled rows of this node.
func (l *Learner) Add(rows []Row) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	own := add(l.own, rows)
	if len(own) > mostKept {
		return fmt.Errorf("a node keeps %d labelled rows, and this one has %d. None of these %d was added: send fewer", mostKept, len(l.own), len(rows))
	}
	if len(own) > MostRows { // an earlier release would cut them
		if err := l.folder.Upgrade(); err != nil {
			return err
		}
	}
	if err := writeRows(l.folder, own); err != nil {
		return fmt.Errorf("the labels cannot be written down, so they don't count: %w", err)
	}
	l.own, l.sample, l.changed = own, fairSample(own, MostRows), true
	l.tell(newsOf(own))
	return nil
}

// Weights returns what was learnt last. It does not wait.
func (l *Learner) Weights() api.Weights { return *l.weights.Load() }

// Learn asks the members about labelled rows that are new to them, and learns from the answers.
// Call it from one goroutine: it does nothing if nothing has changed.
func (l *Learner) Learn(ctx context.Context, v *team.View) {
	members := slices.DeleteFunc(slices.Clone(v.Voters), func(m *team.Member) bool { return m.Profile == nil })
	slices.SortFunc(members, func(a, b *team.Member) int { return cmp.Compare(a.ID, b.ID) })
	if !slices.Equal(v.Labels, l.labels) {
		l.members, l.labels = nil, v.Labels
	}
	same := slices.EqualFunc(members, l.members, func(a, b *team.Member) bool {
		return a.ID == b.ID && a.Name == b.Name && a.Version == b.Version && a.Online == b.Online && a.Awaited == b.Awaited
	})
	l.mu.Lock()
	if !l.changed && same && (l.again.IsZero() || time.Now().Before(l.again)) {
		l.mu.Unlock()
		return
	}
	rows := l.allTaught()
	l.changed = false
	l.mu.Unlock()
	l.forget(members, rows)
	l.members = members
	l.askMissing(ctx, v, rows)
	weights := weigh(members, l.lessons(v, rows), len(rows))
	if weights.Reason != l.Weights().Reason {
		l.log.Debug("how votes are counted", "method", weights.Method, "reason", weights.Reason)
	}
	l.weights.Store(weights)
}

// forget drops answers of old models and about rows that are gone.
func (l *Learner) forget(members []*team.Member, rows []taught) {
	kept := map[identity.ID]map[string]vote.Ballot{}
	for _, m := range members {
		kept[m.ID] = map[string]vote.Ballot{}
		same := slices.ContainsFunc(l.members, func(old *team.Member) bool { return old.ID == m.ID && old.Version == m.Version })
		for _, row := range rows {
			if answer, ok := l.answers[m.ID][row.key]; ok && same {
				kept[m.ID][row.key] = answer
			}
		}
	}
	l.answers = kept
}

// askMissing asks every member for the answers that are missing, the newest rows first.
func (l *Learner) askMissing(ctx context.Context, v *team.View, rows []taught) {
	var asking sync.WaitGroup
	var failed, unfinished atomic.Bool
	for _, m := range l.members {
		answers := l.answers[m.ID]
		var missing []taught
		for _, row := range slices.Backward(rows) {
			if _, ok := answers[row.key]; !ok {
				missing = append(missing, row)
			}
		}
		now := rowsAtOnce(m, len(missing), len(answers))
		if !m.Online || m.Awaited || now == 0 {
			continue
		}
		asking.Go(func() {
			votes, err := askAbout(ctx, v, m, missing[:now])
			if err != nil {
				l.log.Debug("no votes on labelled rows", "member", m.Name, "error", err)
				failed.Store(true)
				return
			}
			for k, vote := range votes {
				answers[missing[k].key] = vote
			}
			if rowsAtOnce(m, len(missing)-now, len(answers)) > 0 {
				unfinished.Store(true)
			}
		})
	}
	asking.Wait()
	switch {
	case failed.Load(): // ask again after 10 s, then ever later
		l.failures++
		l.again = time.Now().Add(5 * time.Second << min(l.failures, 10))
	case unfinished.Load():
		l.failures, l.again = 0, time.Now().Add(time.Minute)
	default:
		l.failures, l.again = 0, time.Time{}
	}
}

// rowsAtOnce is how many rows to ask a member about now. If it has a limit, it gets 50 in all,
// and most of the limit is left to real questions.
func rowsAtOnce(m *team.Member, missing, answered int) int {
	if m.MaxRows == 0 {
		return missing
	}
	return max(0, min(missing, 50-answered, max(1, m.MaxRows/4)))
}

// askAbout asks the member itself: its copy does not know which rows it has learnt from.
func askAbout(ctx context.Context, v *team.View, m *team.Member, rows []taught) ([]vote.Ballot, error) {
	asked, err := v.Rows(features(rows))
	if err != nil {
		return nil, err
	}
	votes, err := m.By(nil).Vote(ctx, v.Knows().Read(m.Card.Card, m.Names, asked), 0)
	if err == nil && !slices.ContainsFunc(votes, func(b vote.Ballot) bool { return b.Abstain == "" }) {
		err = errors.New("it abstains every time: perhaps it works later")
	}
	return votes, err
}

// features returns rows without their labels.
func features(rows []taught) []api.Features {
	features := make([]api.Features, len(rows))
	for i, row := range rows {
		features[i].ByName = row.Features
	}
	return features
}
