package api

import (
	"time"

	"caucus/ml"
)

// States of a member.
const (
	Online    = "online"
	OtherTask = "other task" // it predicts something else, so it does not vote here
)

// Members is the reply of GET /members.
type Members struct {
	Self       string   `json:"self"`
	JoinLink   string   `json:"join_link"`
	Invitation string   `json:"invitation"` // what teammates type behind "caucus serve"
	Members    []Member `json:"members"`    // this node first

	InvitationNote string `json:"invitation_note,omitempty"` // what teammates should know before they paste it

	NewTable      string `json:"new_table,omitempty"`      // since 0.6.0: says that a handed-out table waits for the next start
	TunnelProblem string `json:"tunnel_problem,omitempty"` // since 0.6.0: why the tunnel of this node is not open
	JoinProblem   string `json:"join_problem,omitempty"`   // since 0.6.0: why this node is not in its team

	Differences []Difference `json:"differences,omitempty"` // between their files, as in Comparison
}

// Member is one node of the cluster.
type Member struct {
	ID       string    `json:"id"`
	Name     string    `json:"name"`
	Model    string    `json:"model"`
	Program  string    `json:"program,omitempty"` // its version, such as 0.2.0
	URL      string    `json:"url"`               // where outsiders can ask it
	Via      string    `json:"via,omitempty"`     // the member that relays to it
	State    string    `json:"state"`             // online, offline or other task
	Reason   string    `json:"reason,omitempty"`
	Since    time.Time `json:"since"`
	Accuracy float64   `json:"accuracy,omitempty"`
	Balanced float64   `json:"balanced_accuracy,omitempty"`
	Range    []float64 `json:"accuracy_range,omitempty"` // where the true accuracy is, if few rows have measured it
	Later    *ml.Later `json:"later,omitempty"`          // only if it is clearly worse for later dates
	Facts    *ml.Facts `json:"facts,omitempty"`          // what a fixed answer scores, and what the model relies on
	Error    float64   `json:"error,omitempty"`          // of the numbers that it predicts, on average
	Asks     string    `json:"asks,omitempty"`           // a host to which it sends the rows
	CopyOf   string    `json:"copy_of,omitempty"`        // a member with the same kind of model, from the same data
	Copy     time.Time `json:"copy,omitzero"`            // when it lent the copy of its model that votes here
	Measured int       `json:"measured,omitempty"`       // how many members have measured its model on their rows
	Notes    []string  `json:"notes,omitempty"`
	MS       float64   `json:"ms,omitempty"` // how long its last vote took
}

// Card is the reply of GET /card: what one can ask here.
type Card struct {
	Name    string `json:"name"`
	Version string `json:"version"`
	For     string `json:"for,omitempty"`    // whose row it is if a question does not say; see Options
	Here    bool   `json:"here,omitempty"`   // no question leaves the machine of this node
	Choice  bool   `json:"choice,omitempty"` // it matters whose row it is
	ml.Card
	Classes []string `json:"classes"` // the labels of the whole cluster, in the order of "prediction"
	// Columns that only the models of others use. They are the same in all rows of this node, or "empty" if it has none.
	Others []ml.Column `json:"others,omitempty"`
}

// Removed is the reply of POST /members/{name}/remove.
type Removed struct {
	Name        string   `json:"name"`
	Unconfirmed []string `json:"unconfirmed"` // members that need the new join link
	Invitation  string   `json:"invitation"`  // the new one, as in Members
}

// Finding is one line of GET /doctor.
type Finding struct {
	Question string `json:"question"` // that it answers
	OK       bool   `json:"ok"`
	What     string `json:"what"`
	Do       string `json:"do,omitempty"` // one step that mends it
}

// Phone is the reply of GET /phone.
type Phone struct {
	URL string `json:"url"` // the page, without the password
	QR  []byte `json:"qr"`  // the same as a picture: a PNG, in base64
}
