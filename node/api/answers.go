// Package api holds what a node says over HTTP: the types of its questions and replies, and
// the client that the commands use. The routes themselves are in node/server.
package api

import (
	"time"

	"caucus/ml"
)

// Outcomes of one member's vote.
const (
	OK      = "ok"
	Abstain = "abstain"
	Timeout = "timeout"
	Offline = "offline"
	Error   = "error"

	NotAsked = "not asked" // the question stayed at home, and the member lends no model
)

// Statuses of a joint answer.
const (
	StatusOK       = "ok"
	StatusPartial  = "partial"  // someone is missing, more than half voted
	StatusMinority = "minority" // half or fewer voted
	StatusSingle   = "single"   // there is only this node
	StatusTie      = "tie"
	StatusUnsure   = "unsure" // everybody abstained
)

// From where on an answer can be clear.
const (
	SureFrom  = 0.8  // the share of a label; docs/figures.md has how often such answers are right
	CloseFrom = 0.75 // the agreement on a number
)

// The column that says how sure each answer in a file is.
const (
	SureColumn = "sure"       // the share of the label
	OffColumn  = "plus_minus" // half of the interval of a number
)

// Ways to count.
const (
	Auto     = "auto"     // whoever knows rows like this one counts more, and so does who did well on labelled rows
	Majority = "majority" // all votes count the same
	Soft     = "soft"     // the mean of the probabilities
	Learnt   = "learnt"   // the same with weights learnt from labels
)

// Question is the body of POST /predict and POST /consensus.
type Question struct {
	Features  *Features  `json:"features,omitempty"`  // one row
	Instances []Features `json:"instances,omitempty"` // or many
	Options
}

// Options say how /consensus asks and counts. In a GET they are query parameters.
type Options struct {
	Method  string `json:"method,omitempty" query:"method" description:"how to count: auto, majority, soft or learnt"`
	Quorum  int    `json:"quorum,omitempty" query:"quorum" description:"fail if fewer members vote"`
	Timeout string `json:"timeout,omitempty" query:"timeout" description:"how long to wait, such as 2s"`
	Wait    string `json:"wait,omitempty" query:"wait" description:"all: wait for every vote, even if the label is certain"`
	For     string `json:"for,omitempty" query:"for" description:"whose row it is: me or anyone"`
	Why     bool   `json:"why,omitempty"`                                                                      // also say which values decide
	Here    bool   `json:"here,omitempty" query:"here" description:"the row stays on the machine of the node"` // ask nobody else: only models vote that are on the machine of the node
	Show    bool   `json:"show,omitempty"`                                                                     // a person looks at the votes: say how much each counted, and wait a moment for those that cannot change the label

	Unlisted bool `json:"unlisted,omitempty"` // since 0.6.0: no node lists it among the recent questions
}

// Prediction is the answer of one model for one row.
type Prediction struct {
	Prediction    *float64           `json:"prediction"` // index of the label, or the number; null if the model abstains
	Label         string             `json:"label,omitempty"`
	Interval      []float64          `json:"interval,omitempty"` // of a number: in 9 of 10 such cases, the true one is between these two
	Probabilities map[string]float64 `json:"probabilities,omitempty"`
	Model         string             `json:"model"`
	Name          string             `json:"name"`
	Abstain       string             `json:"abstain,omitempty"` // why there is no answer
	Notes         []string           `json:"notes,omitempty"`   // about the row: an unknown word, a column that nobody knows
}

// Predictions is the answer of one model for many rows.
type Predictions struct {
	Predictions   []*float64  `json:"predictions"`
	Labels        []string    `json:"labels"`
	Classes       []string    `json:"classes"`
	Probabilities [][]float64 `json:"probabilities,omitempty"`
	Model         string      `json:"model"`
	Name          string      `json:"name"`
	Notes         []string    `json:"notes,omitempty"`
}

// Consensus is the joint answer for one row.
type Consensus struct {
	Prediction *float64           `json:"prediction"` // index in all labels of the cluster, or the number; null if nobody voted
	Label      string             `json:"label,omitempty"`
	Interval   []float64          `json:"interval,omitempty"` // as in Prediction
	Target     string             `json:"target,omitempty"`   // the column that is predicted
	Close      bool               `json:"close,omitempty"`    // the votes for a number are close together, compared with the usual error
	OwnPart    float64            `json:"own_part,omitempty"` // which part of the answer is the own vote alone; the weights include it
	Anyone     *Anyone            `json:"anyone,omitempty"`   // only if it differs
	Status     string             `json:"status"`
	Clear      bool               `json:"clear"`           // it is sure, and no member who matters disagrees
	Doubt      string             `json:"doubt,omitempty"` // why it is not clear
	Summary    string             `json:"summary"`         // one sentence
	Method     string             `json:"method"`
	Reason     string             `json:"reason"` // why it was counted so
	Invited    int                `json:"invited"`
	Counted    int                `json:"counted"`
	Unanimous  bool               `json:"unanimous"`
	Shares     map[string]float64 `json:"shares"`
	Agreement  float64            `json:"agreement"` // which part of the votes the label has, by their weight
	Votes      []Vote             `json:"votes"`
	Missing    []string           `json:"missing,omitempty"` // teammates that are offline, and whose votes the answer lacks
	Expert     string             `json:"expert,omitempty"`  // a member who is not here, and knows most rows like this one
	Because    string             `json:"because,omitempty"` // the same as Why, in one sentence
	Why        []Reason           `json:"why,omitempty"`     // if that was asked: the value that matters most comes first
	Notes      []string           `json:"notes,omitempty"`
	Round      string             `json:"round"`
	ElapsedMS  float64            `json:"elapsed_ms"`
}

// Reason says what the team would answer with other common values in place of one.
type Reason struct {
	Column string   `json:"column"`
	Value  ml.Value `json:"value"`
	Label  string   `json:"label"` // the answer with other values
	Share  float64  `json:"share"` // that is left for the label of the real answer
	// With other values, if the answer is a number.
	Prediction *float64 `json:"prediction,omitempty"`
}

// Vote is what one member did with one question.
type Vote struct {
	Node          string             `json:"node"`
	Name          string             `json:"name"`
	Model         string             `json:"model"`
	Outcome       string             `json:"outcome"`
	Reason        string             `json:"reason,omitempty"`
	Prediction    *float64           `json:"prediction,omitempty"` // only a number; for labels there is Label
	Label         string             `json:"label,omitempty"`
	Probabilities map[string]float64 `json:"probabilities,omitempty"`
	Weight        float64            `json:"weight,omitempty"` // how much it counted: those of all votes add up to 1
	Knows         float64            `json:"knows,omitempty"`  // which part of the rows like this one it has learnt from, among the voters
	Read          *float64           `json:"read,omitempty"`   // which part of what its model needs was in the row, if not all
	Lacks         []string           `json:"lacks,omitempty"`  // if that matters: up to three columns without a known value, the most needed first
	Needed        *bool              `json:"needed,omitempty"` // false: its vote came too late, and could not change the answer
	Copy          time.Time          `json:"copy,omitzero"`    // a copy of its model voted, which is as the model was then
	MS            float64            `json:"ms,omitempty"`
}

// Batch is the joint answer for many rows.
type Batch struct {
	Results   []Result    `json:"results"`
	Classes   []string    `json:"classes"`
	Status    string      `json:"status"` // the worst of all rows
	Summary   string      `json:"summary"`
	Method    string      `json:"method"`
	Reason    string      `json:"reason"`
	Invited   int         `json:"invited"`
	Trained   int         `json:"trained,omitempty"` // rows that some member has learnt from; only with the password
	Votes     []BatchVote `json:"votes"`
	Missing   []string    `json:"missing,omitempty"` // as in Consensus
	Notes     []string    `json:"notes,omitempty"`
	Round     string      `json:"round"`
	ElapsedMS float64     `json:"elapsed_ms"`
}

// Result is the joint answer for one row of a batch.
type Result struct {
	Prediction *float64  `json:"prediction"`
	Label      string    `json:"label,omitempty"`
	Interval   []float64 `json:"interval,omitempty"`
	Shares     []float64 `json:"shares"` // in the order of classes
	Counted    int       `json:"counted"`
	Unanimous  bool      `json:"unanimous"`
	Agreement  float64   `json:"agreement"`        // as in Consensus
	Anyone     *Anyone   `json:"anyone,omitempty"` // only if it differs
	Clear      bool      `json:"clear"`            // as in Consensus
}

// BatchVote is what one member did with a batch.
type BatchVote struct {
	Node    string  `json:"node"`
	Name    string  `json:"name"`
	Model   string  `json:"model"`
	Outcome string  `json:"outcome"`
	Reason  string  `json:"reason,omitempty"`
	Labels  []int   `json:"labels,omitempty"` // index in classes for each row; -1: it abstained
	Weight  float64 `json:"weight,omitempty"`
	MS      float64 `json:"ms,omitempty"`
	// Of numbers, in place of Labels; null: it abstained.
	Predictions []*float64 `json:"predictions,omitempty"`
	// With Show: how much its vote counted for each row, 0 to 1.
	Weights []float64 `json:"weights,omitempty"`
	Copy    time.Time `json:"copy,omitzero"` // as in Vote
}

// Round is one recent question of the cluster, without its features.
type Round struct {
	ID      string            `json:"id"`
	Time    time.Time         `json:"time"`
	Asked   string            `json:"asked"` // the name of the node that was asked
	Label   string            `json:"label"`
	Status  string            `json:"status"`
	Summary string            `json:"summary"`
	Votes   map[string]string `json:"votes"` // label by name of the member
	Mine    bool              `json:"mine"`  // it was asked here, so it can be labelled by its id

	Row map[string]ml.Value `json:"row,omitempty"` // what was asked here, unless it has very many columns
}
