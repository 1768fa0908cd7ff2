package api

import "time"

// A Board is the leaderboard of a hidden test: labelled rows whose target values only one member has.
type Board struct {
	Keeper   string  `json:"keeper" description:"name of the member that owns the hidden test set"`
	Target   string  `json:"target" description:"name of the target column"`
	Rows     int     `json:"rows" description:"number of rows in the test set"`
	IsNumber bool    `json:"is_number" description:"regression: scores are MAE, so lower is better"`
	IsMain   bool    `json:"is_main" description:"show this instead of the cross-validation leaderboard: this node owns the test set, or is a student of its owner"`
	Entries  []Entry `json:"entries" description:"the members, the best first and the unranked last"`

	Note string `json:"note,omitempty" description:"a remark about the whole test"`

	Together *Reference `json:"together,omitempty" description:"cross-validated score of the ensemble of all ranked models"`
	Always   *Reference `json:"always,omitempty" description:"score of the baseline, a constant prediction"`

	WhyNoTogether string `json:"why_no_together,omitempty" description:"why the ensemble's score is withheld; if scores are rounded, note says it instead"`
}

// A Reference is a baseline to compare the entries of a Board with. It belongs to no member, and has no rank.
type Reference struct {
	Name   string  `json:"name" description:"together for the ensemble; for the baseline, a name such as always no"`
	Figure float64 `json:"figure" description:"accuracy from 0 to 1, or MAE"`
	Text   string  `json:"text" description:"the score formatted for display"`
	Models int     `json:"models,omitempty" description:"for the ensemble: number of models in it"`
	Answer string  `json:"answer,omitempty" description:"for the baseline: the class or value that it predicts"`
}

// Marks are the leaderboard of one of a node's own hidden tests, current or past. GET /marks lists them.
type Marks struct {
	Number    int       `json:"number" description:"number of the hidden test; the oldest is 1"`
	Began     time.Time `json:"began" description:"when the test began"`
	Source    string    `json:"source" description:"the file that its rows came from; empty for a past test that did not record it"`
	IsCurrent bool      `json:"is_current" description:"the test is still running"`
	Board     *Board    `json:"board" description:"its leaderboard, unrounded; a past test without source has no target and 0 rows"`
}

// An Entry is one member's line on a Board. It has the score of the member's latest model.
type Entry struct {
	Node   string  `json:"node" description:"id of the member"`
	Name   string  `json:"name" description:"name of the member, unique on this leaderboard"`
	Model  string  `json:"model" description:"model type, such as randforest"`
	Rank   int     `json:"rank,omitempty" description:"1 is the best; absent if unranked"`
	Tries  int     `json:"tries" description:"number of submissions: how many of the member's models were scored"`
	Figure float64 `json:"figure" description:"accuracy from 0 to 1, or MAE; rounded to two digits for all but the test's owner"`
	Text   string  `json:"text" description:"the score formatted for display, such as 81%"`
	Reason string  `json:"reason,omitempty" description:"why the member is unranked"`
	Note   string  `json:"note,omitempty" description:"a remark about the score"`
	Away   bool    `json:"away,omitempty" description:"the member is offline"`
	Own    bool    `json:"own,omitempty" description:"the entry belongs to the node that sends this reply"`

	Interval [2]float64 `json:"interval,omitzero" description:"95% CI of an accuracy; absent in /marks"`
}
