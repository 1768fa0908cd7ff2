package hiddentest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"caucus"
	"caucus/cluster/identity"
	"caucus/cluster/reach"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/addon/evaluate/collect"
	"caucus/node/api"
	"caucus/node/question"
	"caucus/node/team"
	"caucus/node/vote"
)

const retryDelay = 5 * time.Second // before a member that failed to answer is asked again

// A model is what has answered for a member. With another one, the member is asked again.
type model struct {
	version   uint32
	copy      *team.Copy
	otherTask string
}

// votes are what a model has said about the rows of the test. Those of a lender stay in a file, since its copy votes
// with the trust that they have earned.
type votes struct {
	Predictions []ml.Prediction // nil if it was not asked
	IsTooGood   bool            // then they earn none
	Key         uint64          // see keyOf
}

// A reply has the votes of one model.
type reply struct {
	model
	votes
}

// A keeper asks each member about a test when it comes, or has a new model. No member waits for another one.
type keeper struct {
	team *team.Team
	test *Test
	file string // with the results, in the state folder
	here bool

	mu      sync.Mutex
	isOpen  bool
	results results
	teams   [2]teamID // the one of now, and the one before it
	replies map[identity.ID]reply
	busy    map[identity.ID]bool
}

func newKeeper(t *team.Team, test *Test, dir string, here bool) *keeper {
	k := &keeper{team: t, test: test, file: filepath.Join(Dir, test.board), here: here, replies: map[identity.ID]reply{}, busy: map[identity.ID]bool{}}
	_ = os.MkdirAll(dir, 0o700) // else writing the results says why
	var err error
	if k.results, err = readResults(t.Folder.Path(k.file)); err != nil {
		aside := t.Folder.Path(k.file + ".damaged")
		_ = os.Rename(t.Folder.Path(k.file), aside) // else writing the results says why
		t.Log.Warn("the board is damaged, so it begins empty. The old one is kept", "file", aside, "error", err)
	}
	for id, r := range k.results {
		r.Team = cmp.Or(r.Team, k.teamNow())
		k.results[id] = k.markAgain(id, r)
	}
	return k
}

// open writes the marks as newKeeper has made them. Before it, nothing is written.
func (k *keeper) open() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.isOpen = true
	k.save()
}

// look begins to measure the members of a view that are due.
func (k *keeper) look(_ context.Context, v *team.View) {
	k.mu.Lock()
	defer k.mu.Unlock()
	maps.DeleteFunc(k.replies, func(id identity.ID, _ reply) bool { return v.Member(id) == nil })
	for _, m := range v.Members {
		if k.isDue(v, m) && !k.busy[m.ID] {
			k.busy[m.ID] = true
			k.team.Go(func(ctx context.Context) { k.measure(ctx, v, m) })
		}
	}
	k.followTeam(false)
}

// answerer returns what gets the rows for a member, or why nothing does. A copy gets them only if they must stay here:
// it does not know what it has learnt from.
func (k *keeper) answerer(v *team.View, m *team.Member) (_ *team.Member, whyNot string) {
	switch {
	case m.OtherTask != "":
		return m, otherTask(v.Self, m)
	case m.MaxRows > 0:
		return m, "it answers too few rows in a minute"
	}
	answerers, whyNot := collect.Answerers(v, m, k.here)
	if whyNot != "" {
		return m, whyNot
	}
	return answerers[0], ""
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
		return fmt.Sprintf("it predicts %s, and not %s", reach.Printable(m.Target, 60), self.Target)
	}
	if m.Labels != nil && self.Labels != nil {
		return fmt.Sprintf("its labels or columns are not those of the test, whose labels are %s", question.ListNames(self.Labels))
	}
	return fmt.Sprintf(`its table does not fit that of %s: "caucus compare" shows where`, self.Name)
}

func modelOf(m *team.Member) model { return model{m.Version, m.Copy, m.OtherTask} }

// isDue reports whether a member can be measured, and was not as it is now.
func (k *keeper) isDue(v *team.View, m *team.Member) bool {
	if m.Awaited || !m.CanVote() || !m.Online && !k.here {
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
	var said paper
	var err error
	if whyNot == "" {
		now.Predictions, said, r, err = k.ask(ctx, v, by)
	}
	if same := k.team.Refresh().Member(m.ID); err != nil || same == nil || same.Version != m.Version { // another model may have answered
		now.Predictions, r = nil, result{Reason: "it has not answered yet"}
		time.AfterFunc(retryDelay, func() { k.forgetReply(m.ID) })
	}
	now.IsTooGood, now.Key = r.IsTooGood, k.keyOf(m)
	if !m.Lends {
		_ = k.team.Folder.Remove(votesFile(m.ID)) // mostly there is none
	} else if now.Predictions != nil && by.Copy == nil && m.ID != v.Self.ID {
		k.saveVotes(votesFile(m.ID), now.votes)
	}
	k.mu.Lock()
	k.replies[m.ID] = now
	delete(k.busy, m.ID)
	k.keep(m, r, said, now.Predictions != nil)
	k.mu.Unlock()
	k.team.Update(func(f *team.Facts) {
		if now.Predictions != nil {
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

// ask has a member answer the test.
func (k *keeper) ask(ctx context.Context, v *team.View, m *team.Member) (predictions []ml.Prediction, said paper, r result, err error) {
	given := k.test.asked.For(m.Card.Card, m.Names)
	limits := collect.Limits{Timeout: 30 * time.Second, BatchCells: 50_000}
	if predictions, err = collect.Ask(team.WithAbout(ctx, api.SentTestRows), v, m, given, limits); err != nil {
		return nil, said, r, err
	}
	ballots, err := m.Ballots(given, predictions)
	if err != nil {
		return nil, said, r, err
	}
	said = k.test.paperOf(v, ballots)
	r = k.test.score(v, m, ballots, said)
	r.Columns = slices.DeleteFunc(ml.Names(m.Columns), func(name string) bool { return m.IsPictures() || !k.test.asked.Has(name) })
	r.ByCopy = m.Copy != nil
	for i, p := range predictions { // also the probabilities, since the trust follows them
		r.Answers += table.Hash(k.test.ids[i], fmt.Sprintf("%d %.6g %.4f", p.Label, p.Number, p.Probabilities))
	}
	said.Answers = r.Answers
	return predictions, said, r, nil
}

// keyOf tells votes from those on other rows, and from those of another model.
func (k *keeper) keyOf(m *team.Member) uint64 { return hashCard(k.test.order, m) }

func hashCard(start uint64, m *team.Member) uint64 {
	card, _ := json.Marshal(m.Card.Card) // it has come as JSON
	return table.Hash(start, string(card))
}

func votesFile(id identity.ID) string { return filepath.Join(Dir, "votes-"+string(id)+".gob") }

func (k *keeper) saveVotes(file string, votes any) {
	if err := collect.Save(k.team.Folder, file, votes); err != nil {
		k.team.Log.Warn("cannot write down the votes on the test", "error", err)
	}
}

// votesOf returns the votes of the model that answers for a member now. They are empty while there are none.
func (k *keeper) votesOf(v *team.View, m *team.Member) (kept votes) {
	k.mu.Lock()
	r, wasAsked := k.replies[m.ID]
	isStale := m.Awaited || !m.CanVote() || k.isDue(v, m)
	k.mu.Unlock()
	if isStale {
		return votes{}
	} else if wasAsked {
		return r.votes
	}
	if !collect.Load(k.team.Folder, votesFile(m.ID), &kept) || kept.Key != k.keyOf(m) {
		return votes{}
	}
	return kept
}

// Evidence returns the test for an exam: its rows, their answers, and the vote of each voter on each row. Without a
// test, there are no rows.
func (c *Contest) Evidence(v *team.View) (asked question.Rows, answers []string, all [][]vote.Ballot) {
	k := c.keeper
	if k == nil {
		return asked, nil, nil
	}
	all = collect.NoVotes(v, len(k.test.answers))
	for j, m := range v.Voters {
		its := k.votesOf(v, m)
		if len(its.Predictions) != len(all) {
			continue
		}
		ballots, _ := m.Ballots(k.test.asked.For(m.Card.Card, m.Names), its.Predictions) // they were scored, so they fit
		for i, b := range ballots {
			if its.IsTooGood && j > 0 {
				b.Origin = vote.TooGood
			}
			all[i][j] = b
		}
	}
	return k.test.asked, k.test.answers, all
}

// TestUnits returns the same number for rows of the test that belong together, or nil.
func (c *Contest) TestUnits() []int32 {
	if c.keeper == nil {
		return nil
	}
	return c.keeper.test.units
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
