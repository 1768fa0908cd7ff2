package hiddentest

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
	"strconv"
	"strings"
	"sync"
	"time"

	"caucus"
	"caucus/cluster/identity"
	"caucus/cluster/reach"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/api"
	"caucus/node/question"
	"caucus/node/team"
	"caucus/node/vote"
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
	Team        teamID   `json:"team,omitzero"`     // in which it was measured. Only the keeper sees those of another one
	IsEarlier   bool     `json:"earlier,omitempty"` // 0.6.0 has found that it is of another team
	IsRemoved   bool     `json:"removed,omitempty"` // it is on no board, and only in the list of marks

	// What was measured, since 0.7.0.
	Version uint64 `json:"version,omitempty"` // of the test
	Order   uint64 `json:"order,omitempty"`   // of its questions
	Card    uint64 `json:"card,omitempty"`    // a hash of the model's card

	// What to know about the figure.
	IsTooGood       bool   `json:"too_good,omitempty"`
	ByCopy          bool   `json:"by_copy,omitempty"`
	IsOutdated      bool   `json:"outdated,omitempty"`      // the test has changed, and the votes cannot be marked again
	HadOtherAnswers bool   `json:"other_answers,omitempty"` // the votes were marked again after most answers had changed
	NotNow          string `json:"not_now,omitempty"`       // why the model of now has no figure
}

// A teamID stands for a token. The removal of a member gives a team a token with a higher number.
type teamID struct {
	Digest string `json:"digest"`
	Number uint64 `json:"number"`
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

func (k *keeper) teamNow() teamID {
	token, number := k.team.Folder.Token()
	return teamID{token.Digest([]byte("board")), number}
}

// followTeam keeps the marks on the board when the team gets a new token, since a member was removed. It is the same team
// if the keeper has removed them, or still knows one who has a mark.
func (k *keeper) followTeam(hasRemoved bool) {
	now := k.teamNow()
	if now != k.teams[0] {
		k.teams = [2]teamID{now, k.teams[0]}
	}
	isSame, hasChanged := map[teamID]bool{k.teams[1]: hasRemoved}, false
	for id, r := range k.results {
		isSame[r.Team] = isSame[r.Team] || r.Team != now && k.team.Cluster.Knows(id)
	}
	for id, r := range k.results {
		if r.Team != now && (id == k.team.Folder.Key().ID() || isSame[r.Team] && r.Team.Number < now.Number) {
			r.Team, hasChanged = now, true
			k.results[id] = r
		}
	}
	if hasChanged {
		k.save()
	}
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

// keep puts a result on the board. A member that has not answered itself keeps the figure of its last model.
func (k *keeper) keep(m *team.Member, r result, said paper, hasAnswered bool) {
	k.followTeam(false) // this member's old mark may be the only sign that it is the same team
	old, isKnown := k.results[m.ID]
	if !isKnown && len(k.results) >= mostResults || !k.team.Cluster.Knows(m.ID) && m.ID != k.team.Now().Self.ID {
		return
	}
	r.Model, r.Tries = m.Kind, old.Tries
	r.Version, r.Order, r.Card = k.test.version, k.test.order, hashCard(0, m)
	if old.Tries > 0 && (!hasAnswered || r.ByCopy && !old.ByCopy) {
		old.NotNow = r.Reason
		r = old
	} else if hasAnswered {
		k.writePaper(m.ID, said)
		if k.isNewTry(old, r) {
			r.Tries++
		}
	}
	r.Name, r.MembersOnly, r.Team, r.IsEarlier, r.IsRemoved = nameOf(m), m.MembersOnly, k.teams[0], false, false
	k.results[m.ID] = r
	k.save()
}

// isNewTry reports whether a member has changed its answers, and not the keeper the questions.
func (k *keeper) isNewTry(old, now result) bool {
	hasOtherQuestions := old.Order != now.Order || old.Version != now.Version
	isSameModel := old.Card == now.Card || old.Card == 0 && old.IsOutdated // 0.6.0 has not written it down
	return old.Tries == 0 || now.Answers != old.Answers && k.test.lacks(old.Columns) == "" && !(hasOtherQuestions && isSameModel)
}

// nameOf returns the name of a member without what tells it from another one in the view.
func nameOf(m *team.Member) string {
	return strings.TrimSuffix(m.Name, " ("+m.ID.Short()+")")
}

func (k *keeper) save() {
	if !k.isOpen {
		return
	}
	text, _ := json.Marshal(k.results) // its figures are finite
	if err := k.team.Folder.Keep(k.file, text); err != nil {
		k.team.Log.Warn("cannot write down the board", "error", err)
	}
}

// ask has a member answer the test.
func (k *keeper) ask(ctx context.Context, v *team.View, m *team.Member) (predictions []ml.Prediction, said paper, r result, err error) {
	given := k.test.asked.For(m.Card.Card, m.Names)
	for part := range slices.Chunk(given, 1+askedCells/max(1, len(m.Columns))) {
		more, err := m.InExam().Predict(team.WithAbout(ctx, api.SentTestRows), part, max(patience, v.Patience(len(part))))
		if err != nil {
			return nil, said, r, err
		}
		predictions = append(predictions, more...)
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

// paperOf writes down the votes of a model. All members are measured on all rows, so that nobody gains by leaving out the
// hard ones: a missing label is wrong, and a missing number is the median of the keeper.
func (t *Test) paperOf(v *team.View, ballots []vote.Ballot) paper {
	p := paper{Said: map[uint64]string{}, Labels: t.labels, Right: map[uint64]string{}}
	for i, id := range distinct(t.ids) {
		p.Right[id] = t.answers[i]
		switch b := ballots[i]; {
		case t.isNumber && b.Abstain != "":
			p.Said[id] = strconv.FormatFloat(v.Self.Number.Typical, 'g', -1, 64)
		case t.isNumber:
			p.Said[id] = strconv.FormatFloat(b.Number, 'g', -1, 64)
		case b.Abstain != "":
			p.Said[id] = ""
		case b.Label == v.LabelOf(t.answers[i]):
			p.Said[id] = t.answers[i]
		default:
			p.Said[id] = v.Labels[b.Label]
		}
	}
	return p
}

// score returns the result of some votes.
func (t *Test) score(v *team.View, m *team.Member, ballots []vote.Ballot, said paper) (r result) {
	voted, learnt := 0, 0
	for _, b := range ballots {
		if b.Abstain == "" {
			voted++
		}
		if b.Origin.IsLearnt() && (b.Origin != vote.HeldOut || m.Folds == team.FoldsReported) {
			learnt++
		}
	}
	mostLearnt := len(ballots) / 20
	if m.Format < 6 { // it also takes a row for learnt that is equal to one of its own by chance
		mostLearnt = len(ballots) / 2
	}
	r.Figure = t.mark(said)
	switch {
	case voted == 0 || math.IsInf(r.Figure, 0):
		r.Figure, r.Reason = 0, "it has no answer to any row"
	case learnt > mostLearnt:
		r.Figure, r.Reason = 0, "it has learnt from rows of the test"
	case t.isGivenAway:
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
