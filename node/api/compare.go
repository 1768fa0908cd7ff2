package api

// Kinds of a Difference.
const (
	InTask       = "task"   // the member predicts something else, so it does not vote here
	InLabels     = "labels" // the labels are coded differently, or reversed
	InAnswer     = "answer" // the target values are systematically higher or lower
	InUnit       = "unit"
	InName       = "name"
	InCategories = "words" // a column has different categories or codes
)

// A Difference is a likely mismatch between some members' tables and this node's, such as another unit.
type Difference struct {
	Kind    string   `json:"kind"`
	Members []string `json:"members"`
	Columns []string `json:"columns,omitempty"` // this node's name for the column, then the members' name if it differs
	Text    string   `json:"text"`              // describes the mismatch and how to fix it
}

// Comparison is the reply of GET /compare.
type Comparison struct {
	Differences []Difference `json:"differences"`
	Columns     []SideBySide `json:"columns"` // in order: the row count, the target, Notable features, other features
}

// SideBySide compares one column across the members.
type SideBySide struct {
	Name    string   `json:"name"`
	Notable bool     `json:"notable"` // some members lack the column, or differ in it
	Values  []Values `json:"values"`
}

// Values summarises one member's values in a column. In a large team, members with similar values share an entry.
type Values struct {
	Who   string    `json:"who"`
	Text  string    `json:"text"`
	Range []float64 `json:"range,omitempty"` // minimum, median and maximum; dates are days since 1970
}
