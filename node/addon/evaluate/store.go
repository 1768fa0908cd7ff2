package evaluate

import (
	"bytes"
	"context"
	"encoding/gob"
	"encoding/json"
	"hash/crc32"
	"hash/fnv"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/ml"
	"caucus/node/addon/evaluate/judge"
	"caucus/node/question"
	"caucus/node/team"
	"caucus/node/vote"
)

const (
	votesFile   = "votes.gob"      // in the state folder
	patience    = 10 * time.Second // for the votes of one member, unless it needs more for a question
	retry       = 2 * time.Second  // after a member has not answered; then ever later
	limitedRows = 50               // in all, for a member that answers few rows in a minute
)

// A questionSet is rows to ask.
type questionSet struct {
	question.Rows
	name string
	keys []uint64                          // of each row
	by   func(*team.Member) []*team.Member // who may answer for a voter, the first choice first

	heldOut func(context.Context, *team.Member) ([]ml.Prediction, error) // if not nil, owners are asked so, and get no row
}

// A source is a member, or its copy, on one set of questions.
type source struct {
	ID   identity.ID
	Set  string
	Copy bool
}

// A record has what one model has said. The team's token has no part in it: a removal changes that.
type record struct {
	Model   uint64                   // a checksum of its card, and of the own columns. With others, the votes don't fit
	Version uint32                   // of the member, or a checksum of the copy. With another one it is asked again, if it is here
	Votes   map[uint64]ml.Prediction // by a hash of the row
}

// A store has the votes of all members, so that each model is asked about each row once. Those of teammates stay in
// the state folder, and count while their copies vote.
type store struct {
	folder   *state.Folder
	failures int // exams in a row in which somebody has not answered

	mu         sync.Mutex
	records    map[source]record
	unsaved    bool
	failed     bool // somebody may answer later
	unfinished bool // somebody answers only a few rows at a time
}

func (s *store) open(folder *state.Folder) {
	s.folder, s.records = folder, map[source]record{}
	file, _ := os.ReadFile(folder.Path(votesFile)) // there may be no last time
	if gob.NewDecoder(bytes.NewReader(file)).Decode(&s.records) != nil {
		clear(s.records)
	}
}

// save forgets who has left the team, and writes down the votes of teammates.
func (s *store) save(isKnown func(identity.ID) bool) error {
	self, before := s.folder.Key().ID(), len(s.records)
	maps.DeleteFunc(s.records, func(from source, _ record) bool { return from.ID != self && !isKnown(from.ID) })
	if !s.unsaved && len(s.records) == before {
		return nil
	}
	s.unsaved = false
	kept := maps.Clone(s.records)
	maps.DeleteFunc(kept, func(from source, r record) bool { return from.Copy || from.ID == self || len(r.Votes) == 0 })
	var file bytes.Buffer
	if err := gob.NewEncoder(&file).Encode(kept); err != nil {
		return err
	}
	return s.folder.Keep(votesFile, file.Bytes())
}

// retryAfter ends an exam. It returns when to ask for the votes that are missing, or 0 if none is.
func (s *store) retryAfter() (wait time.Duration) {
	if s.unfinished {
		wait = time.Minute
	}
	if s.failed {
		wait = retry << min(s.failures, 10)
		s.failures++
	} else {
		s.failures = 0
	}
	s.failed, s.unfinished = false, false
	return wait
}

// ask returns the votes of all voters on each row, with the origins that they tell.
func (s *store) ask(ctx context.Context, v *team.View, q questionSet) [][]vote.Ballot {
	votes := make([][]vote.Ballot, q.Len())
	for k := range votes {
		votes[k] = slices.Repeat([]vote.Ballot{judge.NoVote}, len(v.Voters))
	}
	var asking sync.WaitGroup
	for j, voter := range v.Voters {
		if !voter.CanVote() || q.Len() == 0 {
			continue
		}
		asking.Go(func() {
			given, done := v.Knows().For(j, q.Rows), make([]bool, q.Len())
			for _, m := range q.by(voter) {
				known := s.predictions(ctx, v, q, m, given, done)
				for k, key := range q.keys {
					if p, ok := known[key]; ok && !done[k] {
						if ballots, err := m.Ballots(given[k:k+1], []ml.Prediction{p}); err == nil {
							votes[k][j], done[k] = ballots[0], true
						}
					}
				}
			}
		})
	}
	asking.Wait()
	s.keepOnly(q)
	return votes
}

// keepOnly forgets the votes on rows that are no longer in a set, such as labelled rows that were deleted.
func (s *store) keepOnly(q questionSet) {
	isAsked := map[uint64]bool{}
	for _, key := range q.keys {
		isAsked[key] = true
	}
	for from, r := range s.records {
		if before := len(r.Votes); from.Set == q.name {
			maps.DeleteFunc(r.Votes, func(key uint64, _ ml.Prediction) bool { return !isAsked[key] })
			s.unsaved = s.unsaved || len(r.Votes) < before
		}
	}
}

// predictions returns what a member or its copy says. If it is here, it is asked about the rows that are neither
// stored nor done. If it does not answer, its earlier votes stay.
func (s *store) predictions(ctx context.Context, v *team.View, q questionSet, m *team.Member, given []ml.Row, done []bool) map[uint64]ml.Prediction {
	from := source{m.ID, q.name, m.Copy != nil}
	now := record{Model: checksum(m.Card.Card, v.Self.Names.List), Version: m.Version, Votes: map[uint64]ml.Prediction{}}
	if from.Copy {
		now.Version = crc32.ChecksumIEEE(m.Copy.File)
	}
	s.mu.Lock()
	old := s.records[from]
	s.mu.Unlock()
	if old.Model != now.Model {
		old.Votes = nil
	} else if old.Version == now.Version {
		now.Votes = old.Votes
	}
	var missing []int
	for k, key := range slices.Backward(q.keys) { // the newest rows first
		if _, ok := now.Votes[key]; !ok && !done[k] {
			missing = append(missing, k)
		}
	}
	some := missing[:rowsAtOnce(m, len(missing), len(now.Votes))]
	if len(some) == 0 || !m.CanVote() {
		return old.Votes
	}
	slices.Reverse(some)
	predictions, ok := predict(ctx, v, q, m, given, some, len(old.Votes) > 0)
	s.mu.Lock()
	defer s.mu.Unlock()
	if !ok {
		s.failed = true
		return old.Votes
	}
	for i, p := range predictions {
		now.Votes[q.keys[some[i]]] = p
	}
	s.records[from], s.unsaved = now, s.unsaved || !from.Copy && m.ID != v.Self.ID
	s.unfinished = s.unfinished || rowsAtOnce(m, len(missing)-len(some), len(now.Votes)) > 0
	return now.Votes
}

func checksum(values ...any) uint64 {
	h := fnv.New64a()
	_ = json.NewEncoder(h).Encode(values) // all of them travel as JSON
	return h.Sum64()
}

// rowsAtOnce is how many rows to ask a member about now. If it has a limit, most of that is left to real questions.
func rowsAtOnce(m *team.Member, missing, answered int) int {
	if m.MaxRows == 0 {
		return missing
	}
	return max(0, min(missing, limitedRows-answered, max(1, m.MaxRows/4)))
}

// predict asks a member about some rows. If its model server is down, a release before 0.5.0 abstains on all. So that is
// no answer from such a member, unless it has answered before.
func predict(ctx context.Context, v *team.View, q questionSet, m *team.Member, given []ml.Row, some []int, hasAnswered bool) ([]ml.Prediction, bool) {
	asked := pick(given, some)
	if q.heldOut != nil && m.Copy == nil {
		ctx, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		all, err := q.heldOut(ctx, m)
		return pick(all, some), err == nil
	}
	predictions, err := m.InExam().Predict(ctx, asked, max(patience, v.Patience(len(some))))
	mayBeDown := m.Copy == nil && m.Format < 5 && !hasAnswered
	hasVote := slices.ContainsFunc(predictions, func(p ml.Prediction) bool { return p.Abstain == "" })
	return predictions, err == nil && (hasVote || !mayBeDown)
}

// pick returns the values at some places. nil stays nil.
func pick[T any](values []T, places []int) (picked []T) {
	for i := 0; i < len(places) && values != nil; i++ {
		picked = append(picked, values[places[i]])
	}
	return picked
}
