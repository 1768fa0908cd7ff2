package api

import "caucus/ml/table"

// Table is the body of POST /consensus/table: many rows as CSV text, as they are in a file.
type Table struct {
	CSV     string   `json:"csv"`               // the first line has the names of the columns
	Members []string `json:"members,omitempty"` // members whose votes get a column; by default all that are asked to vote
	// Forms gives each column's format, as detected on the whole file, if CSV is only a chunk of it.
	Forms []table.Form `json:"forms,omitempty"`
	// Probabilities adds a column for each label. To get the same columns for all chunks of a file, set Labels from the
	// first reply.
	Probabilities bool     `json:"probabilities,omitempty"`
	Labels        []string `json:"labels,omitempty"`
	Sure          bool     `json:"sure,omitempty"`  // add a confidence column before the prediction
	Exact         bool     `json:"exact,omitempty"` // don't round probabilities; before 0.8.0, also predictions
	// Pictures has each row's picture in base64, if the team predicts from pictures. The CSV cells are then only echoed.
	Pictures []string `json:"pictures,omitempty"`
	Options
}

// ScoredTable is the reply of POST /consensus/table: the input rows, followed by each label's probability (if requested),
// the prediction, the agreement (the weighted share of the votes that chose it), and each member's vote.
type ScoredTable struct {
	Header  string      `json:"header"`            // the first line
	Rows    string      `json:"rows"`              // the lines below it
	Members []string    `json:"members"`           // names, in the order of their columns
	Labels  []string    `json:"labels,omitempty"`  // labels, in the order of their probability columns
	Sure    string      `json:"sure,omitempty"`    // name of the confidence column, if requested
	Votes   []BatchVote `json:"votes"`             // whether each member voted, or why not; the predictions are in Rows
	Missing []string    `json:"missing,omitempty"` // offline teammates whose votes are missing
	Notes   []string    `json:"notes,omitempty"`
	Number  bool        `json:"number,omitempty"` // the prediction is a number, so there are no labels
	Doubts  []Doubt     `json:"doubts"`           // the rows to check, in the order of the table; nil from nodes before 0.3.0
	Differ  int         `json:"differ,omitempty"` // number of rows whose answer would change without this node's extra weight
}

// MemberSuffix is appended to a member's column name in a ScoredTable if that name is taken. For example, a member called
// "prediction" gets the column "prediction (member)".
const MemberSuffix = " (member)"

// A Doubt is a row that a person should check.
type Doubt struct {
	Row  int     `json:"row"`  // row index in this table, from 0
	Sure float64 `json:"sure"` // how certain its answer is, from 0 to 1
	Why  string  `json:"why"`  // the reason, such as "bo says 0" if the member bo disagrees
}

// File is an uploaded table of any supported format, converted to clean CSV.
type File struct {
	CSV      string       `json:"csv"`
	Forms    []table.Form `json:"forms"`          // column formats, to pass as Table.Forms with each chunk
	NeedsBOM bool         `json:"mark,omitempty"` // the output needs a UTF-8 byte order mark for Excel
	Notes    []string     `json:"notes,omitempty"`

	Pictures []string `json:"pictures,omitempty"` // each row's picture, in base64
}

// TestTable is the body of POST /evaluate: rows with their right answers.
type TestTable struct {
	CSV    string `json:"csv"`
	Label  string `json:"label,omitempty"`  // the column with the right answers; by default the one that the node predicts
	Method string `json:"method,omitempty"` // how to combine votes: auto, majority, soft or learnt
	For    string `json:"for,omitempty"`    // tune the vote weights for rows like this node's ("me"), or for "anyone"
	Here   bool   `json:"here,omitempty"`   // keep the rows on the node's machine

	Pictures []string `json:"pictures,omitempty"` // each row's picture, in base64
}
