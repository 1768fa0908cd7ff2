package api

import (
	"caucus/internal/advice"
	"caucus/ml/metric"
)

// Values of Options.For, which says whose data a row is like. If it is empty, this node's own vote gets an extra weight that
// grows with the row's similarity to this node's training rows.
const (
	ForMe     = "me"     // this node's vote gets its full extra weight, whatever the row
	ForAnyone = "anyone" // this node's vote gets no extra weight
)

// Anyone is the ensemble prediction without self weight. It is sent only if the self weight changes the prediction.
type Anyone struct {
	Prediction *float64 `json:"prediction" description:"index of the class, or the predicted value"`
	Label      string   `json:"label" description:"the predicted class, or the rounded value as text"`
	Text       string   `json:"text,omitempty" description:"the difference as a sentence; absent in a batch"`
}

// States of a Worth.
const (
	Measuring   = "measuring"
	Measured    = "measured"
	NotMeasured = "not measured" // measuring is not possible; Worth.Text says why
)

// Values of Worth.Verdict: whether the ensemble predicts this node's rows better than this node's model alone.
const (
	Better  = "better"
	Worse   = "worse"
	Unknown = "unknown"
)

// Worth says whether the team predicts this node's rows better than this node's model alone.
type Worth struct {
	State      string  `json:"state" enum:"measuring,measured,not measured" description:"whether the comparison is done; if it is not possible, text says why"`
	Verdict    string  `json:"verdict,omitempty" enum:"better,worse,unknown" description:"the ensemble against this node's model, by a paired test of metric; unknown: the rows show no clear difference"`
	Choice     string  `json:"choice,omitempty" description:"a hint at for=anyone; absent if that hardly matters, or the node has the setting for"`
	Advice     string  `json:"advice,omitempty" description:"the end of text if teammates were not scored on real rows: why that matters, and what to do"`
	Text       string  `json:"text" description:"the whole result as sentences"`
	SelfWeight float64 `json:"own_part" description:"self weight: the share of a prediction reserved for this node's vote, from 0 to 1"`

	Fix *advice.Advice `json:"fix,omitempty" description:"the last sentence of advice, for clients that word it themselves"`

	Needed int `json:"labels_needed,omitempty" description:"without scores: at least so many more labelled rows would give them"`

	// The scores are set only if the team was evaluated on enough real rows. They are not set if this node sent only the
	// centroids of its rows, to keep the rows private.
	Rows     int     `json:"rows,omitempty" description:"number of rows behind the scores; all are absent if too few real rows were scored"`
	Alone    float64 `json:"alone,omitempty" description:"accuracy of this node's model from 0 to 1, or its MAE"`
	Together float64 `json:"together,omitempty" description:"the same score for the ensemble"`
	Anyone   float64 `json:"anyone,omitempty" description:"the same score for the ensemble without self weight"`
	Number   bool    `json:"number,omitempty" description:"regression: the three scores are MAE"`
	Tested
}

// Tested has the figures that a verdict on the ensemble rests on.
type Tested struct {
	Metric         metric.Metric `json:"metric,omitempty" enum:"auc,balanced_accuracy,accuracy,rmse,mae" description:"the metric that decides the verdict"`
	MetricAlone    float64       `json:"metric_alone,omitempty" description:"that metric for the member's own model"`
	MetricTogether float64       `json:"metric_together,omitempty" description:"that metric for the ensemble, with its self weight and cross-validated weights"`
}
