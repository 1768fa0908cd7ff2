// Package consensus sends a request to all members, and combines their votes into one prediction. Start reading at [Ask].
//
//	consensus.go, tally.go  ask all members, and pass their votes to package weight
//	slow.go                 when a round stops waiting
//	reply.go, summary.go    the answer as JSON, and in words
//	explain.go              Shapley values for one row
//	table.go                the answers for a CSV file
//	recent.go, gossip.go    the latest rounds of the whole team, and how they spread
//	events.go               votes and gossiped rounds as events
package consensus

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"sync"
	"time"

	"caucus/internal/advice"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/input"
	"caucus/node/queue"
	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

const (
	gracePeriod     = 50 * time.Millisecond  // minimum wait for further votes once the label is decided
	showGracePeriod = 300 * time.Millisecond // that minimum with Options.Show: enough for all votes on a normal network
)

// Options control how a round asks the members and counts their votes.
type Options struct {
	Method     string        // counting method, such as api.Majority; empty means api.Auto
	For        string        // whether this node's vote gets extra weight: api.ForMe or api.ForAnyone; empty means View.For
	Timeout    time.Duration // limit for the whole round; 0 means each member's default
	MinTimeout time.Duration // raises that default, except for members that are down
	WaitAll    bool          // wait for every vote, even if the label is already decided
	Show       bool          // the votes are displayed, so wait a little longer for late ones
	Explain    bool          // also explain which values decide the prediction; only for a single row
	Internal   bool          // Caucus made up the rows, as for --why: skip members with MaxRows set, and leave Round.Consensus nil
	Here       bool          // the rows must not leave this machine, so only local models vote, including copies of teammates' models
	OutOfFold  bool          // for evaluation: ask members' nodes, not local copies, to get out-of-fold predictions
	Unlisted   bool          // don't list the round among the recent ones, and don't announce it
	MatchIDs   bool          // look lent predictions up by id, too; only for clients with the password, as ids are easy to guess
	IsOwner    bool          // the client has the password, so notes may repeat settings, and explanations may use centroids
	OnVote     func(api.Vote)

	Weights api.FixedWeights // replaces the view's weights; see View.WithWeights
	Live    bool             // match no lent prediction by id if its lender can be asked

	Threshold api.Threshold // for "balanced", its Classes must hold this node's class shares

	NotJoined      bool // the node has failed to join its team; the reply's first note then warns of that
	WeightsPending bool // the wait for the learned weights has timed out; a note then warns of that

	leftOut    []string // names of members not to ask
	weighAlone bool     // weigh each row as if it were the only one
}

// A Round is one request to all members, and what they answered.
type Round struct {
	*team.View
	ID      string
	Elapsed time.Duration
	Rows    input.Rows

	Consensus *api.Consensus // the ensemble prediction for a single row; see Batch for many rows

	options    Options
	isGuest    bool            // the client has no password
	voters     []voter         // one entry for each of View.Voters, in that order
	notes      []string        // warnings for the reply
	advice     []advice.Advice // the advice in notes
	combiner   weight.Combiner
	thresholds vote.Thresholds // nil unless the request has some
	unchecked  []uncheckedRange
	locations  []weight.Location // each row's similarity to the voters' data; nil unless the method is auto
	ids        func() []string   // the result of View.IDsOf
	expert     string            // name of an offline member that owns most of the training rows similar to the asked row
	justGone   int               // number of offline teammates, not among voters, that were online today or yesterday
}

// A voter is a member in a round, and what it answered.
type voter struct {
	*team.Member
	outcome   string // api.OK, api.Timeout and so on; empty while the voter's reply is pending
	reason    string
	down      bool          // it did not vote, and its model server is down
	notNeeded bool          // the round ended early, since this vote could not change the label
	skipped   bool          // the round ended early, since this member is slow
	ballots   []vote.Ballot // one for each row, if the outcome is api.OK
	took      time.Duration
	lacks     []string // the model's columns that no row has a value for, the most important first
	lookup
	lacksKeyColumn bool // the model is much worse without the columns listed in lacks
}

// voted reports whether v voted on a row, and did not fail or abstain.
func (v *voter) voted(row int) bool { return v.outcome == api.OK && v.ballots[row].Abstain == "" }

// An arrival is a voter's ballots or its failure, with the voter's index in Round.voters.
type arrival struct {
	index int
	voter
}

// Ask asks all voters of a view at once, and returns when all have answered, the time is
// over, or the missing votes cannot change the label.
func Ask(ctx context.Context, view *team.View, asked input.Rows, o Options) *Round {
	start := time.Now()
	o.Method, o.For = cmp.Or(o.Method, api.Auto), cmp.Or(o.For, view.For)
	view = view.WithWeights(o.Weights)
	o.Method = MethodOf(view, o)
	o.WaitAll = o.WaitAll || o.Explain // the contributions sum to the prediction of all votes
	r := &Round{View: view, ID: rand.Text()[:16], Rows: asked, options: o, voters: make([]voter, len(view.Voters))}
	r.isGuest = queue.IsGuest(ctx)
	r.ids = func() []string { return nil }
	if o.MatchIDs && view.Self.RowIDs != nil {
		r.ids = sync.OnceValue(func() []string { return view.IDsOf(asked) })
	}
	r.combiner = weight.Combiner{Formula: view.Formula(), Method: o.Method, For: o.For}
	if !slices.ContainsFunc(view.Voters[1:], r.canAsk) {
		r.options.MinTimeout = max(o.MinTimeout, ownModelTimeout)
	}
	limited, cancel := context.WithTimeout(ctx, r.timeout())
	defer cancel()
	arrivals, usual := make(chan *arrival, len(r.voters)), view.NeedsNoConversion(asked)
	for i, m := range view.Voters {
		r.voters[i].Member = m
		given := asked.Values
		if !usual && m.CanVote() {
			given = view.Similarity().RowsFor(i, asked)
		}
		go func() {
			got := &arrival{i, voter{Member: m}}
			r.askVoter(ctx, limited, &got.voter, given)
			arrivals <- got
		}()
	}
	if !usual { // check the input while the voters are predicting
		r.notes = inputWarnings(view, asked)
		r.unchecked = uncheckedRanges(view, asked)
	}
	r.setThresholds()
	if r.notes = append(r.notes, view.Notes...); o.Method == api.Auto {
		if r.locations = view.Similarity().Locate(asked, nil); len(asked.Values) == 1 {
			r.expert = view.OfflineExpert(asked)
		}
		r.notes = append(r.notes, r.selfWeightNotes()...)
	}
	r.awaitVotes(arrivals, start)
	_, r.justGone = r.away()
	r.notes = slices.Concat(r.joinNote(), r.pendingNote(), r.awayNote(), r.notLentNotes(), r.onlyByIDNote(),
		r.lostVotesNotes(), r.missingColumnsNotes(), r.findingNotes(), r.auditNotes(), asked.Notes, r.notes)
	r.Elapsed = time.Since(start)
	if len(asked.Values) == 1 && !o.Internal {
		if r.Consensus = r.consensus(); o.Explain {
			r.explain(ctx)
		}
	}
	return r
}

func (r *Round) canAsk(m *team.Member) bool {
	m, whyNot := r.answerer(m)
	return whyNot == "" && m.CanVote()
}

// timeout returns the time limit of the whole round.
func (r *Round) timeout() time.Duration {
	return cmp.Or(r.options.Timeout, max(r.options.MinTimeout, r.View.Timeout(len(r.Rows.Values))))
}

// timeoutFor returns how long to wait for m, or 0 for its default.
func (r *Round) timeoutFor(m *team.Member) time.Duration {
	if r.options.MinTimeout == 0 || m.IsDown() {
		return r.options.Timeout
	}
	return r.timeout()
}

// awaitVotes waits for the votes. Whenever none arrives for a while, it stops early if it can.
func (r *Round) awaitVotes(arrivals <-chan *arrival, start time.Time) {
	quiet := time.NewTimer(gracePeriod)
	defer quiet.Stop()
	for missing := len(r.voters); missing > 0; {
		select {
		case got := <-arrivals:
			missing--
			if r.voters[got.index] = got.voter; r.options.OnVote != nil {
				r.options.OnVote(r.votes(r.count(0))[got.index])
			}
			wait := gracePeriod + time.Since(start) // wait as long again as the round has taken: a relayed vote needs twice the time
			if r.options.Show {
				wait = max(wait, showGracePeriod)
			}
			quiet.Reset(wait)
		case <-quiet.C:
			if len(arrivals) == 0 && r.stopEarly(time.Since(start)) {
				return
			}
		}
	}
}

// answerer chooses whether to ask m's node or the local copy of its model in this round, or returns why neither is asked.
func (r *Round) answerer(m *team.Member) (_ *team.Member, whyNot string) {
	o := &r.options
	if r.excludes(m) {
		return m, "its weight is 0"
	}
	if slices.Contains(o.leftOut, m.Name) {
		return m, "it did not respond before"
	}
	if o.Here {
		m, whyNot = r.LocalVoter(m)
	} else if o.OutOfFold && m.VotingWith(nil).CanVote() {
		m = m.VotingWith(nil)
	}
	if o.OutOfFold {
		m = m.OutOfFold()
	}
	if o.Internal && m.Profile != nil && m.MaxRows > 0 {
		whyNot = cmp.Or(whyNot, "it predicts only a few rows at a time")
	}
	fromCards := o.Internal || o.Show && r.Rows.Len() > 1 // rows for explanations and plots reveal values from members' cards
	if fromCards && m.LentInUse == nil && r.IsShutOut(m) {
		whyNot = cmp.Or(whyNot, "it must update Caucus")
	}
	return m, whyNot
}

// askVoter fills v with its member's votes on rows that are already in that member's column order. The second context adds the
// round's timeout to ctx.
//
// A vote must fit into the 4 KB stack of a new goroutine, since growing it slows /consensus by up to 20%. So v is a
// pointer, and the functions on the way to the model leave their other work to helpers.
func (r *Round) askVoter(ctx, limited context.Context, v *voter, given []ml.Row) {
	if !r.prepare(v, given) {
		return
	}
	err := r.timeVote(ctx, limited, v, given)
	r.setOutcome(limited, v, given, err)
}

// setOutcome interprets v's ballots, or the error of its vote.
func (r *Round) setOutcome(limited context.Context, v *voter, given []ml.Row, err error) {
	m, ballots := v.Member, v.ballots
	switch {
	case errors.Is(err, errSkipped):
		v.outcome, v.reason = api.Timeout, err.Error()
		v.skipped = true
	case errors.Is(err, queue.ErrBusy):
		v.outcome, v.reason = api.Busy, err.Error()
	case errors.Is(err, team.ErrWentOffline):
		v.outcome, v.reason = api.Offline, err.Error()
	case errors.Is(err, context.DeadlineExceeded) || err != nil && limited.Err() != nil:
		v.outcome, v.reason = api.Timeout, "no response within "+v.took.Round(100*time.Millisecond).String()
	case err != nil:
		v.outcome, v.reason = api.Error, err.Error()
	case !slices.ContainsFunc(ballots, func(b vote.Ballot) bool { return b.Abstain == "" }):
		v.outcome, v.reason = api.Abstain, ballots[0].Abstain
		if ballots[0].IsBusy {
			v.outcome = api.Busy
		}
	case v.byID && m.Lacking(r.Rows.Names) != nil: // its model had all its columns when it gave these predictions
		for k := range ballots {
			ballots[k].MissingShare = 0
		}
	default:
		var loss float64
		v.lacks, loss = m.Importance.MissingColumns(given)
		v.lacksKeyColumn = loss > 0
		for k, loss := range r.missingLosses(m, given) {
			ballots[k].MissingLoss = loss
		}
	}
	v.down = v.outcome != api.OK && m.IsDown()
}

// missingLosses returns how much worse m's model is on each row for lack of features, or nil if on none.
func (r *Round) missingLosses(m *team.Member, rows []ml.Row) []float64 {
	if !r.options.weighAlone {
		return m.Importance.MissingLosses(rows)
	}
	losses := make([]float64, len(rows))
	for k := range rows {
		_, losses[k] = m.Importance.MissingColumns(rows[k : k+1])
	}
	return losses
}

// prepare chooses who answers for v's member, and reports whether to ask. If not, v says why.
func (r *Round) prepare(v *voter, given []ml.Row) bool {
	m, whyNot := r.answerer(v.Member)
	var found lookup
	if !r.excludes(m) {
		m, found = r.fallBackToLiveModel(m, given)
	}
	switch {
	case whyNot != "":
		*v = voter{Member: m, outcome: api.NotAsked, reason: "because " + whyNot}
	case found.notLent > 0 && found.notLent == len(given):
		*v = r.withoutLentPredictions(m, found)
	case !m.CanVote():
		*v = voter{Member: m, lookup: found}
		v.outcome, v.reason = m.Absence()
	default:
		*v = voter{Member: m, outcome: api.OK, lookup: found}
		return true
	}
	return false
}

// Notes returns the warnings about the request and the team.
func (r *Round) Notes() []string { return r.notes }
