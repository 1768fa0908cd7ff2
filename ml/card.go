package ml

import (
	"slices"

	"caucus/ml/table"
)

// A Card says what a model predicts, and from what. Members of a cluster show it to each other.
type Card struct {
	Kind     string   `json:"kind" description:"model type, such as knn, randforest or onnx"`
	Target   string   `json:"target,omitempty" description:"name of the target column, if known"`
	Labels   []string `json:"labels" description:"the model's classes; none in regression"`
	Columns  []Column `json:"columns" description:"the features, in the order of an input row"`
	Accuracy float64  `json:"accuracy,omitempty" description:"held-out accuracy from 0 to 1; absent if not measured"`
	Balanced float64  `json:"balanced,omitempty" description:"balanced accuracy: the mean recall over all classes"`
	Rows     int      `json:"rows,omitempty" description:"number of training rows"`

	Number *NumberCard `json:"number,omitempty" description:"errors and target range; only in regression"`

	OwnCode bool `json:"own_code,omitempty" description:"the user wrote the model, so two of the same kind may differ in algorithm"`

	NoThreshold bool `json:"no_threshold,omitempty" description:"its class can differ from its most probable one, as an SVM's, but not because of a decision threshold"`

	Tested int    `json:"tested,omitempty" description:"number of validation rows; related rows, such as one patient's visits, count as one"`
	Later  *Later `json:"later,omitempty" description:"score in a time-based split, if worse than the ordinary score"`

	ConsecutiveFolds bool `json:"consecutive_folds,omitempty" description:"the rows are in time order, so each validation fold has consecutive rows; absent for random folds"`

	Facts *Facts `json:"facts,omitempty" description:"diagnostics measured during training"`

	// LeftOut has the positions of the training file's columns that the model does not use, counted without the label
	// column. With it, a user can paste a whole row of that file as a request; see Indexes.
	LeftOut []int `json:"left_out,omitempty" description:"positions of the training file's unused columns, counted without the target"`

	// The fields below describe a model that runs on a remote service.
	Asks      string `json:"asks,omitempty" description:"the external host to which the model sends input rows"`
	PatienceS int    `json:"patience_s,omitempty" description:"timeout of an external model in seconds; absent for the default"`
	MaxRows   int    `json:"max_rows,omitempty" description:"maximum rows per request to an external model; absent if there is no extra limit"`

	IgnoresInput bool `json:"ignores_input,omitempty" description:"an external model gave the same prediction for every test row, even an invalid one"`

	Least int `json:"least,omitempty" description:"in a redacted card: categories with fewer rows than this are not listed"`

	Dropped []string `json:"-"` // private columns, of which Redacted keeps only the name and the type

	PersonCounts []map[string]int `json:"-"` // see CountingPersons
	Persons      Persons          `json:"-"`

	Spelling Spelling `json:"-"` // the names that Canonical has replaced; teammates get only the standard ones
}

// A Column is one feature.
type Column struct {
	Name   string   `json:"name" description:"name of the feature"`
	Text   bool     `json:"text,omitempty" description:"true for categories and free text, false for numbers and dates"`
	Values []string `json:"values,omitempty" description:"the categories, most common first"`
	// Min, Max and Typical summarise a numeric column's training data. Each is 0 if unknown.
	Min     float64 `json:"min,omitempty" description:"lower end of a numeric feature's training range, without its extremes"`
	Max     float64 `json:"max,omitempty" description:"upper end of that range"`
	Typical float64 `json:"typical,omitempty" description:"median of a numeric feature"`
	Empty   bool    `json:"empty,omitempty" description:"the value is missing in most training rows"`
	Trimming
	// Date is the time.Parse layout of a date column. Min, Max and Typical are then days since 1970.
	Date string `json:"date,omitempty" description:"Go time layout of a date feature; min, max and typical are then days since 1970"`
	// TextDate is the table.ExactLayout of a notebook's column of dates, which its model gets as text.
	TextDate string `json:"text_date,omitempty" description:"in a notebook: Go time layout of a text feature that has dates"`
	// Form is the number format of the training data, such as a decimal comma or a unit.
	Form table.Form `json:"form,omitzero" description:"number format of the training data, such as a decimal comma or a unit"`

	Unknown []string `json:"unknown,omitempty" description:"texts that mean a missing value in a numeric feature, such as Refused"`
	Cycles  []Cycle  `json:"cycles,omitempty" description:"parts of a date that are used as extra features: hour, weekday, month"`
	Tells   int      `json:"tells,omitempty" description:"percentage of the target that this feature alone explains; absent if unknown"`

	GapCost int  `json:"gap_cost,omitempty" description:"regression: by how many percent the MAE rises if this feature is missing"`
	HasGaps bool `json:"has_gaps,omitempty" description:"regression: the value is missing in 5% of the training rows or more"`

	Ignored bool   `json:"ignored,omitempty" description:"a notebook's model was measured not to depend on this column"`
	OneHot  string `json:"one_hot,omitempty" description:"in a notebook: the categorical column of which this is a one-hot column"`

	Hidden int `json:"hidden,omitempty" description:"number of categories not listed: too rare to share, or too many"`
	// Uses maps each text in Values and Unknown to its number of training rows, or of stated persons. It is never sent to other nodes, and is nil
	// if the training table is not known.
	Uses map[string]int `json:"uses,omitempty" description:"number of training rows for each text in values and unknown; only for the node's owner"`

	Bigrams bool `json:"bigrams,omitempty" description:"free text: scripts without spaces are split into character bigrams"`

	Picture bool `json:"picture,omitempty" description:"one dimension of an image embedding; with text, the image file"`

	Averaged bool `json:"averaged,omitempty" description:"on the first embedding dimension: images were downscaled by averaging"`

	Filled int `json:"filled,omitempty" description:"number of training rows with a value; never sent to other nodes"`

	storesFractions bool // the column is known to store 12% as 0.12
}

// IsServer reports whether the model runs in a model server. Its columns are then described by a table or a teammate, if at all,
// and not by the model.
func (c *Card) IsServer() bool { return slices.Contains(serverKinds, c.Kind) }

var serverKinds = []string{"server", "flask", "gradio", "mlflow", "open-inference", "tf-serving"}

// Example returns a typical value, as people type it.
func (c Column) Example() string {
	switch {
	case len(c.Values) > 0:
		return c.Values[0]
	case c.Text && c.Hidden > 0:
		return ""
	case c.Text:
		return "You won a prize, call now"
	case c.Date != "":
		return table.FormatDate(c.Date, c.Typical)
	case c.Form.Fractions:
		return Percent(c.Typical).String()
	}
	return table.Decimal(c.Typical)
}

// CommonCategories returns the column's most common categories. Package centroids uses them as one-hot features.
func (c *Column) CommonCategories() []string {
	const limit = 10
	return c.Values[:min(len(c.Values), limit)]
}
