// Package api defines the requests and replies of a node's HTTP API, and the client that the commands use.
//
// The tags description and enum document each field, here and in /openapi.json. A test fails for a field without a description.
package api

import (
	"time"

	"caucus/internal/advice"
	"caucus/ml"
)

// Outcomes of one member's vote.
const (
	OK      = "ok"
	Abstain = "abstain"
	Timeout = "timeout"
	Offline = "offline"
	Error   = "error"
	Busy    = "busy" // the member's model is overloaded, and has shed this guest's request

	NotAsked = "not asked" // the row had to stay on this machine, and the member has not lent its model
)

// Statuses of an ensemble prediction.
const (
	StatusOK       = "ok"
	StatusPartial  = "partial"  // more than half of the members voted, but not all
	StatusMinority = "minority" // half or fewer voted
	StatusSingle   = "single"   // there is only this node
	StatusTie      = "tie"
	StatusUnsure   = "unsure" // everybody abstained
)

// Thresholds that a prediction must reach to count as confident (Consensus.Clear).
const (
	MinClearShare     = 0.8  // minimum probability of the predicted class
	MinClearAgreement = 0.75 // for regression: minimum of Consensus.Agreement, which is 1 if all votes are equal
)

// Names of the confidence column in a file of predictions.
const (
	SureColumn = "sure"       // for classification: the probability of the predicted class
	OffColumn  = "plus_minus" // for regression: half the width of the prediction interval
)

// Methods of combining votes.
const (
	Auto     = "auto"     // weighted by the row's similarity to each member's training rows, and by measured accuracy
	Majority = "majority" // all votes count the same
	Soft     = "soft"     // the mean of the probabilities; in regression, the trimmed mean
	Learnt   = "learnt"   // the mean of the probabilities, with weights learned from labelled rows
)

// Question is the body of POST /predict and POST /consensus.
type Question struct {
	Features  *Features  `json:"features,omitempty" description:"one input row: an object by feature name, or a list in the order of the node's features"`
	Instances []Features `json:"instances,omitempty" description:"many input rows, instead of features"`
	Columns   []string   `json:"columns,omitempty" description:"the feature names of rows that are lists; by default the node's features, in its order"`
	Originals *Features  `json:"originals,omitempty" description:"the text that each value of features was parsed from, for external models"`
	Options

	Notes []string `json:"-"` // about the parts of the request that were ignored
}

// Options control how /consensus collects and combines the votes. In a GET they are query parameters.
type Options struct {
	Method  string `json:"method,omitempty" query:"method" enum:"auto,majority,soft,learnt" description:"auto (default): weight by similarity and learned weight; learnt: by learned weight; soft: the mean probability; majority: the most votes. In regression, all trim the mean"`
	Quorum  int    `json:"quorum,omitempty" query:"quorum" description:"fail with status 503 if fewer members vote"`
	Timeout string `json:"timeout,omitempty" query:"timeout" description:"how long to wait for votes, such as 2s; at most 1m, or 1h with the password"`
	Wait    string `json:"wait,omitempty" query:"wait" enum:"all" description:"all: wait for every vote, even if the class is already decided or a member is slow"`
	For     string `json:"for,omitempty" query:"for" enum:"me,anyone" description:"me: the row is like this node's data, so its vote gets the full self weight; anyone: no self weight"`
	Why     bool   `json:"why,omitempty" description:"explain the prediction for one row with Shapley values"`
	Here    bool   `json:"here,omitempty" query:"here" description:"predict locally and never send the input to peers; only models on the node's machine vote"`
	Show    bool   `json:"show,omitempty" description:"for display: wait briefly for late votes, and add each row's vote weights to a batch"`

	Unlisted bool `json:"unlisted,omitempty" description:"keep the request out of GET /rounds on all nodes"`

	IsTable bool `json:"is_table,omitempty" description:"refuse the instances, like a file, if none has a key feature of the node's model, not even as null"`

	Models map[string]string `json:"models,omitempty" description:"for later parts of a table, the models of the earlier replies; a member with another model then does not vote; needs the password"`

	Patient    bool `json:"patient,omitempty" description:"without timeout, wait for slow models as long as allowed"`
	NoExternal bool `json:"no_external,omitempty" description:"fail with status 409 rather than query a model server or language model"`

	Weights FixedWeights `json:"weights,omitempty" description:"fixed vote weights by member name, as in scikit-learn's VotingClassifier; unnamed members get 1, and 0 excludes one"`
	Live    bool         `json:"live,omitempty" description:"query the models of online members instead of matching their lent predictions by id"`

	Threshold Threshold `json:"threshold,omitzero" description:"an object with the probability from which a class is predicted, or balanced, which needs the password; any other value is ignored"`
}

// MaxWait is the longest time that a request waits for votes.
const MaxWait = time.Hour

// Responded reports whether a member's model ran, given the Outcome and Down of its vote. It may have abstained.
func Responded(outcome string, isDown bool) bool {
	return outcome == OK || outcome == Abstain && !isDown
}

// Prediction is the output of one model for one row.
type Prediction struct {
	Prediction    *float64           `json:"prediction" description:"index of the class, or the predicted value in regression; null if the model abstains"`
	Label         string             `json:"label,omitempty" description:"the predicted class, or the rounded value as text"`
	Interval      []float64          `json:"interval,omitempty" description:"regression: lower and upper end of the 90% prediction interval"`
	Probabilities map[string]float64 `json:"probabilities,omitempty" description:"probability by class, if the model has probabilities"`
	Model         string             `json:"model" description:"model type, such as randforest"`
	Name          string             `json:"name" description:"name of the member"`
	Abstain       string             `json:"abstain,omitempty" description:"why the model made no prediction"`
	Down          bool               `json:"down,omitempty" description:"the model abstains because its model server is down"`
	Noted
}

// Predictions is the output of one model for many rows.
type Predictions struct {
	Predictions   []*float64  `json:"predictions" nullable:"false" description:"per row: index into classes, or the predicted value; null if the model abstains"`
	Labels        []string    `json:"labels" nullable:"false" description:"per row: the predicted class, or the rounded value as text; empty if the model abstains"`
	Classes       []string    `json:"classes" description:"the classes; none in regression"`
	Probabilities [][]float64 `json:"probabilities,omitempty" description:"per row: probabilities in the order of classes; null if the model abstains"`
	Model         string      `json:"model" description:"model type, such as randforest"`
	Name          string      `json:"name" description:"name of the member"`
	Noted
}

// Consensus is the ensemble prediction for one row.
type Consensus struct {
	Prediction *float64           `json:"prediction" description:"index into the classes of GET /card, or the predicted value; null if nobody voted"`
	Label      string             `json:"label,omitempty" description:"the predicted class, or the rounded value as text"`
	Interval   []float64          `json:"interval,omitempty" description:"regression: lower and upper end of the 90% prediction interval; absent if no errors were measured"`
	Target     string             `json:"target,omitempty" description:"name of the target column"`
	Close      bool               `json:"close,omitempty" description:"regression: no two votes differ by more than the typical prediction error"`
	SelfWeight float64            `json:"own_part,omitempty" description:"self weight: the share reserved for this node's vote, from 0 to 1; included in the votes' weights"`
	Anyone     *Anyone            `json:"anyone,omitempty" description:"the prediction without self weight, if it differs"`
	Status     string             `json:"status" enum:"ok,partial,minority,single,tie,unsure" description:"ok: all members responded; partial: most did; minority: at most half; single: no teammates; tie: classes tie; unsure: no votes"`
	Clear      bool               `json:"clear" description:"the prediction is confident: probability at least 0.8 (regression: agreement 0.75), and no other cause for doubt"`
	Doubt      string             `json:"doubt,omitempty" description:"why the confidence is low, if clear is false"`
	Summary    string             `json:"summary" description:"the result as a sentence"`
	Method     string             `json:"method" enum:"auto,majority,soft,learnt" description:"the voting method, as requested"`
	Reason     string             `json:"reason" description:"how the votes were weighted, as a sentence"`
	Invited    int                `json:"invited" description:"number of members that were eligible to vote, this node included: the length of votes"`
	Counted    int                `json:"counted" description:"number of members that voted, and did not abstain or fail"`
	Unanimous  bool               `json:"unanimous" description:"all counted votes are for the same class; in regression, within the error margin of the prediction"`
	Shares     map[string]float64 `json:"shares" nullable:"false" description:"the ensemble's probability by class (with method majority: its share of the votes); empty in regression"`
	Agreement  float64            `json:"agreement" description:"weighted share of the votes for the predicted class; in regression 1 for equal votes, down to 0"`
	Votes      []Vote             `json:"votes" nullable:"false" description:"each invited member's vote, or why it gave none"`
	Missing    []string           `json:"missing,omitempty" description:"names of offline teammates whose votes are missing"`
	Expert     string             `json:"expert,omitempty" description:"name of an offline member that has most of the training rows similar to this one"`
	Because    string             `json:"because,omitempty" description:"with the option why: the explanation as a sentence"`
	Why        []Reason           `json:"why,omitempty" description:"with the option why: the prediction if only one feature had another value, the largest change first"`
	Noted
	Round     string  `json:"round" description:"id of this request, as in GET /rounds and POST /labels"`
	ElapsedMS float64 `json:"elapsed_ms" description:"duration of the vote in milliseconds"`

	Uncalibrated float64 `json:"uncalibrated,omitempty" description:"the votes' weighted mean probability of the predicted class, if calibration changes its whole percentage"`

	Revision string `json:"revision,omitempty" description:"with the option show: the revision of GET /card that has made this prediction"`

	Explanation *Explanation `json:"explanation,omitempty" description:"with the option why: Shapley values"`

	Advice []advice.Advice `json:"advice,omitempty" description:"the advice in notes, for clients that word it themselves"`
}

// Vote is one member's prediction for one row, or the reason why it gave none.
type Vote struct {
	Node          string             `json:"node" description:"id of the member"`
	Name          string             `json:"name" description:"name of the member"`
	Model         string             `json:"model" description:"model type, such as randforest"`
	Outcome       string             `json:"outcome" enum:"ok,abstain,timeout,offline,error,busy,not asked" description:"ok if the member voted, else why not; not asked: the row had to stay on this machine"`
	Reason        string             `json:"reason,omitempty" description:"why the member did not vote, as a sentence"`
	Down          bool               `json:"down,omitempty" description:"it did not vote because its model server is down"`
	Prediction    *float64           `json:"prediction,omitempty" description:"regression: the predicted value"`
	Label         string             `json:"label,omitempty" description:"the predicted class, or the rounded value as text"`
	Probabilities map[string]float64 `json:"probabilities,omitempty" description:"probability by class, if the model has probabilities"`
	Weight        float64            `json:"weight,omitempty" description:"the vote's weight in the ensemble prediction; the weights add up to 1"`
	Knows         float64            `json:"knows,omitempty" description:"similarity of the row to the member's training data, relative to the other voters; adds up to 1; only with method auto"`
	Read          *float64           `json:"read,omitempty" description:"fraction of the model's input that the row supplied; absent if complete"`
	Lacks         []string           `json:"lacks,omitempty" description:"up to three important features that are missing in the row, the most important first"`
	Needed        *bool              `json:"needed,omitempty" description:"false if the node stopped waiting, because this vote could not change the class"`
	Skipped       bool               `json:"skipped,omitempty" description:"the node stopped waiting, because the member missed the timeout of an earlier request"`
	Copy          time.Time          `json:"copy,omitzero" description:"if a lent model voted for the member: when it was lent"`
	MS            float64            `json:"ms,omitempty" description:"latency of the vote in milliseconds"`

	UntrimmedWeight float64 `json:"untrimmed_weight,omitempty" description:"regression: the vote's weight before the trimmed mean; needs the password"`
	IsTrimmed       bool    `json:"trimmed,omitempty" description:"regression: the trimmed mean has cut most of untrimmed_weight; needs the password"`
}

// Batch is the ensemble prediction for many rows.
type Batch struct {
	Results   []Result    `json:"results" nullable:"false" description:"the ensemble prediction for each row, in the order of the input"`
	Classes   []string    `json:"classes" description:"the classes of all members; none in regression"`
	Status    string      `json:"status" enum:"ok,partial,minority,single,unsure" description:"as for one row, but never tie; unsure if any row got no vote"`
	Summary   string      `json:"summary" description:"the result as a sentence"`
	Method    string      `json:"method" enum:"auto,majority,soft,learnt" description:"the voting method, as requested"`
	Reason    string      `json:"reason" description:"how the votes were weighted, as a sentence"`
	Invited   int         `json:"invited" description:"number of members that were eligible to vote, this node included: the length of votes"`
	Trained   int         `json:"trained,omitempty" description:"number of rows that are, or may be, in a voter's training data; needs the password"`
	NotJoined bool        `json:"not_joined,omitempty" description:"the node has failed to join its team; the first note says so"`
	Votes     []BatchVote `json:"votes" nullable:"false" description:"each invited member's predictions, or why it gave none"`
	Missing   []string    `json:"missing,omitempty" description:"names of offline teammates whose votes are missing"`
	Noted
	Round     string  `json:"round" description:"id of this request"`
	ElapsedMS float64 `json:"elapsed_ms" description:"duration of the vote in milliseconds"`

	WeightsPending bool `json:"weights_pending,omitempty" description:"the learned weights were not ready, so the same request may give other predictions later; a note says so"`

	Overlap int `json:"overlap,omitempty" description:"like trained, but only if duplicates by chance cannot explain so many"`

	Models map[string]string `json:"models,omitempty" description:"the members that can vote, each with a hash of its model card; needs the password"`
}

// Result is the ensemble prediction for one row of a batch.
type Result struct {
	Prediction *float64  `json:"prediction" description:"index into classes, or the predicted value; null if nobody voted"`
	Label      string    `json:"label,omitempty" description:"the predicted class, or the rounded value as text"`
	Interval   []float64 `json:"interval,omitempty" description:"regression: lower and upper end of the 90% prediction interval"`
	Shares     []float64 `json:"shares" description:"the ensemble's probabilities (with method majority: shares of the votes), in the order of classes"`
	Counted    int       `json:"counted" description:"number of members that voted on this row"`
	Unanimous  bool      `json:"unanimous" description:"all counted votes are for the same class; in regression, within the error margin of the prediction"`
	Agreement  float64   `json:"agreement" description:"weighted share of the votes for the predicted class; in regression 1 for equal votes, down to 0"`
	Anyone     *Anyone   `json:"anyone,omitempty" description:"the prediction without self weight, if it differs"`
	Clear      bool      `json:"clear" description:"the prediction is confident, as for one row"`
}

// BatchVote has one member's predictions for a batch, or the reason why it gave none.
type BatchVote struct {
	Node        string     `json:"node" description:"id of the member"`
	Name        string     `json:"name" description:"name of the member"`
	Model       string     `json:"model" description:"model type, such as randforest"`
	Outcome     string     `json:"outcome" enum:"ok,abstain,timeout,offline,error,busy,not asked" description:"ok if the member voted on any row, else why not"`
	Reason      string     `json:"reason,omitempty" description:"why the member did not vote, as a sentence"`
	Down        bool       `json:"down,omitempty" description:"it did not vote because its model server is down"`
	Labels      []int      `json:"labels,omitempty" description:"classification, per row: index into classes; -1 if the member abstained"`
	Weight      float64    `json:"weight,omitempty" description:"the member's mean weight over the rows; the weights add up to 1"`
	MS          float64    `json:"ms,omitempty" description:"latency of the vote in milliseconds"`
	Predictions []*float64 `json:"predictions,omitempty" description:"regression, per row: the predicted value; null if the member abstained"`
	Weights     []float64  `json:"weights,omitempty" description:"with the option show, per row: the vote's weight, from 0 to 1"`
	Copy        time.Time  `json:"copy,omitzero" description:"if a lent model voted for the member: when it was lent"`
}

// Round is one entry in the list of the team's recent predictions. Only the node that was asked has its features.
type Round struct {
	ID      string            `json:"id" description:"id of the request"`
	Time    time.Time         `json:"time" description:"when the prediction was made"`
	Asked   string            `json:"asked" description:"name of the node that received the request"`
	Label   string            `json:"label" description:"the predicted class, or the rounded value as text"`
	Status  string            `json:"status" description:"as in the reply of /consensus: ok, partial, minority, single, tie or unsure"`
	Summary string            `json:"summary" description:"the result as a sentence"`
	Votes   map[string]string `json:"votes" description:"each vote, by member name"`
	Mine    bool              `json:"mine" description:"this node received the request and still has the row, so POST /labels accepts the id"`

	Row map[string]ml.Value `json:"row,omitempty" description:"the input row, if mine is true and it has at most 20 features"`
}
