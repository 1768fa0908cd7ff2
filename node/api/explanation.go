package api

import "caucus/ml"

// Values of Explanation.Background.
const (
	FromCentroids = "centroids"
	FromCard      = "card"
)

// Explanation has the sampled Shapley values of an ensemble prediction.
type Explanation struct {
	Class         string             `json:"class,omitempty" description:"the predicted class, whose probability is explained; absent in regression"`
	Base          float64            `json:"base" description:"base value: the mean probability, or the mean prediction, for the background rows"`
	Output        float64            `json:"output" description:"the explained probability or prediction: the sum of base and all effects"`
	Contributions []Contribution     `json:"contributions" description:"one for each given feature, the largest first; at most 100"`
	BaseByClass   map[string]float64 `json:"base_by_class,omitempty" description:"the base value of each class"`
	Background    string             `json:"background" enum:"centroids,card" description:"what the background rows were drawn from; card is rougher"`
	Without       []string           `json:"without,omitempty" description:"members that voted, but took no part; output is the prediction of the others"`
}

// Contribution is the Shapley value of one feature.
type Contribution struct {
	Column  string             `json:"column" description:"name of the feature"`
	Value   ml.Value           `json:"value" description:"its value in the input row"`
	Effect  float64            `json:"effect" description:"its signed contribution to output"`
	ByClass map[string]float64 `json:"by_class,omitempty" description:"its contribution to the probability of each class"`
}

// Reason shows one feature's influence: what the ensemble would predict if its value were replaced by other common values.
type Reason struct {
	Column     string   `json:"column" description:"name of the feature"`
	Value      ml.Value `json:"value" description:"its value in the input row"`
	Label      string   `json:"label" description:"the ensemble prediction when common values replace it"`
	Share      float64  `json:"share" description:"probability of the originally predicted class when they do; 0 in regression"`
	Prediction *float64 `json:"prediction,omitempty" description:"regression: the predicted value when they do"`
}
