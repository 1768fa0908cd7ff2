package api

import (
	"cmp"
	"fmt"
	"slices"
)

// Evaluation is the scoreboard: how good each member is, and all together. It is the reply of GET and POST /evaluate.
type Evaluation struct {
	About     string   `json:"about"`   // says which rows were scored
	Verdict   string   `json:"verdict"` // says who is best; empty without teammates
	Target    string   `json:"target,omitempty"`
	Rows      int      `json:"rows"` // number of rows with a known answer
	Method    string   `json:"method"`
	Joint     Score    `json:"joint"`
	Anyone    *Score   `json:"anyone,omitempty"` // like Joint, but with no extra weight for this node's own vote; nil if no different
	Mean      *Score   `json:"mean,omitempty"`   // the plain mean of the votes, if there are several
	Members   []Score  `json:"members"`          // sorted by name
	Always    Score    `json:"always"`           // the best constant answer: the most common label, or the median
	Nobody    int      `json:"nobody"`           // number of rows that no member got right
	Classes   []string `json:"classes"`
	Confusion [][]int  `json:"confusion"` // confusion matrix, indexed by true label and then by joint answer
	Sure      []Sure   `json:"sure"`      // calibration curve of the joint answer
	Notes     []string `json:"notes,omitempty"`

	Findings []EvaluationFinding `json:"findings,omitempty"` // since 0.6.0: the verdict and notes in machine-readable form

	ConfusionAnyone [][]int `json:"confusion_anyone,omitempty"` // since 0.7.0: Confusion with no extra weight for this node, if different

	// Unasked names the online members without a score because this node has not sent them its rows. File is the file that
	// holds those rows, if any.
	Unasked []string `json:"unasked,omitempty"`
	File    string   `json:"file,omitempty"`

	Board *Board `json:"board,omitempty"` // since 0.6.0: the leaderboard of this node's or a teammate's hidden test

	MinRows int `json:"least,omitempty"` // for privacy, saved reports hide row counts below this; set by --groups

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
	Title    string `json:"title" description:"stable identifier of the column, and its key in the text of each line"`
	Label    string `json:"label" description:"heading to display, such as accuracy, 95% CI or MAE; may change (since 0.8.0)"`
	Optional bool   `json:"optional,omitempty"` // hidden by default
}

// A CellLine is a line of the scoreboard.
type CellLine struct {
	Kind     string            `json:"kind"`
	Name     string            `json:"name" description:"the member's name, or a stable identifier such as together"`
	Label    string            `json:"label" description:"name to display, such as ensemble or baseline (always setosa); may change (since 0.8.0)"`
	Model    string            `json:"model,omitempty"`
	Text     map[string]string `json:"text"`               // the cells by column title; empty cells are left out
	Bar      [3]float64        `json:"bar"`                // the bar's length and both ends of its error bar, from 0 to 1
	Optional bool              `json:"optional,omitempty"` // hidden by default: its score nearly equals the joint answer's
}

// The values of CellLine.Kind.
const (
	LineJoint    = "joint"
	LineAnyone   = "anyone" // the joint answer with no extra weight for this node's own vote
	LineMember   = "member"
	LineBaseline = "baseline" // the plain mean of the votes, or the best constant answer
)

// An EvaluationFinding is one statement about an Evaluation, such as who is best. Programs should use Code and Values: Text may
// change.
type EvaluationFinding struct {
	Code   string         `json:"code"`
	Values map[string]any `json:"values,omitempty"` // a finding about a member has its name under "member"
	Text   string         `json:"text"`
}

// Score holds the metrics of a member, an ensemble or a baseline.
type Score struct {
	Name     string   `json:"name"`
	Correct  int      `json:"correct"`
	Counted  int      `json:"counted"` // number of rows answered
	Accuracy float64  `json:"accuracy"`
	Low      float64  `json:"low"` // Low and High are the accuracy's 95 % confidence interval
	High     float64  `json:"high"`
	Trained  int      `json:"trained,omitempty"` // number of the rows that were in its training data
	Without  *float64 `json:"without,omitempty"` // accuracy of the joint answer without this member

	// These fields are set only for members.
	Model  string  `json:"model,omitempty"`
	Rank   int     `json:"rank,omitempty"`   // 1 is the best; 0 if it cannot be compared with the others
	Counts float64 `json:"counts,omitempty"` // the member's share of the total vote weight, averaged over the rows
	Note   string  `json:"note,omitempty"`   // a remark, such as why the member is not measured
	Origin string  `json:"origin,omitempty"` // since 0.6.0: the most common vote.Origin of its votes, such as held_out

	CountsAnyone *float64 `json:"counts_anyone,omitempty"` // since 0.7.0: Counts with no extra weight for this node, if different

	// Metrics of the probabilities. With more than two labels, AUC is the one-vs-rest macro average.
	AUC      *float64  `json:"auc,omitempty"`
	AUCRange []float64 `json:"auc_range,omitempty"` // 95 % confidence interval; only with two labels
	LogLoss  *float64  `json:"log_loss,omitempty"`

	Number *NumberScore `json:"number,omitempty"` // replaces the accuracy for regression
}

// NumberScore holds regression metrics. All but R2 are in the unit of the target column.
type NumberScore struct {
	Error   float64  `json:"error"` // mean absolute error
	Low     float64  `json:"low"`   // Low and High are the error's 95 % confidence interval
	High    float64  `json:"high"`
	RMSE    float64  `json:"rmse"`              // root mean squared error
	R2      float64  `json:"r2"`                // 1: always right; 0: as good as always saying the mean
	Without *float64 `json:"without,omitempty"` // error of the joint number without this member
}

// Sure is one bin of the calibration curve: rows on which the joint answer was about equally confident.
type Sure struct {
	Share    float64 `json:"share"`    // mean confidence of the joint answer
	Accuracy float64 `json:"accuracy"` // accuracy of the joint answer in this bin
	Rows     int     `json:"rows"`
}

// Ranking returns the members, the best first, and at the end those that have no rank.
func (e Evaluation) Ranking() []Score {
	rank := func(s Score) int { return cmp.Or(s.Rank, len(e.Members)+1) }
	return slices.SortedStableFunc(slices.Values(e.Members), func(a, b Score) int { return rank(a) - rank(b) })
}

// HasTeam is false if exactly one member was measured, so that the joint score just repeats that member's.
func (e Evaluation) HasTeam() bool {
	return len(slices.DeleteFunc(slices.Clone(e.Members), func(s Score) bool { return s.Counted == 0 })) != 1
}

// Count formats a row count. For privacy, one below MinRows becomes "fewer than N", except 0, which exposes no row.
func (e Evaluation) Count(rows int) string {
	if rows > 0 && rows < e.MinRows {
		return fmt.Sprint("fewer than ", e.MinRows)
	}
	return fmt.Sprint(rows)
}
