// Package judge turns the evidence of an exam into trust, the own part and the scoreboard. It asks nobody, and reads
// no clock and no file.
//
// It believes only what it can know. Each vote has one origin, and one table says what that may do: see vote.Origin.
//
//	origin.go      the origin of a vote, from the cards and from what its member says
//	review.go      who is too good to be true, and what new rows confirm or refute
//	leak.go        which notebooks are believed, and what a leak costs
//	trust.go       how far to trust each voter
//	own.go         the own part, the interval, doubts and credit
//	worth.go       whether the team is better than the own model
//	scoreboard.go  how good each member is
package judge

import (
	"cmp"
	"slices"

	"caucus/cluster/identity"
	"caucus/node/api"
	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// Evidence is all that an exam has collected.
type Evidence struct {
	View *team.View // its voters have voted

	Table    []Row // of the own table
	Means    []Row // the same once more, with the mean of its group in place of each row: see NeedsMeans
	Labelled []Row // that were given to this node
	Taught   []Row // labelled rows of its teachers
	Test     []Row // that it keeps. They teach the trust, but not the own part: all digits of that can be seen

	Baseline map[int]vote.Ballot  // by the row of the table: what auto says out of fold. See NeedsBaseline
	Tests    map[identity.ID]Test // what files have settled
	HasCells map[identity.ID]bool // the own table has all cells that the clones of this notebook were fitted on

	Given     int   // labelled rows, also those that nobody can answer
	TableRows int   // of the whole table; 0 if the node has none
	Failed    bool  // somebody has not answered, and is asked again later
	Problem   error // why the table could not be used
}

// A Row has a known answer, and the vote of each voter. The votes have their origins, and no weights yet.
type Row struct {
	weight.Row
	Answer   string    // as the team writes it
	Knows    []float64 // of each voter, and so is Mine of the own one, as in weigh.Factors
	Mine     float64
	TableRow int // which row of the own table it is, or -1
}

// A Result is what follows from evidence.
type Result struct {
	Evidence
	Trust   team.Trust
	Own     team.Own
	Weights api.Weights

	standings []Standing // of each voter
	table     []Row      // without the rows that are labelled, too
}

// Judge draws all conclusions from evidence.
func Judge(e Evidence) *Result {
	r := &Result{Evidence: e, standings: e.review(nil)}
	r.table, r.Means = e.notLabelled(e.Table), e.notLabelled(e.Means)
	if r.Trust = r.learn(); e.Test != nil {
		r.Trust = withTwoDigits(r.Trust)
	}
	r.Own = r.measure()
	r.Weights = r.weights()
	return r
}

// notLabelled returns the rows of the table that are not among the labelled ones, so that each counts once.
func (e *Evidence) notLabelled(table []Row) []Row {
	isLabelled := map[int]bool{}
	for _, row := range e.Labelled {
		isLabelled[row.TableRow] = true
	}
	return slices.DeleteFunc(slices.Clone(table), func(row Row) bool { return isLabelled[row.TableRow] })
}

// NoVote stands where a voter has none.
var NoVote = vote.Ballot{Abstain: "it has not answered"}

// may reports whether a voter has a vote on a row that has some use.
func (r *Result) may(use vote.Use, row Row, voter int) bool {
	b := &row.Votes[voter]
	return b.Abstain == "" && r.standings[voter].origin(b.Origin).May(use)
}

// votes returns the votes on a row that have some use, weighed as a question weighs them. The other voters abstain.
func (r *Result) votes(use vote.Use, row Row, method string, factors []weight.Factors) []vote.Ballot {
	votes := slices.Repeat([]vote.Ballot{NoVote}, len(row.Votes))
	for j, f := range factors {
		if j == 0 {
			f.Mine = row.Mine
		}
		if f.Knows = row.Knows[j]; r.may(use, row, j) {
			votes[j] = weight.Weigh(method, row.Votes[j], f)
		}
	}
	return votes
}

// exam returns those of some rows that have at least so many votes with a use.
func (r *Result) exam(use vote.Use, rows []Row, least int, factors []weight.Factors) (exam weight.Exam) {
	for _, row := range rows {
		row.Votes = r.votes(use, row, api.Auto, factors)
		if len(row.Ballots()) >= least {
			exam = append(exam, row.Row)
		}
	}
	return exam
}

// equalTrust returns the factors of voters about whom nothing is known yet.
func (r *Result) equalTrust() []weight.Factors {
	return slices.Repeat([]weight.Factors{{Trust: 1}}, len(r.View.Voters))
}

// factors returns those that questions will have with some trust.
func (r *Result) factors(trust team.Trust) (factors []weight.Factors) {
	for _, m := range r.View.Voters {
		factors = append(factors, trust.Factors(m, cmp.Or(r.Own.Doubts[m.ID], m.Doubt), r.View.Voters))
	}
	return factors
}

// counting returns how questions will be counted.
func (r *Result) counting(method, whose string) weight.Counting {
	f := r.View.Formula()
	f.Power, f.Part, f.Blurred = r.Trust.Power, r.Own.Part, r.Own.Blurred
	return weight.Counting{Formula: f, Method: cmp.Or(method, api.Auto), For: cmp.Or(whose, r.View.For)}
}
