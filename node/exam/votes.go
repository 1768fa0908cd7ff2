package exam

import (
	"context"
	"slices"
	"sync"
	"time"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/rows"
	"caucus/node/team"
	"caucus/node/weigh/vote"
)

const (
	patience    = 10 * time.Second // for the votes of one member, unless it needs more for a question
	retry       = 2 * time.Second  // after a member has not answered; then ever later
	limitedRows = 50               // in all, for a member that answers few rows in a minute
)

// noVote stands where a voter has not answered.
var noVote = vote.Ballot{Abstain: "it has not answered"}

// A questionSet is rows to ask.
type questionSet struct {
	rows.Rows
	name string
	keys []string                          // of each row
	by   func(*team.Member) []*team.Member // who may answer for a voter, the first choice first
}

// A source is one model of a member on one set of questions: a copy, or the version that the member has itself.
type source struct {
	set     string
	id      identity.ID
	copy    ml.Model
	version uint32
}

// A cache has the votes of the last exam, so that each model is asked about each row once.
type cache struct {
	labels, columns []string // of the view: with others, old votes don't fit
	failures        int      // exams in a row in which somebody has not answered

	mu         sync.Mutex
	last, now  map[source]map[string]vote.Ballot // by the key of the row
	failed     bool                              // somebody may answer later
	unfinished bool                              // somebody answers only a few rows at a time
}

// begin begins an exam. Votes that it does not use are forgotten.
func (c *cache) begin(v *team.View) {
	c.last, c.now = c.now, map[source]map[string]vote.Ballot{}
	if !slices.Equal(c.labels, v.Labels) || !slices.Equal(c.columns, v.Self.Names.List) {
		c.last = nil
	}
	c.labels, c.columns = v.Labels, v.Self.Names.List
	c.failed, c.unfinished = false, false
}

// fail notes that somebody has not answered, if that is so.
func (c *cache) fail(failed bool) { c.failed = c.failed || failed }

// end returns when to ask for the votes that are missing, or 0 if none is.
func (c *cache) end() time.Duration {
	c.last = nil
	if c.failed {
		c.failures++
		return retry << min(c.failures-1, 10)
	}
	c.failures = 0
	if c.unfinished {
		return time.Minute
	}
	return 0
}

// ask returns the votes of all voters on each row.
func (c *cache) ask(ctx context.Context, v *team.View, p questionSet) [][]vote.Ballot {
	votes := make([][]vote.Ballot, p.Len())
	for k := range votes {
		votes[k] = slices.Repeat([]vote.Ballot{noVote}, len(v.Voters))
	}
	var asking sync.WaitGroup
	for j, voter := range v.Voters {
		asking.Go(func() {
			for _, m := range p.by(voter) {
				if m.CanVote() && c.askOne(ctx, v, p, m, j, votes) {
					return
				}
			}
		})
	}
	asking.Wait()
	return votes
}

// askOne fills in the votes of the voter in some place, and reports whether it has answered.
func (c *cache) askOne(ctx context.Context, v *team.View, p questionSet, m *team.Member, place int, votes [][]vote.Ballot) bool {
	from := source{set: p.name, id: m.ID, version: m.Version}
	if m.Copy != nil {
		from.copy, from.version = m.Copy.Model, 0
	}
	c.mu.Lock()
	old := c.now[from]
	if old == nil {
		old = c.last[from]
	}
	c.mu.Unlock()
	known, missing := map[string]vote.Ballot{}, []int(nil)
	for k, key := range slices.Backward(p.keys) { // the newest rows first
		if b, ok := old[key]; ok {
			known[key], votes[k][place] = b, b
		} else {
			missing = append(missing, k)
		}
	}
	now := missing[:rowsAtOnce(m, len(missing), len(known))]
	slices.Reverse(now)
	ballots, answered := predict(ctx, v, m, place, p.Rows, now, len(known) > 0)
	for i, b := range ballots {
		known[p.keys[now[i]]], votes[now[i]][place] = b, b
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now[from] = known
	c.failed = c.failed || !answered
	c.unfinished = c.unfinished || rowsAtOnce(m, len(missing)-len(now), len(known)) > 0
	return answered
}

// rowsAtOnce is how many rows to ask a member about now. If it has a limit, most of that is left to real questions.
func rowsAtOnce(m *team.Member, missing, answered int) int {
	if m.MaxRows == 0 {
		return missing
	}
	return max(0, min(missing, limitedRows-answered, max(1, m.MaxRows/4)))
}

// predict asks a voter about some rows. If its model server is down, a release before 0.5.0 abstains on all. So that is
// no answer from such a member, unless it has answered before.
func predict(ctx context.Context, v *team.View, m *team.Member, place int, all rows.Rows, some []int, hasAnswered bool) ([]vote.Ballot, bool) {
	if len(some) == 0 {
		return nil, true
	}
	asked := rows.Rows{Names: all.Names}
	for _, k := range some {
		asked.Values = append(asked.Values, all.Values[k])
	}
	ballots, err := m.InExam().Vote(ctx, v.Knows().For(place, asked), max(patience, v.Patience(len(some))))
	mayBeDown := m.Copy == nil && m.Format < 5 && !hasAnswered
	if err != nil || mayBeDown && len(vote.Cast(ballots)) == 0 {
		return nil, false
	}
	return ballots, true
}
