// Package scoring validates the team: it queries the voters on rows with known targets, to fit their weights.
//
//	evidence.go, table.go, sample.go, file.go ──> package collect ──> package validation
//	choose the rows                               gets the votes      fits weights, scores the members
//
// Rows that users have labelled, and test files, are sent unchanged to each teammate or, failing that, to the local copy of
// its model. By default, this node's training rows never leave the machine, so only local copies and members with the same
// table vote on them: see package heldout. To test any other member, each row is replaced by the mean of its cluster of rows,
// which the model card publishes anyway. For a fair comparison, all voters then get these means, including this node's
// model. With --send-rows, such a member gets a sample of the real rows instead.
package scoring

import (
	"context"
	"encoding/json"
	"hash/crc32"
	"maps"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/note"
	"caucus/node/scoring/collect"
	"caucus/node/scoring/heldout"
	"caucus/node/scoring/validation"
	"caucus/node/team"
)

// resultsFile, in the state directory, has the last evaluation's results. After a restart they apply until the next one ends.
const resultsFile state.File[results] = "worth.json"

// Config says which rows the team is evaluated on, and what may be sent to teammates.
type Config struct {
	Table    *dataset.Dataset                   // the training data of this node's model; nil if unknown
	HeldOut  *heldout.Votes                     // the out-of-fold votes on Table
	File     string                             // path of the table's file; may be empty
	Labelled func() (own, others []LabelledRow) // returns this node's and its teammates' labelled rows
	Credits  bool                               // tell teammates how their models score on our rows, which can leak single rows
	For      string                             // the node's --for setting: api.ForMe, api.ForAnyone or ""
	Here     bool                               // labelled rows stay on this machine
	Test     HiddenTest                         // nil if this node owns none
	InClass  bool                               // this node hands out a training table, or has received one
	Sending  Sending
}

// An Evaluator evaluates the team on rows with known targets whenever the team changes, and holds the last result.
type Evaluator struct {
	Config
	team         *team.Team
	initialCard  ml.Card        // this node's card at startup; its columns may be renamed later
	groups       *centroids.Set // clusters of the training rows; nil if this node does not publish them
	groupColumns []ml.Column    // the columns of their centroids
	votes        collect.Cache
	rechecks     rechecks
	last         atomic.Pointer[validation.Result]
	runs         atomic.Int64 // counts the validations
	lastScores   validation.LastScores

	sample        []int                 // see sampleFor
	sampleErr     error                 // why there is no sample, or none for further members
	recipients    []identity.ID         // the members that may get the sample; see admitRecipients
	heldOutSample map[int]ml.Prediction // cache of holdOut, by table row

	waiting   atomic.Int32 // number of callers that wait for the validation; see SkipDebounce
	isDelayed atomic.Bool  // true while debounce delays the validation

	mu      sync.Mutex
	results results

	fitting sync.Mutex
	refits  map[ml.BuiltIn]train.OutOfFold // cache of outOfFold, guarded by fitting
}

// results is the content of resultsFile.
type results struct {
	Card   uint32 `json:"card"`             // checksum of this node's model card and Config.For; if it changes, see forNewModel
	Target string `json:"target,omitempty"` // ml.ColumnKey of that card's target

	Columns []string `json:"columns,omitempty"` // see ownColumns

	team.OwnValidation
	Learned team.LearnedWeights                   `json:"trust"`
	Tests   map[identity.ID]validation.FileResult `json:"tests,omitempty"`
	Swaps   map[identity.ID]validation.FileSwap   `json:"swaps,omitempty"`
}

// forNewModel returns what remains valid when this node gets another model: the audit's verdicts about its teammates,
// unless they concern another target.
func (r results) forNewModel(self identity.ID, target string) results {
	if r.Target != "" && target != "" && r.Target != target {
		return results{}
	}
	delete(r.Learned.Verdicts, self)
	muted := slices.DeleteFunc(r.Learned.Muted, func(id identity.ID) bool { return id == self })
	return results{Learned: team.LearnedWeights{Muted: muted, Verdicts: r.Learned.Verdicts}}
}

// Start examines the team whenever its models or the labelled rows change. Call it before the cluster starts.
func Start(t *team.Team, c Config) *Evaluator {
	self := t.CurrentView().Self
	e := &Evaluator{
		Config:      c,
		team:        t,
		initialCard: self.Model.Card(),
		groups:      self.Groups,
		refits:      map[ml.BuiltIn]train.OutOfFold{},
	}
	if e.groups != nil {
		e.groupColumns = e.groups.ColumnsOf(e.initialCard)
	}
	e.load()
	e.votes.Limits = collect.Limits{Timeout: 10 * time.Second, Budget: 3 * time.Second}
	e.votes.Load(t.Folder)
	t.Refresh() // the first validation needs a view with the state that was just loaded

	e.rechecks.labelled = t.CurrentView().Labelled
	e.rechecks.lastInUse.Store(time.Now().Unix())
	var again atomic.Bool
	timer := time.AfterFunc(time.Hour, func() {
		again.Store(true)
		t.Changed()
	})
	timer.Stop()
	var evaluated uint64
	t.Watch(func(ctx context.Context, v *team.View) {
		isRecheckDue := e.rechecks.schedule(v, &e.votes)
		if !again.Swap(false) && !isRecheckDue && v.Fingerprint == evaluated {
			return
		}
		v = e.debounce(ctx, v)
		if ctx.Err() != nil {
			return
		}
		e.rechecks.schedule(v, &e.votes)
		e.evaluateOnce(ctx, v)
		evaluated = v.Fingerprint
		if wait := e.votes.RetryAfter(2 * time.Second); wait > 0 {
			timer.Reset(wait)
		}
	})
	return e
}

// debounce delays an evaluation until the team has stopped changing, a minute has passed, or a caller needs the result. It
// returns the newest view. Every member evaluates every other, so a hundred nodes that join at once would otherwise be busy
// with outdated evaluations.
//
// In a class the delay is longer: some students join while others are still training, and the hidden test's leaderboard
// has priority. A student's node waits until a caller needs the result, unless Credits is set: its requests to the other
// students would go through the teacher's tunnel.
func (e *Evaluator) debounce(ctx context.Context, v *team.View) *team.View {
	e.isDelayed.Store(true)
	defer e.isDelayed.Store(false)
	isNeeded := func() bool { return e.waiting.Load() > 0 || !e.isDelayed.Load() }
	// The team's size includes members that are still connecting.
	size := func() int { return 1 + len(e.team.Cluster.Members()) + e.team.Cluster.NumJoining() }
	for end := time.Now().Add(time.Minute); time.Now().Before(end) && !isNeeded() && ctx.Err() == nil; {
		n := size()
		wait := time.Duration(n*n*n) * time.Millisecond / 10 // 0.1 s for ten members, 12 s for fifty
		if e.InClass {
			wait = max(wait, 10*time.Second)
		}
		calm, cancel := context.WithTimeout(ctx, min(wait, time.Minute))
		next := e.team.Await(calm, func(next *team.View) bool { return next.Fingerprint != v.Fingerprint || isNeeded() })
		cancel()
		if next.Fingerprint == v.Fingerprint && size() <= n {
			break
		}
		v = next
	}
	return e.team.Await(ctx, func(v *team.View) bool { return v.Role != api.Student || e.Credits || isNeeded() })
}

// StartNow starts an evaluation that debounce is delaying. Call it when a user queries the team.
func (e *Evaluator) StartNow() {
	if e.isDelayed.CompareAndSwap(true, false) {
		e.team.Changed()
	}
}

// OnRound must be called after each ensemble prediction.
func (e *Evaluator) OnRound() {
	e.StartNow()
	if e.rechecks.isDueAfterRound() {
		e.team.Changed()
	}
}

// SkipDebounce makes evaluations start without delay until done is called. Call it while a user waits for the result.
func (e *Evaluator) SkipDebounce() (done func()) {
	e.waiting.Add(1)
	e.StartNow()
	return func() { e.waiting.Add(-1) }
}

// evaluateOnce runs one validation: it collects the votes, fits the weights, and publishes and saves them.
func (e *Evaluator) evaluateOnce(ctx context.Context, v *team.View) {
	evidence := e.gatherEvidence(ctx, v)
	if ctx.Err() != nil { // the votes of a cancelled validation are incomplete
		return
	}
	r := validation.Run(evidence)
	if e.Table != nil || v.Labelled > 0 {
		r.Own.Fingerprint = v.Fingerprint
	}
	if credit := r.Credit(); e.Credits && !reflect.DeepEqual(credit, v.Self.Credit) {
		e.team.SetCredit(credit)
	}
	// Votes are missing only for a while if the teammates are offline, or if this node is still cross-validating on a table
	// that they share. Keep the old learned weights meanwhile.
	awaitsOwnFolds := v.Self.IsCrossValidating() && v.SharesTable()
	if v.AllTeammatesAway() || awaitsOwnFolds {
		r.UseWeights(r.KeepWeights(v.Learned.Of))
	}
	e.last.Store(r)
	e.lastScores = r.LastScores
	e.team.Update(func(f *team.Facts) {
		f.Learned = r.Learned
		f.OwnValidation = r.Own
		f.Weights = team.Weights{Weights: r.Weights, Fingerprint: v.Fingerprint}
	})
	e.runs.Add(1)
	e.updateResults(func(kept *results) {
		kept.Learned = r.Learned
		if !r.Own.NoTeamVotes {
			kept.OwnValidation = r.Own
		}
	})
	if err := e.votes.Save(e.team.Folder, e.team.Cluster.IsKnownMember); err != nil {
		e.team.Log.Warn("cannot save the validation votes; they will be requested again", "error", err)
	}
}

// load restores the results that the node's previous run saved.
func (e *Evaluator) load() {
	// The constant "verdict" is hashed too, so that a stored file without verdicts doesn't match.
	card, _ := json.Marshal([]any{e.initialCard, e.For, "verdict"})
	checksum := crc32.ChecksumIEEE(card)
	target := ml.ColumnKey(e.initialCard.Target)
	columns := e.ownColumns(e.initialCard)
	isGone := func(name string) bool { return !columns.Has(name) }
	e.results = resultsFile.LoadOrZero(e.team.Folder)
	// A column may have been dropped because it leaks the target, so no score that was measured with it remains valid.
	if slices.ContainsFunc(e.results.Columns, isGone) {
		e.results = results{}
	} else if e.results.Card != checksum {
		e.results = e.results.forNewModel(e.team.CurrentView().Self.ID, target)
	}
	e.results.Card = checksum
	e.results.Target = target
	e.results.Columns = columns.List
	none := validation.Run(validation.Evidence{View: e.team.CurrentView()})
	e.last.Store(none)
	e.team.Update(func(f *team.Facts) {
		f.For = e.For
		f.Weights = team.Weights{Weights: none.Weights}
		f.Learned = none.Learned
		if e.results.Learned.Of != nil {
			f.Learned = e.results.Learned
		}
		f.Learned.Muted = e.results.Learned.Muted
		f.Learned.Verdicts = e.results.Learned.Verdicts
		f.OwnValidation = e.results.OwnValidation
		f.OwnValidation.Fingerprint = team.Stale
	})
}

// updateResults applies change to the results, and saves them if they differ afterwards.
func (e *Evaluator) updateResults(change func(*results)) {
	e.mu.Lock()
	defer e.mu.Unlock()
	before, _ := json.Marshal(e.results)
	change(&e.results)
	maps.DeleteFunc(e.results.Tests, func(id identity.ID, _ validation.FileResult) bool {
		return !e.team.IsKnownMember(id)
	})
	maps.DeleteFunc(e.results.Swaps, func(id identity.ID, _ validation.FileSwap) bool { return !e.team.IsKnownMember(id) })
	if text, _ := json.Marshal(e.results); !slices.Equal(text, before) {
		if err := e.team.Folder.WriteOrRetry(string(resultsFile), text); err != nil {
			e.team.Log.Warn("cannot save the evaluation; it will be repeated", "error", err)
		}
	}
}

// IsReady reports whether v has been evaluated, and no member's model card or out-of-fold predictions are still to come.
func (e *Evaluator) IsReady(v *team.View) bool {
	isAwaited := func(m *team.Member) bool { return m.CardPending }
	isEvaluated := e.last.Load().View.Fingerprint == v.Fingerprint && v.Measured
	return isEvaluated && !v.AnyIsCrossValidating() && !slices.ContainsFunc(v.Voters, isAwaited)
}

// Runs returns how many validations have ended.
func (e *Evaluator) Runs() int64 { return e.runs.Load() }

// Leaderboard returns the members' scores in the last validation, on this node's table and labelled rows.
func (e *Evaluator) Leaderboard(o consensus.Options) *api.Evaluation {
	r := *e.last.Load()
	var notes note.List
	thresholds, err := o.Threshold.For(r.View.Labels)
	switch {
	case err != nil:
		notes = append(notes, note.IgnoredThreshold.With("reason", err.Error()))
	case thresholds != nil && r.Test != nil:
		notes = append(notes, note.IgnoredThreshold.With("reason", "it does not apply to a hidden test"))
	default:
		r.Thresholds = thresholds
	}
	if e.Table != nil && e.Table.Units != nil && r.View.Self.HasFolds() {
		notes = append(notes, note.HeldTogether.With("persons", e.Table.Persons != nil))
	}
	board := r.Leaderboard(o.Method, o.For, notes...)
	if (board.Unasked != nil || r.WouldGainFromTable()) && r.Remedy != nil {
		board.Advice = append(board.Advice, *r.Remedy)
	}
	if e.Here {
		board.Unasked = nil
	} else if board.Unasked != nil {
		board.File = e.File
	}
	return board
}
