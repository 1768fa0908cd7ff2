package api

import "time"

// What can leave a node. Each has a rule in node/privacy/gate.go.
const (
	SentNothing   = "nothing" // of a table, a model or a question
	SentCards     = "cards"
	SentCopies    = "copies"
	SentLabelled  = "labelled rows"
	SentQuestions = "rows of questions"
	SentMadeUp    = "made-up rows" // from cards and groups alone
	SentPictures  = "pictures"
	SentVotes     = "votes"
	SentHeldOut   = "held-out votes"      // on the rows of a table that the other has, too
	SentToModel   = "rows for your model" // which is on another host; they pass no gate
	SentTables    = "tables"              // that are handed out
	SentTestRows  = "rows of your test"
	SentBoards    = "boards"
	SentAnswers   = "answers of questions"
)

// Sheet is the reply of GET /privacy: what leaves a node, and what has left.
type Sheet struct {
	Title    string         `json:"title"`
	Sections []SheetSection `json:"sections"`
	Sent     []Sent         `json:"sent"` // a section has the same, for people
}

// A SheetSection is about those who get the same.
type SheetSection struct {
	Title string      `json:"title"`
	Lines []SheetLine `json:"lines"`
}

// A SheetLine is one thing that they get.
type SheetLine struct {
	Text  string     `json:"text"`
	Stop  string     `json:"stop,omitempty"`  // what to type
	Table [][]string `json:"table,omitempty"` // the real values, below a row of titles
	Long  bool       `json:"long,omitempty"`  // a screen shows only the first rows of the table
}

// Sent says how much of one thing has left for one member, or for all strangers.
type Sent struct {
	Node  string    `json:"node,omitempty"` // the id of the member
	Name  string    `json:"name"`
	What  string    `json:"what"`
	Count int       `json:"count"`
	Last  time.Time `json:"last"`
}
