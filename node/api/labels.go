package api

// Labelled is a row with its right answer: the body of POST /labels.
type Labelled struct {
	Features *Features `json:"features,omitempty"`
	Round    string    `json:"round,omitempty"` // instead of features: a recent round of this node
	Label    string    `json:"label"`
}

// Labels is the reply of GET /labels and POST /labels.
type Labels struct {
	Node  string         `json:"node"`  // its name
	From  string         `json:"from"`  // whose labels teach this node: me, members, or names
	Used  int            `json:"used"`  // rows that it learns from
	Given map[string]int `json:"given"` // by name of the member that has them
	Note  string         `json:"note,omitempty"`
	Here  bool           `json:"here,omitempty"` // members get no labelled row or picture of this node

	Leaves string `json:"leaves,omitempty"` // what they get otherwise, in words. Since 0.6.0
}

// Weights is the reply of GET /weights: what was learnt from the labels.
type Weights struct {
	Labels  int            `json:"labels"`
	Method  string         `json:"method"` // what auto means now
	Reason  string         `json:"reason"`
	Power   float64        `json:"power"`         // makes the joint answer surer (above 1) or less sure, so that it is right as often as it says
	Off     float64        `json:"off,omitempty"` // how far a joint number is off at most, in 9 of 10 rows
	Members []MemberWeight `json:"members"`
	Worth   Worth          `json:"worth,omitzero"`
}

// MemberWeight says how one member did on the labelled rows.
type MemberWeight struct {
	Node    string  `json:"node"`
	Name    string  `json:"name"`
	Model   string  `json:"model"`
	Weight  float64 `json:"weight"` // how far it is trusted; all add up to 1
	Counts  float64 `json:"counts"` // which part of the votes it has on the labelled rows: who knows such rows counts more
	Correct int     `json:"correct"`
	Counted int     `json:"counted"`         // rows that it answered and was not trained on
	Error   float64 `json:"error,omitempty"` // of its numbers, on average
}
