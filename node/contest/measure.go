package contest

import (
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
	"caucus/cluster/reach"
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
	Name        string   `json:"name"`
	Model       string   `json:"model"`
	Figure      float64  `json:"figure"`           // as in api.Entry
	Reason      string   `json:"reason,omitempty"` // why it has none
	Tries       int      `json:"tries"`
	Answers     uint64   `json:"answers"`           // a hash of them: a model that answers the same is no new try
	Columns     []string `json:"columns,omitempty"` // of the test, that its model has got
	MembersOnly bool     `json:"members_only,omitempty"`
	IsEarlier   bool     `json:"earlier,omitempty"` // it is of a team that the keeper has left, so only the keeper sees it

	// What to know about the figure.
	IsTooGood bool   `json:"too_good,omitempty"`
	ByCopy    bool   `json:"by_copy,omitempty"`
	NotNow    string `json:"not_now,omitempty"` // why the model of now has no figure
}

// A model is what has answered for a member. With another one, the member is asked again.
type model struct {
	version   uint32
	copy      *team.Copy
	otherTask string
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
	results map[identity.ID]result
	replies map[identity.ID]reply
	busy    map[identity.ID]bool
}

func newKeeper(t *team.Team, test *Test, dir string, here bool) *keeper {
	k := &keeper{team: t, test: test, here: here, results: map[identity.ID]result{}, replies: map[identity.ID]reply{}, busy: map[identity.ID]bool{}}
	k.file = filepath.Join(Dir, test.boardFile())
	_ = os.MkdirAll(dir, 0o700)                   // else writing the results says why
	text, _ := os.ReadFile(t.Folder.Path(k.file)) // the first time there is none
	if err := json.Unmarshal(text, &k.results); err != nil && text != nil {
		aside := t.Folder.Path(k.file + ".damaged")
		_ = os.Rename(t.Folder.Path(k.file), aside) // else writing the results says why
		t.Log.Warn("the board is damaged, so it begins empty. The old one is kept", "file", aside, "error", err)
	}
	return k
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
	if slices.ContainsFunc(slices.Collect(maps.Keys(k.results)), k.team.Cluster.Knows) {
		return
	}
	for id, r := range k.results { // none of them is in the team any more
		if id != v.Self.ID && !r.IsEarlier {
			r.IsEarlier = true
			k.results[id] = r
			k.save()
		}
	}
}

// answerer returns what gets the rows for a member, or why nothing does. A copy gets them only if they must stay here:
// it does not know what it has learnt from.
func (k *keeper) answerer(v *team.View, m *team.Member) (_ *team.Member, whyNot string) {
	switch {
	case m.OtherTask != "":
		return m, otherTask(v.Self, m)
	case m.MaxRows > 0:
		return m, "it answers too few rows in a minute"
	case k.here:
		return v.AtHome(m)
	}
	return m.By(nil), ""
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
		return fmt.Sprintf("its labels or columns are not those of the test, whose labels are %s", rows.ListNames(self.Labels))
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
	var err error
	if whyNot == "" {
		now.Predictions, r, err = k.ask(ctx, v, by)
	}
	if same := k.team.Refresh().Member(m.ID); err != nil || same == nil || same.Version != m.Version { // another model may have answered
		now.Predictions, r = nil, result{Reason: "it has not answered yet"}
		time.AfterFunc(retry, func() { k.forgetReply(m.ID) })
	}
	now.IsTooGood, now.Key = r.IsTooGood, k.keyOf(m)
	if !m.Lends {
		_ = k.team.Folder.Remove(votesFile(m.ID)) // mostly there is none
	} else if now.Predictions != nil && by.Copy == nil && m.ID != v.Self.ID {
		k.writeVotes(m.ID, now.votes)
	}
	k.mu.Lock()
	k.replies[m.ID] = now
	delete(k.busy, m.ID)
	k.keep(m, r, now.Predictions != nil)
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

// keep puts a result on the board. A member that has not answered itself keeps the figure of its last model.
func (k *keeper) keep(m *team.Member, r result, hasAnswered bool) {
	old, isKnown := k.results[m.ID]
	if !isKnown && len(k.results) >= mostResults || !k.team.Cluster.Knows(m.ID) && m.ID != k.team.Now().Self.ID {
		return
	}
	r.Model, r.Tries = m.Kind, old.Tries
	switch {
	case old.Tries > 0 && (!hasAnswered || r.ByCopy && !old.ByCopy):
		old.NotNow = r.Reason
		r = old
	case hasAnswered && r.Answers != old.Answers && k.test.lacks(old.Columns) == "": // else the keeper has changed them
		r.Tries++
	}
	r.Name, r.MembersOnly, r.IsEarlier = nameOf(m), m.MembersOnly, false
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
	ballots, err := m.Ballots(given, predictions)
	if err != nil {
		return nil, r, err
	}
	r = score(v, m, ballots, k.test.answers)
	r.Columns = slices.DeleteFunc(ml.Names(m.Columns), func(name string) bool { return m.IsPictures() || !k.test.asked.Has(name) })
	r.ByCopy = m.Copy != nil
	for i, p := range predictions { // also the probabilities, since the trust follows them
		r.Answers += table.Hash(k.test.ids[i], fmt.Sprintf("%d %.6g %.4f", p.Label, p.Number, p.Probabilities))
	}
	return predictions, r, nil
}

// score returns the accuracy of some votes, or their mean absolute error. All members are measured on all rows, so that
// nobody gains by leaving out the hard ones: a missing label is wrong, and a missing number is the median of the keeper.
func score(v *team.View, m *team.Member, ballots []vote.Ballot, answers []string) result {
	r, voted, learnt := result{}, 0, 0
	for i, b := range ballots {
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
	mostLearnt := len(ballots) / 20
	if m.Format < 6 { // it also takes a row for learnt that is equal to one of its own by chance
		mostLearnt = len(ballots) / 2
	}
	switch r.Figure /= float64(len(ballots)); {
	case voted == 0 || math.IsInf(r.Figure, 0):
		r.Figure, r.Reason = 0, "it has no answer to any row"
	case learnt > mostLearnt:
		r.Figure, r.Reason = 0, "it has learnt from rows of the test"
	case v.Self.HandsOut != "" || m.Copy != nil: // else it looks rows up, and its own ones may just be harder
		r.IsTooGood = isTooGood(m, r.Figure, len(ballots))
	}
	return r
}

// isTooGood reports whether a model has less than half of the error that is on its card, and by more than chance. It may
// have learnt the rows of the test in a form that it does not recognise.
func isTooGood(m *team.Member, figure float64, rows int) bool {
	const surely = 3 // standard errors
	loss, usual, variance := 1-figure, 1-m.Accuracy, m.Accuracy*(1-m.Accuracy)
	if m.Number != nil {
		loss, usual, variance = figure, m.Number.Error, m.Number.Error*m.Number.Error
	}
	noise := math.Sqrt(variance/float64(rows) + variance/float64(m.Rows))
	return variance > 0 && loss < usual/2 && usual-loss > surely*noise
}
