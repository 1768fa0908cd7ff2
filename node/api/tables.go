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
	Sure          bool     `json:"sure,omitempty"` // a column before the prediction says how sure it is
	// If the team predicts from pictures: that of each row, in base64. The cells only come back.
	Pictures []string `json:"pictures,omitempty"`
	Options
}

// ScoredTable is the same table with more columns: the probability of each label, if that is asked,
// the prediction, the agreement (which part of the members that voted chose it, from 0 to 1), and the
// vote of each member.
type ScoredTable struct {
	Header  string      `json:"header"`           // the first line
	Rows    string      `json:"rows"`             // the lines below it
	Members []string    `json:"members"`          // names, in the order of their columns
	Labels  []string    `json:"labels,omitempty"` // the same for the probabilities
	Sure    string      `json:"sure,omitempty"`   // the name of that column, if it was asked for
	Votes   []BatchVote `json:"votes"`            // without labels: who did not vote, and why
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

// Evaluation says how often each member, and the joint answer, is right.
type Evaluation struct {
	Verdict   string   `json:"verdict"` // this node alone and together, then the best member
	Rows      int      `json:"rows"`    // with a right answer
	Method    string   `json:"method"`
	Joint     Score    `json:"joint"`
	Anyone    *Score   `json:"anyone,omitempty"` // the joint answer for anyone, if that scores otherwise
	Members   []Score  `json:"members"`
	Always    Score    `json:"always"` // what always giving the most common answer would reach
	Nobody    int      `json:"nobody"` // so many rows no member got right
	Classes   []string `json:"classes"`
	Confusion [][]int  `json:"confusion"` // how many rows, by the right answer and then by the joint answer
	Sure      []Sure   `json:"sure"`      // how sure the joint answer was, and how often it was right
	Notes     []string `json:"notes,omitempty"`
}

// Score says how often somebody is right.
type Score struct {
	Name     string   `json:"name"`
	Correct  int      `json:"correct"`
	Counted  int      `json:"counted"` // rows that it answered
	Accuracy float64  `json:"accuracy"`
	Low      float64  `json:"low"` // with many more rows, the accuracy is most likely between Low and High
	High     float64  `json:"high"`
	Trained  int      `json:"trained,omitempty"` // rows that it was trained on
	Without  *float64 `json:"without,omitempty"` // accuracy of the joint answer without this member

	// As contests count. With more than two labels, AUC is the mean of each one against the rest.
	AUC     *float64 `json:"auc,omitempty"`
	LogLoss *float64 `json:"log_loss,omitempty"`

	Number *NumberScore `json:"number,omitempty"` // in place of the accuracy, if the team predicts a number
}

// NumberScore says how far off somebody's numbers are. All but R2 is in the unit of the column.
type NumberScore struct {
	Error   float64  `json:"error"`             // on average
	RMSE    float64  `json:"rmse"`              // the same, but large errors count more: the root of the mean square
	R2      float64  `json:"r2"`                // 1: always right; 0: as good as always saying the mean
	Without *float64 `json:"without,omitempty"` // error of the joint number without this member
}

// Sure are the rows for which the joint answer was about equally sure.
type Sure struct {
	Share    float64 `json:"share"`    // of the joint answer, on average
	Accuracy float64 `json:"accuracy"` // how often it was right
	Rows     int     `json:"rows"`
}
