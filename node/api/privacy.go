package api

import (
	"time"

	"caucus/internal/advice"
)

// Kinds of data that can leave a node. Package privacy has a rule for each.
const (
	SentNothing   = "nothing" // no data from a table, a model or a request
	SentCards     = "cards"
	SentCopies    = "copies"
	SentPassedOn  = "copies of others"
	SentSealed    = "sets of encrypted held-out votes" // they travel with a lent model
	SentLabelled  = "labelled rows"
	SentQuestions = "rows of questions"
	SentMadeUp    = "made-up rows" // synthetic rows, built only from model cards and centroids of training rows
	SentPictures  = "pictures"
	SentVotes     = "votes"
	SentHeldOut   = "held-out votes"      // out-of-fold predictions for a training table that the receiver also has
	SentToModel   = "rows for your model" // rows sent to this node's remote model server; privacy rules don't block them
	SentTables    = "tables"              // tables given out with --hand-out
	SentTestRows  = "rows of your test"
	SentBoards    = "boards"
	SentAnswers   = "answers of questions"
	SentSample    = "training rows" // their features, with --send-rows
	SentGains     = "reports of your scores"
)

// Sheet is the reply of GET /privacy: which data a node shares with whom, and how much it has sent so far.
type Sheet struct {
	Title    string         `json:"title" description:"heading of the privacy report"`
	Sections []SheetSection `json:"sections" description:"what each group of recipients gets"`
	Sent     []Sent         `json:"sent" description:"how much data was sent; one section has the same counts as text"`
}

// A SheetSection lists what one group of recipients gets.
type SheetSection struct {
	Title string      `json:"title" description:"heading of the section, such as the recipients"`
	Lines []SheetLine `json:"lines" description:"one entry for each kind of data"`
}

// A SheetLine describes one kind of data that the recipients get.
type SheetLine struct {
	Text  string     `json:"text" description:"what the recipients get"`
	Stop  string     `json:"stop,omitempty" description:"the command that stops the node from sending it"`
	Table [][]string `json:"table,omitempty" description:"the values that are sent; the first row has the column titles"`
	Long  bool       `json:"long,omitempty" description:"the table is long, so a screen shows only its first rows"`

	IfHere string `json:"if_here,omitempty" description:"only for the web UI: replaces text in a browser that predicts locally"`
}

// Sharing is what the web UI says about what leaves a node, apart from the full report.
type Sharing struct {
	Summary   []SheetLine       `json:"summary"`
	Revision  string            `json:"revision"`  // changes with the full report
	Sentences map[string]string `json:"sentences"` // by their headings in node/privacy/web.txt
	Advice    []advice.Advice   `json:"advice,omitempty"`
}

// Sent counts one kind of data sent to one member, or to all clients without the password.
type Sent struct {
	Node  string    `json:"node,omitempty" description:"id of the member that got the data"`
	Name  string    `json:"name" description:"name of the recipient: a member, or all clients without the password"`
	What  string    `json:"what" enum:"cards,copies,copies of others,sets of encrypted held-out votes,labelled rows,rows of questions,made-up rows,pictures,votes,held-out votes,rows for your model,tables,rows of your test,boards,answers of questions" description:"kind of data; copies: lent models; questions: requests; held-out votes: out-of-fold predictions; boards: leaderboards"`
	Count int       `json:"count" description:"how many were sent"`
	Last  time.Time `json:"last" description:"when the last one was sent"`
}
