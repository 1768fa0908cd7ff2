package vote

// An Origin says where a vote on a row with a known answer comes from, and so what it can prove.
type Origin uint8

// The origins. A member itself says only NewRow, HeldOut, Learnt or KnowsPart. An exam finds the others.
const (
	NewRow       Origin = iota // the row is not in the asker's table, and the member does not know it
	HeldOut                    // out of fold, by the folds of Caucus or by checked clones in a notebook
	Reported                   // out of fold, as its owner says
	Confirmed                  // the same, and new rows bear that out
	SharedRow                  // out of fold on a row of the asker's table, by a member whose other rows differ
	OtherRows                  // on a row of the asker's table, by a member with another table, or by its copy
	GroupMean                  // on the mean of a group, in place of the row
	StandIn                    // the vote of another model, in place of one that is missing
	Learnt                     // the member has learnt from the row
	KnowsPart                  // it has learnt from some of the rows that it was asked about, and does not say which
	Unchecked                  // on a row of the asker's table, by a model whose rows nobody knows
	OtherColumns               // it has the asker's rows, but relies on a column that the asker lacks, or has otherwise
	TooGood                    // far better than the asker's model and than the member's own figure
	Refuted                    // the member did much worse on new rows
)

// A Use is something that an exam may do with a vote.
type Use uint8

// The uses.
const (
	Rank       Use = 1 << iota // score and rank its member
	RaiseTrust                 // above that of the best proven member
	LowerTrust
	Answer // take part in the team's answers for own rows, from which the own part and the credit come
	Doubt  // test whether it is too good to be true
)

// origins is the one table of what each origin may do. learnt says that the member knows the row, or may know it.
var origins = [...]struct {
	name   string
	uses   Use
	learnt bool
}{
	NewRow:       {"new_row", Rank | RaiseTrust | LowerTrust | Answer, false},
	HeldOut:      {"held_out", Rank | RaiseTrust | LowerTrust | Answer | Doubt, true},
	Reported:     {"reported", Rank | LowerTrust | Answer | Doubt, true},
	Confirmed:    {"confirmed", Rank | RaiseTrust | LowerTrust | Answer, true},
	SharedRow:    {"shared_row", Rank | Answer | Doubt, true},
	OtherRows:    {"other_rows", Rank | Answer | Doubt, false},
	GroupMean:    {"group_mean", Answer, false},
	StandIn:      {"stand_in", Answer, true},
	Learnt:       {"learnt", 0, true},
	KnowsPart:    {"knows_part", 0, true},
	Unchecked:    {"unchecked", 0, true},
	OtherColumns: {"other_columns", 0, true},
	TooGood:      {"too_good", 0, true},
	Refuted:      {"refuted", 0, true},
}

// May reports whether a vote with this origin has a use.
func (o Origin) May(use Use) bool { return origins[o].uses&use != 0 }

// IsLearnt reports whether the member has learnt from the row, or may have.
func (o Origin) IsLearnt() bool { return origins[o].learnt }

// String returns the name that replies have.
func (o Origin) String() string { return origins[o].name }
