package api

import "time"

// Kinds of data that can leave a node. Package privacy has a rule for each.
const (
	SentNothing   = "nothing" // no data from a table, a model or a question
	SentCards     = "cards"
	SentCopies    = "copies"
	SentPassedOn  = "copies of others"
	SentSealed    = "sets of encrypted held-out votes" // they travel with a copy
	SentLabelled  = "labelled rows"
	SentQuestions = "rows of questions"
	SentMadeUp    = "made-up rows" // synthetic rows, built only from model cards and cluster means of training rows
	SentPictures  = "pictures"
	SentVotes     = "votes"
	SentHeldOut   = "held-out votes"      // out-of-fold predictions for a training table that the receiver also has
	SentToModel   = "rows for your model" // rows sent to this node's remote model server; privacy rules don't block them
	SentTables    = "tables"              // tables given out with --hand-out
	SentTestRows  = "rows of your test"
	SentBoards    = "boards"
	SentAnswers   = "answers of questions"
)

// Sheet is the reply of GET /privacy: which data a node shares with whom, and how much it has sent so far.
type Sheet struct {
	Title    string         `json:"title"`
	Sections []SheetSection `json:"sections"`
	Sent     []Sent         `json:"sent"` // how much data was sent; one of the Sections has the same counts as text
}

// A SheetSection lists what one group of recipients gets.
type SheetSection struct {
	Title string      `json:"title"`
	Lines []SheetLine `json:"lines"`
}

// A SheetLine describes one kind of data that the recipients get.
type SheetLine struct {
	Text  string     `json:"text"`
	Stop  string     `json:"stop,omitempty"`  // the command that stops the node from sending this data
	Table [][]string `json:"table,omitempty"` // the values that are sent; the first row has the column titles
	Long  bool       `json:"long,omitempty"`  // a screen shows only the first rows of the table
}

// Sent counts one kind of data sent to one member, or to all clients without the password.
type Sent struct {
	Node  string    `json:"node,omitempty"` // the id of the member
	Name  string    `json:"name"`
	What  string    `json:"what"`
	Count int       `json:"count"`
	Last  time.Time `json:"last"`
}
