// Package consensus asks one question of all members of a view, and makes one answer of their votes.
//
//	round.go, count.go    ask all members, weigh and count their votes
//	reply.go, summary.go  the answer as JSON, and in words
//	table.go              questions with many rows
//	recent.go             the last rounds of the whole team
package consensus

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/question"
	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

const (
	linger = 50 * time.Millisecond  // for the others' votes, once nothing can change the label
	shown  = 300 * time.Millisecond // the same if a person looks at the votes: all that come over a normal line
)

// Options say how to ask and count.
type Options struct {
	Method   string        // see package api; empty is auto
	For      string        // whose row it is: see package api; empty is as the view says
	Timeout  time.Duration // for all members; 0: as long as each of them needs
	WaitAll  bool          // don't answer early
	Show     bool          // a person looks at the votes
	Why      bool          // also say which values decide; for one row
	Quick    bool          // a question behind a question: leave out who answers few rows in a minute, and tell nobody
	Here     bool          // the question stays on this machine: only models vote that are here
	Exam     bool          // ask for held-out votes, and so of the members who are here and not of their copies
	Unlisted bool          // as in api.Options
	OnVote   func(api.Vote)
}

// A Round is one question to all members, and what they answered.
type Round struct {
	*team.View
	ID      string
	Elapsed time.Duration
	Rows    question.Rows

	Consensus *api.Consensus // the joint answer, if there is one row; see Batch for many

	options  Options
	voters   []voter  // as in the view
	notes    []string // about the question
	counting weight.Counting
	places   []weight.Place // of each row; nil if that does not count
	expert   string         // who is not here, and knows most rows like this one
	justGone int            // teammates who are not invited, but were here today or yesterday
}

// A voter is a member in a round, and what it answered.
type voter struct {
	*team.Member
	outcome  string // as in package api; empty while its answer is out
	reason   string
	needless bool          // it came too late, and could not change the label
	ballots  []vote.Ballot // of each row, if the outcome is ok
	took     time.Duration
	lacks    []string // columns of its model that no row has, the most needed first
	isBlind  bool     // it relies on them
}

// voted reports whether there is a vote on a row.
func (v *voter) voted(row int) bool { return v.outcome == api.OK && v.ballots[row].Abstain == "" }

// An arrival is the answer of the voter in some place.
type arrival struct {
	place int
	voter
}

// Ask asks all voters of a view at once, and returns when all have answered, the time is
// over, or the missing votes cannot change the label.
func Ask(ctx context.Context, view *team.View, asked question.Rows, o Options) *Round {
	start := time.Now()
	o.Method, o.For = cmp.Or(o.Method, api.Auto), cmp.Or(o.For, view.For)
	r := &Round{View: view, ID: rand.Text()[:16], Rows: asked, options: o, voters: make([]voter, len(view.Voters))}
	r.counting = weight.Counting{Formula: view.Formula(), Method: o.Method, For: o.For}
	limited, cancel := context.WithTimeout(ctx, cmp.Or(o.Timeout, view.Patience(len(asked.Values))))
	defer cancel()
	arrivals, usual := make(chan arrival, len(r.voters)), view.IsUsual(asked)
	for i, m := range view.Voters {
		r.voters[i].Member = m
		given := asked.Values
		if !usual && m.CanVote() {
			given = view.Knows().For(i, asked)
		}
		go func() { arrivals <- arrival{i, r.askVoter(ctx, limited, m, given)} }()
	}
	if !usual { // while the others think
		r.notes = mistakes(view, asked)
	}
	if r.notes = append(r.notes, view.Notes...); o.Method == api.Auto {
		if r.places = view.Knows().Places(asked, nil); len(asked.Values) == 1 {
			r.expert = view.Expert(asked)
		}
		r.notes = append(r.notes, r.ownNotes()...)
	}
	r.collect(arrivals, start)
	_, r.justGone = r.away()
	r.notes = slices.Concat(r.awayNote(), r.blindNotes(), r.findingNotes(), r.notes)
	r.Elapsed = time.Since(start)
	if len(asked.Values) == 1 && !o.Quick {
		if r.Consensus = r.consensus(); o.Why {
			r.why(ctx)
		}
	}
	return r
}

// collect waits for the votes. When none has come for a while, it looks whether the rest is needed.
func (r *Round) collect(arrivals <-chan arrival, start time.Time) {
	quiet := time.NewTimer(linger)
	defer quiet.Stop()
	for missing := len(r.voters); missing > 0; {
		select {
		case got := <-arrivals:
			missing--
			if r.voters[got.place] = got.voter; r.options.OnVote != nil {
				r.options.OnVote(r.votes(r.count(0))[got.place])
			}
			wait := linger + time.Since(start) // who is reached through a relay needs twice as long as the others
			if r.options.Show {
				wait = max(wait, shown)
			}
			quiet.Reset(wait)
		case <-quiet.C:
			if r.options.WaitAll || len(arrivals) > 0 || !r.decided() {
				continue
			}
			for i, v := range r.voters {
				if v.outcome == "" {
					r.voters[i] = voter{Member: v.Member, outcome: api.Timeout, needless: true, reason: "not needed: its vote cannot change the answer", took: time.Since(start)}
				}
			}
			return
		}
	}
}

// answerer returns a member with what answers for it in this round, or says why it is not asked.
func (r *Round) answerer(m *team.Member) (_ *team.Member, whyNot string) {
	o := &r.options
	if o.Here {
		m, whyNot = r.AtHome(m)
	} else if o.Exam && m.By(nil).CanVote() {
		m = m.By(nil)
	}
	if o.Exam {
		m = m.InExam()
	}
	if o.Quick && m.Profile != nil && m.MaxRows > 0 {
		whyNot = cmp.Or(whyNot, "it answers few rows")
	}
	fromCards := o.Quick || o.Show && r.Rows.Len() > 1 // the values that why tries, and the maps of the page
	if fromCards && m.Copy == nil && r.IsShutOut(m) {
		whyNot = cmp.Or(whyNot, "it must update Caucus")
	}
	return m, whyNot
}

// askVoter asks a member or its copy about rows with its columns. limited is ctx with the time limit of the round.
func (r *Round) askVoter(ctx, limited context.Context, m *team.Member, given []ml.Row) voter {
	m, whyNot := r.answerer(m)
	if whyNot != "" {
		return voter{Member: m, outcome: api.NotAsked, reason: "because " + whyNot}
	}
	v := voter{Member: m, outcome: api.OK}
	if !m.CanVote() {
		v.outcome, v.reason = m.Absence()
		return v
	}
	if m.Instant {
		limited = ctx
	}
	start := time.Now()
	ballots, err := m.Vote(limited, given, r.options.Timeout)
	switch v.ballots, v.took = ballots, time.Since(start); {
	case errors.Is(err, context.DeadlineExceeded) || err != nil && limited.Err() != nil:
		v.outcome, v.reason = api.Timeout, "no answer within "+v.took.Round(100*time.Millisecond).String()
	case err != nil:
		v.outcome, v.reason = api.Error, err.Error()
	case !slices.ContainsFunc(ballots, func(b vote.Ballot) bool { return b.Abstain == "" }):
		v.outcome, v.reason = api.Abstain, ballots[0].Abstain
	default:
		var blind float64
		v.lacks, blind = m.Needs.Lacks(given)
		v.isBlind = blind > 0
		for k := range ballots {
			ballots[k].Blind = blind
		}
	}
	return v
}

// Notes returns what may be wrong with the question.
func (r *Round) Notes() []string { return r.notes }
