// Package api defines the requests and replies of a node's HTTP API, and the client that the commands use.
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

	NotAsked = "not asked" // the row had to stay on this machine, which has no copy of the member's model
)

// Statuses of a joint answer, which is the prediction that combines all members' votes.
const (
	StatusOK       = "ok"
	StatusPartial  = "partial"  // more than half of the members voted, but not all
	StatusMinority = "minority" // half or fewer voted
	StatusSingle   = "single"   // there is only this node
	StatusTie      = "tie"
	StatusUnsure   = "unsure" // everybody abstained
)

// Thresholds that an answer must reach to count as confident (Consensus.Clear).
const (
	MinClearShare     = 0.8  // minimum share of the winning label; docs/development/decisions has how often such answers are right
	MinClearAgreement = 0.75 // for regression: minimum of Consensus.Agreement, which is 1 if all votes are equal
)

// Names of the confidence column in a file of predictions.
const (
	SureColumn = "sure"       // for labels: the probability of the predicted label
	OffColumn  = "plus_minus" // for regression: half the width of the prediction interval
)

// Methods of combining votes.
const (
	Auto     = "auto"     // weighted by the row's similarity to each member's training rows, and by measured accuracy
	Majority = "majority" // all votes count the same
	Soft     = "soft"     // the mean of the probabilities
	Learnt   = "learnt"   // the mean of the probabilities, with weights learnt from labelled rows
)

// Question is the body of POST /predict and POST /consensus.
type Question struct {
	Features  *Features  `json:"features,omitempty"`  // one row
	Instances []Features `json:"instances,omitempty"` // many rows, instead of Features
	Originals *Features  `json:"originals,omitempty"` // the text that values of Features were parsed from (since 0.8.0)
	Options
}

// Options control how /consensus collects and combines the votes. In a GET they are query parameters.
type Options struct {
	Method  string `json:"method,omitempty" query:"method" description:"how to count: auto, majority, soft or learnt"`
	Quorum  int    `json:"quorum,omitempty" query:"quorum" description:"fail if fewer members vote"`
	Timeout string `json:"timeout,omitempty" query:"timeout" description:"how long to wait, such as 2s"`
	Wait    string `json:"wait,omitempty" query:"wait" description:"all: wait for every vote, even if the label is certain"`
	For     string `json:"for,omitempty" query:"for" description:"whose row it is: me or anyone"`
	Why     bool   `json:"why,omitempty"`                                                                      // also explain which values decide the answer
	Here    bool   `json:"here,omitempty" query:"here" description:"the row stays on the machine of the node"` // only local models vote
	// Show is for display: it adds each row's vote weights, and waits briefly for late votes even if the label is decided.
	Show bool `json:"show,omitempty"`

	Unlisted bool `json:"unlisted,omitempty"` // since 0.6.0: keep the question out of all lists of recent questions

	// Since 0.8.0.
	Patient    bool `json:"patient,omitempty"`     // without Timeout, wait for slow models: up to MaxWait, or a minute without the password
	NoExternal bool `json:"no_external,omitempty"` // POST /consensus fails with status 409 rather than ask an external model
}

// MaxWait is the longest time that a request waits for votes.
const MaxWait = time.Hour

// Responded reports whether a member's model ran, given the Outcome and Down of its vote. It may have abstained.
func Responded(outcome string, isDown bool) bool {
	return outcome == OK || outcome == Abstain && !isDown
}

// Prediction is the answer of one model for one row.
type Prediction struct {
	Prediction    *float64           `json:"prediction"` // index of the label, or the number; null if the model abstains
	Label         string             `json:"label,omitempty"`
	Interval      []float64          `json:"interval,omitempty"` // 90 % prediction interval, for regression
	Probabilities map[string]float64 `json:"probabilities,omitempty"`
	Model         string             `json:"model"`
	Name          string             `json:"name"`
	Abstain       string             `json:"abstain,omitempty"` // why there is no answer
	Down          bool               `json:"down,omitempty"`    // since 0.8.0: there is no prediction because the model server is down
	Notes         []string           `json:"notes,omitempty"`   // warnings about the row, such as an unknown category or column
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
	Prediction *float64           `json:"prediction"` // index into the team's labels, or the number; null if nobody voted
	Label      string             `json:"label,omitempty"`
	Interval   []float64          `json:"interval,omitempty"` // 90 % prediction interval, for regression
	Target     string             `json:"target,omitempty"`   // the column that is predicted
	Close      bool               `json:"close,omitempty"`    // regression: the spread of the votes is small relative to the usual error
	SelfWeight float64            `json:"own_part,omitempty"` // share of the total weight reserved for this node's vote; counted in Votes
	Anyone     *Anyone            `json:"anyone,omitempty"`   // the answer without extra weight for this node's vote, if it differs
	Status     string             `json:"status"`
	Clear      bool               `json:"clear"`           // the answer is confident, and no member with much weight disagrees
	Doubt      string             `json:"doubt,omitempty"` // why the answer is not clear
	Summary    string             `json:"summary"`         // the result in one sentence
	Method     string             `json:"method"`
	Reason     string             `json:"reason"` // explains the weights
	Invited    int                `json:"invited"`
	Counted    int                `json:"counted"`
	Unanimous  bool               `json:"unanimous"`
	Shares     map[string]float64 `json:"shares"`
	Agreement  float64            `json:"agreement"` // weighted share of the votes that chose the label
	Votes      []Vote             `json:"votes"`
	Missing    []string           `json:"missing,omitempty"` // teammates that are offline, and whose votes the answer lacks
	Expert     string             `json:"expert,omitempty"`  // the member with the most training rows like this one, if it is offline
	Because    string             `json:"because,omitempty"` // a one-sentence summary of the Why field
	Why        []Reason           `json:"why,omitempty"`     // set with Options.Why; the most important value first
	Notes      []string           `json:"notes,omitempty"`
	Round      string             `json:"round"`
	ElapsedMS  float64            `json:"elapsed_ms"`
}

// Reason shows one feature's influence: what the team would answer if its value were replaced by other common values.
type Reason struct {
	Column string   `json:"column"`
	Value  ml.Value `json:"value"`
	Label  string   `json:"label"` // the team's answer when Value is replaced
	Share  float64  `json:"share"` // the original label's share of the vote when Value is replaced
	// Prediction is the team's answer when Value is replaced, for regression.
	Prediction *float64 `json:"prediction,omitempty"`
}

// Vote is one member's prediction for one row, or the reason why it gave none.
type Vote struct {
	Node          string             `json:"node"`
	Name          string             `json:"name"`
	Model         string             `json:"model"`
	Outcome       string             `json:"outcome"`
	Reason        string             `json:"reason,omitempty"`
	Down          bool               `json:"down,omitempty"`       // since 0.8.0: there is no prediction because the model server is down
	Prediction    *float64           `json:"prediction,omitempty"` // set only for regression
	Label         string             `json:"label,omitempty"`
	Probabilities map[string]float64 `json:"probabilities,omitempty"`
	Weight        float64            `json:"weight,omitempty"` // the vote's share of the answer; all weights add up to 1
	Knows         float64            `json:"knows,omitempty"`  // this member's share of all voters' training rows that resemble the row
	Read          *float64           `json:"read,omitempty"`   // fraction of the model's input that the row supplied; nil if complete
	Lacks         []string           `json:"lacks,omitempty"`  // up to three important columns without a known value, most important first
	Needed        *bool              `json:"needed,omitempty"` // false: the round ended without it, as it could not change the label
	Copy          time.Time          `json:"copy,omitzero"`    // if a local copy of the member's model voted: when it was made
	MS            float64            `json:"ms,omitempty"`
}

// Batch is the joint answer for many rows.
type Batch struct {
	Results   []Result    `json:"results"`
	Classes   []string    `json:"classes"`
	Status    string      `json:"status"` // like Consensus.Status, for all rows together; never a tie
	Summary   string      `json:"summary"`
	Method    string      `json:"method"`
	Reason    string      `json:"reason"`
	Invited   int         `json:"invited"`
	Trained   int         `json:"trained,omitempty"`    // number of rows that some member trained on; needs the password
	NotJoined bool        `json:"not_joined,omitempty"` // since 0.7.0: the node has failed to join its team, and the first note says so
	Votes     []BatchVote `json:"votes"`
	Missing   []string    `json:"missing,omitempty"` // offline teammates whose votes are missing
	Notes     []string    `json:"notes,omitempty"`
	Round     string      `json:"round"`
	ElapsedMS float64     `json:"elapsed_ms"`
}

// Result is the joint answer for one row of a batch.
type Result struct {
	Prediction *float64  `json:"prediction"`
	Label      string    `json:"label,omitempty"`
	Interval   []float64 `json:"interval,omitempty"`
	Shares     []float64 `json:"shares"` // each label's share, in the order of Batch.Classes
	Counted    int       `json:"counted"`
	Unanimous  bool      `json:"unanimous"`
	Agreement  float64   `json:"agreement"`        // weighted share of the votes that chose the label
	Anyone     *Anyone   `json:"anyone,omitempty"` // the answer without extra weight for this node's vote, if it differs
	Clear      bool      `json:"clear"`            // the answer is confident, and no member with much weight disagrees
}

// BatchVote has one member's predictions for a batch, or the reason why it gave none.
type BatchVote struct {
	Node    string  `json:"node"`
	Name    string  `json:"name"`
	Model   string  `json:"model"`
	Outcome string  `json:"outcome"`
	Reason  string  `json:"reason,omitempty"`
	Down    bool    `json:"down,omitempty"`   // since 0.8.0: there is no prediction because the model server is down
	Labels  []int   `json:"labels,omitempty"` // for each row, an index into Batch.Classes; -1 if the member abstained
	Weight  float64 `json:"weight,omitempty"`
	MS      float64 `json:"ms,omitempty"`
	// Predictions replaces Labels for regression; null means that the member abstained.
	Predictions []*float64 `json:"predictions,omitempty"`
	// Weights has the vote's share of each row's answer, from 0 to 1. It is set with Options.Show.
	Weights []float64 `json:"weights,omitempty"`
	Copy    time.Time `json:"copy,omitzero"` // if a local copy of the member's model voted: when it was made
}

// Round is one entry in the list of the team's recent predictions. Only the node that was asked has its features.
type Round struct {
	ID      string            `json:"id"`
	Time    time.Time         `json:"time"`
	Asked   string            `json:"asked"` // the name of the node that was asked
	Label   string            `json:"label"`
	Status  string            `json:"status"`
	Summary string            `json:"summary"`
	Votes   map[string]string `json:"votes"` // label by name of the member
	Mine    bool              `json:"mine"`  // this node was asked and has kept the row, so POST /labels accepts this ID

	Row map[string]ml.Value `json:"row,omitempty"` // the features, if this node was asked and there are not too many
}
