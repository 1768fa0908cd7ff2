package api

// Values of Options.For, which says whose data a row is like. If it is empty, this node's own vote gets an extra weight that
// grows with the row's similarity to this node's training rows.
const (
	ForMe     = "me"     // this node's vote gets its full extra weight, whatever the row
	ForAnyone = "anyone" // this node's vote gets no extra weight
)

// Anyone is the joint answer without extra weight for this node's vote. It is sent only if that weight changes the answer.
type Anyone struct {
	Prediction *float64 `json:"prediction"`
	Label      string   `json:"label"`
	Text       string   `json:"text,omitempty"` // a sentence about the difference; empty in a batch
}

// States of a Worth.
const (
	Measuring   = "measuring"
	Measured    = "measured"
	NotMeasured = "not measured" // measuring is not possible; Worth.Text says why
)

// Values of Worth.Verdict: whether the team predicts this node's rows better than this node's model alone. Here the team
// gives this node's vote no extra weight. Better and Worse are significant at 95 % confidence.
const (
	Better  = "better"
	Worse   = "worse"
	Unknown = "unknown" // no significant difference yet
)

// Worth says whether the team predicts this node's rows better than this node's model alone.
type Worth struct {
	State      string  `json:"state"`
	Verdict    string  `json:"verdict,omitempty"`
	Choice     string  `json:"choice,omitempty"` // a hint to choose --for me or --for anyone; empty if that hardly matters
	Advice     string  `json:"advice,omitempty"` // advice to ask teammates for copies of their models (--lend), or empty
	Text       string  `json:"text"`             // the whole result as sentences
	SelfWeight float64 `json:"own_part"`         // self weight: the share of an answer reserved for this node's vote, from 0 to 1

	// The scores are set only if the team was evaluated on enough real rows. They are not set if this node sent only the
	// means of its clusters of rows, to keep the rows private.
	Rows     int     `json:"rows,omitempty"`
	Alone    float64 `json:"alone,omitempty"`    // accuracy of this node's model from 0 to 1, or its error if Number is set
	Together float64 `json:"together,omitempty"` // accuracy of the joint answer
	Anyone   float64 `json:"anyone,omitempty"`   // like Together, but with no extra weight for this node's vote
	Number   bool    `json:"number,omitempty"`   // regression: the three scores are mean absolute errors
}
