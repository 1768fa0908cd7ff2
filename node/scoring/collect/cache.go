package collect

import (
	"cmp"
	"context"
	"encoding/json"
	"hash/crc32"
	"hash/fnv"
	"maps"
	"slices"
	"sync"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
	"caucus/node/input"
	"caucus/node/team"
	"caucus/node/vote"
)

const (
	cacheFile      = "votes.gob" // file name in the state directory
	maxLimitedRows = 50          // a rate-limited member is asked about at most this many rows of one Query set
)

// Query is a set of rows to ask the voters about.
type Query struct {
	input.Rows
	Name        string                            // identifies the set in the cache file
	Keys        []uint64                          // hash of each row
	VoteSources func(*team.Member) []*team.Member // whom to ask for a voter, best first: its node, or a local copy of its model
	IsPrivate   bool                              // a mere reconnection, as after this node's restart, causes no recheck
	HidesOrder  bool                              // send the rows in the order of Keys, since theirs may follow the target

	// HeldOut, if set, fetches the out-of-fold predictions of a member that has this node's table, so the rows are not sent.
	// Any other answerer, such as the local copy of a model trained on another table, predicts the rows as usual.
	HeldOut func(context.Context, *team.Member) ([]ml.Prediction, error)
}

// isHeldOutBy reports whether m's votes on q are out-of-fold predictions.
func (q Query) isHeldOutBy(m *team.Member) bool { return q.HeldOut != nil && m.HasOurFolds() }

// A source is the cache key: who predicted (a member, or the local copy of its model), and on which set of rows.
type source struct {
	ID   identity.ID
	Set  string
	Copy bool
}

// A record has one model's cached predictions. Model must not include anything derived from the team's secret token:
// removing a member changes the token, and the predictions are still valid then.
type record struct {
	Model   uint64                   // hash of the model's card and this node's columns; a change invalidates Votes
	Version uint32                   // Member.Version, or the checksum of a copied model's file; if it changes, ask again
	Votes   map[uint64]ml.Prediction // keyed by the hash of the row
	IsStale bool                     // the model has changed, so Votes serve only until it has answered again
}

// A Cache remembers predictions, so that each model is asked about each row only once, unless a recheck shows that the
// model has changed. An offline teammate's predictions
// stay in use if a local copy of its model stands in for it. The zero value is an empty cache. It is not safe for
// concurrent use.
type Cache struct {
	Limits Limits
	runs   uint64 // number of evaluation runs

	due map[identity.ID]Cause // the members to recheck in this run

	mu         sync.Mutex // guards the fields below among the goroutines of Ask
	records    map[source]record
	refreshes  map[source]refreshes
	unsaved    bool
	failures   int  // consecutive evaluation runs in which a request failed
	failed     bool // a request has failed
	unfinished bool // a rate-limited member has rows left to answer
}

// Load fills the cache from the state directory. A missing or damaged file leaves it empty.
func (c *Cache) Load(folder *state.Folder) {
	if !Load(folder, cacheFile, &c.records) {
		c.records = nil
	}
}

// Save forgets the members that have left the team, and persists the predictions that came from other nodes.
func (c *Cache) Save(folder *state.Folder, isKnown func(identity.ID) bool) error {
	self, before := folder.Key().ID(), len(c.records)
	maps.DeleteFunc(c.records, func(from source, _ record) bool { return from.ID != self && !isKnown(from.ID) })
	if !c.unsaved && len(c.records) == before {
		return nil
	}
	c.unsaved = false
	remote := maps.Clone(c.records)
	maps.DeleteFunc(remote, func(from source, r record) bool { return from.Copy || from.ID == self || len(r.Votes) == 0 })
	return Save(folder, cacheFile, remote)
}

// Failed reports whether a request has failed since the last call of RetryAfter.
func (c *Cache) Failed() bool { return c.failed }

// RetryAfter returns how long to wait before asking for the missing votes, or 0 if none are missing. Call it once after
// each evaluation run. After failures, the delay starts at backoff and doubles each time.
func (c *Cache) RetryAfter(backoff time.Duration) (wait time.Duration) {
	if c.unfinished {
		wait = time.Minute
	}
	if c.failed {
		wait = backoff << min(c.failures, 10)
		c.failures++
	} else {
		c.failures = 0
	}
	c.failed, c.unfinished = false, false
	c.due = nil
	c.runs++
	return wait
}

// Ask returns the votes on q, by row and voter. It does not verify a vote's Origin: whether the voter was trained on the
// row.
func (c *Cache) Ask(ctx context.Context, v *team.View, q Query) [][]vote.Ballot {
	if c.records == nil {
		c.records = map[source]record{}
	}
	if c.refreshes == nil {
		c.refreshes = map[source]refreshes{}
	}
	votes := NoVotes(v, q.Len())
	var asking sync.WaitGroup
	for j, voter := range v.Voters {
		if !voter.CanVote() || q.Len() == 0 {
			continue
		}
		asking.Go(func() {
			rows, done := v.Similarity().RowsFor(j, q.Rows), make([]bool, q.Len())
			for _, m := range q.VoteSources(voter) {
				known := c.predictions(ctx, v, q, m, rows, done)
				for k, key := range q.Keys {
					if p, ok := known[key]; ok && !done[k] {
						if ballots, err := m.Ballots(rows[k:k+1], []ml.Prediction{p}); err == nil {
							votes[k][j], done[k] = ballots[0], true
						}
					}
				}
			}
		})
	}
	asking.Wait()
	c.prune(v, q)
	return votes
}

// prune forgets the votes on rows that are not in q, such as labelled rows that were deleted. It keeps the votes of offline
// members, who cannot be asked again if a row comes back: after a restart, q lacks teammates' labelled rows for a moment.
func (c *Cache) prune(v *team.View, q Query) {
	asked := rowmatch.Count(q.Keys)
	for from, r := range c.records {
		if m := v.Member(from.ID); !from.Copy && (m == nil || !m.Online) {
			continue
		}
		if before := len(r.Votes); from.Set == q.Name {
			maps.DeleteFunc(r.Votes, func(key uint64, _ ml.Prediction) bool { return asked[key] == 0 })
			c.unsaved = c.unsaved || len(r.Votes) < before
		}
	}
}

// predictions returns m's predictions by row hash. It first asks m about the uncached rows, skipping row k if done[k] is
// set. If m is offline or answers nothing, it returns m's earlier predictions.
func (c *Cache) predictions(ctx context.Context, v *team.View, q Query, m *team.Member, rows []ml.Row, done []bool) map[uint64]ml.Prediction {
	from := source{m.ID, q.Name, m.LentInUse != nil}
	now := record{Model: Hash(m.Card.Card, v.Self.Names.List), Version: m.Version, Votes: map[uint64]ml.Prediction{}}
	if from.Copy {
		now.Version = crc32.ChecksumIEEE(m.LentInUse.File)
		now.Model = Hash(now.Model, q.isHeldOutBy(m)) // its predictions on training rows must not pass for out-of-fold ones
	} else if m.BlankPersons != "" { // its votes differ once it gets that column
		now.Version = ^now.Version
	}
	c.mu.Lock()
	old := c.records[from]
	c.mu.Unlock()
	if m.TakesOriginals() { // stored votes under the plain hash were cast without the original cells
		if old.Model == now.Model && !m.CanVote() {
			return old.Votes
		}
		now.Model++
	}
	switch {
	case old.Model != now.Model:
		old.Votes = nil
	case old.Version != now.Version || old.IsStale:
	case c.hasChanged(ctx, v, q, m, rows, old.Votes):
		c.markStale(from)
	default:
		now.Votes = old.Votes
	}
	var missing []int
	for k, key := range q.Keys {
		if _, ok := now.Votes[key]; !ok && !done[k] {
			missing = append(missing, k)
		}
	}
	asked := missing[len(missing)-quota(m, len(missing), len(now.Votes)):] // under a rate limit, prefer the newest rows
	if len(asked) == 0 || !m.CanVote() {
		return old.Votes
	}
	if q.HidesOrder {
		slices.SortFunc(asked, func(a, b int) int { return cmp.Compare(q.Keys[a], q.Keys[b]) })
	}
	predictions := c.fetch(ctx, v, q, m, rows, asked)
	c.mu.Lock()
	defer c.mu.Unlock()
	isPartial := len(predictions) < len(asked)
	c.failed = c.failed || isPartial
	if len(predictions) == 0 {
		return old.Votes
	}
	for i, p := range predictions {
		if p.IsBusy {
			c.failed = true
			continue
		}
		now.Votes[q.Keys[asked[i]]] = p
		if isPartial { // a slow model is making progress, so do not back off
			c.failures = 0
		}
	}
	c.records[from], c.unsaved = now, c.unsaved || !from.Copy && m.ID != v.Self.ID
	c.unfinished = c.unfinished || quota(m, len(missing)-len(asked), len(now.Votes)) > 0
	return now.Votes
}

func (c *Cache) markStale(from source) {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := c.records[from]
	r.IsStale = true
	c.records[from] = r
}

// Hash returns a hash of the JSON encoding of values, for use as a cache key.
func Hash(values ...any) uint64 {
	h := fnv.New64a()
	_ = json.NewEncoder(h).Encode(values) // cannot fail: cards and rows are also sent as JSON
	return h.Sum64()
}

// quota returns how many missing rows to send to m now. It leaves most of a member's rate limit for users' requests.
func quota(m *team.Member, missing, answered int) int {
	if m.MaxRows == 0 {
		return missing
	}
	return max(0, min(missing, maxLimitedRows-answered, max(1, m.MaxRows/4)))
}

// fetch returns m's predictions for the rows at the given indexes. After a failure, it has only the first ones, or none.
func (c *Cache) fetch(ctx context.Context, v *team.View, q Query, m *team.Member, rows []ml.Row, indexes []int) []ml.Prediction {
	if q.isHeldOutBy(m) {
		ctx, cancel := m.WithTimeout(ctx, c.Limits.Timeout)
		defer cancel()
		all, err := q.HeldOut(ctx, m)
		if err != nil {
			return nil
		}
		return table.Pick(all, indexes)
	}
	predictions, _ := Ask(ctx, v, m, table.Pick(rows, indexes), c.Limits) // their number shows a failure
	return predictions
}
