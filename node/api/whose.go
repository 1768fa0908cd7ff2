package api

// Values of Options.For. By default, the self weight applies to the degree that the row resembles this node's rows.
const (
	ForMe     = "me"     // this node's vote gets the full self weight, as measured on its rows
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

// Verdicts compare the team's unpersonalised answer with this node's model alone, on this node's rows.
// Better and Worse are significant at 95 % confidence.
const (
	Better  = "better"
	Worse   = "worse"
	Unknown = "unknown" // no significant difference yet
)

// Worth says whether the team predicts this node's rows better than this node's model alone.
type Worth struct {
	State      string  `json:"state"`
	Verdict    string  `json:"verdict,omitempty"`
	Choice     string  `json:"choice,omitempty"` // a hint to use --for, if that changes answers
	Advice     string  `json:"advice,omitempty"` // why teammates should lend their models, if they should
	Text       string  `json:"text"`             // the whole result as sentences
	SelfWeight float64 `json:"own_part"`         // self weight: the share of an answer reserved for this node's vote, from 0 to 1

	// The scores are set only if the team has answered enough real rows, as opposed to group means.
	Rows     int     `json:"rows,omitempty"`
	Alone    float64 `json:"alone,omitempty"`    // accuracy of this node's model, from 0 to 1
	Together float64 `json:"together,omitempty"` // accuracy of the joint answer
	Anyone   float64 `json:"anyone,omitempty"`   // accuracy of the joint answer without the self weight
	Number   bool    `json:"number,omitempty"`   // regression: the three scores are mean absolute errors
}
