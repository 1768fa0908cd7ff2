package vote

// An Origin says whether the voter was trained on an exam row, and so whether its vote is valid evidence of its quality.
type Origin uint8

// A member reports only NewRow, HeldOut, Learnt or KnowsPart. The asker (the node that runs the exam) assigns the others.
const (
	NewRow        Origin = iota // the row is neither in the asker's table nor in the member's
	HeldOut                     // out of fold, from cross-validation that Caucus ran in the node or in a notebook
	Reported                    // out of fold according to the model's owner, but unverified
	Confirmed                   // like Reported, and the member's score on new rows confirms it
	SharedRow                   // out of fold on a row of the asker's table, by a member whose other rows differ
	OtherRows                   // the row is in the asker's table, and the member (or its copy) has another table
	GroupMean                   // a vote on a group's mean instead of the real row
	StandIn                     // another model's vote, substituted for a missing one
	Learnt                      // the member was trained on the row
	KnowsPart                   // the member was trained on some of the asked rows, but does not say which
	Unchecked                   // the row is in the asker's table, and the model's training data is unknown
	OtherColumns                // the member has the asker's rows, but relies on a column that is missing or differs
	SuspectedLeak               // far better than the asker's model and the member's own reported score
	Refuted                     // the member did much worse on new rows
)

// A Use is something that an exam may do with a vote.
type Use uint8

// The uses are bit flags.
const (
	Rank       Use = 1 << iota // score and rank the voter
	RaiseTrust                 // raise the voter's trust above that of the best verified member
	LowerTrust
	Answer       // count in the team's answers on this node's rows, which determine self weight and credit
	CheckLeakage // test whether the voter's score is implausibly good
)

// origins lists the allowed uses of each origin. learnt means that the member was, or may have been, trained on the row.
var origins = [...]struct {
	name   string
	uses   Use
	learnt bool
}{
	NewRow:        {"new_row", Rank | RaiseTrust | LowerTrust | Answer, false},
	HeldOut:       {"held_out", Rank | RaiseTrust | LowerTrust | Answer | CheckLeakage, true},
	Reported:      {"reported", Rank | LowerTrust | Answer | CheckLeakage, true},
	Confirmed:     {"confirmed", Rank | RaiseTrust | LowerTrust | Answer, true},
	SharedRow:     {"shared_row", Rank | Answer | CheckLeakage, true},
	OtherRows:     {"other_rows", Rank | Answer | CheckLeakage, false},
	GroupMean:     {"group_mean", Answer, false},
	StandIn:       {"stand_in", Answer, true},
	Learnt:        {"learnt", 0, true},
	KnowsPart:     {"knows_part", 0, true},
	Unchecked:     {"unchecked", 0, true},
	OtherColumns:  {"other_columns", 0, true},
	SuspectedLeak: {"too_good", 0, true},
	Refuted:       {"refuted", 0, true},
}

// Allows reports whether a vote with this origin is valid for the given use.
func (o Origin) Allows(use Use) bool { return origins[o].uses&use != 0 }

// IsLearnt reports whether the member was, or may have been, trained on the row.
func (o Origin) IsLearnt() bool { return origins[o].learnt }

// String returns the origin's name in JSON replies.
func (o Origin) String() string { return origins[o].name }
