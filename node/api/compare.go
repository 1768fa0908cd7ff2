package api

// Kinds of a Difference.
const (
	InTask   = "task"   // the member does not vote here
	InLabels = "labels" // other codes, or reversed ones
	InAnswer = "answer" // higher or lower numbers
	InUnit   = "unit"
	InName   = "name"
	InWords  = "words" // or other codes in a column
)

// A Difference says that the files of some members seem to mean something else than that of this node.
type Difference struct {
	Kind    string   `json:"kind"`
	Members []string `json:"members"`
	Columns []string `json:"columns,omitempty"` // as this node calls it, and then as they do if that is another name
	Text    string   `json:"text"`              // with what to change
}

// Comparison is the reply of GET /compare.
type Comparison struct {
	Differences []Difference `json:"differences"`
	Columns     []SideBySide `json:"columns"` // the number of rows, the answer, and then the notable ones first
}

// SideBySide is one column as the members have it.
type SideBySide struct {
	Name    string   `json:"name"`
	Notable bool     `json:"notable"` // else all members have it, and are alike in it
	Values  []Values `json:"values"`
}

// Values is what a member has in a column. In a large team, it is of all members that are alike there.
type Values struct {
	Who   string    `json:"who"`
	Text  string    `json:"text"`
	Range []float64 `json:"range,omitempty"` // lowest, middle and highest; dates are days since 1970
}
