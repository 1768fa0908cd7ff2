package board

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/reach"
	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/queue"
	"caucus/node/scoring/collect"
	"caucus/node/team"
)

const retryDelay = 5 * time.Second // delay before a member that failed to answer is asked again

// A modelID identifies the model that answered for a member. When it changes, the member is measured again.
type modelID struct {
	version   uint32
	lent      *team.LentModel
	otherTask string
}

// A reply is the outcome of the last attempt to ask a member.
type reply struct {
	modelID
	votes
}

// A Scorekeeper scores each member on the test when it joins or changes its model. Members are asked concurrently.
type Scorekeeper struct {
	team      *team.Team
	test      grader
	store     store
	localOnly bool          // the test's rows must not leave this machine
	isActive  func() bool   // see Config.IsActive
	saved     chan struct{} // tells updateReferences that the results have changed

	mu         sync.Mutex
	isOpen     bool
	results    results
	references references
	teams      teamIDs
	replies    map[identity.ID]reply
	busy       map[identity.ID]bool // the members that are being asked
}

// newScorekeeper loads the results on c.Test, and rescores them in case the test was edited.
func newScorekeeper(t *team.Team, c Config, localOnly bool) *Scorekeeper {
	files := newStore(t, c.Test.Board)
	k := &Scorekeeper{
		team:       t,
		test:       grader{c.Test},
		store:      files,
		localOnly:  localOnly,
		isActive:   c.IsActive,
		saved:      make(chan struct{}, 1),
		results:    files.openResults(),
		references: files.loadReferences(),
		replies:    map[identity.ID]reply{},
		busy:       map[identity.ID]bool{},
	}
	for id, r := range k.results {
		r.Team = cmp.Or(r.Team, teamIDOf(t.Folder))
		k.results[id] = k.test.rescore(r, func() predictionSet { return files.predictionsBehind(id, r) })
	}
	return k
}

// Open starts scoring the members, and saving their results. Until then, nothing is sent or saved.
func (k *Scorekeeper) Open() {
	k.mu.Lock()
	k.isOpen = true
	k.followToken(false)
	k.team.Go(k.updateReferences)
	k.save()
	k.mu.Unlock()
	k.team.Watch(k.measureDue)
}

// measureDue starts a measurement for each member of v that needs one.
func (k *Scorekeeper) measureDue(_ context.Context, v *team.View) {
	k.mu.Lock()
	defer k.mu.Unlock()
	// Forget only members that have left the team. A member that restarts shows its old version for a moment, and without its
	// reply it would be measured again for that version.
	maps.DeleteFunc(k.replies, func(id identity.ID, _ reply) bool {
		return v.Member(id) == nil && !k.team.Cluster.IsKnownMember(id)
	})
	for id, r := range k.results {
		if r.IsMailed && !r.IsRemoved && !k.team.IsKnownMember(id) {
			r.IsRemoved = true
			k.results[id] = r
			k.save()
		}
	}
	for _, m := range v.Members {
		if k.isDue(v, m) && !k.busy[m.ID] {
			k.busy[m.ID] = true
			k.team.Go(func(ctx context.Context) { k.measure(ctx, v, m) })
		}
	}
	k.followToken(false)
}

// answerer chooses who takes the hidden test for m: m's node or, if m came as a file or localOnly is set, the local copy of
// its model. If nobody can, whyNot says why. The copy is not tried when m's node fails. Unlike labelled rows, the test holds
// no data of teammates, so their --members-only setting does not limit who is asked.
func (k *Scorekeeper) answerer(v *team.View, m *team.Member) (_ *team.Member, whyNot string) {
	switch {
	case m.OtherTask != "":
		return m, otherTask(v.Self, m)
	case m.MaxRows > 0:
		return m, "its rate limit allows too few rows per minute"
	}
	answerers, whyNot := collect.VoteSources(v, m, k.localOnly || m.IsMailed())
	if whyNot != "" {
		return m, whyNot
	}
	return answerers[0], ""
}

// otherTask explains why m's model does not fit the hidden test. Every node shows the text, so it avoids "you" and "this
// node".
func otherTask(self, m *team.Member) string {
	hasOnlyIris := m.IsIris() && !self.IsIris()
	switch {
	case hasOnlyIris && self.HandsOut != "":
		return "it has only the Iris example, and must restart to get the table"
	case hasOnlyIris:
		return "it is trained only on the Iris example"
	case m.Target != "" && self.Target != "" && ml.ColumnKey(m.Target) != ml.ColumnKey(self.Target):
		return fmt.Sprintf("it predicts %s, not %s", reach.Printable(m.Target, 60), self.Target)
	case m.Labels != nil && self.Labels != nil:
		return "its classes or features differ from those of the test, whose classes are " + phrase.Names(self.Labels)
	}
	return fmt.Sprintf(`its table does not match that of %s ("caucus compare" shows where)`, self.Name)
}

func modelOf(m *team.Member) modelID { return modelID{m.Version, m.LentInUse, m.OtherTask} }

// isDue reports whether m can be asked now and its current model has not been measured yet.
func (k *Scorekeeper) isDue(v *team.View, m *team.Member) bool {
	isReachable := m.Online || k.localOnly || m.IsMailed()
	if m.CardPending || !m.CanVote() || !isReachable {
		return false
	}
	by, _ := k.answerer(v, m)
	last, ok := k.replies[m.ID]
	return !ok || last.modelID != modelOf(by)
}

// measure scores m on the test and records the result. After a failure, m is due again in retryDelay.
func (k *Scorekeeper) measure(ctx context.Context, v *team.View, m *team.Member) {
	by, whyNot := k.answerer(v, m)
	got := measurement{result: result{Reason: whyNot}}
	var err error
	if whyNot == "" {
		got, err = k.ask(ctx, v, by)
	}
	latest := k.team.Refresh().Member(m.ID)
	hasChanged := latest == nil || latest.Version != m.Version
	counts := k.team.Cluster.IsTeammate(m.ID, k.team.Cluster.Membership().Tag()) && k.isActive()
	if err != nil || hasChanged || !counts {
		got = measurement{result: result{Reason: "it has not responded yet"}}
		time.AfterFunc(retryDelay, func() { k.forgetFailure(m.ID) })
	}

	cast := k.test.votesIn(got, m)
	if !m.IsLender() && m.Lent == nil {
		k.store.removeVotes(m.ID)
	} else if got.hasAnswered() && by.LentInUse == nil && m.ID != v.Self.ID {
		k.store.saveVotes(m.ID, cast)
	}

	k.mu.Lock()
	defer k.mu.Unlock()
	k.replies[m.ID] = reply{modelOf(by), cast}
	delete(k.busy, m.ID)
	if counts {
		k.recordResult(m, got)
	}
	if got.hasAnswered() {
		k.team.AddEvidence() // under k.mu, so that nobody sees the new score beside weights that count as current
	} else {
		k.team.Changed()
	}
}

// forgetFailure makes a member due again, unless it has answered meanwhile.
func (k *Scorekeeper) forgetFailure(id identity.ID) {
	k.mu.Lock()
	if k.replies[id].Predictions == nil {
		delete(k.replies, id)
	}
	k.mu.Unlock()
	k.team.Changed()
}

// ask sends the test's rows to m and scores its predictions.
func (k *Scorekeeper) ask(ctx context.Context, v *team.View, m *team.Member) (measurement, error) {
	given := k.test.Inputs.For(m.Card.Card, m.Names)
	limits := collect.Limits{Timeout: 30 * time.Second, BatchCells: 50_000}
	predictions, err := collect.Ask(team.WithContentKind(ctx, api.SentTestRows), v, m, given, limits)
	if err != nil {
		return measurement{}, err
	}
	if slices.ContainsFunc(predictions, func(p ml.Prediction) bool { return p.IsBusy }) {
		return measurement{}, queue.ErrBusy
	}
	ballots, err := m.Ballots(given, predictions)
	if err != nil {
		return measurement{}, err
	}
	return k.test.evaluate(v, m, predictions, ballots), nil
}

// hasAskedAll reports whether every member of v has been asked about the test.
func (k *Scorekeeper) hasAskedAll(v *team.View) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return !slices.ContainsFunc(v.Members, func(m *team.Member) bool { return m.CardPending || k.isDue(v, m) })
}
