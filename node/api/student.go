package api

// TakenTable is the reply of GET /table, since 0.7.0: a preview of the training table that this node got from its teacher.
type TakenTable struct {
	Columns []string   `json:"columns"`
	Label   string     `json:"label"`  // the column to predict
	Usable  []string   `json:"usable"` // the columns that a model can use, including those of Settings.Ignore
	Rows    [][]string `json:"rows"`   // the first rows; long cells are cut
	Count   int        `json:"count"`  // the number of rows that the model learns from
}

// A Recipe has the settings that make a model from a table. As the body of PATCH /settings, it makes that model again.
type Recipe struct {
	Model  string            `json:"model"`
	Params map[string]string `json:"params"`
	Ignore []string          `json:"ignore"`
	Drop   []string          `json:"drop"`
}

// A Try is a model that this node has trained on a handed-out table. GET /tries lists them, since 0.7.0.
type Try struct {
	Number   int      `json:"number"` // the first try is 1
	Settings Recipe   `json:"settings"`
	Only     []string `json:"only,omitempty"` // the columns that the model uses; set only if this list is shorter than Settings.Ignore
	Table    string   `json:"table"`          // identifies the version of the handed-out table
	Figure   float64  `json:"figure"`         // cross-validated accuracy or mean absolute error on that table
	Mark     *Mark    `json:"mark,omitempty"` // nil until the hidden test has measured the model

	IsCurrent  bool `json:"is_current"`
	IsOnBoard  bool `json:"is_on_board"` // the leaderboard shows this try, since it was the last one scored
	IsOutdated bool `json:"is_outdated"` // the table or the test has changed since
	IsBest     bool `json:"is_best"`     // it has the best mark and, among equal marks, the best Figure
}

// A Mark is one model's result on a hidden test, rounded as on the Board.
type Mark struct {
	Figure float64 `json:"figure"`
	Text   string  `json:"text"`
	Reason string  `json:"reason,omitempty"` // why there is no figure
	Test   string  `json:"test"`             // identifies the version of the test
}
