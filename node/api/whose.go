package api

// Whose row a question is about. If nobody says it, a row counts as mine as far as it is like mine.
const (
	ForMe     = "me"     // the own vote counts as much more as was measured on the own rows
	ForAnyone = "anyone" // the own vote counts like every other one
)

// Anyone is the team's answer for anyone's rows, where it differs from that for the own ones.
type Anyone struct {
	Prediction *float64 `json:"prediction"`
	Label      string   `json:"label"`
	Text       string   `json:"text,omitempty"` // says so in words; not in a batch
}

// States of a Worth.
const (
	Measuring   = "measuring"
	Measured    = "measured"
	NotMeasured = "not measured" // it cannot be measured, and the text says why
)

// Verdicts: how the team's answer for anyone does on the own rows, compared with the own model alone. The first two
// are 95 % certain.
const (
	Better  = "better"
	Worse   = "worse"
	Unknown = "unknown" // it cannot be told yet
)

// Worth says what the team is worth on the rows of this node.
type Worth struct {
	State   string  `json:"state"`
	Verdict string  `json:"verdict,omitempty"`
	Choice  string  `json:"choice,omitempty"` // only if it matters whose row it is: says what to type
	Advice  string  `json:"advice,omitempty"` // only if teammates should lend their models: says why
	Text    string  `json:"text"`             // all of it in words
	Part    float64 `json:"own_part"`         // which part of an answer is the own vote alone, from 0 to 1

	// Only if the team has answered single rows, and enough of them.
	Rows     int     `json:"rows,omitempty"`
	Alone    float64 `json:"alone,omitempty"`    // how often the own model is right, from 0 to 1
	Together float64 `json:"together,omitempty"` // the same for the joint answer
	Anyone   float64 `json:"anyone,omitempty"`   // the same without the own part
	Number   bool    `json:"number,omitempty"`   // all three are how far off a number is, on average
}
