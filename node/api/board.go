package api

import "time"

// A Board is the leaderboard of a hidden test, whose answers only one member has.
type Board struct {
	Keeper   string  `json:"keeper"` // the test's owner: the member that has the answers
	Target   string  `json:"target"`
	Rows     int     `json:"rows"`      // number of rows in the test
	IsNumber bool    `json:"is_number"` // regression: a lower figure is better
	IsMain   bool    `json:"is_main"`   // show this board instead of the scoreboard: the reader owns the test, or the owner is a teacher
	Entries  []Entry `json:"entries"`   // the best first, and last those without a rank

	Note string `json:"note,omitempty"` // since 0.7.0: a remark about the whole test

	// Two scores to compare the entries with, since 0.7.0. Either may be nil.
	Together *Reference `json:"together,omitempty"` // the cross-validated score of all ranked models voting together
	Always   *Reference `json:"always,omitempty"`   // the score of predicting the same answer for every row

	WhyNoTogether string `json:"why_no_together,omitempty"` // why Together is withheld; on a board with rounded scores, Note says it
}

// A Reference is a baseline to compare the entries of a Board with. It belongs to no member, and has no rank.
type Reference struct {
	Name   string  `json:"name"`   // such as "together" or "always no"
	Figure float64 `json:"figure"` // this field and the next are as in Entry
	Text   string  `json:"text"`
	Models int     `json:"models,omitempty"` // for Together: how many models vote
	Answer string  `json:"answer,omitempty"` // for Always: the label or the number
}

// Marks are the leaderboard of one of a node's own hidden tests, current or past. GET /marks lists them, since 0.7.0.
type Marks struct {
	Number    int       `json:"number"` // the test's number; the oldest is 1
	Began     time.Time `json:"began"`
	Source    string    `json:"source"` // the file that the rows came from; empty for a past test of release 0.6.0
	IsCurrent bool      `json:"is_current"`
	Board     *Board    `json:"board"` // unrounded scores; a past test of release 0.6.0 has no target and 0 rows
}

// An Entry is one member's line on a Board. It has the score of the member's latest model.
type Entry struct {
	Node   string  `json:"node"` // the member's id
	Name   string  `json:"name"` // unique within the board
	Model  string  `json:"model"`
	Rank   int     `json:"rank,omitempty"`
	Tries  int     `json:"tries"`            // how many of its models were measured
	Figure float64 `json:"figure"`           // accuracy or mean absolute error; all but the test's owner get it rounded to two digits
	Text   string  `json:"text"`             // Figure formatted for display, such as 81%
	Reason string  `json:"reason,omitempty"` // why it has no rank
	Note   string  `json:"note,omitempty"`   // a remark about the figure
	Away   bool    `json:"away,omitempty"`
	Own    bool    `json:"own,omitempty"` // the entry belongs to the node that sends this reply
}
