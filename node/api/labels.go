package api

import "caucus/internal/advice"

// Labelled is a row with its true label: the body of POST /labels.
type Labelled struct {
	Features *Features `json:"features,omitempty" description:"the input row"`
	Round    string    `json:"round,omitempty" description:"instead of features: the round of a recent /consensus reply, whose row is meant"`
	Label    string    `json:"label" description:"the true class or target value"`

	Originals *Features `json:"originals,omitempty" description:"the text that each value of features was parsed from, for external models"`
}

// Labels is the reply of GET /labels and POST /labels.
type Labels struct {
	Node  string         `json:"node" description:"name of this node"`
	From  string         `json:"from" description:"whose labelled rows this node uses to learn weights: me, members (all), or a list of names"`
	Used  int            `json:"used" description:"number of labelled rows that it uses"`
	Given map[string]int `json:"given" description:"number of labelled rows, by member name; for a teammate, those that it shares"`
	Note  string         `json:"note,omitempty" description:"a hint, such as how to use a teammate's labelled rows"`
	Here  bool           `json:"here,omitempty" description:"this node's labelled rows and images stay on its machine"`

	Leaves string `json:"leaves,omitempty" description:"what teammates get of these rows, if here is false"`

	Rounds map[string]string `json:"rounds,omitempty" description:"the true label of each recent prediction that has one, by the id of its round"`

	Withheld int `json:"withheld,omitempty" description:"number of rows that were labelled while here was true, and stay on this machine until POST /labels/share; 0 while here is true"`

	Shared    int `json:"shared,omitempty" description:"number of this node's rows that members can fetch with their targets"`
	Shareable int `json:"shareable,omitempty" description:"number of rows of which POST /labels/share would let more leave"`
}

// LabelConsent is the reply of GET /labels/share.
type LabelConsent struct {
	Question string `json:"question" description:"what would leave, as a question; empty if there is nothing to share"`
	Version  string `json:"version" description:"identifies the rows that the question is about"`
}

// Weights is the reply of GET /weights: the members' vote weights, as learned from labelled rows.
type Weights struct {
	Labels  int            `json:"labels" description:"number of labelled rows that the members were scored on"`
	Method  string         `json:"method" enum:"auto,learnt" description:"learnt if validation has singled out a best member, else auto"`
	Reason  string         `json:"reason" description:"how the weights came about, as a sentence"`
	Power   float64        `json:"power" description:"calibration exponent: above 1 sharpens the ensemble's probabilities, below 1 flattens them"`
	Off     float64        `json:"off,omitempty" description:"regression: 90th percentile of the ensemble's absolute error"`
	Members []MemberWeight `json:"members" nullable:"false" description:"the weight and score of each voting member"`
	Worth   Worth          `json:"worth,omitzero" description:"whether the ensemble beats this node's own model on this node's rows"`

	Noted

	Advice []advice.Advice `json:"advice,omitempty" description:"the advice in notes, for clients that word it themselves"`
}

// MemberWeight says how one member did on the labelled rows.
type MemberWeight struct {
	Node    string  `json:"node" description:"id of the member"`
	Name    string  `json:"name" description:"name of the member"`
	Model   string  `json:"model" description:"model type, such as randforest"`
	Weight  float64 `json:"weight" description:"learned weight, from validation; the members' weights add up to 1"`
	Counts  float64 `json:"counts" description:"mean weight of its vote in a prediction, including similarity and self weight"`
	Correct int     `json:"correct" description:"number of labelled rows that it predicted correctly"`
	Counted int     `json:"counted" description:"number of labelled rows that it predicted, and was not trained on"`
	Error   float64 `json:"error,omitempty" description:"regression: MAE on these rows"`

	AtMost  *UpperBound `json:"at_most,omitempty" description:"its score on the labelled rows that it may have been trained on"`
	IsMuted bool        `json:"muted,omitempty" description:"it failed the audit or its classes seem swapped, so it has no weight"`
	CopyOf  string      `json:"copy_of,omitempty" description:"name of a member with which it shares one vote"`
}

// An UpperBound is a model's score on rows that it may have been trained on. On new rows it does at most this well.
type UpperBound struct {
	Correct int     `json:"correct" description:"number of rows that it predicted correctly"`
	Counted int     `json:"counted" description:"number of rows"`
	Error   float64 `json:"error,omitempty" description:"regression: MAE on these rows"`
}
