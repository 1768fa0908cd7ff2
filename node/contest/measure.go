package contest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"caucus"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/api"
	"caucus/node/rows"
	"caucus/node/team"
	"caucus/node/weigh/vote"
)

const (
	mostResults = 1000             // so that new keys cannot fill the disk
	askedCells  = 50_000           // in one question
	patience    = 30 * time.Second // for one question, unless the member asks for more
	retry       = 5 * time.Second
)

// A result is how good the last model of a member is. Results stay in a file, one for each test.
type result struct {
	Name        string  `json:"name"`
	Model       string  `json:"model"`
	Figure      float64 `json:"figure"`           // as in api.Entry
	Reason      string  `json:"reason,omitempty"` // why it has none
	Tries       int     `json:"tries"`
	Answers     uint64  `json:"answers"` // a hash of them: a model that answers the same is no new try
	MembersOnly bool    `json:"members_only,omitempty"`
}

// A model is what has answered for a member. With another one, the member is asked again.
type model struct {
	version   uint32
	copy      *team.Copy
	otherTask string
}

// A reply is what a model has said about the rows of the test.
type reply struct {
	model
	predictions []ml.Prediction // nil if it was not asked
}

// A keeper asks each member about a test when it comes, or has a new model. No member waits for another one.
type keeper struct {
	team *team.Team
	test *Test
	file string // with the results, in the state folder
	here bool

	mu      sync.Mutex
	results map[identity.ID]result
	replies map[identity.ID]reply
	busy    map[identity.ID]bool
}

func startKeeper(t *team.Team, test *Test, dir string, here bool) *keeper {
	k := &keeper{team: t, test: test, here: here, results: map[identity.ID]result{}, replies: map[identity.ID]reply{}, busy: map[identity.ID]bool{}}
	k.file = filepath.Join(Dir, test.boardFile())
	_ = os.MkdirAll(dir, 0o700)                   // else writing the results says why
	text, _ := os.ReadFile(t.Folder.Path(k.file)) // the first time there is none
	_ = json.Unmarshal(text, &k.results)
	t.Watch(func(_ context.Context, v *team.View) {
		k.mu.Lock()
		defer k.mu.Unlock()
		maps.DeleteFunc(k.replies, func(id identity.ID, _ reply) bool { return v.Member(id) == nil })
		for _, m := range v.Members {
			if k.isDue(v, m) && !k.busy[m.ID] {
				k.busy[m.ID] = true
				t.Go(func(ctx context.Context) { k.measure(ctx, v, m) })
			}
		}
	})
	return k
}

// answerer returns what gets the rows for a member, or why nothing does. The member itself comes before its copy, which
// does not know what it has learnt from.
func (k *keeper) answerer(v *team.View, m *team.Member) (_ *team.Member, whyNot string) {
	switch {
	case m.OtherTask != "":
		return m, otherTask(v.Self, m)
	case m.MaxRows > 0:
		return m, "it answers too few rows in a minute"
	case k.here || v.IsShutOut(m):
		return v.AtHome(m)
	case m.Online:
		return m.By(nil), ""
	}
	return m, ""
}

// otherTask says why a member does not take part, in words that hold on each node.
func otherTask(self, m *team.Member) string {
	switch hasFlowers := m.IsIris() && !self.IsIris(); {
	case hasFlowers && self.HandsOut != "" && caucus.CompareVersions(m.Program, "0.6.0") < 0:
		return "it must update Caucus to get the table, or bring it as a file"
	case hasFlowers && self.HandsOut != "":
		return "it has only the Iris flowers, and must start again to take the table"
	case hasFlowers:
		return "it knows only the Iris flowers"
	case m.Target != "" && self.Target != "" && ml.ColumnKey(m.Target) != ml.ColumnKey(self.Target):
		return fmt.Sprintf("it predicts %.60s, and not %s", m.Target, self.Target)
	}
	return fmt.Sprintf("its table does not fit that of %s. Its own node says why", self.Name)
}

func modelOf(m *team.Member) model { return model{m.Version, m.Copy, m.OtherTask} }

// isDue reports whether a member can be measured, and was not as it is now.
func (k *keeper) isDue(v *team.View, m *team.Member) bool {
	if m.Awaited || !m.CanVote() {
		return false
	}
	by, _ := k.answerer(v, m)
	last, ok := k.replies[m.ID]
	return !ok || last.model != modelOf(by)
}

// measure asks a member. If that fails, it is due again after a moment.
func (k *keeper) measure(ctx context.Context, v *team.View, m *team.Member) {
	by, whyNot := k.answerer(v, m)
	now, r := reply{model: modelOf(by)}, result{Reason: whyNot}
	var err error
	if whyNot == "" {
		now.predictions, r, err = k.ask(ctx, v, by)
	}
	if err != nil {
		r.Reason = "it has not answered yet"
		time.AfterFunc(retry, func() { k.forgetReply(m.ID) })
	}
	k.mu.Lock()
	k.replies[m.ID] = now
	delete(k.busy, m.ID)
	k.keep(m, r, err != nil || by.Copy != nil && !k.here)
	k.mu.Unlock()
	k.team.Update(func(f *team.Facts) {
		if now.predictions != nil {
			f.Labelled++ // so that the exam takes the new votes
		}
	})
}

func (k *keeper) forgetReply(id identity.ID) {
	k.mu.Lock()
	delete(k.replies, id)
	k.mu.Unlock()
	k.team.Changed()
}

// keep puts a result on the board. A stand-in, such as that of a copy, replaces nothing that the member has said itself.
func (k *keeper) keep(m *team.Member, r result, isStandIn bool) {
	old, isKnown := k.results[m.ID]
	if isStandIn && old.Tries > 0 || !isKnown && len(k.results) >= mostResults || !k.team.Cluster.Knows(m.ID) && m.ID != k.team.Now().Self.ID {
		return
	}
	r.Name, r.Model, r.MembersOnly, r.Tries = nameOf(m), m.Kind, m.MembersOnly, old.Tries
	if r.Answers = cmp.Or(r.Answers, old.Answers); r.Answers != old.Answers {
		r.Tries++
	}
	k.results[m.ID] = r
	k.save()
}

// nameOf returns the name of a member without what tells it from another one in the view.
func nameOf(m *team.Member) string {
	return strings.TrimSuffix(m.Name, " ("+m.ID.Short()+")")
}

func (k *keeper) save() {
	text, _ := json.Marshal(k.results) // its figures are finite
	if err := k.team.Folder.Keep(k.file, text); err != nil {
		k.team.Log.Warn("cannot write down the board", "error", err)
	}
}

// ask has a member answer the test.
func (k *keeper) ask(ctx context.Context, v *team.View, m *team.Member) (predictions []ml.Prediction, r result, err error) {
	given := k.test.asked.For(m.Card.Card, m.Names)
	for part := range slices.Chunk(given, 1+askedCells/max(1, len(m.Columns))) {
		more, err := m.InExam().Predict(team.WithAbout(ctx, api.SentTestRows), part, max(patience, v.Patience(len(part))))
		if err != nil {
			return nil, r, err
		}
		predictions = append(predictions, more...)
	}
	votes, err := m.Ballots(given, predictions)
	if err != nil {
		return nil, r, err
	}
	r = score(v, m, votes, k.test.answers)
	for i, p := range predictions { // also the probabilities, since the trust follows them
		r.Answers += table.Hash(k.test.ids[i], fmt.Sprintf("%d %.6g %.4f", p.Label, p.Number, p.Probabilities))
	}
	return predictions, r, nil
}

// score returns the accuracy of some votes, or their mean absolute error. All members are measured on all rows, so that
// nobody gains by leaving out the hard ones: a missing label is wrong, and a missing number is the median of the keeper.
func score(v *team.View, m *team.Member, votes []vote.Ballot, answers []string) result {
	r, voted, learnt := result{}, 0, 0
	for i, b := range votes {
		if b.Abstain == "" {
			voted++
		}
		if b.Origin.IsLearnt() && (b.Origin != vote.HeldOut || m.Folds == team.FoldsReported) {
			learnt++
		}
		if number := v.Self.Number; number != nil {
			if b.Abstain != "" {
				b.Number = number.Typical
			}
			right, _ := ml.ReadNumber(answers[i])
			r.Figure += math.Abs(b.Number - right)
		} else if b.Abstain == "" && b.Label == v.LabelOf(answers[i]) {
			r.Figure++
		}
	}
	switch r.Figure /= float64(len(votes)); {
	case voted == 0 || math.IsInf(r.Figure, 0):
		r.Figure, r.Reason = 0, "it has no answer to any row"
	case 20*learnt > len(votes):
		r.Figure, r.Reason = 0, "it has learnt from rows of the test"
	}
	return r
}

// Evidence returns the test for an exam: its rows, their answers, and the vote of each voter on each row. Without a
// test, there are no rows.
func (c *Contest) Evidence(v *team.View) (asked rows.Rows, answers []string, votes [][]vote.Ballot) {
	k := c.keeper
	if k == nil {
		return asked, nil, nil
	}
	for range k.test.answers {
		votes = append(votes, slices.Repeat([]vote.Ballot{{Abstain: "it has not answered"}}, len(v.Voters)))
	}
	for j, m := range v.Voters {
		k.mu.Lock()
		r, isStale := k.replies[m.ID], m.Awaited || !m.CanVote() || k.isDue(v, m)
		k.mu.Unlock()
		if isStale || r.predictions == nil {
			continue
		}
		ballots, _ := m.Ballots(k.test.asked.For(m.Card.Card, m.Names), r.predictions) // they were scored, so they fit
		for i, b := range ballots {
			votes[i][j] = b
		}
	}
	return k.test.asked, k.test.answers, votes
}

// IsReady reports whether each member of a view has been asked about the own test.
func (c *Contest) IsReady(v *team.View) bool {
	if c.keeper == nil {
		return true
	}
	c.keeper.mu.Lock()
	defer c.keeper.mu.Unlock()
	return !slices.ContainsFunc(v.Members, func(m *team.Member) bool { return m.Awaited || c.keeper.isDue(v, m) })
}
