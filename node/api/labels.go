package api

// Labelled is a row with its right answer: the body of POST /labels.
type Labelled struct {
	Features *Features `json:"features,omitempty"`
	Round    string    `json:"round,omitempty"` // instead of Features: the ID of a recent /consensus reply, whose row is meant
	Label    string    `json:"label"`

	Originals *Features `json:"originals,omitempty"` // as in Question
}

// Labels is the reply of GET /labels and POST /labels.
type Labels struct {
	Node  string         `json:"node"`  // the node's name
	From  string         `json:"from"`  // whose labelled rows this node learns from: "me", "members" (all), or members' names
	Used  int            `json:"used"`  // number of labelled rows that the node learns from
	Given map[string]int `json:"given"` // number of labelled rows, by member name
	Note  string         `json:"note,omitempty"`
	Here  bool           `json:"here,omitempty"` // this node's labelled rows and pictures stay on its machine

	Leaves string `json:"leaves,omitempty"` // since 0.6.0: tells the user what teammates get of these rows if Here is false
}

// Weights is the reply of GET /weights: the members' vote weights, as learnt from rows with known answers.
type Weights struct {
	Labels  int            `json:"labels"`
	Method  string         `json:"method"` // the method that "auto" currently stands for
	Reason  string         `json:"reason"`
	Power   float64        `json:"power"`         // calibration exponent: above 1 sharpens the joint probabilities, below 1 flattens them
	Off     float64        `json:"off,omitempty"` // 90th percentile of the joint answer's absolute error, for regression
	Members []MemberWeight `json:"members"`
	Worth   Worth          `json:"worth,omitzero"`
}

// MemberWeight says how one member did on the labelled rows.
type MemberWeight struct {
	Node    string  `json:"node"`
	Name    string  `json:"name"`
	Model   string  `json:"model"`
	Weight  float64 `json:"weight"` // weight learnt from the member's results; all members' add up to 1
	Counts  float64 `json:"counts"` // its mean share of an answer, which also depends on each row's similarity to its data
	Correct int     `json:"correct"`
	Counted int     `json:"counted"`         // rows that it answered and was not trained on
	Error   float64 `json:"error,omitempty"` // mean absolute error, for regression
}
