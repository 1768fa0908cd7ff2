// Package evaluate asks the voters about rows whose answers are known. How much each vote counts follows from that alone.
//
//	collect.go, file.go ──> judge.Evidence ──> package judge ──> trust, own part, scoreboard ──> package finding
//	all asking              votes with origins   pure              with codes                      words
//
// Labelled rows and files are asked as they are: of the owner of a model, or else of its copy. Rows of the own table stay
// at home, so only copies and members with the same table answer them: see package heldout. If somebody else has no vote
// on them, each row is replaced by the mean of its group, which the card tells anyway. To be fair, that is so for all
// voters, also for the own model.
package evaluate

import (
	"context"
	"encoding/json"
	"hash/crc32"
	"maps"
	"os"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/groups"
	"caucus/ml/train"
	"caucus/node/addon/evaluate/collect"
	"caucus/node/addon/evaluate/finding"
	"caucus/node/addon/evaluate/heldout"
	"caucus/node/addon/evaluate/judge"
	"caucus/node/addon/labels"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/question"
	"caucus/node/team"
	"caucus/node/vote"
)

// resultsFile is in the state folder. It has the last results, which hold until the next exam is over.
const resultsFile = "worth.json"

// Config says which rows a node has for an exam.
type Config struct {
	heldout.Config
	File     string                            // that has the table; may be empty
	Labelled func() (own, others []labels.Row) // as labels.Store.Taught
	Credits  bool                              // tell the others how right their lent models are; that can tell of single rows
	For      string                            // as in team.Facts
	Here     bool                              // labelled rows stay on this machine
	InClass  bool                              // its table is handed out

	// Test returns the rows of a test that this node keeps, their answers, and the votes so far. It may be nil.
	Test      func(*team.View) (question.Rows, []string, [][]vote.Ballot)
	TestUnits []int32 // for each of these rows, as in dataset.Dataset; nil if they are independent
}

// An Examiner examines one view after the other.
type Examiner struct {
	Config
	team    *team.Team
	first   ml.Card     // of the own model, which may get other names later
	groups  *groups.Set // of the table; nil if the others are not told
	heldOut *heldout.Votes
	votes   collect.Cache
	last    atomic.Pointer[judge.Result]

	waiting  atomic.Int32 // people, see Hurry
	isPutOff atomic.Bool  // see awaitCalm

	mu      sync.Mutex
	results results

	fitting sync.Mutex
	refits  map[*train.Model]train.Unseen // see outOfFold
}

// results are what resultsFile has.
type results struct {
	Card uint32 `json:"card"` // a checksum of the own one and of For: with others, they don't hold
	team.Own
	Trust team.Trust                 `json:"trust"`
	Tests map[identity.ID]judge.Test `json:"tests,omitempty"`
}

// Start examines the team whenever its models or the labelled rows change. Call it before the cluster starts.
func Start(t *team.Team, c Config) *Examiner {
	self := t.Now().Self
	e := &Examiner{Config: c, team: t, first: self.Model.Card(), groups: self.Groups, refits: map[*train.Model]train.Unseen{}}
	e.load()
	e.heldOut = heldout.Start(t, c.Config)
	e.votes.Limits = collect.Limits{Timeout: 10 * time.Second}
	e.votes.Load(t.Folder)
	t.Refresh() // so that the first view to examine has all that

	var again atomic.Bool
	timer := time.AfterFunc(time.Hour, func() { again.Store(true); t.Changed() })
	timer.Stop()
	var examined uint64
	t.Watch(func(ctx context.Context, v *team.View) {
		if !again.Swap(false) && v.Models == examined {
			return
		}
		v = e.awaitCalm(ctx, v)
		e.examine(ctx, v)
		examined = v.Models
		if wait := e.votes.RetryAfter(2 * time.Second); wait > 0 {
			timer.Reset(wait)
		}
	})
	return e
}

// awaitCalm returns the newest view when the team has stopped changing, or after a minute. Each of its
// members asks each other one, so a hundred that come at once would be busy with exams that are out of date. In a class,
// members come while others still fit, and the board goes first. The wait ends when somebody needs the result.
func (e *Examiner) awaitCalm(ctx context.Context, v *team.View) *team.View {
	e.isPutOff.Store(true)
	defer e.isPutOff.Store(false)
	isNeeded := func() bool { return e.waiting.Load() > 0 || !e.isPutOff.Load() }
	// Those that are still on their way count, too.
	size := func() int { return 1 + len(e.team.Cluster.Members()) + e.team.Cluster.Coming() }
	for end := time.Now().Add(time.Minute); time.Now().Before(end) && !isNeeded() && ctx.Err() == nil; {
		n := size()
		wait := time.Duration(n*n*n) * time.Millisecond / 10 // 0.1 s for ten, and 12 s for fifty
		if e.InClass {
			wait = max(wait, 10*time.Second)
		}
		calm, cancel := context.WithTimeout(ctx, min(wait, time.Minute))
		next := e.team.Await(calm, func(next *team.View) bool { return next.Models != v.Models || isNeeded() })
		cancel()
		if next.Models == v.Models && size() <= n {
			return next
		}
		v = next
	}
	return v
}

// Begin starts an exam that was put off, because somebody asks the team.
func (e *Examiner) Begin() {
	if e.isPutOff.CompareAndSwap(true, false) {
		e.team.Changed()
	}
}

// Hurry says that somebody waits for the exam, until done is called.
func (e *Examiner) Hurry() (done func()) {
	e.waiting.Add(1)
	e.Begin()
	return func() { e.waiting.Add(-1) }
}

// examine collects the evidence of a view, has it judged, and puts the results into the facts.
func (e *Examiner) examine(ctx context.Context, v *team.View) {
	evidence := e.collect(ctx, v)
	if ctx.Err() != nil { // then some have not answered
		return
	}
	r := judge.Judge(evidence)
	if e.Table != nil || v.Labelled > 0 {
		r.Own.Models = v.Models
	}
	if credit := r.Credit(); e.Credits && !reflect.DeepEqual(credit, v.Self.Credit) {
		e.team.SetCredit(credit)
	}
	e.last.Store(r)
	trust := r.Trust
	if v.AreAway() || v.Self.IsFitting() && v.SharesTable() { // the votes that it was learnt from will be back
		trust.Of = r.KeepTrust(v.Trust.Of)
	}
	e.team.Update(func(f *team.Facts) { f.Trust, f.Own, f.Weights = trust, r.Own, r.Weights })
	e.change(func(kept *results) {
		if kept.Trust = trust; !r.Own.Unheard {
			kept.Own = r.Own
		}
	})
	if err := e.votes.Save(e.team.Folder, e.team.Cluster.Knows); err != nil {
		e.team.Log.Warn("cannot write down the votes of the exam, so they are asked for again", "error", err)
	}
}

// load begins with the results of last time.
func (e *Examiner) load() {
	card, _ := json.Marshal([]any{e.first, e.For, "verdict"}) // results without a verdict are too old
	text, _ := os.ReadFile(e.team.Folder.Path(resultsFile))   // there may be no last time
	if json.Unmarshal(text, &e.results) != nil || e.results.Card != crc32.ChecksumIEEE(card) {
		e.results = results{Card: crc32.ChecksumIEEE(card)}
	}
	none := judge.Judge(judge.Evidence{View: e.team.Now()})
	e.last.Store(none)
	e.team.Update(func(f *team.Facts) {
		f.Trust, f.Own, f.Weights, f.For = none.Trust, e.results.Own, none.Weights, e.For
		if e.results.Trust.Of != nil {
			f.Trust = e.results.Trust
		}
		f.Own.Models = 1 // matches no view, so the exam runs again
	})
}

// change changes the results, and writes them down if that makes a difference.
func (e *Examiner) change(change func(*results)) {
	e.mu.Lock()
	defer e.mu.Unlock()
	before, _ := json.Marshal(e.results)
	change(&e.results)
	maps.DeleteFunc(e.results.Tests, func(id identity.ID, _ judge.Test) bool {
		return id != e.team.Now().Self.ID && !e.team.Cluster.Knows(id)
	})
	if text, _ := json.Marshal(e.results); !slices.Equal(text, before) {
		if err := e.team.Folder.Keep(resultsFile, text); err != nil {
			e.team.Log.Warn("cannot write down what the team is worth, so it is measured again", "error", err)
		}
	}
}

// IsReady reports whether the exam of a view is over, and no card or held-out vote is on its way.
func (e *Examiner) IsReady(v *team.View) bool {
	isAwaited := func(m *team.Member) bool { return m.Awaited }
	return e.last.Load().View.Models == v.Models && v.Measured && !v.AnyIsFitting() && !slices.ContainsFunc(v.Voters, isAwaited)
}

// Scoreboard says how good the members are on the table and the labelled rows of this node, by the last exam.
func (e *Examiner) Scoreboard(o consensus.Options) *api.Evaluation {
	r := e.last.Load()
	var notes []api.ExamFinding
	if e.Table != nil && e.Table.Units != nil && r.View.Self.HasFolds() {
		notes = append(notes, finding.HeldTogether.With())
	}
	board := r.Scoreboard(o.Method, o.For, notes...)
	if e.Here {
		board.Unasked = nil
	} else if board.Unasked != nil {
		board.File = e.File
	}
	return board
}
