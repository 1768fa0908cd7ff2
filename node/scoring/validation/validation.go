// Package validation evaluates votes on rows with known targets. It computes each member's score and learned weight (a
// multiplier for its vote), and the self weight (extra weight for this node's vote on rows like its own). It uses no
// network, clock or file.
//
// To guard against leakage, each vote has a vote.Origin, which limits what the vote may be used for.
//
//	origin.go           finds a vote's origin from the model cards and from what its member claims
//	sample.go           says who needs a sample of this node's rows, and whether that replaces the centroids
//	review.go           flags suspiciously good members, and confirms or refutes them on new rows
//	leak.go             lowers the learned weight of notebooks with leakage
//	random_folds.go     finds the members that ignore the time order of this node's rows, and caps their weights
//	copies.go           finds the copies of one model
//	dispute.go          finds out whether this node's own table is the faulty one
//	audit.go            mutes faulty members, and lowers weights by errors on rows that a model may have seen
//	learned_weights.go  fits each voter's learned weight
//	shares.go           averages the weights that result
//	selfweight.go       estimates the self weight, the prediction interval and teammates' local scores; spots mismatched targets
//	swap.go             finds swapped classes by an AUC far below 0.5
//	worth.go            takes the verdict on this node's model from the leaderboard
//	outoffold.go        cross-validates the ensemble prediction
//	leaderboard.go      scores each member
//	absent.go           keeps offline members on the leaderboard
//	notes.go            chooses the notes on those scores
package validation

import (
	"cmp"
	"math"
	"slices"

	"caucus/cluster/identity"
	"caucus/internal/advice"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/input"
	"caucus/node/note"
	"caucus/node/scoring/audit"
	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// Evidence holds the members' votes on rows with known targets.
type Evidence struct {
	View *team.View // the team when the votes were collected

	Table        []Row // rows of this node's table
	Centroids    []Row // the rows of Table, each replaced by the centroid of its cluster: see NeedsCentroids
	Labelled     []Row // labelled rows that the user gave to this node
	PeerLabelled []Row // labelled rows of the members named in --labels-from
	Test         []Row // rows of the hidden test; kept out of Result.Own, whose exact figures could reveal test answers

	Baseline    map[int]vote.Ballot        // out-of-fold votes of a reference model (--model auto), by row: see NeedsBaseline
	FileResults map[identity.ID]FileResult // results of earlier evaluations on test files, by member
	FileSwaps   map[identity.ID]FileSwap   // the members whose classes were swapped on a test file
	HasCells    map[identity.ID]bool       // by member: passed its own leakage check, on cells that this node's table also has
	HasChanged  team.IDs                   // members whose models have changed since they predicted the hidden test

	TableColumns, LabelledColumns input.Names // the columns that voters got with those rows

	LastScores  LastScores     // from the previous validation; Run updates it
	PersonNotes note.List      // about the persons in Labelled; only for the owner
	Remedy      *advice.Advice // how to score teammates on real rows; nil if this node sends them already

	LabelledCount int   // number of labelled rows, including those that no model can answer
	TableRows     int   // number of rows in this node's whole table; 0 if it has none
	SendsRows     bool  // --send-rows
	Failed        bool  // a member did not answer, and will be asked again later
	Problem       error // why the table could not be used
}

// A Row holds a true target and each voter's vote, with its Origin set but not yet its Weight. Voter 0 is this node.
type Row struct {
	weight.Row
	Target      string    // the true target, in the team's spelling
	Similarity  []float64 // how much the row resembles each voter's training data; see weight.Factors
	OwnRowScore float64   // resemblance to this node's training rows, 0 to 1; scales the extra weight of this node's vote
	Foreignness float64   // see weight.Location.Foreignness; 0 for a row that is taken as this node's own
	TableRow    int       // index in this node's table, or -1 if the row is not in it
	IsSampled   bool      // a table row that teammates with other tables have predicted: see sample.go
}

// NewRow bundles a row's true target, its votes and its similarity to the members' data. An answer that no voter can give
// gets a Number of NaN.
func NewRow(v *team.View, answer string, votes []vote.Ballot, location weight.Location) Row {
	row, known := weight.Row{Label: -1, Votes: votes, Density: location.Density}, false
	if v.Self.Number != nil {
		row.Number, known = ml.ReadNumber(answer)
	} else if row.Label = v.ClassIndex(answer); row.Label >= 0 {
		answer, known = v.Labels[row.Label], true
	}
	if row.Density == nil {
		row.Density = slices.Repeat([]float64{1}, len(votes))
	}
	if !known {
		row.Number = math.NaN()
	}
	return Row{Row: row, Target: answer, Similarity: location.Weights, OwnRowScore: 1, TableRow: -1}
}

// A Result holds what Run learns from Evidence: how much each member's vote should count, including this node's own.
type Result struct {
	Thresholds vote.Thresholds // set only in a copy, for the leaderboard of one request

	Evidence
	Learned team.LearnedWeights
	Own     team.OwnValidation
	Weights api.Weights

	credibility []Credibility // the outcome of the leakage review, by voter
	table       []Row         // Evidence.Table without the rows that are also in Labelled

	copyOf     map[identity.ID]identity.ID // see findCopies
	tableDoubt team.TableDoubt             // see checkTable
	verdicts   []audit.Verdict             // by voter
}

// Run checks the votes for leakage, then fits a learned weight for each voter, and the extra weight of this
// node's vote.
func Run(e Evidence) *Result {
	r := &Result{Evidence: e, credibility: e.review(nil), copyOf: e.findCopies()}
	r.table, r.Centroids = e.notLabelled(e.Table), e.notLabelled(e.Centroids)
	r.checkTable()
	r.verdicts = r.audit()
	if r.Learned = r.learn(); e.Test != nil {
		r.Learned = withTwoDigits(r.Learned)
	}
	if r.Own = r.measure(); r.Own.Mismatches == nil { // without own rows, only test files can raise a doubt
		r.Own.Mismatches = r.fileDoubts()
	}
	r.Own.TableDoubt = r.tableDoubt
	if r.Own.State == api.Measured && r.Own.Verdict == "" { // else it is the last result, or there is none
		r.addVerdict()
	}
	r.Own.Needed = r.labelsNeeded()
	r.Weights = r.weights()
	return r
}

// UseWeights replaces the learned weight of each member, and derives the weights that users see from it.
func (r *Result) UseWeights(of map[identity.ID]float64) {
	r.Learned.Of = of
	r.Weights = r.weights()
}

// notLabelled returns the training rows that the user has not also given with "caucus label". The validation would else have them twice.
func (e *Evidence) notLabelled(table []Row) []Row {
	isLabelled := map[int]bool{}
	for _, row := range e.Labelled {
		isLabelled[row.TableRow] = true
	}
	return slices.DeleteFunc(slices.Clone(table), func(row Row) bool { return isLabelled[row.TableRow] })
}

// NoVote is the placeholder for a missing vote.
var NoVote = vote.Ballot{Abstain: "it has not answered"}

// isUsable reports whether the voter voted on row, and that vote is safe enough from leakage for the given purpose.
func (r *Result) isUsable(use vote.Use, row Row, voter int) bool {
	b := &row.Votes[voter]
	return b.Abstain == "" && r.credibility[voter].origin(b.Origin).Allows(use)
}

func (r *Result) anyUsable(use vote.Use, rows []Row, voter int) bool {
	return slices.ContainsFunc(rows, func(row Row) bool { return r.isUsable(use, row, voter) })
}

// votes returns the votes on row, weighted as /consensus would weight them. Votes that fail isUsable become abstentions.
func (r *Result) votes(use vote.Use, row Row, method string, factors []weight.Factors) []vote.Ballot {
	return weighed(row, method, factors, func(voter int) bool { return r.isUsable(use, row, voter) })
}

// weighed returns the weighted votes of the voters that counts accepts, and abstentions for the others.
func weighed(row Row, method string, factors []weight.Factors, counts func(voter int) bool) []vote.Ballot {
	votes := slices.Repeat([]vote.Ballot{NoVote}, len(row.Votes))
	for j, f := range factors {
		f.Similarity = row.Similarity[j]
		if j == 0 {
			f.OwnRowScore, f.Foreignness = row.OwnRowScore, row.Foreignness
		}
		if counts(j) {
			votes[j] = weight.Weigh(method, row.Votes[j], f)
		}
	}
	weight.ShareAmongCopies(votes)
	return votes
}

// validationSet returns the rows on which at least minVotes votes pass isUsable, with these votes weighted.
func (r *Result) validationSet(use vote.Use, rows []Row, minVotes int, factors []weight.Factors) (set weight.ValidationSet) {
	for _, row := range rows {
		row.Votes = r.votes(use, row, api.Auto, factors)
		if len(row.Ballots()) >= minVotes {
			set = append(set, row.Row)
		}
	}
	return set
}

// equalFactors returns weight factors that give every voter a learned weight of 1.
func (r *Result) equalFactors() []weight.Factors {
	factors := make([]weight.Factors, len(r.View.Voters))
	for j, m := range r.View.Voters {
		factors[j] = weight.Factors{Learned: 1, CopyID: team.LearnedWeights{CopyOf: r.copyOf}.CopyID(m, r.View.Voters)}
	}
	return factors
}

// factors returns the multipliers that /consensus would apply to each voter's vote, given these learned weights.
func (r *Result) factors(learned team.LearnedWeights) (factors []weight.Factors) {
	for _, m := range r.View.Voters {
		factors = append(factors, learned.Factors(m, cmp.Or(r.Own.Mismatches[m.ID], m.Mismatch), r.View.Voters))
	}
	return factors
}

// newCombiner returns a Combiner that combines votes as /consensus will once the node has adopted r.
func (r *Result) newCombiner(method, audience string) weight.Combiner {
	f := r.View.Formula()
	f.Power = r.Learned.Power
	f.SelfWeight = r.Own.SelfWeight
	f.Fading = r.Own.Fading
	return weight.Combiner{Formula: f, Method: cmp.Or(method, api.Auto), For: cmp.Or(audience, r.View.For)}
}
