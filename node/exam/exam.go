// Package exam asks the voters about rows whose answers are known. How much each vote counts follows from that alone.
//
//	labelled rows, a table that members share ──> trust
//	own table, lent models ─────────────────────> credit, for the card
//	own table and own labelled rows ────────────> own part, interval, verdict, doubts about teammates, scoreboard
//	a file ─────────────────────────────────────> scoreboard
//
// For a row that it has learnt from, a model gives its held-out vote: see package heldout.
//
// Labelled rows and files are asked as they are: of the owner of a model, or else of its copy. Rows of the own table stay
// at home, so only copies and members with the same table answer them. If somebody else lends none, each row is blurred
// into the mean of its group, which the card tells anyway. To be fair, that is so for all voters, also for the own model.
//
// This package asks and keeps. Package weigh calculates the weights, and package measure the scoreboard.
package exam

import (
	"context"
	"encoding/json"
	"hash/crc32"
	"os"
	"reflect"
	"slices"
	"sync/atomic"
	"time"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/fit"
	"caucus/ml/groups"
	"caucus/node/api"
	"caucus/node/exam/heldout"
	"caucus/node/labels"
	"caucus/node/team"
	"caucus/node/weigh"
)

// resultsFile is in the state folder. It has the last team.Own, which holds until the next exam is over.
const resultsFile = "worth.json"

// Config says which rows a node has for an exam.
type Config struct {
	Table    *dataset.Table                    // that its model has learnt from; nil if that is not known
	File     string                            // that has the table; may be empty
	Given    <-chan heldout.Given              // held-out votes, if the model was fitted elsewhere; may be nil
	Labelled func() (own, others []labels.Row) // as labels.Store.Taught
	Credits  bool                              // tell the others how right their lent models are
	For      string                            // as in team.Facts
	Here     bool                              // labelled rows stay on this machine
}

// An Examiner examines one view after the other.
type Examiner struct {
	Config
	first   ml.Card     // of the own model, which may get other names later
	groups  *groups.Set // of the table; nil if the others are not told
	heldOut *heldout.Votes
	refit   fit.Unseen // see refitted
	votes   cache
	last    atomic.Pointer[results]
}

// results are what the scoreboard needs of an exam.
type results struct {
	view     *team.View
	trust    team.Trust
	own      team.Own
	teaching weigh.Exam // that the trust was learnt from
	ownRows  ownRows
	counts   []float64 // the mean share of each voter in the answers for own rows
}

// kept is what resultsFile has.
type kept struct {
	Card uint32 `json:"card"` // a checksum of the own one and of For: with others, the results don't hold
	team.Own
}

// Start examines the team whenever its models or the labelled rows change. Call it before the cluster starts.
func Start(t *team.Team, c Config) *Examiner {
	self := t.Now().Self
	e := &Examiner{Config: c, first: self.Model.Card(), groups: self.Groups}
	last := e.load(t)
	none := results{view: t.Now(), trust: learn(t.Now(), teaching{})}
	e.last.Store(&none)
	t.Update(func(f *team.Facts) { f.Trust, f.Weights, f.Own, f.For = none.trust, none.weights(nil), last.Own, c.For })
	e.heldOut = heldout.Start(t, c.Table, c.Given)
	t.Refresh() // so that the first view to examine has all that

	var again atomic.Bool
	timer := time.AfterFunc(time.Hour, func() { again.Store(true); t.Changed() })
	timer.Stop()
	var examined uint64
	t.Watch(func(ctx context.Context, v *team.View) {
		if !again.Swap(false) && v.Models == examined || awaitsOwnFolds(v) {
			return
		}
		v = awaitCalm(ctx, t, v)
		r, weights := e.examine(ctx, t, v)
		if ctx.Err() != nil { // then some have not answered
			return
		}
		examined = v.Models
		e.last.Store(r)
		t.Update(func(f *team.Facts) { f.Own, f.Weights = r.own, weights })
		last.save(t, r.own)
		if wait := e.votes.end(); wait > 0 {
			timer.Reset(wait)
		}
	})
	return e
}

// awaitCalm returns the newest view when a team with one table has stopped changing, or after a minute. Each of its
// members asks each other one, so a hundred that come at once would be busy with exams that are out of date.
func awaitCalm(ctx context.Context, t *team.Team, v *team.View) *team.View {
	for end := time.Now().Add(time.Minute); v.SharesTable() && time.Now().Before(end); {
		n := len(v.Voters)
		calm, cancel := context.WithTimeout(ctx, time.Duration(2*n*n)*time.Millisecond)
		next := t.Await(calm, func(next *team.View) bool { return next.Models != v.Models })
		if cancel(); next.Models == v.Models {
			return next
		}
		v = next
	}
	return v
}

// examine puts the trust and the credit into the facts as soon as each is known, and returns the rest.
func (e *Examiner) examine(ctx context.Context, t *team.Team, v *team.View) (*results, api.Weights) {
	e.votes.begin(v)
	labelled := e.onLabelled(ctx, v)
	table, problem := e.onTable(ctx, v)
	r := &results{view: v, ownRows: ownRows{table: labelled.notAgain(table), labelled: labelled.own}}
	taught := teaching{labelled: labelled.all, given: labelled.given, shared: amongSharers(v, r.ownRows.table)}
	r.trust, r.teaching = learn(v, taught), slices.Concat(taught.labelled, taught.shared)
	t.Update(func(f *team.Facts) { f.Trust = r.trust })

	s := sheet{ownRows: r.ownRows}
	if problem == nil && e.mustBlur(v) {
		s.blurred, problem = e.onMeans(ctx, v)
		s.blurred = labelled.notAgain(s.blurred)
	}
	r.own = e.measure(v, r.trust, s, problem)
	if e.Table != nil || v.Labelled > 0 {
		r.own.Models = v.Models
	}
	r.counts = r.meanShares(s.all(), r.counting("", ""))
	if credit := e.credit(v, table, r.own.Doubts); ctx.Err() == nil && !reflect.DeepEqual(credit, v.Self.Credit) {
		t.SetCredit(credit)
	}
	return r, r.weights(labelled.all)
}

func (e *Examiner) load(t *team.Team) *kept {
	card, _ := json.Marshal([]any{e.first, e.For, "verdict"}) // results without a verdict are too old
	var k kept
	text, _ := os.ReadFile(t.Folder.Path(resultsFile)) // there may be no last time
	if json.Unmarshal(text, &k) != nil || k.Card != crc32.ChecksumIEEE(card) {
		k = kept{Card: crc32.ChecksumIEEE(card)}
	}
	k.Models = 1 // matches no view, so the exam runs again
	return &k
}

// save writes down what was measured. It deletes that when it no longer holds.
func (k *kept) save(t *team.Team, own team.Own) {
	if own.State != api.Measured && k.State != api.Measured || own.Unheard {
		return
	}
	if own.Models = k.Models; reflect.DeepEqual(own, k.Own) {
		return
	}
	k.Own = own
	text, _ := json.Marshal(k)
	if err := t.Folder.Keep(resultsFile, text); err != nil {
		t.Log.Warn("cannot write down what the team is worth, so it is measured again", "error", err)
	}
}
