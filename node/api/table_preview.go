package api

// PreviewRows is the maximum length of each list in a TablePreview.
const PreviewRows = 10

// A TablePreview has what a client needs to display a ScoredTable without parsing its CSV.
type TablePreview struct {
	Columns        []string     `json:"columns" description:"names of the input's columns"`
	Rows           int          `json:"rows" description:"number of rows in the table"`
	Unvoted        []int        `json:"unvoted" description:"for each of members, the number of rows without its vote"`
	First          []PreviewRow `json:"first,omitempty" description:"the first 10 rows"`
	LeastConfident []PreviewRow `json:"least_confident,omitempty" description:"the 10 doubts with the lowest confidence, lowest first"`
}

// A PreviewRow is an input row with its ensemble prediction.
type PreviewRow struct {
	Row      int       `json:"row" description:"index of the row in this table, from 0"`
	Cells    []string  `json:"cells" description:"the input's cells"`
	Label    string    `json:"label,omitempty" description:"the predicted class, or the rounded value as text; absent if nobody voted"`
	Sure     float64   `json:"sure" description:"probability of the predicted class, or the agreement in regression"`
	Interval []float64 `json:"interval,omitempty" description:"regression: lower and upper end of the 90% prediction interval"`
	Why      string    `json:"why,omitempty" description:"why the confidence is low; absent if the prediction is confident"`
}
