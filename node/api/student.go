package api

// TakenTable is the reply of GET /table: a preview of the training table that this node got from its teacher.
type TakenTable struct {
	Columns []string   `json:"columns" description:"column names"`
	Label   string     `json:"label" description:"the target column"`
	Usable  []string   `json:"usable" description:"the columns that can be features, including ignored ones"`
	Rows    [][]string `json:"rows" description:"the first rows; long cells are cut"`
	Count   int        `json:"count" description:"number of training rows"`
}

// A Recipe has the settings that make a model from a table. As the body of PATCH /settings, it makes that model again.
type Recipe struct {
	Model  string            `json:"model" description:"model type, such as randforest"`
	Params map[string]string `json:"params" description:"hyperparameters, named as in scikit-learn"`
	Ignore []string          `json:"ignore" description:"columns that are not used as features"`
	Drop   []string          `json:"drop" description:"columns that are removed from the table"`
}

// A Try is a model that this node has trained. GET /tries lists them.
type Try struct {
	Number   int       `json:"number" description:"number of the submission; the first is 1"`
	Settings Recipe    `json:"settings" description:"send these to PATCH /settings to train this model again"`
	Only     []string  `json:"only,omitempty" description:"the model's features; set only if this list is shorter than settings.ignore"`
	Table    string    `json:"table" description:"identifies the version of the training table"`
	Figure   float64   `json:"figure" description:"cross-validated accuracy or MAE on that table"`
	Interval []float64 `json:"interval,omitempty" description:"95% CI of figure"`
	Mark     *Mark     `json:"mark,omitempty" description:"the score on the hidden test; absent until the model is scored"`

	IsCurrent  bool `json:"is_current" description:"the node serves this model now"`
	IsOnBoard  bool `json:"is_on_board" description:"the leaderboard shows this submission, since it was the last one scored"`
	IsOutdated bool `json:"is_outdated" description:"the table or the test set has changed since, or the model used a column of the node's own table that is dropped now"`
	IsBest     bool `json:"is_best" description:"best score of those that are not outdated. A student's is the rounded test score, so several can tie. False if all others are outdated"`
}

// A Mark is one model's result on a hidden test, rounded as on the leaderboard.
type Mark struct {
	Figure float64 `json:"figure" description:"accuracy from 0 to 1, or MAE, rounded as on the leaderboard"`
	Text   string  `json:"text" description:"the score formatted for display"`
	Reason string  `json:"reason,omitempty" description:"why there is no score"`
	Test   string  `json:"test" description:"identifies the version of the test set"`

	IsOutdated bool `json:"is_outdated,omitempty" description:"the score is from an earlier version of the test set"`
}
