package api

import (
	"cmp"
	"fmt"
	"slices"
)

// Evaluation is the scoreboard: how good each member is, and all together. It is the reply of GET and POST /evaluate.
type Evaluation struct {
	About     string   `json:"about"`   // on which rows it was measured
	Verdict   string   `json:"verdict"` // who is best; empty for somebody alone
	Target    string   `json:"target,omitempty"`
	Rows      int      `json:"rows"` // with a right answer
	Method    string   `json:"method"`
	Joint     Score    `json:"joint"`
	Anyone    *Score   `json:"anyone,omitempty"` // the joint answer for anyone, if that scores otherwise
	Mean      *Score   `json:"mean,omitempty"`   // the plain mean of the votes, if there are several
	Members   []Score  `json:"members"`          // by name
	Always    Score    `json:"always"`           // the best fixed answer: the most common label, or the middle number
	Nobody    int      `json:"nobody"`           // so many rows no member got right
	Classes   []string `json:"classes"`
	Confusion [][]int  `json:"confusion"` // how many rows, by the right answer and then by the joint answer
	Sure      []Sure   `json:"sure"`      // how sure the joint answer was, and how often it was right
	Notes     []string `json:"notes,omitempty"`

	Findings []ExamFinding `json:"findings,omitempty"` // since 0.6.0: what the sentences about the scoreboard say, for programs

	ConfusionAnyone [][]int `json:"confusion_anyone,omitempty"` // since 0.7.0: as Confusion, if the answers for anyone differ

	// Who could be measured if the rows of the table were sent, and the file that has them, if there is one.
	Unasked []string `json:"unasked,omitempty"`
	File    string   `json:"file,omitempty"`

	Board *Board `json:"board,omitempty"` // since 0.6.0: of the test that this node or a teammate keeps

	Least int `json:"least,omitempty"` // of --groups: a report for others tells no smaller number of rows

	Cells *Cells `json:"cells,omitempty"` // since 0.7.0: the figures above as a table of text
}

// Cells is the scoreboard as plain text. The terminal, the page and Python only choose columns and lay them out.
type Cells struct {
	Columns []CellColumn `json:"columns"`
	Lines   []CellLine   `json:"lines"`
	Remarks []string     `json:"remarks,omitempty"` // sentences about members, to show below the table
}

// A CellColumn is a column of the scoreboard. The first one has the main score: the accuracy or the mean error.
type CellColumn struct {
	Title    string `json:"title"`
	Optional bool   `json:"optional,omitempty"` // hidden by default
}

// A CellLine is a line of the scoreboard.
type CellLine struct {
	Kind     string            `json:"kind"`
	Name     string            `json:"name"`
	Model    string            `json:"model,omitempty"`
	Text     map[string]string `json:"text"`               // the cells by column title; empty cells are left out
	Bar      [3]float64        `json:"bar"`                // the bar's length and both ends of its error bar, from 0 to 1
	Optional bool              `json:"optional,omitempty"` // hidden by default: it differs from the joint answer only in the decimal
}

// The values of CellLine.Kind.
const (
	LineJoint    = "joint"
	LineAnyone   = "anyone" // the joint answer for other people's rows
	LineMember   = "member"
	LineBaseline = "baseline" // the plain mean of the votes, or the best constant answer
)

// An ExamFinding is something that an exam has found. Programs go by its code and values: the words may change.
type ExamFinding struct {
	Code   string         `json:"code"`
	Values map[string]any `json:"values,omitempty"` // one about a member has its name in "member"
	Text   string         `json:"text"`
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

	// Only of a member.
	Model  string  `json:"model,omitempty"`
	Rank   int     `json:"rank,omitempty"`   // 1 is the best; 0 if it cannot be compared with the others
	Counts float64 `json:"counts,omitempty"` // its mean share in the joint answers for such rows
	Note   string  `json:"note,omitempty"`   // such as why it is not measured
	Origin string  `json:"origin,omitempty"` // since 0.6.0: of most of its votes, such as held_out, new_row or too_good

	CountsAnyone *float64 `json:"counts_anyone,omitempty"` // since 0.7.0: as Counts, if the shares in the answers for anyone differ

	// As contests count. With more than two labels, AUC is the mean of each one against the rest.
	AUC      *float64  `json:"auc,omitempty"`
	AUCRange []float64 `json:"auc_range,omitempty"` // as Low and High; only with two labels
	LogLoss  *float64  `json:"log_loss,omitempty"`

	Number *NumberScore `json:"number,omitempty"` // in place of the accuracy, if the team predicts a number
}

// NumberScore says how far off somebody's numbers are. All but R2 is in the unit of the column.
type NumberScore struct {
	Error   float64  `json:"error"` // on average
	Low     float64  `json:"low"`   // with many more rows, the error is most likely between Low and High
	High    float64  `json:"high"`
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

// Ranking returns the members, the best first, and at the end those that have no rank.
func (e Evaluation) Ranking() []Score {
	place := func(s Score) int { return cmp.Or(s.Rank, len(e.Members)+1) }
	return slices.SortedStableFunc(slices.Values(e.Members), func(a, b Score) int { return place(a) - place(b) })
}

// HasTeam reports whether the joint answer is of several members. Else it is only that of the one who was measured.
func (e Evaluation) HasTeam() bool {
	return len(slices.DeleteFunc(slices.Clone(e.Members), func(s Score) bool { return s.Counted == 0 })) != 1
}

// Count writes a number of rows, or only that it is smaller than Least. A 0 is about all rows, so it stays.
func (e Evaluation) Count(rows int) string {
	if rows > 0 && rows < e.Least {
		return fmt.Sprint("fewer than ", e.Least)
	}
	return fmt.Sprint(rows)
}
