package api

import (
	"context"
	"net/http"
	"time"
)

// A Board says how good each member is on a test that one of them keeps.
type Board struct {
	Keeper   string  `json:"keeper"` // the member with the test
	Target   string  `json:"target"`
	Rows     int     `json:"rows"`      // of the test
	IsNumber bool    `json:"is_number"` // then a small figure is a good one
	IsMain   bool    `json:"is_main"`   // the test is of this node or of its class, so the board is shown in place of the scoreboard
	Entries  []Entry `json:"entries"`   // the best first, and last those without a rank

	Note string `json:"note,omitempty"` // since 0.7.0: what to know about the whole test
}

// Marks are the board of one test that a node keeps, or has kept. GET /marks lists them, since 0.7.0.
type Marks struct {
	Number    int       `json:"number"` // from 1, the oldest first
	Began     time.Time `json:"began"`
	Source    string    `json:"source"` // the file that its rows are from; empty for an earlier test of 0.6.0
	IsCurrent bool      `json:"is_current"`
	Board     *Board    `json:"board"` // with all digits. An earlier test of 0.6.0 has no target, and 0 rows
}

// An Entry is one member on a Board, with its last model.
type Entry struct {
	Node   string  `json:"node"` // its id
	Name   string  `json:"name"` // no two entries have the same
	Model  string  `json:"model"`
	Rank   int     `json:"rank,omitempty"`
	Tries  int     `json:"tries"`            // how many of its models were measured
	Figure float64 `json:"figure"`           // the accuracy, or the mean absolute error. Only the keeper gets over two digits
	Text   string  `json:"text"`             // the figure for people, such as 81%
	Reason string  `json:"reason,omitempty"` // why it has no rank
	Note   string  `json:"note,omitempty"`   // what to know about its figure
	Away   bool    `json:"away,omitempty"`
	Own    bool    `json:"own,omitempty"` // it is the node that answers
}

// Marks lists the boards of all tests that the node has kept.
func (c *Client) Marks(ctx context.Context) ([]Marks, error) {
	return call[[]Marks](ctx, c, http.MethodGet, "/marks", nil)
}
