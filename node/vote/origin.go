package vote

// An Origin says whether a member was trained on the row that it votes on, and so whether the vote is fair evidence of its
// model's quality.
type Origin uint8

// The asker is the node that tests members on rows with known targets. "Out of fold" means predicted by a model that
// was fitted without the row.
//
// A member reports only NewRow, HeldOut, InSample or PartlyTrained. The asker assigns the other origins.
const (
	NewRow        Origin = iota // the row is neither in the asker's table nor in the member's
	HeldOut                     // out of fold, from cross-validation that Caucus ran in the node or in a notebook
	Reported                    // out of fold according to the model's owner, but unverified
	Confirmed                   // like Reported, and the member's score on new rows confirms it
	SharedRow                   // out of fold; the member's table differs from the asker's, but both have this row
	OtherRows                   // the row is in the asker's table, and the member's model was trained on another table
	Centroid                    // the member saw only the centroid of the row's cluster, not the real row
	StandIn                     // another model's vote, substituted for a missing one
	InSample                    // the member was trained on the row
	PartlyTrained               // the member was trained on some of the asked rows, but does not say which
	Unchecked                   // the row is in the asker's table, and the model's training data is unknown
	OtherColumns                // the member has the asker's rows, but needs a column that is absent or different there
	SuspectedLeak               // the member's score is far better than both the asker's model and its own card suggest
	Refuted                     // the member did much worse on new rows than on rows that it may have trained on
	RandomFolds                 // out of fold, but the rows are in time order, and the member was trained on their neighbours
)

// A Use is a purpose for which a vote on a row with a known target may count.
type Use uint8

// The uses are bit flags.
const (
	Rank        Use = 1 << iota // score and rank the voter
	RaiseWeight                 // fit the voter's learned weight freely, so that it can rise above all others
	LowerWeight
	JoinEnsemble // be part of the ensemble's predictions on test rows, which tune how the votes are combined
	CheckLeakage // test whether the voter's score is implausibly good
	UpperBound   // bound the voter's score, since leakage can only flatter: it may lower the weight, but never raise it
)

// origins lists the allowed uses of each origin. mayBeTrained means that the member was, or may have been, trained on
// the row.
var origins = [...]struct {
	name         string
	uses         Use
	mayBeTrained bool
}{
	NewRow:        {"new_row", Rank | RaiseWeight | LowerWeight | JoinEnsemble, false},
	HeldOut:       {"held_out", Rank | RaiseWeight | LowerWeight | JoinEnsemble | CheckLeakage, true},
	Reported:      {"reported", Rank | LowerWeight | JoinEnsemble | CheckLeakage, true},
	Confirmed:     {"confirmed", Rank | RaiseWeight | LowerWeight | JoinEnsemble, true},
	SharedRow:     {"shared_row", Rank | JoinEnsemble | CheckLeakage, true},
	OtherRows:     {"other_rows", Rank | JoinEnsemble | CheckLeakage, false},
	Centroid:      {"group_mean", JoinEnsemble, false},
	StandIn:       {"stand_in", JoinEnsemble, true},
	InSample:      {"learnt", UpperBound, true},
	PartlyTrained: {"knows_part", UpperBound, true},
	Unchecked:     {"unchecked", UpperBound, true},
	OtherColumns:  {"other_columns", 0, true},
	SuspectedLeak: {"too_good", UpperBound, true},
	Refuted:       {"refuted", UpperBound, true},
	RandomFolds:   {"random_folds", UpperBound, true},
}

// Allows reports whether a vote with this origin is valid for the given use, or for one of several.
func (o Origin) Allows(use Use) bool { return origins[o].uses&use != 0 }

// MayBeTrainingRow reports whether the member was, or may have been, trained on the row.
func (o Origin) MayBeTrainingRow() bool { return origins[o].mayBeTrained }

// String returns the origin's name in JSON replies.
func (o Origin) String() string { return origins[o].name }
