package api

// Kinds of a Difference.
const (
	InTask       = "task"   // the member predicts something else, so it does not vote here
	InLabels     = "labels" // the classes are coded differently, or reversed
	InAnswer     = "answer" // the target values are systematically higher or lower
	InUnit       = "unit"
	InName       = "name"
	InCategories = "words" // a column has different categories or codes
)

// A Difference is a likely mismatch between some members' tables and this node's, such as another unit.
type Difference struct {
	Kind    string   `json:"kind" enum:"task,labels,answer,unit,name,words" description:"what differs: the task, the coding of classes (labels), the level of the target (answer), a unit, a name, or categories (words)"`
	Members []string `json:"members" description:"names of the members that differ from this node"`
	Columns []string `json:"columns,omitempty" description:"this node's name for the column, then the members' name if it differs"`
	Text    string   `json:"text" description:"the mismatch and how to fix it"`
}

// Comparison is the reply of GET /compare.
type Comparison struct {
	Differences []Difference `json:"differences" description:"likely mismatches between the members' tables"`
	Columns     []SideBySide `json:"columns" description:"in order: the row count, the target, notable features, other features"`
}

// SideBySide compares one column across the members.
type SideBySide struct {
	Name    string   `json:"name" description:"name of the column"`
	Notable bool     `json:"notable" description:"some members lack the column, or differ in it"`
	Values  []Values `json:"values" description:"a summary of the column for each member"`
}

// Values summarises one member's values in a column. In a large team, members with similar values share an entry.
type Values struct {
	Who   string    `json:"who" description:"the member, or members with similar values"`
	Text  string    `json:"text" description:"their values, summarised for display"`
	Range []float64 `json:"range,omitempty" description:"minimum, median and maximum; dates are days since 1970"`
}
