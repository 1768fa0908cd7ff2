package api

import "time"

// Kinds of data that can leave a node. Package privacy has a rule for each.
const (
	SentNothing   = "nothing" // no data from a table, a model or a question
	SentCards     = "cards"
	SentCopies    = "copies"
	SentLabelled  = "labelled rows"
	SentQuestions = "rows of questions"
	SentMadeUp    = "made-up rows" // synthetic rows, built only from cards and group means
	SentPictures  = "pictures"
	SentVotes     = "votes"
	SentHeldOut   = "held-out votes"      // votes on the rows of a table that the receiver also has
	SentToModel   = "rows for your model" // rows sent to this node's model on another host; the privacy gate does not check them
	SentTables    = "tables"              // tables given out with --hand-out
	SentTestRows  = "rows of your test"
	SentBoards    = "boards"
	SentAnswers   = "answers of questions"
)

// Sheet is the reply of GET /privacy: what leaves a node, and what has left.
type Sheet struct {
	Title    string         `json:"title"`
	Sections []SheetSection `json:"sections"`
	Sent     []Sent         `json:"sent"` // counts of what has left; one of Sections shows them as text
}

// A SheetSection lists what one group of recipients gets.
type SheetSection struct {
	Title string      `json:"title"`
	Lines []SheetLine `json:"lines"`
}

// A SheetLine describes one kind of data that the recipients get.
type SheetLine struct {
	Text  string     `json:"text"`
	Stop  string     `json:"stop,omitempty"`  // what to type to stop sending it
	Table [][]string `json:"table,omitempty"` // the real values, below a row of titles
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
