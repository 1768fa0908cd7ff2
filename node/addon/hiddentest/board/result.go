package board

import "caucus/cluster/identity"

// A result is the score of a member's latest model. The results of each test are saved in one JSON file.
type result struct {
	Name        string   `json:"name"`
	Model       string   `json:"model"`
	Figure      float64  `json:"figure"`           // accuracy, or mean absolute error for a regression
	Reason      string   `json:"reason,omitempty"` // why there is no Figure
	Tries       int      `json:"tries"`
	Answers     uint64   `json:"answers"`           // hash of the predictions; Tries does not grow while it stays the same
	Columns     []string `json:"columns,omitempty"` // the test's columns that the model received
	MembersOnly bool     `json:"members_only,omitempty"`
	Team        teamID   `json:"team,omitzero"`     // this node's team at scoring time; members see only their own team's results
	IsEarlier   bool     `json:"earlier,omitempty"` // scored while this node was in another team; only read, since Team says that now
	IsRemoved   bool     `json:"removed,omitempty"` // the member was removed from the team; only "caucus marks" lists it
	IsMailed    bool     `json:"mailed,omitempty"`  // the model came as a file (--with)

	// Hashes that identify what was measured.
	Version uint64 `json:"version,omitempty"` // version of the test
	Order   uint64 `json:"order,omitempty"`   // hash of the test's inputs, in order
	Card    uint64 `json:"card,omitempty"`    // hash of the model's card
	Table   string `json:"table,omitempty"`   // digest of the table that was handed out

	Latest scoringRun `json:"latest,omitzero"` // the last time the model was asked; may be newer than Figure: see outlastsEdit

	// These fields let a member go back to an earlier model without raising Tries.
	Earlier []uint64 `json:"earlier_answers,omitempty"` // earlier values of Answers
	Asked   uint64   `json:"asked,omitempty"`           // Version when the model answered; rescoring leaves it unchanged

	Updates int `json:"updates,omitempty"` // how often the member has had the ensemble score recomputed: see countUpdates

	// Caveats that the leaderboard shows next to the score.
	IsTooGood       bool   `json:"too_good,omitempty"`
	ByCopy          bool   `json:"by_copy,omitempty"`
	IsOutdated      bool   `json:"outdated,omitempty"`      // the test has changed, and the votes cannot be rescored
	HadOtherAnswers bool   `json:"other_answers,omitempty"` // rescored after most labels of a class had changed
	HadOtherNumbers bool   `json:"other_numbers,omitempty"` // outdated, and most target values changed, perhaps to another unit
	HadOtherCells   bool   `json:"other_cells,omitempty"`   // features of the test were corrected after the model answered
	Lacks           string `json:"lacks,omitempty"`         // a column that the model needs, and did not get
	NotNow          string `json:"not_now,omitempty"`       // why the member's current model has no score

	// Set by rescore, and saved for when the test has ended.
	EditedRows int    `json:"edited_rows,omitempty"` // in how many rows HadOtherCells holds
	Mismatch   string `json:"mismatch,omitempty"`    // why Figure is not comparable with a score on the test's present inputs
}

// A scoringRun identifies one run of a model on the test: what the model was asked, and what it answered.
type scoringRun struct {
	Test    uint64 `json:"test"`    // hash of the inputs, their labels and the handed-out table
	Model   uint32 `json:"model"`   // the member's Version
	Answers uint64 `json:"answers"` // hash of the predictions
}

// results has each member's result on one test.
type results map[identity.ID]result
