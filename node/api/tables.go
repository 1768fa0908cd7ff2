package api

import "caucus/ml/table"

// Table is the body of POST /consensus/table: many rows as CSV text, as they are in a file.
type Table struct {
	CSV     string   `json:"csv"`               // the first line has the names of the columns
	Members []string `json:"members,omitempty"` // whose votes get a column; by default all that are invited
	// How each column is written, if the text is only a part of a file: somebody has looked through all of it.
	Forms []table.Form `json:"forms,omitempty"`
	// Whether each label gets a column, too. The next parts name the labels that the first reply names.
	Probabilities bool     `json:"probabilities,omitempty"`
	Labels        []string `json:"labels,omitempty"`
	Sure          bool     `json:"sure,omitempty"`  // a column before the prediction says how sure it is
	Exact         bool     `json:"exact,omitempty"` // predictions and probabilities have all their digits
	// If the team predicts from pictures: that of each row, in base64. The cells only come back.
	Pictures []string `json:"pictures,omitempty"`
	Options
}

// ScoredTable is the same table with more columns: the probability of each label, if that is asked,
// the prediction, the agreement (which part of the members that voted chose it, from 0 to 1), and the
// vote of each member.
type ScoredTable struct {
	Header  string      `json:"header"`            // the first line
	Rows    string      `json:"rows"`              // the lines below it
	Members []string    `json:"members"`           // names, in the order of their columns
	Labels  []string    `json:"labels,omitempty"`  // the same for the probabilities
	Sure    string      `json:"sure,omitempty"`    // the name of that column, if it was asked for
	Votes   []BatchVote `json:"votes"`             // without labels: who did not vote, and why
	Missing []string    `json:"missing,omitempty"` // as in Consensus
	Notes   []string    `json:"notes,omitempty"`
	Number  bool        `json:"number,omitempty"` // the prediction is a number, so there are no labels
	Doubts  []Doubt     `json:"doubts"`           // the rows to check, in the order of the table; nil from nodes before 0.3.0
	Differ  int         `json:"differ,omitempty"` // so many rows get another answer for anyone
}

// A Doubt is a row that a person should check.
type Doubt struct {
	Row  int     `json:"row"`  // 0 is the first one of this table
	Sure float64 `json:"sure"` // how certain its answer is, from 0 to 1
	Why  string  `json:"why"`  // such as "bo says 0"
}

// File is a table that somebody saved in any ordinary way, read and written again as clean CSV.
type File struct {
	CSV   string       `json:"csv"`
	Forms []table.Form `json:"forms"`          // for Table, if its parts are sent one by one
	Mark  bool         `json:"mark,omitempty"` // the answers need the mark of UTF-8 at their beginning, so that Excel reads them
	Notes []string     `json:"notes,omitempty"`

	Pictures []string `json:"pictures,omitempty"` // as in Table
}

// TestTable is the body of POST /evaluate: rows with their right answers.
type TestTable struct {
	CSV    string `json:"csv"`
	Label  string `json:"label,omitempty"`  // the column with the right answers; by default the one that the node predicts
	Method string `json:"method,omitempty"` // as in Options
	For    string `json:"for,omitempty"`    // as in Options
	Here   bool   `json:"here,omitempty"`   // as in Options

	Pictures []string `json:"pictures,omitempty"` // as in Table
}
